package objectedit

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A HelmPruning deletes old revisions of Helm releases. It only deletes, so it works during etcd's NOSPACE alarm.
type HelmPruning struct {
	*Cluster
	resource  resource
	namespace string
	kept      int
	// obsolete has the revisions to delete by NAMESPACE/RELEASE, the oldest first.
	obsolete map[string][]helmRevision
}

// A helmRevision has the name and labels of Helm's storage drivers (helm, pkg/storage/driver).
type helmRevision struct {
	metav1.ObjectMeta `json:"metadata"`
}

// version returns 0 for an object that is not named as Helm would name it, such as a copy.
func (r helmRevision) version() int {
	version, _ := strconv.Atoi(r.Labels["version"])
	if r.Name != fmt.Sprintf("sh.helm.release.v1.%s.v%d", r.Labels["name"], version) {
		return 0
	}
	return version
}

func (r helmRevision) isSuperseded() bool { return r.Labels["status"] == "superseded" }

// PlanHelmPruning finds what the releases have besides their newest revisions.
func (c *Cluster) PlanHelmPruning(ctx context.Context, history *edit.HelmHistory) (*HelmPruning, error) {
	kept := cmp.Or(history.Kept, edit.KeptRevisions)
	p := &HelmPruning{Cluster: c, resource: secretsResource, namespace: history.Namespace, kept: kept, obsolete: map[string][]helmRevision{}}
	if history.InConfigMaps {
		p.resource = configMapsResource
	}
	releases, err := p.list(ctx, history)
	if err != nil {
		return nil, fmt.Errorf("list Helm's %s: %w", p.resource, err)
	}
	for release, revisions := range releases {
		if obsolete := obsoleteRevisions(revisions, kept); len(obsolete) > 0 {
			p.obsolete[release] = obsolete
		}
	}
	if len(p.obsolete) == 0 {
		return nil, fmt.Errorf("found %s, and no old revision to delete: %w", checks.Count(len(releases), "Helm release"), txn.ErrNoChange)
	}
	return p, nil
}

// revisionsQuery asks for small pages, because the API server loads each revision whole.
func revisionsQuery() url.Values { return url.Values{"labelSelector": {"owner=helm"}, "limit": {"20"}} }

func (p *HelmPruning) list(ctx context.Context, history *edit.HelmHistory) (map[string][]helmRevision, error) {
	releases := map[string][]helmRevision{}
	return releases, listPages(ctx, p.api, p.resource.path(p.namespace), revisionsQuery(), asMetadataList, func(r helmRevision) {
		if name := r.Labels["name"]; r.version() > 0 && name == cmp.Or(history.Release, name) {
			releases[r.Namespace+"/"+name] = append(releases[r.Namespace+"/"+name], r)
		}
	})
}

// obsoleteRevisions returns the superseded and failed revisions of one release, apart from the newest few. The last
// superseded one always stays, because after many failed upgrades it may be the only one that is known to have worked.
func obsoleteRevisions(revisions []helmRevision, kept int) (obsolete []helmRevision) {
	slices.SortFunc(revisions, func(a, b helmRevision) int { return cmp.Compare(b.version(), a.version()) })
	lastGood := slices.IndexFunc(revisions, helmRevision.isSuperseded)
	for i, r := range slices.Backward(revisions) {
		isHistory := r.isSuperseded() || r.Labels["status"] == "failed"
		if isHistory && i >= kept && i != lastGood && len(r.Finalizers) == 0 {
			obsolete = append(obsolete, r)
		}
	}
	return obsolete
}

// Preview implements [txn.Action].
func (p *HelmPruning) Preview(ctx context.Context) (lines []string, _ error) {
	for _, release := range slices.Sorted(maps.Keys(p.obsolete)) {
		all := p.obsolete[release]
		lines = append(lines, fmt.Sprintf("delete %s of %s, between %d and %d", checks.Count(len(all), "revision"), release, all[0].version(), all[len(all)-1].version()))
	}
	return append(lines,
		fmt.Sprintf("each release keeps its newest %s, the deployed one and the last superseded one", checks.Count(p.kept, "revision")),
		p.backupNote(),
		"Helm can roll back to a deleted revision only after you have created it again",
	), nil
}

// Selected implements [txn.Deletion].
func (p *HelmPruning) Selected() (uids []types.UID) {
	for _, revisions := range p.obsolete {
		for _, r := range revisions {
			uids = append(uids, r.UID)
		}
	}
	return uids
}

// Do implements [txn.Action]. It skips a revision that has changed since the plan.
func (p *HelmPruning) Do(ctx context.Context) (string, error) {
	saved, err := p.backUp(ctx, "helm-"+p.resource.Name, func(b *backup) error {
		return b.addListed(ctx, p.resource, p.namespace, revisionsQuery(), p.Selected())
	})
	if err != nil {
		return "", err
	}
	d := bulkDeletion{Cluster: p.Cluster, backup: saved, noun: "revision"}
	for _, release := range slices.Sorted(maps.Keys(p.obsolete)) {
		for _, r := range p.obsolete[release] {
			options := metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &r.UID, ResourceVersion: &r.ResourceVersion}}
			if err := d.delete(ctx, p.resource.path(r.Namespace), r.ObjectMeta, options); err != nil {
				return "", err
			}
		}
	}
	result, err := d.result()
	if err != nil {
		return "", err
	}
	return result + shrinkingHint + "\n" + p.wayBack(saved), nil
}
