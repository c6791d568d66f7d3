package fileedit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/maintain/txn"
)

// encryption is the one flag whose removal makes what was written meanwhile unreadable for good. Tokens and
// certificates are issued again.
const encryption = "encryption-provider-config"

// encrypts reports whether the new content may encrypt with keys that the previous content lacks.
func (e *Edit) encrypts() bool {
	old, changed := e.pod(txn.Back), e.pod(txn.Forward)
	if changed == nil || changed.Flag(encryption) == "" {
		return false
	}
	file := changed.Flag(encryption)
	return old == nil || old.Flag(encryption) != file || old.OnNode(file) != changed.OnNode(file)
}

// Hold implements txn.Holder.
func (e *Edit) Hold(ctx context.Context, d txn.Direction) error {
	v := e.observe(ctx, d)
	if err := e.checkEtcd(v, d); err != nil {
		return fmt.Errorf("%w; end this edit with --keep, and correct the file with another", err)
	}
	for _, name := range v.names() {
		in := v[name]
		own := slices.Contains(e.readers(v), name) && e.pod(!d) != nil && !e.stale[in.sandbox] // it has the content that is to go
		// Without its KMS plugin an API server runs, but encrypts nothing.
		mayServe := own && in.running && !strings.Contains(in.problem, "kms-provider")
		switch {
		case d == txn.Back && name == e.Pod && e.encrypts() && (e.served || mayServe):
			return fmt.Errorf("%s has run with the new --%s, and could not read what it may have encrypted without it", name, encryption)
		case in.running && (own || e.restartsPods()) && in.pod != nil && in.pod.Role() == host.Etcd:
			if _, err := e.node.checkQuorum(ctx, in, true, txn.Back); errors.Is(err, errCostsQuorum) {
				return err
			}
		}
	}
	return nil
}

// dependents warns of the flags that a write changes although stored data or issued credentials depend on them.
func (e *Edit) dependents(d txn.Direction) (notes []string) {
	from, to := e.pod(!d), e.pod(d)
	if from == nil || to == nil {
		return nil
	}
	for _, f := range cluster.StatefulFlags() {
		if was := from.Flag(f.Name); was != "" && (was != to.Flag(f.Name) || from.OnNode(was) != to.OnNode(was)) {
			notes = append(notes, fmt.Sprintf("WARNING: %s may depend on the present value of --%s", f.Dependents, f.Name))
		}
	}
	if d == txn.Forward && e.encrypts() {
		notes = append(notes, "WARNING: once it has run with this --"+encryption+", the edit is not restored automatically, even on Ctrl-C")
	}
	return notes
}
