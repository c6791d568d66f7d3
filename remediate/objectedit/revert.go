package objectedit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/addonfile"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
	"github.com/ktriage/ktriage/remediate/txn"
)

// checkRevert refuses a revert that is not safe. The operator has seen only its ID, and not the values that it writes.
func checkRevert(o *edit.Object) error {
	if o.Revert == nil {
		return nil
	}
	if o.Revert.Unsafe != "" {
		return errors.New("this change cannot be taken back safely: " + o.Revert.Unsafe)
	}
	for _, c := range o.Changes {
		if text := c.Name + c.Value; redact.HasStandIn(text) || strings.Contains(text, strings.TrimSpace(allowlist.Reduced)) {
			return fmt.Errorf("a value from %s was redacted, so it cannot be written back", o.Revert.Source)
		}
	}
	return nil
}

// apply returns a document of an object with one change made.
func (a api) apply(ctx context.Context, x *object, c edit.Change, doc any) (any, error) {
	switch {
	case addonfile.Handles(c.Op):
		return addonfile.Apply(doc, c)
	case c.Op == edit.RestoreTemplate:
		return a.restoreTemplate(ctx, x, c.Name, doc.(document))
	case c.Op == edit.RollBack:
		return a.restoreTemplate(ctx, x, edit.PodTemplate, doc.(document))
	case c.Op == edit.ExemptControlPlane:
		return edit.Exemption(c.Name).Apply(doc)
	}
	return c.Apply(doc)
}

// create fills in an object that does not exist. It refuses one that an undo could not delete without a loss.
func (c *Cluster) create(ctx context.Context, r resource, x *object, manifest string) (err error) {
	if x.wanted, err = decode([]byte(manifest)); err != nil {
		return fmt.Errorf("read its manifest: %w", err)
	}
	m := meta(x.wanted)
	serviceType, _, _ := unstructured.NestedString(x.wanted, "spec", "type")
	isInternalService := r.String() == "services" && (serviceType == "" || serviceType == string(corev1.ServiceTypeClusterIP))
	switch {
	case m.GetKind() != r.Kind || r.path(m.GetNamespace())+"/"+m.GetName() != x.Path:
		return errors.New("the manifest is that of another object")
	case !configuration(r) && !isInternalService && r.String() != "serviceaccounts":
		return fmt.Errorf("creating this %s cannot be undone safely; only configuration, a ServiceAccount or a Service of type ClusterIP can be created", r.Kind)
	}
	if x.After, err = c.put(ctx, x, txn.Forward, dryRun); err != nil {
		return fmt.Errorf("dry run: %w", err)
	}
	return nil
}

// cutRestart separates the changes of an object from the workload that is restarted after them, which may be "".
func cutRestart(changes []edit.Change) (_ []edit.Change, workload string) {
	if n := len(changes) - 1; n >= 0 && changes[n].Op == edit.Restart {
		return changes[:n], changes[n].Name
	}
	return changes, ""
}

// planRestart plans what kubectl rollout restart does to a workload such as deployment/coredns.
func (c *Cluster) planRestart(ctx context.Context, namespace, workload string) (*object, error) {
	kind, name, _ := strings.Cut(workload, "/")
	x := &object{Path: "/apis/apps/v1/namespaces/" + namespace + "/" + kind + "s/" + name, Restart: true}
	now, err := c.get(ctx, x.Path)
	if err != nil {
		return nil, err
	}
	if workloadOf(now) == nil {
		return nil, errors.New("it does not exist")
	}
	x.Before, x.uid = bare(now), meta(now).GetUID()
	return x, c.change(ctx, x, []edit.Change{restartChange()}, false)
}
