package fileedit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/maintain/txn"
)

// encryption is the one flag whose removal makes what was written meanwhile unreadable for good. Tokens and
// certificates are issued again.
const encryption = "encryption-provider-config"

// encrypts reports whether the new content may encrypt with keys that the previous content lacks.
func (e *Edit) encrypts() bool {
	old, changed := e.pod(txn.Back), e.pod(txn.Forward)
	if changed == nil || changed.Flag(encryption) == "" || e.Copy != "" { // no earlier content would read the objects
		return false
	}
	file := changed.Flag(encryption)
	return old == nil || old.Flag(encryption) != file || old.OnNode(file) != changed.OnNode(file)
}

// migratedDirectory returns a directory of the node that a new image can write to, or "". The control plane's own pods
// are left out: only etcd keeps data, and checkVersion guards that.
func (e *Edit) migratedDirectory() string {
	old, changed := e.pod(txn.Back), e.pod(txn.Forward)
	if old == nil || changed == nil || changed.Role() != "" || old.Container().Image == changed.Container().Image {
		return ""
	}
	for _, mount := range changed.Container().VolumeMounts {
		if dir := changed.OnNode(mount.MountPath); dir != "" && !mount.ReadOnly {
			if isDir, _ := e.node.stat(dir); isDir {
				return dir
			}
		}
	}
	return ""
}

// Hold implements txn.Holder.
func (e *Edit) Hold(ctx context.Context, d txn.Direction) error {
	v := e.observe(ctx, d)
	refusal := errors.Join(e.checkEtcd(v, d), e.checkRuntime(v, d))
	if refusal == nil && e.readersAreHealthy(v) { // the use may have grown into a raised limit
		_, refusal = e.checkLimits(ctx, d)
	}
	if refusal == nil {
		refusal = e.checkWayBack(ctx, d)
	}
	switch {
	case refusal != nil && d == txn.Back:
		return fmt.Errorf("%w; end this edit with --keep, and correct the file with another", refusal)
	case refusal != nil:
		return refusal
	}
	for _, name := range v.names() {
		in := v[name]
		own := slices.Contains(e.readers(v), name) && e.pod(!d) != nil && !e.stale[in.sandbox] // it has the content that is to go
		own = own || slices.Contains(e.Restarts, name)
		// Without its KMS plugin an API server runs, but encrypts nothing.
		mayServe := own && in.running && !strings.Contains(in.problem, "kms-provider")
		switch {
		case d == txn.Back && name == e.Pod && e.encrypts() && (e.served || mayServe):
			return fmt.Errorf("%s has run with the new --%s, and could not read what it may have encrypted without it", name, encryption)
		case d == txn.Back && name == e.Pod && e.served && v.role(name) == host.APIServer && changesMinorVersion(e.pod(d), e.pod(!d)):
			return fmt.Errorf("another minor version of %s has served, and may have stored objects that the previous one cannot read", name)
		case d == txn.Back && own && len(in.runs) > 0 && e.migratedDirectory() != "":
			return fmt.Errorf("the new image of %s has run, and may have migrated the data in %s", name, e.migratedDirectory())
		case in.running && (own || e.restartsPods()) && in.pod != nil && in.pod.Role() == host.Etcd:
			if _, err := e.node.checkQuorum(ctx, in, true, txn.Back); errors.Is(err, errCostsQuorum) {
				return err
			}
		}
	}
	return nil
}

// holdWarnings announces the cases in which Hold will keep a failed edit.
func (e *Edit) holdWarnings(d txn.Direction) (notes []string) {
	if d == txn.Forward && e.encrypts() {
		notes = append(notes, "WARNING: once it has run with this --"+encryption+", the edit is not restored automatically, even on Ctrl-C")
	}
	if why := e.WhyFinal(); d == txn.Forward && why != "" {
		notes = append(notes, "WARNING: the edit is never restored, even on Ctrl-C, because "+why)
	}
	if dir := e.migratedDirectory(); dir != "" {
		notes = append(notes, "WARNING: the edit's image can migrate the data in "+dir+", which the previous image may then be unable to read; once it has run, the edit is not restored automatically")
	}
	return notes
}
