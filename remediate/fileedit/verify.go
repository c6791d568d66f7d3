package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/remediate/txn"
)

// An expectation is what a kind adds to the verification of a write. The zero value adds nothing.
type expectation struct {
	// awaited has the parts that must be healthy beside the readers and what was healthy before.
	awaited []string
	// excused has the parts that need not be healthy after a write of the new content.
	excused []string
	// pod is the written manifest, whose arguments the reader must have.
	pod *content.Pod
	// waitsFor explains why a reader cannot be healthy yet, or returns "". It takes the place of explainDependency.
	waitsFor func(context.Context, view) string
	// isOtherFault reports whether a reader's error shows a fault that the repaired one has hidden.
	isOtherFault func(lastError string) bool
	// onHealthy is called before the exercises.
	onHealthy func()

	isExercised bool // set by verifyRestart
}

// verifyRestart requires the node to be healthy before the exercises, and to have the same processes after them.
func (e *Edit) verifyRestart(ctx context.Context, d txn.Direction, want expectation) error {
	problem := errNotObserved
	want.isExercised = true
	for {
		e.working = nil
		steady, err := e.awaitHealthy(ctx, d, want, problem)
		if err != nil {
			return err
		}
		if want.onHealthy != nil {
			want.onHealthy()
		}
		verdict := e.verifyFunctions(ctx, d, steady)
		hasFailed := verdict != nil && !errors.As(verdict, new(*txn.NotVerified))
		if hasFailed || errors.Is(ctx.Err(), context.Canceled) {
			return verdict
		}
		if problem = e.checkUnchanged(context.WithoutCancel(ctx), d, want, steady.view); problem == nil {
			return verdict
		}
	}
}

func notVerified(reasons ...string) error { return &txn.NotVerified{Reasons: reasons} }

// checkUnchanged returns an error if the files, or a part that was healthy in a view, are no longer as they were.
func (e *Edit) checkUnchanged(ctx context.Context, d txn.Direction, want expectation, healthy view) error {
	if e.isOverwritten(ctx, d) {
		return txn.ErrChanged
	}
	now := e.observe(ctx, d)
	for _, name := range e.needed(healthy, d, want) {
		switch {
		case !now[name].ok():
			return now.unhealthy(name)
		case now[name].process != healthy[name].process:
			return fmt.Errorf("%s restarted during the tests", name)
		}
	}
	return nil
}

func (e *Edit) isOverwritten(ctx context.Context, d txn.Direction) bool {
	s, err := e.State(ctx)
	return err == nil && (s == txn.Changed || (d == txn.Forward && s != txn.After))
}

// needed returns the parts that must be healthy, the edited ones first.
func (e *Edit) needed(v view, d txn.Direction, want expectation) []string {
	own := slices.Concat(e.kind.readers(v), want.awaited)
	if d == txn.Forward {
		return without(slices.Concat(own, without(e.before.healthy(), own)), want.excused)
	}
	needed := slices.DeleteFunc(slices.Clone(own), func(name string) bool { return !e.wasHealthy(name) })
	// An undo that goes back to something broken also breaks what depends on it.
	if e.isUndo && len(needed) < len(own) {
		return needed
	}
	for _, name := range without(e.healthy, own) {
		// What has failed since a finished edit is not the doing of its undo.
		hasFailedSince := e.isUndo && !e.isUnfinished && !e.before[name].ok()
		if !hasFailedSince {
			needed = append(needed, name)
		}
	}
	return needed
}

var unreachable = lazyregexp.New(`connection refused|context deadline exceeded|i/o timeout|no route to host`)

// explainDependency explains why a restarted pod cannot be healthy yet, or returns "". What the pod needs must have
// been down before the edit, and the pod must have shown no fault of its own.
func (w *healthWatch) explainDependency(ctx context.Context, in part) string {
	if in.pod == nil || len(in.runs) == 0 || w.before[in.pod.Name].ok() {
		return ""
	}
	missing := w.missingDependency(ctx, in.pod)
	onlyWaits := (in.running && w.lastWords == "") || unreachable().MatchString(w.lastWords)
	if missing == "" || !onlyWaits {
		return ""
	}
	const text = "%s started with the new content, but cannot be ready without %s, which was down before the edit"
	return fmt.Sprintf(text, in.pod.Name, missing)
}

// missingDependency names what a pod needs and does not have, or returns "".
func (w *healthWatch) missingDependency(ctx context.Context, pod *content.Pod) string {
	staysDown := func(name string) bool { return w.view[name].seen && !w.view[name].ok() && !w.before[name].ok() }
	old := cmp.Or(w.before[pod.Name].pod, pod)
	servers := pod.Flag("etcd-servers")
	kubeconfig := pod.OnNode(pod.Flag("kubeconfig"))
	keepsKubeconfig := w.want.pod != nil && kubeconfig != "" && pod.Flag("kubeconfig") == old.Flag("kubeconfig")
	switch {
	case pod.Role() == host.Etcd:
		members, _ := w.node.members(ctx, pod)
		voters, othersUp, _ := others(members, func(m member) bool { return listens(ctx, m.PeerURLs) })
		if voters > 0 && othersUp+1 <= voters/2 {
			return "a quorum of members"
		}
	case servers != "" && servers == old.Flag("etcd-servers"):
		isExternal := !w.view[string(host.Etcd)].seen
		if staysDown(string(host.Etcd)) || (isExternal && !listens(ctx, strings.Split(servers, ","))) {
			return "etcd"
		}
	case keepsKubeconfig && staysDown(access(kubeconfig)):
		return "the API server"
	}
	return ""
}

func listens(ctx context.Context, urls []string) bool {
	return slices.ContainsFunc(urls, func(s string) bool {
		u, err := url.Parse(s)
		if err != nil {
			return false
		}
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", u.Host)
		if err == nil {
			conn.Close()
		}
		return err == nil
	})
}
