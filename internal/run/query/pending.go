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
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/pendingview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// PendingOptions select the pods to explain.
type PendingOptions struct {
	Namespace string // empty for all
	Selector  labels.Selector
	Short     bool // one line per cause

	pod string // empty for all
	// workload is set by KIND/NAME. Without -n, that may also be a NAMESPACE/NAME, which wins if it is a Pending pod.
	workload workload.Ref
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

// SetName selects one pod as NAME or NAMESPACE/NAME, or a pod or workload as KIND/NAME.
func (w *PendingOptions) SetName(arg string) error {
	ns, name, ok := strings.Cut(arg, "/")
	ref, isWorkload := workload.Parse(arg)
	if isWorkload && ref.Kind.IsWorkload() && w.Namespace != ns {
		ref.Namespace = w.Namespace
		w.workload = ref
	}
	switch {
	case w.workload.Namespace != "":
	case !ok:
		w.pod = ns
	case ns == "" || name == "" || strings.Contains(name, "/"):
		return usererr.Usagef("%q: want a pod's NAME or NAMESPACE/NAME", arg)
	case w.Namespace != "" && w.Namespace != ns:
		return usererr.Usagef("%q is not in the namespace %s that -n names", arg, w.Namespace)
	default:
		w.Namespace, w.pod = ns, name
	}
	return nil
}

// resolved decides between the two readings of an argument such as jobs/export.
func (w PendingOptions) resolved(waiters pods.Waiters) PendingOptions {
	if _, isPod := waiters.Find(w.Namespace, w.pod); isPod || w.workload.Name == "" {
		w.workload = workload.Ref{}
		return w
	}
	w.Namespace, w.pod = w.workload.Namespace, ""
	if w.workload.Kind == workload.Pod {
		w.pod, w.workload = w.workload.Name, workload.Ref{}
	}
	return w
}

func (w PendingOptions) keeps(namespace, name string, owner pods.Owner, ls map[string]string) bool {
	if w.workload.Name != "" && owner != (pods.Owner{Kind: string(w.workload.Kind), Name: w.workload.Name}) {
		return false
	}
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
	want = want.resolved(waiters)
	t := pending.Read(snap, sched, want.keeps, mostChanges)
	var state *workload.State
	if len(t.Groups) == 0 && gap == nil {
		if state, err = want.explainAbsence(ctx, o); err != nil {
			return nil, err
		}
	}
	o.TracePending(ctx, snap, &t)
	t.Connect(env.Connection, clusterid.In(snap).ID())
	text := pendingview.Text
	if want.Short {
		text = pendingview.Short
	}
	if state != nil {
		text = func(s *layout.Screen, t pending.Table) {
			pendingview.None(s, t, *state, env.Connection.Text("ktriage doctor "+state.Args()))
		}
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

// explainAbsence is for a selection without Pending pods. It returns the state of the workload, if that is known, or an error
// if the workload or the namespace does not exist.
func (w PendingOptions) explainAbsence(ctx context.Context, o *run.Origin) (*workload.State, error) {
	if w.workload.Name == "" {
		return nil, o.CheckNamespace(ctx, w.Namespace)
	}
	state, gap, err := o.FindWorkload(ctx, w.workload)
	if err != nil || gap != nil {
		return nil, err
	}
	return &state, nil
}

// only returns the group of the one pod that is wanted, and the pod. There is none
// for the name of a workload whose pods are not created.
func only(t pending.Table, want PendingOptions, waiters pods.Waiters, gap *collectors.Gap) (pending.Group, *pods.Waiter, error) {
	if gap != nil {
		return pending.Group{}, nil, nil
	}
	var found []pods.Waiter
	for _, w := range waiters.Pods {
		if want.keeps(w.Namespace, w.Name, w.Owner, w.Labels) {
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
