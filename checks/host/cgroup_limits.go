package host

import (
	"iter"
	"path"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/host"
)

// A cgroupLimit is the limits of a cgroup that a component is in, at both ends of the window.
type cgroupLimit struct {
	role        host.Role
	cgroup      string
	before, now host.Limits
	seconds     float64
}

func (l cgroupLimit) rate(before, now uint64) float64 {
	return float64(now-min(now, before)) / l.seconds
}

// nameSource says where a limit that is reached is set.
func (l cgroupLimit) nameSource(p *checks.Pass, v *checks.Verdict, directive string) {
	if !v.Status.Bad() {
		return
	}
	if set, ok := unitDirective(p, l.role, l.cgroup, directive); ok {
		v.Note(checks.NoteReason, "%s=%s is set in %s", directive, set.Value, set.File).With(fileKey, set.File).OnlyRemedy(checks.Remedy{
			Title: "raise or remove " + directive, Command: "vi {file} && systemctl daemon-reload", Risk: checks.Disruptive, Where: effect.Node,
		})
	} else if isOfPod(l.cgroup) {
		v.Note(checks.NoteReason, "the limit is on the cgroup of its pod or container")
	} else {
		v.Note(checks.NoteReason, "the limit is on cgroup %s", l.cgroup)
	}
}

// cgroupLimits yields the innermost wanted limit of each component. If there is none, it says so.
func cgroupLimits(p *checks.Pass, resource string, wanted func(host.Role, host.Limits) bool) iter.Seq[cgroupLimit] {
	return func(yield func(cgroupLimit) bool) {
		n, ok := withProcesses(p)
		if !ok {
			return
		}
		s, gap := checks.One(p, host.Loads)
		if gap != nil {
			p.Unknown(self(p), gap)
			return
		}
		found := false
		for _, r := range n.Parts() {
			processes := n.Of(r)
			if len(processes) == 0 || s.First == nil {
				continue
			}
			for g := processes[0].Cgroup; g != "" && g != "/" && g != "."; g = path.Dir(g) {
				if strings.Contains(g, "kubepods") && !isOfPod(g) && g != processes[0].Cgroup { // its counters are those of all pods
					break
				}
				if l := (cgroupLimit{r, g, s.First.Limits[g], s.Last.Limits[g], s.Seconds()}); wanted(r, l.before) && wanted(r, l.now) {
					if found = true; !yield(l) {
						return
					}
					break
				}
			}
		}
		if !found {
			p.Nothing(self(p), "no %s limit was seen in two samples", resource)
		}
	}
}

func isOfPod(cgroup string) bool {
	_, below, _ := strings.Cut(cgroup, "kubepods")
	return strings.Contains(below, "/pod") || strings.Contains(below, "-pod")
}

// unitDirective returns a directive of a program's unit, if the cgroup is that unit's.
func unitDirective(p *checks.Pass, r host.Role, cgroup, name string) (host.Assignment, bool) {
	named, _ := checks.One(p, host.Named) // without it, the cgroup names the limit
	setup, _ := named.SetupOf(r)
	for _, x := range setup.Directives {
		if x.Name == name && x.Value != "" && path.Base(cgroup) == setup.Unit {
			return x, true
		}
	}
	return host.Assignment{}, false
}
