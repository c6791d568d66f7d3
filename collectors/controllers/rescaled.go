package controllers

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/events"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Rescaling is a Deployment that two clients keep scaling back and forth.
type Rescaling struct {
	Namespace, Name string
	Sides           [2]Scaler
	Autoscaler      string // the HorizontalPodAutoscaler that is one side, or ""
	Count           int
	Span            time.Duration
}

// A Scaler is one side of a Rescaling.
type Scaler struct {
	Replicas             int
	Manager, Subresource string // empty if unknown
}

const (
	rescaledAtLeast = 3 // times in each direction
	maxRestless     = 3 // namespaces whose Events are read
	// rapidRound is a round trip that is too fast for an autoscaler, whose period is 15 s.
	rapidRound = 10 * time.Second
	// eventLag is how long an Event may lack updates: after 25, client-go sends one in 5 minutes for an object.
	eventLag = 11 * time.Minute
)

// A restless Deployment has had many specs, and was written lately.
type restless struct {
	namespace, name  string
	pace             float64 // generations per second of its life
	replicas         int
	created, written time.Time
	owner            Scaler               // of .spec.replicas
	others           map[string]time.Time // the other managers of the object itself, with their last change
}

var restlessDeployments = &collectors.Fact[[]restless]{
	ID:      "controllers.restless",
	Doc:     "the Deployments whose spec has changed often and lately",
	Needs:   []collectors.Any{cluster.Clock},
	Targets: collectors.Single(Controlled),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.List, URL: "kube:/apis/apps/v1/deployments"}}
	},
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[[]restless] {
		now, _ := cluster.Now(s) // without it, none is recent
		var out []restless
		return collectors.Folder[[]restless]{
			Add: func(_ int, o objects.Object) {
				d, ok := o.(*appsv1.Deployment)
				if ok && d.Generation > 2*rescaledAtLeast && now.Sub(changed(d, true)).Abs() <= maxRetry {
					out = append(out, restlessOf(d, now))
				}
			},
			Done: func([]collectors.Answered) ([]restless, error) {
				slices.SortStableFunc(out, func(a, b restless) int { return cmp.Compare(b.pace, a.pace) })
				return out, nil
			},
		}
	},
}

func restlessOf(d *appsv1.Deployment, now time.Time) restless {
	x := restless{
		namespace: strings.Clone(d.Namespace), name: strings.Clone(d.Name), replicas: int(kube.Desired(d.Spec.Replicas)),
		pace: float64(d.Generation) / max(1, now.Sub(d.CreationTimestamp.Time).Seconds()), written: changed(d, true),
		created: d.CreationTimestamp.Time, others: map[string]time.Time{},
	}
	x.owner.Replicas = x.replicas
	for _, e := range d.ManagedFields {
		switch {
		case e.Subresource == "scale": // the entry exists only while it owns the field
			x.owner.Manager, x.owner.Subresource = e.Manager, e.Subresource
		case e.Subresource == "" && e.Time != nil:
			x.others[e.Manager] = e.Time.Time
		}
	}
	if x.owner.Manager == "" {
		x.owner.Manager, _ = x.lastOther()
		delete(x.others, x.owner.Manager)
	}
	return x
}

func restlessNamespaces(s *collectors.Snapshot) (out []string) {
	all, _ := restlessDeployments.One(s)
	for _, d := range all {
		if !slices.Contains(out, d.namespace) && len(out) < maxRestless {
			out = append(out, d.namespace)
		}
	}
	return out
}

// Rescaled finds in Events the fights over replicas that are too slow for a watch of seconds.
var Rescaled = &collectors.Fact[[]Rescaling]{
	ID:    "controllers.rescaled",
	Doc:   "the Deployments that two clients keep scaling back and forth, by their Events",
	Needs: []collectors.Any{restlessDeployments, cluster.Clock},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		if len(restlessNamespaces(s)) == 0 {
			return nil, collectors.Gapf(collectors.OutOfScope, "no Deployment has changed often and lately")
		}
		return []collectors.Target{Controlled}, nil
	},
	Ask: func(s *collectors.Snapshot, _ collectors.Target) (rs []collectors.Request) {
		for _, namespace := range restlessNamespaces(s) {
			for _, reason := range []string{"ScalingReplicaSet", "SuccessfulRescale"} {
				rs = append(rs, collectors.Request{
					Verb: collectors.List, URL: "kube:/api/v1/namespaces/" + url.PathEscape(namespace) + "/events?fieldSelector=reason%3D" + reason,
				})
			}
		}
		return rs
	},
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[[]Rescaling] {
		var log scalingLog
		return collectors.Folder[[]Rescaling]{
			Add: func(_ int, o objects.Object) { log.add(o.(*corev1.Event)) },
			Done: func([]collectors.Answered) (out []Rescaling, _ error) {
				all, _ := restlessDeployments.One(s)
				now, _ := cluster.Now(s)
				for _, d := range all {
					if x, ok := log.fight(d, now); ok {
						out = append(out, x)
					}
				}
				return out, nil
			},
		}
	},
}

// Sources: kubernetes, pkg/controller/deployment/sync.go, which said "to 2 from 1" before 1.32, and
// pkg/controller/podautoscaler/horizontal.go.
var (
	scaledSet = lazyregexp.New(`^Scaled (?:up|down) replica set (\S+) (?:from (\d+) to (\d+)|to (\d+) from (\d+))$`)
	newSize   = lazyregexp.New(`^New size: (\d+);`)
)

// A move is one kind of scaling Event: of a ReplicaSet, or by an autoscaler, which tells only the new size.
type move struct {
	object, set string // "namespace/name"
	from, to    int
}

type repeats struct {
	count       int
	first, last time.Time
}

type scalingLog struct {
	moves map[move]repeats
	// combined holds the autoscalers whose Events were merged, and so hide sizes.
	combined map[string]bool
}

func (l *scalingLog) add(e *corev1.Event) {
	if l.moves == nil {
		l.moves, l.combined = map[move]repeats{}, map[string]bool{}
	}
	m := move{object: e.Namespace + "/" + e.InvolvedObject.Name}
	if x := scaledSet().FindStringSubmatch(e.Message); x != nil {
		m.set = x[1]
		m.from, _ = strconv.Atoi(x[2] + x[5])
		m.to, _ = strconv.Atoi(x[3] + x[4])
	} else if x := newSize().FindStringSubmatch(e.Message); x != nil {
		m.to, _ = strconv.Atoi(x[1])
	} else {
		l.combined[m.object] = l.combined[m.object] || e.Reason == "SuccessfulRescale"
		return
	}
	r, last := l.moves[m], events.Last(e)
	r.count += max(1, int(e.Count))
	if first := cmp.Or(e.FirstTimestamp.Time, last); r.first.IsZero() || first.Before(r.first) {
		r.first = first
	}
	if last.After(r.last) {
		r.last = last
	}
	l.moves[m] = r
}

// fight needs more than a round trip, which one autoscaler makes all day: a second writer, or a pace that none has.
func (l *scalingLog) fight(d restless, now time.Time) (Rescaling, bool) {
	object := d.namespace + "/" + d.name
	for _, m := range l.repeated(object) {
		there, back := l.moves[m], l.moves[move{object, m.set, m.to, m.from}]
		if back.count < rescaledAtLeast {
			// An autoscaler may go back in steps.
			for n, r := range l.moves {
				if n.object == object && n.set == m.set && n.from == m.to && n.to != m.from {
					back.count += r.count
				}
			}
		}
		if there.last.Before(d.created) { // Events outlive a Deployment of the same name
			continue
		}
		span := there.last.Sub(there.first)
		round := span / time.Duration(there.count-1)
		x := Rescaling{Namespace: d.namespace, Name: d.name, Count: there.count + back.count, Span: span}
		x.Sides = [2]Scaler{{Replicas: m.to}, {Replicas: m.from}}
		if back.count < rescaledAtLeast || now.Sub(d.written) > max(2*round, rapidRound) || now.Sub(there.last) > eventLag+2*round {
			continue
		}
		x.Autoscaler = l.overruled(d, m)
		switch last, at := d.lastOther(); {
		case x.Autoscaler != "":
			x.Sides[1].Manager, x.Sides[1].Subresource = "kube-controller-manager", "scale"
			if d.replicas == m.to {
				x.Sides[0] = d.owner
			} else if at.After(there.first) {
				x.Sides[0].Manager = last
			}
		case d.replicas == m.from && last != d.owner.Manager && at.After(there.first) && m.from > 0 && m.to > 0 &&
			(at.Sub(there.last).Abs() <= 2*time.Second || round <= rapidRound && now.Sub(at) <= 2*rapidRound):
			x.Sides[0].Manager, x.Sides[1] = last, d.owner
		case round <= rapidRound && there.count >= 2*rescaledAtLeast && d.replicas == m.from:
			x.Sides[1] = d.owner
		default:
			continue
		}
		return x, true
	}
	return Rescaling{}, false
}

// repeated returns a Deployment's moves that were made several times, the most frequent first.
func (l *scalingLog) repeated(object string) []move {
	moves := slices.DeleteFunc(slices.Collect(maps.Keys(l.moves)), func(m move) bool {
		return m.object != object || m.set == "" || l.moves[m].count < rescaledAtLeast
	})
	slices.SortFunc(moves, func(a, b move) int {
		return cmp.Or(l.moves[b].count-l.moves[a].count, cmp.Compare(a.set, b.set), a.to-b.to, a.from-b.from)
	})
	return moves
}

// overruled returns the autoscaler that keeps choosing the size that a move leaves, and never the one
// that it goes to. Events do not name its target, so it must have the Deployment's name or pace.
func (l *scalingLog) overruled(d restless, m move) (name string) {
	var names []string
	for n, r := range l.moves {
		namespace, hpa, _ := strings.Cut(n.object, "/")
		if n.set != "" || namespace != d.namespace || n.to != m.from || r.count < rescaledAtLeast {
			continue
		}
		arrival := l.moves[move{m.object, m.set, m.to, m.from}]
		inStep := r.first.Sub(arrival.first).Abs() <= 2*time.Second && r.last.Sub(arrival.last).Abs() <= 2*time.Second
		if hpa != d.name && !inStep {
			continue
		}
		if l.moves[move{object: n.object, to: m.to}].count > 0 || l.combined[n.object] {
			return "" // it may have made this move itself
		}
		names = append(names, hpa)
	}
	// KEDA scales to and from 0 by itself, and leaves the rest to an autoscaler.
	if len(names) == 0 || m.to == 0 {
		return ""
	}
	return slices.Min(names)
}

// lastOther returns the manager that last changed the Deployment and does not own its replicas.
func (d restless) lastOther() (manager string, at time.Time) {
	for _, m := range slices.Sorted(maps.Keys(d.others)) {
		if d.others[m].After(at) && m != "kube-controller-manager" {
			manager, at = m, d.others[m]
		}
	}
	return manager, at
}
