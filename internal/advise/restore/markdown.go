package restore

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Summary returns the lines that describe the snapshot and its restore, with the warnings last.
func (r *Runbook) Summary() (lines []string) {
	line := func(format string, a ...any) { lines = append(lines, term.Clean(fmt.Sprintf(format, a...))) }
	integrity := "all pages and records are readable"
	if r.Snapshot.Checksum {
		integrity = "the SHA-256 checksum matches, and " + integrity
	}
	line("Snapshot: %s (%s, %d keys)", r.Path, checks.Bytes(r.Snapshot.Size), r.Snapshot.Keys)
	line("Integrity: %s", integrity)
	line("Identity: %s", r.Identity)
	line("Revision: %d. The restore adds %d to it and marks it as compacted, so that every watcher relists.", r.Snapshot.Revision, r.Bump)
	line("Members, from %s: %s", r.MembersFrom, staticetcd.InitialCluster(r.Members))
	line("Old data is kept in each node's data directory, here as %s", staticetcd.Aside(r.Node.DataDir+"/member", r.Stamp))
	if r.Continues && r.Node.Unfinished.Kind == unfinished.Restore {
		line("Progress: %s", r.Node.Unfinished.Describe())
	}
	for _, w := range r.Warnings {
		line("WARNING: %s", w)
	}
	return lines
}

// Markdown returns the runbook. Each block is a subshell, so that a failure ends
// the block and not the operator's session.
func (r *Runbook) Markdown() string {
	var b strings.Builder
	b.WriteString("# etcd restore runbook\n\n")
	for _, line := range r.Summary() {
		b.WriteString("- " + line + "\n")
	}
	b.WriteString(`
A restore discards every write made after the snapshot. ktriage has not run any of these steps.

- Paste each block into bash as root on the nodes that it names. It prints "done" when it succeeds.
- Finish a step on all of its nodes before you start the next one. It is safe to repeat a block.
- Use the same copy of this runbook on every node. If you generate a new one, for example with
  --members because a node is gone, start again at step 1 on every node. Finished work is skipped.
- If the nodes cannot use scp, first copy the snapshot to the same path on each of them.
`)
	for i, s := range steps {
		if s.script == "" && len(r.LeftOut) == 0 {
			continue
		}
		fmt.Fprintf(&b, "\n## %d. %s\n\n%s\n", i+1, s.title, s.why)
		members := r.Members
		if s.apiServers != "" && !r.HasAPIServer {
			if s.once {
				writeBlock(&b, i+1, "one control-plane node", r.script(s.apiServers, members[0]))
				continue
			}
			writeBlock(&b, i+1, "every control-plane node that uses this etcd", r.script(s.apiServers, members[0]))
		}
		if s.once {
			members = members[:1]
		}
		r.writeBlocks(&b, i+1, s.script, members)
		r.writeBlocks(&b, i+1, s.leftOut, r.LeftOut)
	}
	return b.String()
}

// writeBlocks writes a script once for all the nodes on which it is the same.
func (r *Runbook) writeBlocks(b *strings.Builder, step int, script string, members []staticetcd.Peer) {
	if script == "" {
		return
	}
	var nodes []string
	for i, m := range members {
		text := r.script(script, m)
		if nodes = append(nodes, m.Label()); i+1 == len(members) || r.script(script, members[i+1]) != text {
			writeBlock(b, step, strings.Join(nodes, ", "), text)
			nodes = nil
		}
	}
}

func writeBlock(b *strings.Builder, step int, where, script string) {
	fmt.Fprintf(b, "\nOn %s:\n\n```bash\n(\nset -eu\n%s\necho 'step %d done'\n)\n```\n", where, script, step)
}
