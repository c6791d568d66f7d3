package fileedit

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/edit/content"
	"github.com/ktriage/ktriage/internal/maintain/txn"
)

// encryption is the one flag whose removal makes what was written meanwhile unreadable for good. Tokens and
// certificates are issued again.
const encryption = "encryption-provider-config"

// encrypts reports whether the new content may encrypt with keys that the previous content lacks.
func (e *Edit) encrypts() bool {
	old, changed := e.pod(txn.Back), e.pod(txn.Forward)
	return changed != nil && changed.Flag(encryption) != "" && (old == nil || old.Flag(encryption) != changed.Flag(encryption))
}

// Hold implements txn.Holder.
func (e *Edit) Hold(ctx context.Context, d txn.Direction) error {
	if err := forcesNewCluster(e.pod(d)); err != nil {
		return err
	}
	v := e.observe(ctx, d)
	for _, name := range e.readers(v) {
		in := v[name]
		replaced := in.running && e.pod(!d) != nil && !e.stale[in.sandbox] // by a pod with the content that is to go
		switch {
		case d == txn.Back && e.encrypts() && (e.served || replaced):
			return fmt.Errorf("%s has run with the new --%s, and could not read what it has encrypted without it", name, encryption)
		case replaced && in.pod != nil && in.pod.Role() == host.Etcd:
			if _, err := e.node.checkQuorum(ctx, in, true); errors.Is(err, errCostsQuorum) {
				return err
			}
		}
	}
	return nil
}

// forcesNewCluster refuses to start a member that would drop the others from its member list.
func forcesNewCluster(pod *content.Pod) error {
	if pod == nil || pod.Role() != host.Etcd || slices.Contains([]string{"", "false"}, setting(pod, "force-new-cluster")) {
		return nil
	}
	return fmt.Errorf("%s would start with --force-new-cluster, and leave its cluster; remove that flag", pod.Name)
}

// dependents warns of the flags that a write changes although stored data or issued credentials depend on them.
func (e *Edit) dependents(d txn.Direction) (notes []string) {
	from, to := e.pod(!d), e.pod(d)
	if from == nil || to == nil {
		return nil
	}
	for _, f := range cluster.StatefulFlags() {
		if was := from.Flag(f.Name); was != "" && was != to.Flag(f.Name) {
			notes = append(notes, fmt.Sprintf("WARNING: %s may depend on the present value of --%s", f.Dependents, f.Name))
		}
	}
	if d == txn.Forward && e.encrypts() {
		notes = append(notes, "WARNING: once it has run with this --"+encryption+", the edit is not restored automatically")
	}
	return notes
}
