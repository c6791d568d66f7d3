package lookback

import (
	"math"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// together is how far apart a cause and its effect can be dated: leases and probes time out within it.
const together = time.Minute

// A subject is a finding in the making: the episodes of one signal, on what its check calls their target.
type subject struct {
	*Signal
	check       checks.ID
	target      collectors.Target
	label       string
	pod         cluster.Instance // of the signal's instance, if it is known
	intercepts  []string         // of a webhook, the resources that the control plane needs
	bad, slight []Growth
}

// Findings adds the episodes since a time to a run's findings. Where its check reports the
// trouble now, that finding gets the episodes. Otherwise a new one has ended or is dormant.
// Slight are further findings, which are worth reporting only as part of another's problem.
func (s *State) Findings(snap *collectors.Snapshot, present []checks.Finding, since time.Time) (all, slight []checks.Finding) {
	all = slices.Clone(present)
	now := chrono.Later(snap.At, s.At())
	if len(snap.Samplings()) == 0 { // the window of Prometheus precedes the run
		now = chrono.Later(now, snap.At.Add(snap.Window))
	}
	subjects := s.subjects(snap, present, since)
	var events []Growth
	for _, x := range subjects {
		events = append(events, x.bad...)
	}
	for _, x := range subjects {
		same := func(f checks.Finding) bool { return f.Check == x.check && f.Target.Is(x.target) }
		twin := slices.IndexFunc(present, same)
		switch {
		case len(x.bad) == 0, slices.ContainsFunc(all[len(present):], same), twin >= 0 && present[twin].Status == checks.Unknown:
		case twin >= 0 && present[twin].Status.Bad():
			if len(all[twin].Episodes) < len(x.bad) {
				timeline.Recall(&all[twin], x.history(x.bad, now))
			}
		case twin < 0 || !present[twin].Observation.Ended():
			all = append(all, x.finding(x.bad, since, now))
		}
	}
	for _, x := range subjects {
		taken := func(f checks.Finding) bool {
			return f.Check == x.check && f.Target.Is(x.target) && (f.Status.Bad() || f.Status == checks.Unknown || f.Observation.Ended())
		}
		near := slices.DeleteFunc(x.slight, func(g Growth) bool {
			return g.Approximate || !slices.ContainsFunc(events, func(e Growth) bool { return g.overlaps(e, together) })
		})
		if len(near) > 0 && !slices.ContainsFunc(slices.Concat(all, slight), taken) {
			slight = append(slight, x.finding(near[max(0, len(near)-timeline.Recurrent+1):], since, now))
		}
	}
	return all, slight
}

// subjects gathers the series by target. Episodes before the given time count only if they
// have a rhythm, and those of objects never: regular reboots are maintenance.
func (s *State) subjects(snap *collectors.Snapshot, present []checks.Finding, since time.Time) (out []*subject) {
	for _, x := range s.clone().Series {
		sig, label := x.Key.split()
		next := &subject{Signal: sig, check: sig.check, target: x.Instance, label: label}
		if !next.locate(snap, present) {
			continue
		}
		i := slices.IndexFunc(out, func(o *subject) bool { return o.Signal == sig && o.target.Is(next.target) && o.label == label })
		if i < 0 {
			i, out = len(out), append(out, next)
		}
		total := 0.0
		for _, g := range x.Episodes {
			if !g.Expected && g.To.After(since) {
				total += g.Count
			}
		}
		for _, g := range x.Episodes {
			if sig.matters(g) || sig.summed && total >= sig.least && !g.Expected {
				out[i].bad = append(out[i].bad, g)
			} else if g.To.After(since) {
				out[i].slight = append(out[i].slight, g)
			}
		}
	}
	for _, x := range out {
		count := sum
		if x.shared {
			count = math.Max
		}
		x.bad, x.slight = join(x.bad, x.pause(), count), join(x.slight, x.pause(), count)
		if x.Component == "" || !timeline.PatternOf(x.history(x.bad, since).Episodes, 0).Regular {
			x.bad = slices.DeleteFunc(x.bad, func(g Growth) bool { return !g.To.After(since) })
		}
	}
	return out
}

// locate replaces the subject's instance with the target that its check reports on. It is false
// if the run does not have that check, or the target no longer exists.
func (x *subject) locate(snap *collectors.Snapshot, present []checks.Finding) bool {
	instances, _ := cluster.Instances.One(snap)
	if i := slices.IndexFunc(instances, func(i cluster.Instance) bool { return i.Process().Is(x.target) }); i >= 0 {
		x.pod = instances[i]
	}
	switch pod := x.pod; {
	case x.shared:
		x.target = collectors.Target{Component: x.target.Component}
	case x.key == c.Webhook:
		hooks, _ := webhooks.Configured.One(snap)
		i := slices.IndexFunc(hooks, func(h webhooks.Hook) bool { return h.Name == x.label })
		if i < 0 {
			return false
		}
		x.target, x.intercepts = hooks[i].Target(), hooks[i].Vital()
	case x.Signal == nodeRecoveries:
		health, _ := nodes.Conditions.One(snap)
		if x.target.Node = x.target.Name; !slices.ContainsFunc(health.Changed, func(n nodes.Node) bool { return n.Name == x.target.Name }) {
			return false
		}
	case x.Signal != exits && x.Signal != failedProbes:
	case pod.Pod == "":
		return false
	case x.Signal == failedProbes:
		x.target = collectors.Target{Component: collectors.Topology, Name: "pod/" + pod.Pod, Node: pod.Node}
	case pod.Role == cluster.RoleAPIServer:
		x.check, x.target = "apiserver-restarting", pod.Process()
	case pod.Role == cluster.RoleControllers:
		x.check, x.target = "kcm-restarts", pod.Process()
	default:
		x.target = collectors.Target{Component: collectors.Pods, Name: pod.Namespace + "/" + pod.Pod, Node: pod.Node}
	}
	ran := false
	for _, f := range present {
		if f.Check == x.check && f.Target.Is(x.target) {
			x.target = f.Target
			return true
		}
		ran = ran || f.Check == x.check
	}
	return ran && x.Component == ""
}

func (x *subject) history(episodes []Growth, now time.Time) timeline.History {
	h := timeline.History{Until: now, Paused: true, Hold: timeline.StallHold}
	for _, g := range episodes {
		h.Episodes = append(h.Episodes, timeline.Episode{First: g.From, Last: g.To, Approximate: g.Approximate})
	}
	h.Episodes = timeline.Group(h.Episodes)
	if x.Signal == exits {
		if h.Repair = timeline.RestartsOf(x.pod, now).History().Repair; x.pod.Restarts == 0 {
			h.Repair = "the pod has been replaced"
		}
	}
	return h
}

// ref names the subject where its target is no process, Node or component.
func (x *subject) ref() c.Ref {
	switch {
	case x.key == c.Webhook:
		return c.Ref{Kind: c.RefWebhook, Name: x.label}
	case x.Signal == leaseChanges:
		return c.Ref{Kind: "Lease", Name: x.label, Program: c.Program(x.label)}
	case x.Signal == failedProbes, x.target.Component == collectors.Pods:
		return c.Ref{Kind: "Pod", Namespace: x.pod.Namespace, Name: x.pod.Pod, Node: x.pod.Node, Program: c.Program(x.pod.Role)}
	}
	return c.Ref{}
}

// cause gives the diagnosis with its count, and with the longest delay or the last exit if there is one.
func (x *subject) cause(count, longest float64) string {
	counted := x.describe(count, x.label)
	if count > 1 { // any pause of the process gives one slow sample
		counted = x.diagnosis + counted
	}
	switch {
	case longest > 0 && x.pause() == logs.DelayPause && count == 1:
		return counted + " (" + checks.Seconds(longest) + ")"
	case longest > 0 && x.pause() == logs.DelayPause:
		return counted + " (up to " + checks.Seconds(longest) + ")"
	case x.Signal == exits && x.pod.LastExit != "":
		return counted + ", last exit " + x.pod.LastExit
	}
	return counted
}

func (x *subject) finding(episodes []Growth, since, now time.Time) checks.Finding {
	var count, longest float64
	for i, g := range episodes {
		if g.To.After(since) || i == len(episodes)-1 {
			count, longest = count+g.Count, max(longest, g.Longest)
		}
	}
	v := &checks.Verdict{Check: x.check, Target: x.target, Status: checks.Warning}
	v.About(x.ref()).WithCause("%s", x.cause(count, longest))
	v.Observation = c.Observation{Kind: x.kind, State: c.Present, Logged: true}
	// Which member led at the time is not known.
	v.Flag(timeline.Recalled).Flag(c.WritePath).With(c.Intercepts, x.intercepts...)
	if last := episodes[len(episodes)-1]; last.Approximate || now.Sub(last.To) < together/2 || !slices.Contains(x.bad, last) {
		v.Flag(timeline.Weak)
	} else if x.Signal != exits { // the last line of a process says more than that it exited
		v.Measure(c.Rank, math.MaxInt8) // a count says more than the lines that dated it
	}
	if last := episodes[len(episodes)-1]; !last.Approximate {
		v.Measure(c.Lost, max(0, now.Sub(last.To).Seconds()))
	}
	if x.Signal == exits && x.pod.LastExit != "" {
		v.With(c.ExitCode, x.pod.LastExitCode)
	}
	if x.key != "" {
		v.With(x.key, x.label)
	}
	if x.Component != "" {
		fact := map[collectors.Component]collectors.Any{collectors.Etcd: Etcd, collectors.APIServer: APIServer}[x.Component]
		v.SawAmount(fact, x.Family, checks.CountOf(count), checks.NoLimit, "")
	}
	return checks.Finding(*timeline.Date(v, x.history(episodes, now)))
}
