package objectedit

import "testing"

func TestAPauseOfABrokenWorkloadWaitsForNoRollout(t *testing.T) {
	s := newServer(t)
	s.pod("old", "False")
	s.change(web, "status.availableReplicas", int64(0))
	s.change(web, "metadata.generation", int64(2)) // no controller observes it here
	const skip = "set metadata.labels[kustomize.toolkit.fluxcd.io/reconcile]=disabled"
	s.stored = func(d document) { meta(d).SetGeneration(3) }
	s.want(s.fix("deployment/web", skip, `set metadata.labels[ktriage.dev/paused]="1"`), "")
	s.want(s.undo(), "")
	s.wantField(web, "metadata.labels", nil)
	if annotations := meta(s.objects[web]).GetAnnotations(); len(annotations) != 1 {
		t.Errorf("got the annotations %v", annotations)
	}
}

func TestAnUndoKeepsThePauseOfSomebodyElse(t *testing.T) {
	s := newServer(t)
	const skip = "kustomize.toolkit.fluxcd.io/reconcile"
	s.want(s.fix("deployment/web", "set metadata.labels["+skip+"]=disabled", `set metadata.labels[ktriage.dev/paused]="1"`), "")
	managerOf := func(manager, label string) any {
		return document{"manager": manager, "fieldsV1": document{"f:metadata": document{"f:labels": document{"f:" + label: document{}}}}}
	}
	s.change(web, "metadata.managedFields", []any{managerOf("ktriage", "ktriage.dev/paused"), managerOf("kubectl-label", skip)})
	s.want(s.undo(), "paused it again")
	if got := meta(s.objects[web]).GetLabels()[skip]; got != "disabled" {
		t.Errorf("the label is %q", got)
	}
}
