package objectedit

import (
	"context"
	"fmt"
	"net/http"
	"path"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	writer "github.com/ktriage/ktriage/remediate/live"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A bulkDeletion deletes the objects that are in a backup one by one, and counts them.
type bulkDeletion struct {
	*Cluster
	backup           *backup
	noun             string
	deleted, changed int
}

// delete skips an object that is gone, or that no longer meets the preconditions.
func (d *bulkDeletion) delete(ctx context.Context, collection string, o metav1.ObjectMeta, options metav1.DeleteOptions) error {
	if !d.backup.saved[o.UID] {
		return nil
	}
	_, err := d.send(ctx, http.MethodDelete, path.Join(collection, o.Name), options)
	switch code := writer.StatusCode(err); {
	case err == nil:
		d.deleted++
	case code == http.StatusConflict:
		d.changed++
	case code != http.StatusNotFound:
		return txn.Failed(fmt.Errorf("delete %s, after %s: %w\n%s",
			path.Join(o.Namespace, o.Name), checks.Count(d.deleted, "other "+d.noun), err, d.wayBack(d.backup)))
	}
	return nil
}

func (d *bulkDeletion) result() (string, error) {
	result := "deleted " + checks.Count(d.deleted, d.noun)
	switch {
	case d.changed > 0 && d.deleted == 0:
		return "", txn.ErrChanged
	case d.changed > 0:
		result += fmt.Sprintf(", and skipped %d that had changed", d.changed)
	}
	return result, nil
}

// shrinkingHint ends the result of a deletion that makes room in etcd.
const shrinkingHint = "; etcd shrinks after a compaction and a defragmentation"
