package host

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

//go:embed oom.md
var oomDoc string

// OOM checks that no control-plane component was OOM-killed.
var OOM = &checks.Check{
	ID:        "host-oom",
	Component: collectors.Host,
	Title:     "no control-plane component was OOM-killed",
	Doc:       oomDoc,
	Observes:  condition.OOMKilled,
	Needs:     []collectors.Any{host.Nodes, host.Kernels, host.Containers, host.Ends, host.Health, host.Named},
	Remedies: []checks.Remedy{
		{
			Title:   "raise or remove resources.limits.memory; kubeadm sets no limit",
			Command: `vi {manifest}`,
			Risk:    checks.Disruptive,
			Where:   effect.Node,
			Effect:  effect.EditManifest,
		},
		{
			Title:   "read the kernel's OOM report",
			Command: `dmesg -T | grep -iE 'oom-kill|out of memory' | tail`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "show the top memory consumers",
			Command: `ps axo rss,comm --sort=-rss | head -15`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{Title: "raise the memory limit of the component's cgroup or unit, stop other processes that use the memory, or add memory to the node", Risk: checks.Disruptive},
	},
	Run: oom,
}

// oomRecent is how long an OOM kill is mentioned.
const oomRecent = 24 * time.Hour

func oom(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	kernel, gap := checks.One(p, host.Kernels)
	if gap == nil && kernel.From == "" && len(kernel.Missed) > 0 {
		gap = kernel.Missed[0].Gap()
	}
	for _, r := range n.Parts() {
		x := programOf(p, n, r)
		if !x.Expected && !x.Runs() {
			continue
		}
		t, uids := roleTarget(p, r), podUIDs(x)
		kills := slices.DeleteFunc(slices.Clone(kernel.Kills), func(k host.Kill) bool {
			return k.Role() != r || p.Now().Sub(k.At) >= oomRecent || (!isLocalKill(k, x.Processes, uids) && !inOwnUnit(n, r, k.Task))
		})
		var inCgroup int64
		for _, process := range x.Processes {
			if process.Kills != nil {
				inCgroup += int64(*process.Kills)
			}
		}
		switch last, _ := x.LastExit(); {
		case len(kills) > 0:
			reportKills(p, n, x, kills).SawAmount(host.Kernels, "kills", checks.CountOf(len(kills)), checks.CountOf(0), "kernel log")
		case last.Ending == program.OOMKilled && p.Now().Sub(last.At) < oomRecent:
			var witness collectors.Any = host.Ends
			if last.InContainer {
				witness = host.Containers
			}
			reportKills(p, n, x, []host.Kill{{At: last.At}}).Saw(witness, "last exit", "OOMKilled", "", "")
		case inCgroup > 0:
			v := p.Warn(t, "%s OOM-killed in the cgroup of the running %s", checks.Count(inCgroup, "process"), r).
				SawAmount(host.Nodes, "kills", checks.CountOf(inCgroup), checks.CountOf(0), "memory.events")
			timeline.Date(v, timeline.History{})
		case gap != nil:
			p.Unknown(t, gap)
		default:
			p.OK(t, "no OOM kill in the last 24h of the kernel log").SawAmount(host.Kernels, "kills", checks.CountOf(0), checks.CountOf(0), "")
		}
	}
}

func reportKills(p *checks.Pass, n host.Node, x program.Program, kills []host.Kill) *checks.Verdict {
	r, last := x.Role, kills[len(kills)-1]
	limit, manifest := "", ""
	switch set, isSet := configured(p, n, r).Limit(program.MemoryMax); {
	case last.Machine:
		limit = " (node out of memory)"
	case isSet && set.Value != "infinity":
		limit, manifest = fmt.Sprintf(" (memory limit %s in %s)", set.Value, set.File), x.Manifest.Path
	case last.PID != 0:
		limit = " (cgroup memory limit)"
	}
	history, status := killHistory(p, x, kills), checks.Warning
	if history.Standing { // it is down, or has yet to outlast its crash loop
		status = checks.Critical
	}
	v := p.Judge(roleTarget(p, r), status, "OOM-killed %s ago%s", checks.Span(p.Now().Sub(last.At)), limit).
		Note(checks.NoteTime, "the process was killed %s in the last 24h", checks.Times(len(kills)))
	if last.Machine {
		v.Flag(condition.NodeMemory)
	}
	return timeline.Date(v, history).With(condition.Role, string(r)).With(condition.Manifest, manifest)
}

// killHistory dates the kills, oldest first. Those of one crash loop are one episode. A
// healthy process ends it, unless separate episodes show that the kills come back.
func killHistory(p *checks.Pass, x program.Program, kills []host.Kill) timeline.History {
	var episodes []timeline.Episode
	for _, k := range kills {
		if i := len(episodes) - 1; i >= 0 && k.At.Sub(episodes[i].Last) < backOff {
			episodes[i].Last = k.At
		} else {
			episodes = append(episodes, timeline.Episode{First: k.At, Last: k.At})
		}
	}
	at := kills[len(kills)-1].At
	last, _ := x.LastExit()
	if !last.InContainer || last.At.Before(at.Add(-time.Minute)) { // a service, or a container that is gone
		last = program.Exit{At: at}
		if len(kills) > 1 {
			last.Started = kills[len(kills)-2].At
		}
	}
	r := restarts(p, x, last)
	r.Count, r.Orderly = max(r.Count, len(kills)), false
	h := r.History()
	h.Episodes, h.Earlier, h.Standing = episodes, 0, h.Repair == ""
	if len(episodes) >= timeline.Recurrent {
		h.Repair = ""
	}
	return h
}

// isLocalKill reports whether the kill hit this node's component. The kernel log also
// covers other nodes on the same kernel (kind) and control planes that run as workloads.
func isLocalKill(k host.Kill, running []host.Process, uids []string) bool {
	if slices.ContainsFunc(running, func(x host.Process) bool { return x.Cgroup != "" && x.Cgroup == k.Task }) {
		return true
	}
	if uid := podUID(k.Task); uid != "" && len(uids) > 0 {
		return slices.Contains(uids, uid)
	}
	// Without a UID to compare, a pod below another cgroup may be any nested node's.
	return strings.HasPrefix(k.Task, "/kubepods") || k.Machine && k.Task == ""
}

// inOwnUnit reports whether a cgroup is that of the unit which runs a component, even
// while that is down: the distribution's, or one named after it, such as etcd-member.
func inOwnUnit(n host.Node, r host.Role, cgroup string) bool {
	x, unit := program.Of(n, r), unitOf(cgroup)
	another := func(x host.Process) bool { return x.Cgroup == cgroup && (x.Separate || x.Away) }
	if x.Supervisor == host.AsStaticPod || unit == "" || slices.ContainsFunc(n.Processes, another) {
		return false
	}
	return unit == x.Service() || strings.Contains(unit, string(r))
}

// unitOf returns the systemd or OpenRC service of a cgroup, or "". Only slices may lie
// above it: below a scope or a pod, it is a service of a nested node.
func unitOf(cgroup string) string {
	for part := range strings.SplitSeq(strings.Trim(cgroup, "/"), "/") {
		if name, ok := strings.CutSuffix(part, ".service"); ok {
			return name
		}
		if name, ok := strings.CutPrefix(part, "openrc."); ok {
			return name
		}
		if !strings.HasSuffix(part, ".slice") {
			break
		}
	}
	return ""
}

// podUIDs returns the UIDs of the component's pod, from its log path and its cgroup.
func podUIDs(x program.Program) []string {
	tail, _ := x.Log()
	uids := []string{podUID(tail.Path)}
	for _, process := range x.Processes {
		uids = append(uids, podUID(process.Cgroup))
	}
	return slices.DeleteFunc(uids, func(uid string) bool { return uid == "" })
}

// podUIDPattern matches cgroups of both drivers, and pod log directories.
var podUIDPattern = lazyregexp.New(`(?:[/-]pod|/pods/[^/_]+_[^/_]+_)([0-9a-f][0-9a-f_-]*)(?:[/.]|$)`)

func podUID(path string) string {
	all := podUIDPattern().FindAllStringSubmatch(path, -1)
	if all == nil {
		return ""
	}
	return strings.ReplaceAll(all[len(all)-1][1], "_", "-")
}
