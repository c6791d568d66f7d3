package query

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/pendingview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/scheduling/pending"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// PendingOptions select the pods to explain.
type PendingOptions struct {
	Namespace string // empty for all
	Selector  labels.Selector
	Short     bool // one line per cause

	pod string // empty for all
}

// PendingPods is the document of ktriage pending.
type PendingPods struct {
	SchemaVersion string  `json:"schemaVersion"`
	Cluster       Cluster `json:"cluster"`
	pending.Table `json:",inline"`
	Gap           *collectors.Gap `json:"-"` // set if pods could not be listed

	show func(*layout.Screen, pending.Table)
}

// Text renders the document in the form that the options selected.
func (p *PendingPods) Text(s *layout.Screen) string {
	p.show(s, p.Table)
	return s.String()
}

// SetName selects one pod: NAME, NAMESPACE/NAME or, as kubectl prints it, pod/NAME.
func (w *PendingOptions) SetName(arg string) error {
	ns, name, ok := strings.Cut(arg, "/")
	switch {
	case !ok:
		w.pod = ns
	case ns == "" || name == "" || strings.Contains(name, "/"):
		return usererr.Usagef("%q: want a pod's NAME or NAMESPACE/NAME", arg)
	case (ns == "pod" || ns == "pods") && w.Namespace != "":
		w.pod = name
	case w.Namespace != "" && w.Namespace != ns:
		return usererr.Usagef("%q is not in the namespace %s that -n names", arg, w.Namespace)
	default:
		w.Namespace, w.pod = ns, name
	}
	return nil
}

func (w PendingOptions) keeps(namespace, name string, ls map[string]string) bool {
	return (w.Namespace == "" || w.Namespace == namespace) && (w.pod == "" || w.pod == name) && w.Selector.Matches(labels.Set(ls))
}

func (w PendingOptions) String() string {
	if w.Namespace == "" {
		return w.pod
	}
	return w.Namespace + "/" + w.pod
}

// mostChanges is for how many groups the smallest change is worked out.
const mostChanges = 30

// Pending explains why pods are Pending.
func Pending(ctx context.Context, env *run.Env, src run.Options, want PendingOptions) (*PendingPods, error) {
	o, err := env.Open(ctx, src)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	p := env.Progress(o, 0)
	facts := slices.Concat(report.Facts, pending.Facts())
	if o.HasFiles() {
		facts = append(facts, logs.Seen) // an autoscaler's log may be among them
	}
	c := collectors.Collect(ctx, o.Source, env.StartOf(o), 0, collectors.Options{Progress: p.Progress}, facts...)
	p.Done()
	snap := c.Snapshot
	var sched pending.Schedulers
	waiters, gap := pods.Waiting.One(snap)
	if pending.Waits(waiters) {
		// A pod that nobody has looked at: whether they work shows over a window only.
		p := env.Progress(o, o.Window)
		sched = pending.ReadSchedulers(c.More(ctx, o.Window, pending.SchedulerFacts()...))
		p.Done()
	}
	t := pending.Read(snap, sched, want.keeps, mostChanges)
	o.TracePending(ctx, snap, &t)
	t.Connect(env.Connection)
	text := pendingview.Text
	if want.Short {
		text = pendingview.Short
	}
	if want.pod != "" {
		g, w, err := only(t, want, waiters, gap)
		if err != nil {
			return nil, err
		}
		if w != nil {
			text = func(s *layout.Screen, t pending.Table) { pendingview.One(s, t, g, *w) }
		}
	} else {
		for i := range t.Groups {
			t.Groups[i].Trim()
		}
	}
	return &PendingPods{report.SchemaVersion, clusterOf(snap), t, gap, text}, nil
}

// only returns the group of the one pod that is wanted, and the pod. There is none
// for the name of a workload whose pods are not created.
func only(t pending.Table, want PendingOptions, waiters pods.Waiters, gap *collectors.Gap) (pending.Group, *pods.Waiter, error) {
	if gap != nil {
		return pending.Group{}, nil, nil
	}
	var found []pods.Waiter
	for _, w := range waiters.Pods {
		if want.keeps(w.Namespace, w.Name, w.Labels) {
			found = append(found, w)
		}
	}
	switch {
	case len(found) == 0 && t.NotCreated > 0:
		return pending.Group{}, nil, nil
	case len(found) == 0:
		return pending.Group{}, nil, usererr.Hint(fmt.Errorf("no pod %s waits", want),
			"it is running, has terminated, or does not exist; ktriage pending lists pending pods")
	case len(found) > 1:
		var names []string
		for _, w := range found {
			names = append(names, w.ID())
		}
		return pending.Group{}, nil, usererr.Usagef("there are %d pods %s: name one of %s", len(found), want.pod, checks.List(names, 3))
	}
	i := slices.IndexFunc(t.Groups, func(g pending.Group) bool { return g.Turn != pending.NotCreated })
	return t.Groups[i], &found[0], nil
}
