package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// An Option is one way on after a refusal.
type Option struct {
	Why      string // when to take it, and what it does
	Commands []Command
	Discards bool // it gives up acknowledged writes
}

// A Command is run as root on a member's node.
type Command struct{ Node, Line string }

// Hint lays options out for the terminal.
func Hint(options ...Option) string {
	var lines []string
	for _, o := range options {
		if len(o.Commands) == 0 {
			lines = append(lines, "  "+o.Why)
			continue
		}
		lines = append(lines, "  "+o.Why+":")
		for _, c := range o.Commands {
			lines = append(lines, "    on "+c.Node+": "+c.Line)
		}
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

// The commands that options are made of.
const (
	diagnoseCommand = "ktriage doctor --node"
	replaceCommand  = "ktriage fix etcd-member-replace"
	runbookCommand  = "ktriage etcd restore-runbook "
	stopCommand     = "mv -b " + staticetcd.Manifest + " " + staticetcd.StoppedManifest
	// DiscardFlag accepts the loss of writes that only the local database has.
	DiscardFlag = "--discard-local-writes"
)

// replace is the command that rebuilds a member from the cluster of target.
func (s Survey) replace(p staticetcd.Peer, target View, c Change) Command {
	line := replaceCommand + " --etcd-endpoints " + command.Quote(s.clientURL(target))
	if c.Rejoin {
		line += " --members " + command.Quote(cmp.Or(p.Name, p.URLs[0]))
	}
	if c.Discard {
		line += " " + DiscardFlag
	}
	return Command{p.Label(), line}
}

// Repair returns the ways to deal with a member that is down or not yet voting while the cluster has quorum.
func (s Survey) Repair(p staticetcd.Peer) []Option {
	for _, known := range s.Named() {
		if known.HasURL(p.URLs) {
			p = known
		}
	}
	options := []Option{{Why: "find out why it is down; it may return with its data", Commands: []Command{{p.Label(), diagnoseCommand}}}}
	if v, running := s.ViewOf(p); running && (v.Quorum || v.Learner) {
		options = nil
	}
	if working := s.Working(); len(working) > 0 {
		options = append(options, Option{
			Why: "rebuild it, or finish its replacement", Commands: []Command{s.replace(p, working[0], Change{})},
		})
	}
	return options
}

// Reconnect is the way on for a member that runs and cannot reach the quorum.
func Reconnect(p staticetcd.Peer) Option {
	return Option{Why: "repair its connection to the other members; this shows what fails", Commands: []Command{{p.Label(), diagnoseCommand}}}
}

func (s Survey) discard(target View) Option {
	return Option{
		Why:      "to give up this node's own writes and join anyway (its database is kept as a backup)",
		Commands: s.join(target, Change{Rejoin: true, Discard: true}),
		Discards: true,
	}
}

// join rebuilds the local member, after stopping an etcd that the target does not know.
func (s Survey) join(target View, c Change) []Command {
	if s.runsOutside(target) {
		return s.stopAndJoin([]staticetcd.Peer{s.Node.Peer}, target, c).Commands
	}
	return []Command{s.replace(s.Node.Peer, target, c)}
}

func (s Survey) runsOutside(target View) bool {
	return s.Node.Running && !s.Node.Stopped && !Lists(target.Members, s.Node.Peer)
}

// stop stops a member and leaves its data; flock returns when etcd has exited.
func (s Survey) stop(p staticetcd.Peer) Command {
	line := stopCommand + " && flock " + command.Quote(s.database()) + " true"
	if v, _ := s.ViewOf(p); v.Quorum {
		line += " && echo " + command.Quote(staticetcd.InitialCluster(s.Named())) + " >" + unfinished.SeparatedFile
	}
	return Command{p.Label(), line}
}

// stopAndJoin stops members that are outside the target's cluster. The replacement that follows compares their data.
func (s Survey) stopAndJoin(outside []staticetcd.Peer, target View, c Change) Option {
	o := Option{Why: "stop the separate etcd, then rebuild it from the cluster"}
	rebuild := outside[0]
	for _, p := range outside {
		o.Commands = append(o.Commands, s.stop(p))
		if s.Node.HasURL(p.URLs) {
			rebuild = s.Node.Peer
		}
	}
	if !s.Node.HasURL(rebuild.URLs) {
		c = Change{}
	}
	c.Rejoin = c.Rejoin || !Lists(target.Members, rebuild)
	o.Commands = append(o.Commands, s.replace(rebuild, target, c))
	return o
}

// withoutQuorum returns the ways to a working cluster with the data of the one that this node belongs to.
func (s Survey) withoutQuorum() (options []Option) {
	if s.Node.Unfinished.Kind == unfinished.Restore {
		return []Option{s.reprint()}
	}
	if s.OnNode && len(s.Named()) == 1 {
		options = append(options, Option{Why: "if this node has peers, its files do not name them: add --etcd-endpoints https://HOST:2379"})
	}
	if o, ok := s.bringBack(); ok {
		options = append(options, o)
	}
	if s.reviewRestore().IsNeedless() {
		return options
	}
	const ifLost = "if a majority cannot return, "
	if newest, revision, ok := s.newest(); ok {
		return append(options, Option{
			Why:      fmt.Sprintf(ifLost+"restore the newest data that can be seen (revision %d), unless a backup is newer", revision),
			Commands: s.RestoreFrom(newest),
		})
	}
	for _, p := range s.silent() {
		options = append(options, Option{Why: ifLost + "restore the database of " + p.Label() + ", if it has one", Commands: s.RestoreFrom(p)})
	}
	if !s.OnNode {
		return append(options, Option{Why: ifLost + "run on a control-plane node: " + runbookCommand + "SNAPSHOT"})
	}
	return append(options, Option{
		Why: "if no member has data, restore a backup", Commands: []Command{{s.Node.Label(), runbookCommand + "SNAPSHOT"}},
	})
}

// bringBack names the members that may return with their data, if they would make a quorum.
func (s Survey) bringBack() (Option, bool) {
	o := Option{Why: "bring the members back with their data; this shows why one is down or cut off"}
	var separate []Command
	members, all, lost, answering := s.Files.Store.Members, 0, 0, 0
	for _, v := range s.Views {
		if len(v.Members) > 1 && !v.Quorum { // only a running member is sure who is a learner
			members = slices.DeleteFunc(slices.Clone(v.Members), func(m etcdfile.Member) bool { return m.Learner })
			answering++
		}
	}
	partitioned := answering > len(members)/2 || len(s.silent()) == 0 // those that answer would be a quorum
	for _, p := range s.Named() {
		v, running := s.ViewOf(p)
		if v.Learner || (len(members) > 1 || answering > 0) && !Lists(members, p) {
			continue
		}
		all++
		switch local := s.OnNode && s.Node.HasURL(p.URLs); {
		case running && (v.Alone() || v.Quorum): // beside the revived cluster it would be a second one, or corrupt that
			separate = append(separate, s.stop(p))
			lost++
		case local && !running && !s.ownsData():
			lost++
		case local && s.Node.Stopped:
			o.Commands = append(o.Commands, Command{p.Label(), "mv -n " + staticetcd.StoppedManifest + " " + staticetcd.Manifest})
		case !running || partitioned:
			o.Commands = append(o.Commands, Command{p.Label(), diagnoseCommand})
		}
	}
	possible := len(o.Commands) > 0 && all-lost > all/2
	if separate != nil {
		o.Why, o.Commands = "to return to the original cluster, stop the separate etcd, then "+o.Why, append(separate, o.Commands...)
	}
	return o, possible
}

// ownsData reports whether the local member would start with its cluster's data, and not a cluster of its own.
func (s Survey) ownsData() bool {
	return s.Files.Store.Name == s.Node.Database() && s.hasClusterData()
}

func (s Survey) hasClusterData() bool {
	return s.Files.Store.Keys > 0 && s.Node.Unfinished.SeparatedFrom == "" && (len(s.Files.Store.Members) > 1 || len(s.Named()) == 1)
}

// newest returns the member with the highest revision among those that have not left the cluster.
func (s Survey) newest() (p staticetcd.Peer, revision int64, ok bool) {
	if s.hasClusterData() {
		p, revision = s.Node.Peer, s.Files.Store.Revision
	}
	working := s.Working()
	for _, v := range s.Views {
		left := v.Alone() || slices.ContainsFunc(working, func(w View) bool { return s.includes(w, v) })
		if !left && v.Revision > revision && (!s.hasClusterData() || Compare(v, s.Files.Store) != Foreign) {
			p, revision = s.PeerOf(v), v.Revision
		}
	}
	return p, revision, revision > 1
}

// silent lists the other members that do not answer.
func (s Survey) silent() []staticetcd.Peer {
	return slices.DeleteFunc(s.Named(), func(p staticetcd.Peer) bool {
		_, running := s.ViewOf(p)
		return running || s.Node.HasURL(p.URLs)
	})
}

// Elsewhere sends the operator to the nodes whose data cannot be seen from here.
func (s Survey) Elsewhere() (options []Option) {
	for _, p := range s.silent() {
		options = append(options, Option{
			Why:      p.Label() + " may have newer data, so start there",
			Commands: []Command{s.replace(p, s.Working()[0], Change{})},
		})
	}
	if options == nil && len(s.Working()) > 1 {
		return []Option{{
			Why:      "choose the data to keep, save it with ktriage fix etcd-snapshot or take a backup, and restore it on all members",
			Commands: []Command{{s.PeerOf(s.Working()[0]).Label(), runbookCommand + "SNAPSHOT"}},
		}}
	}
	return options
}

// RestoreFrom returns the commands that save a member's data and print the runbook that restores it.
func (s Survey) RestoreFrom(p staticetcd.Peer) []Command {
	file, db := command.Quote(s.dataDir()+"/etcd-"+s.At.UTC().Format(staticetcd.StampLayout)+".db"), s.database()
	if s.OnNode && s.Node.HasURL(p.URLs) {
		db = cmp.Or(s.Files.Store.Name, db)
	}
	// An etcd that started without quorum serves no client, but does not write either.
	save := fmt.Sprintf("cp %[1]s %[2]s && cmp %[1]s %[2]s", command.Quote(db), file)
	if v, running := s.ViewOf(p); running && !v.Learner {
		save = "ktriage fix etcd-snapshot --kubeconfig /dev/null --etcd-endpoints " + command.Quote(s.clientURL(v)) +
			" --members " + command.Quote(p.Name) + " --file " + file
	}
	return []Command{{p.Label(), save}, {p.Label(), runbookCommand + file}}
}

// dataDir is the same on every kubeadm node.
func (s Survey) dataDir() string { return cmp.Or(s.Node.DataDir, "/var/lib/etcd") }

func (s Survey) database() string { return staticetcd.Member{DataDir: s.dataDir()}.Database() }

func (s Survey) reprint() Option {
	file := s.Node.Unfinished.Record.Snapshot
	if file == "" || !command.Printable(file) {
		file = "SNAPSHOT"
	}
	return Option{
		Why:      "finish the restore; this prints its runbook again, and completed steps can be pasted again",
		Commands: []Command{{s.Node.Label(), runbookCommand + command.Quote(file)}},
	}
}
