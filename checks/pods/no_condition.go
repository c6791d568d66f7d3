package pods

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed no_condition.md
var noConditionDoc string

// NoCondition checks that every Pending pod has had a scheduling attempt.
var NoCondition = &checks.Check{
	ID:        "pod-pending-no-condition",
	Component: collectors.Pods,
	Title:     "every Pending pod has had a scheduling attempt",
	Doc:       noConditionDoc,
	Observes:  condition.PodsNotScheduled,
	Needs: []collectors.Any{
		pods.Pending, pods.Waiting, pods.Volumes, scheduler.Attempts, scheduler.Pending, scheduler.Elected.Leads,
		leases.Leases, placement.Profiles,
	},
	Remedies: []checks.Remedy{
		{
			Title:   "show the scheduler's lease",
			Command: `kubectl -n kube-system get lease kube-scheduler -o yaml`,
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "list the scheduler pods",
			Command: `kubectl get pods {of kube-scheduler} -o wide`,
			Risk:    checks.ReadOnly,
		},
		{
			Title: "list each Pending pod's schedulerName",
			Command: `kubectl get pods -A --field-selector status.phase=Pending ` +
				`-o custom-columns=NS:.metadata.namespace,POD:.metadata.name,SCHEDULER:.spec.schedulerName | head -n 50`,
			Risk: checks.ReadOnly,
		},
	},
	Run: noCondition,
}

const (
	// A scheduler looks at a new pod within milliseconds; at 100 pods a second,
	// which is what the project tests for, 30 s are a queue of 3000.
	// Source: kubernetes/community, sig-scalability/slos.
	ignoredFor    = 30 * time.Second
	ignoredSource = "sig-scalability SLOs"
	// aFew pods are fewer than any queue of a scheduler that works holds up for
	// that long.
	aFew = 100
	// customFor is how long another scheduler may take, if it renews a Lease. It may hold pods in a queue of its own.
	customFor = 2 * time.Minute
)

func noCondition(p *checks.Pass) {
	c, gap := checks.One(p, pods.Pending)
	if gap != nil {
		p.Unknown(pods.All, gap)
		return
	}
	w := schedulers(p)
	others := ""
	groups := c.By(pods.Ignored)
	if made, gap := checks.One(p, pods.Volumes); gap == nil && len(made) > 0 {
		if ws, gap := checks.One(p, pods.Waiting); gap == nil {
			groups = ws.IgnoredGroups(made)
		}
	}
	switch waiting, held, known := unclaimed(p, c); {
	case held:
		// The scheduler did look, and waits for their claims.
	case known:
		for _, g := range waiting {
			g.Key = w.profiles[0]
			groups = append(groups, g)
		}
	case len(waiting) > 0:
		others = fmt.Sprintf("%s with resource claims not checked without the scheduler's metrics",
			checks.Count(c.Sum(pods.Unclaimed).Count, "pod"))
	}
	for _, g := range groups {
		if slices.Contains(w.profiles, g.Key) {
			ignored(p, g, w)
		} else {
			lock, isAlive := lockOf(p, g.Key)
			n, wait := overdue(g, g.Past30s), ignoredFor
			if isAlive || g.Count >= aFew {
				n, wait = overdue(g, g.Past2m), customFor
			}
			t := collectors.Target{Component: collectors.Pods, Name: g.Key}
			v := p.Warn(t, "%s had no scheduling attempt%s from the custom scheduler %s (spec.schedulerName)",
				have(n, g.Example), within(g), g.Key).About(severalPods).Note(checks.NoteReason, "%s", lock).
				SawAmount(pods.Pending, "waits", checks.SpanOf(g.Oldest), checks.SpanOf(wait), "project default").
				Number("pods", float64(n)).Mark("custom-scheduler").On(condition.Workload, "").With(pending.ExamplePod, g.Example).With(addon.Scheduler, g.Key).
				Remedy(checks.Remedy{
					Title:   "check that the custom scheduler runs and has a lease of its own; leaderElection.resourceName defaults to kube-scheduler",
					Command: "kubectl get deployments -A | grep -i scheduler; kubectl -n kube-system get leases",
					Risk:    checks.ReadOnly,
				})
			waitersOf(g).Cover(graceOf(g, wait).Apply(v))
		}
	}
	if len(groups) == 0 {
		p.OK(pods.All, "%s, none waiting more than %s for a scheduling attempt",
			checks.Count(c.Total, "pending pod"), checks.Span(ignoredFor)).Note(checks.NoteCaveat, "%s", others).
			SawAmount(pods.Pending, "ignored", checks.CountOf(0), checks.NoLimit, "")
	}
}

// lockOf says what the Leases tell of another scheduler, and whether it may be alive for all that they show.
// One that was told to use the Lease of kube-scheduler waits for it for ever.
func lockOf(p *checks.Pass, name string) (_ string, mayBeAlive bool) {
	h, gap := checks.One(p, leases.Leases)
	if gap != nil {
		return "", true
	}
	for _, l := range h.Leases {
		if !strings.Contains(l.Name, name) {
			continue
		}
		if l.Fresh(h.At) {
			return fmt.Sprintf("%s holds the lease %s but does not schedule the pods", l.Host(), l.ID()), true
		}
		return fmt.Sprintf("lease %s has no active holder", l.ID()), false
	}
	return "scheduler " + name + " has no lease, so it is down, runs without leader election, or waits for another scheduler's lock", false
}

// ignored reports pods that kube-scheduler should have looked at.
func ignored(p *checks.Pass, g pods.Group, w working) {
	n := overdue(g, g.Past30s)
	status, why := checks.Critical, ""
	if w.works || !w.known && (n >= aFew || g.Past30s == 0) {
		// A queue that moves, or may. That it is long is another check's matter.
		status = checks.Warning
	}
	if !w.known && g.View != objects.Whole {
		status, why = checks.Warning, "no scheduler is running, or none serves its schedulerName" // which a description leaves out
	}
	others := otherProfiles(p, g.Key)
	if len(others) > 0 {
		status = checks.Critical
		why = fmt.Sprintf("the scheduler's --config has no profile with schedulerName %s, only %s",
			g.Key, checks.List(others, 3))
	}
	v := p.Judge(pods.All, status, "%s had no scheduling attempt%s", have(n, g.Example), within(g)).
		SawAmount(pods.Pending, "waits", checks.SpanOf(g.Oldest), checks.SpanOf(ignoredFor), ignoredSource).
		Number("pods", float64(n)).Number("oldest", g.Oldest.Seconds()).Mark(w.mark)
	if why != "" {
		v.WithCause("%s", phrase.Explain(v.Cause, why))
	} else {
		v.Note(checks.NoteReason, "%s", w.words)
	}
	grace := graceOf(g, ignoredFor)
	grace.Futile = len(others) > 0
	grace.Apply(v)
	if len(others) > 0 {
		v.With(condition.MissingProfile, g.Key)
		v.On(condition.Scheduler, "").Blames(condition.ConfigInvalid).With(condition.FlagName, "config").OnlyRemedy(checks.Remedy{
			Title: "add a profile with schedulerName " + g.Key + " to the KubeSchedulerConfiguration and restart the schedulers", Risk: checks.Disruptive,
		})
	}
}

func within(g pods.Group) string {
	if g.Oldest < time.Second {
		return ""
	}
	return " in " + checks.Span(g.Oldest)
}

// otherProfiles lists the leader's profiles if it is known to lack the one named.
func otherProfiles(p *checks.Pass, name string) []string {
	configs, _ := checks.All(p, placement.Profiles) // without them, the symptom stands alone
	for _, a := range configs {
		_, has := a.Value[name]
		if l, gap := checks.Of(p, scheduler.Elected.Leads, a.Target); a.Gap == nil && gap == nil && l.Leads && !has {
			return slices.Sorted(maps.Keys(a.Value))
		}
	}
	return nil
}

// working is what is known of whether the scheduler works.
type working struct {
	works, known bool
	words        string
	mark         string   // "works", "hangs", "no-leader" or "not-known"
	profiles     []string // the schedulerNames that are kube-scheduler's
}

func schedulers(p *checks.Pass) working {
	w := working{profiles: []string{"default-scheduler"}, mark: "not-known"}
	as, _ := checks.All(p, scheduler.Attempts)
	for _, a := range as {
		if a.Gap != nil {
			continue
		}
		w.profiles = append(w.profiles, a.Value.Profiles...)
		if l, gap := checks.Of(p, scheduler.Elected.Leads, a.Target); gap == nil && l.Leads {
			w.known, w.works, w.mark = true, a.Value.Total() > 0, "hangs"
			if w.works {
				w.mark = "works"
			}
			w.words = fmt.Sprintf("the leading scheduler, on %s, made %s in %s",
				a.Target.Name, checks.Count(a.Value.Total(), "attempt"), checks.Span(a.Value.Elapsed))
		}
	}
	h, gap := checks.One(p, leases.Leases)
	if gap != nil {
		return w
	}
	if l, ok := h.Of("kube-scheduler"); ok && (!l.Fresh(h.At) || l.Silent(h.At)) {
		w.known, w.works, w.mark = true, false, "no-leader"
		w.words = fmt.Sprintf("the scheduler has no leader: its lease was last renewed %s ago", checks.Span(l.Age(h.At)))
	}
	return w
}
