package objectedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
	"github.com/ktriage/ktriage/internal/model/sample"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A Pruning deletes finished Jobs, or reports about other objects. It only deletes, so it works during etcd's NOSPACE alarm.
type Pruning struct {
	*Cluster
	resource  resource
	selection *edit.Pruning
	// obsolete has the objects to delete by their group, the oldest first.
	obsolete map[pruningGroup][]metav1.ObjectMeta
	// spared counts the selected objects that must stay.
	spared int
	// claimOwners are the objects whose deletion would delete a PersistentVolumeClaim.
	claimOwners map[types.UID]bool
}

// A pruningGroup is one line of the preview. Jobs are also grouped by the beginning of their names.
type pruningGroup struct{ namespace, prefix string }

// trackingLabel is how Argo CD before 3.0 marks its objects by default.
const trackingLabel = "app.kubernetes.io/instance"

// A prunable is what a pruning reads of an object.
type prunable struct {
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		Suspend   bool
		ManagedBy string
	}
	Status struct {
		StartTime  *metav1.Time
		Conditions []batchv1.JobCondition
	}
}

func (o prunable) hasCondition(kind batchv1.JobConditionType) bool {
	return slices.ContainsFunc(o.Status.Conditions, func(c batchv1.JobCondition) bool {
		return c.Type == kind && c.Status == corev1.ConditionTrue
	})
}

func (o prunable) hasEnded() bool {
	return o.hasCondition(batchv1.JobComplete) || o.hasCondition(batchv1.JobFailed)
}

// isFinishedJob reports whether a Job has ended and nothing would create it again, which would repeat its work.
func (o prunable) isFinishedJob() bool {
	isUnmanaged := len(o.OwnerReferences) == 0 && ownership.Of(&o) == ownership.Owner{} && o.Labels[trackingLabel] == ""
	return o.hasEnded() && (isUnmanaged || o.cronJob() != "")
}

func (o prunable) cronJob() string {
	if ref := metav1.GetControllerOf(&o); ref != nil && ref.Kind == "CronJob" && strings.HasPrefix(ref.APIVersion, "batch/") {
		return ref.Name
	}
	return ""
}

// PlanPruning finds the objects that a selection allows to delete.
func (c *Cluster) PlanPruning(ctx context.Context, selection *edit.Pruning) (*Pruning, error) {
	r, err := c.resolve(ctx, selection.Resource)
	if err != nil {
		return nil, err
	}
	p := &Pruning{Cluster: c, resource: r, selection: selection, obsolete: map[pruningGroup][]metav1.ObjectMeta{}}
	switch {
	case !p.isOfJobs() && !edit.IsReportResource(r.String()):
		return nil, usererr.Usagef("only Jobs and reports, such as policyreports, can be pruned, not %s", r)
	case p.isOfJobs() && selection.Prefix == "" && selection.CronJob == "":
		return nil, usererr.Usagef("select the Jobs with --prefix or --cronjob")
	case !p.isOfJobs() && selection.CronJob != "":
		return nil, usererr.Usagef("--cronjob selects only Jobs")
	case !p.isOfJobs() && selection.WaitOnly:
		return nil, usererr.Usagef("--wait-only applies only to Jobs")
	case !r.Namespaced && selection.Namespace != "":
		return nil, usererr.Usagef("%s belong to no namespace, so they need --all-namespaces", r)
	case selection.WaitOnly:
		return p, nil
	}
	if err := p.findClaimOwners(ctx, selection.Namespace); err != nil {
		return nil, needing(fmt.Errorf("cannot tell whether the Jobs own volumes: %w", err), "list on PersistentVolumeClaims")
	}
	if err := p.list(ctx); err != nil {
		return nil, fmt.Errorf("list %s: %w", r, err)
	}
	for group, all := range p.obsolete {
		slices.SortStableFunc(all, func(a, b metav1.ObjectMeta) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
		if p.isOfJobs() {
			p.obsolete[group] = all[:max(0, len(all)-edit.KeptJobs)]
		}
	}
	maps.DeleteFunc(p.obsolete, func(_ pruningGroup, all []metav1.ObjectMeta) bool { return len(all) == 0 })
	switch {
	case len(p.obsolete) > 0:
		return p, nil
	case p.spared > edit.KeptJobs:
		return nil, usererr.Hint(errors.New("nothing can be deleted: "+p.whySpared()), "look at them with kubectl get "+r.String()+", and delete what you do not need")
	}
	return nil, fmt.Errorf("found no %s that can be deleted: %w", r, txn.ErrNoChange)
}

func (p *Pruning) whySpared() string {
	why := " without an owner or with a finalizer"
	if p.isOfJobs() {
		why = " that may still run, that a tool would create again, that own a volume, or with a finalizer"
	}
	return "this leaves " + checks.Count(p.spared, p.resource.Kind) + why
}

func (p *Pruning) isOfJobs() bool { return p.resource.String() == edit.JobsResource }

func (p *Pruning) findClaimOwners(ctx context.Context, namespace string) error {
	if !p.isOfJobs() {
		return nil
	}
	p.claimOwners = map[types.UID]bool{}
	claims := resource{metav1.APIResource{Name: "persistentvolumeclaims", Namespaced: true}, corev1.SchemeGroupVersion}
	return listPages(ctx, p.api, claims.path(namespace), url.Values{"limit": {"500"}}, asMetadataList, func(claim metav1.PartialObjectMetadata) {
		for _, owner := range claim.OwnerReferences {
			p.claimOwners[owner.UID] = true
		}
	})
}

func (p *Pruning) list(ctx context.Context) error {
	accept := asMetadataList
	if p.isOfJobs() {
		accept = asJSON
	}
	return listPages(ctx, p.api, p.resource.path(p.selection.Namespace), url.Values{"limit": {"100"}}, accept, func(o prunable) {
		if p.isSelected(o) {
			p.add(o)
		}
	})
}

func (p *Pruning) isSelected(o prunable) bool {
	return strings.HasPrefix(o.Name, p.selection.Prefix) && o.cronJob() == p.selection.CronJob
}

// add accepts a report only if it has an owner, which is the object that a scanner has derived it from.
func (p *Pruning) add(o prunable) {
	group, isObsolete := pruningGroup{namespace: o.Namespace}, len(o.OwnerReferences) > 0
	if p.isOfJobs() {
		group.prefix, isObsolete = cmp.Or(o.cronJob(), o.GenerateName, sample.NamePrefix(o.Name)), o.isFinishedJob()
	}
	if !isObsolete || len(o.Finalizers) > 0 || p.claimOwners[o.UID] {
		p.spared++
		return
	}
	p.obsolete[group] = append(p.obsolete[group], metav1.ObjectMeta{
		Namespace: o.Namespace, Name: o.Name, UID: o.UID, ResourceVersion: o.ResourceVersion, CreationTimestamp: o.CreationTimestamp,
	})
}

func (p *Pruning) groups() []pruningGroup {
	return slices.SortedFunc(maps.Keys(p.obsolete), func(a, b pruningGroup) int {
		return cmp.Or(cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.prefix, b.prefix))
	})
}

// Preview implements [txn.Action].
func (p *Pruning) Preview(ctx context.Context) (lines []string, _ error) {
	if p.selection.WaitOnly {
		return []string{"wait up to " + checks.Span(backlogLimit) + " for the controllers, and change nothing"}, nil
	}
	for _, group := range p.groups() {
		all := p.obsolete[group]
		line := "delete " + checks.Count(len(all), p.resource.Kind)
		if group.namespace != "" {
			line += " in namespace " + group.namespace
		}
		lines = append(lines, line+", such as "+all[0].Name)
	}
	if p.spared > 0 {
		lines = append(lines, p.whySpared())
	}
	if !p.isOfJobs() {
		return append(lines, p.backupNote(), "their results are missing until their controller reports again"), nil
	}
	return append(lines,
		fmt.Sprintf("of the finished Jobs with like names, the newest %d stay", edit.KeptJobs),
		p.backupNote()+", with the ConfigMaps and Secrets that they own",
		"WARNING: this also deletes their pods with the logs, and any other objects that they own; those are not saved",
	), nil
}

// Selected implements [txn.Deletion].
func (p *Pruning) Selected() (uids []types.UID) {
	for _, objects := range p.obsolete {
		for _, o := range objects {
			uids = append(uids, o.UID)
		}
	}
	return uids
}

// Do implements [txn.Action]. It skips a Job that has changed since the plan. Reports change all the time.
// It then waits for the garbage collector, so that a compaction can follow at once.
func (p *Pruning) Do(ctx context.Context) (string, error) {
	if p.selection.WaitOnly {
		return p.awaitBacklog(ctx), nil
	}
	saved, err := p.backUp(ctx, p.resource.String(), func(b *backup) error { return p.save(ctx, b) })
	if err != nil {
		return "", err
	}
	// The default for Jobs is to orphan their pods, which adds a finalizer. That write fails during the alarm.
	background := metav1.DeletePropagationBackground
	d := bulkDeletion{Cluster: p.Cluster, backup: saved, noun: p.resource.Kind}
	for _, group := range p.groups() {
		for _, o := range p.obsolete[group] {
			options := metav1.DeleteOptions{PropagationPolicy: &background, Preconditions: &metav1.Preconditions{UID: &o.UID}}
			if p.isOfJobs() {
				options.Preconditions.ResourceVersion = &o.ResourceVersion
			}
			if err := d.delete(ctx, p.resource.path(o.Namespace), o, options); err != nil {
				return "", err
			}
		}
	}
	result, err := d.result()
	if err != nil {
		return "", err
	}
	if p.isOfJobs() {
		result += "; " + p.awaitBacklog(ctx)
	}
	return result + shrinkingHint + "\n" + p.wayBack(saved), nil
}

func (p *Pruning) save(ctx context.Context, b *backup) error {
	namespace := p.selection.Namespace
	if err := b.addListed(ctx, p.resource, namespace, url.Values{"limit": {"100"}}, p.Selected()); err != nil || !p.isOfJobs() {
		return err
	}
	for _, owned := range []resource{configMapsResource, secretsResource} {
		if err := b.addDependents(ctx, owned, namespace); err != nil {
			return needing(err, "list and get on ConfigMaps and Secrets")
		}
	}
	return nil
}
