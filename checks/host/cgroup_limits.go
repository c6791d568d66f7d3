package host

import (
	"iter"
	"path"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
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
func (l cgroupLimit) nameSource(p *checks.Pass, v *checks.Verdict, limit program.Limit, size float64) {
	if v.Status.Bad() {
		source := limitOf(p, l.role, l.cgroup, limit, size)
		source.advise(v.Note(checks.NoteReason, "this comes from %s", source.name("")))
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
