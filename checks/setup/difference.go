package setup

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
	model "github.com/ktriage/ktriage/internal/model/setup"
)

// A difference is how an API object departs from its default.
type difference struct {
	model.Suspect
	ref     objects.Ref
	object  metav1.Object // nil if it does not exist
	field   string        // tells apart the differences of one object
	text    string        // follows the object's name
	stored  string        // text as the records of healthy runs have it, if that differs
	reason  string        // what the object should have or refer to, where text does not say
	effect  string
	block   string // the lines of a file that text leaves out
	program condition.Program
	repair  []checks.Remedy
	fix     fileFix // for a difference in a file
	// doubt is set if it may be deliberate, so that its repair needs evidence.
	doubt *drift.Difference
	// isUnresolved is set if it names an address that no part of the cluster is known to have, or an upstream server that is CoreDNS itself.
	isUnresolved bool
	// dangling is set if a reference that is in use does not resolve. That is a fault, while any other difference is advice.
	dangling bool
	// isNeverMeant is set if it serves no purpose while its function is in use. A scale to 0, for example, may stop an add-on on purpose.
	isNeverMeant bool
	// isDefaultRBAC is set for a role or a binding of the default RBAC policy.
	isDefaultRBAC bool
	// hold is why ktriage fix rbac-defaults would leave such an object alone.
	hold defaults.Hold
	// sharedRepair also repairs other differences, and comes first.
	sharedRepair []checks.Remedy
	// headline takes the place of text in the finding, if other objects have the same difference.
	headline string
}

// identify sets the words by which a record knows the difference.
func (d *difference) identify() {
	d.Setting, d.Object = strings.TrimSpace(d.ref.String()+" "+d.field), d.ref.String()
	// Stored records have these words. With others, a customization would look new until the next healthy run.
	stored := strings.Replace(cmp.Or(d.stored, d.text), insteadOfDefault, ", and kubeadm's default has ", 1)
	content := strings.TrimSuffix(stored+"; "+d.reason, "; ") + " " + d.block
	d.Content = healthy.Value("content", strings.Join(strings.Fields(content), " "))
}

// report needs cluster.Clock and healthy.Since.
func (d difference) report(p *checks.Pass) {
	d.identify()
	var when string
	history, _ := checks.One(p, healthy.Since)
	recorded := d.recordedIn(history)
	if e := d.lastWrite(); byInstaller(e) {
		// A removal leaves no entry. Only a ConfigMap's files always have their last writer's.
		d.Original = !d.Needed && (d.ref.Kind == "ConfigMap" || d.object.GetGeneration() == 1)
	} else if recorded != nil && e.Time != nil && e.Time.After(recorded.Changed) { // that write was of another setting
		d.At = recorded.Changed
		when = "the last healthy run had the same difference"
	} else if e.Manager != "" {
		when, d.Writer = "the last edit was made", e.Manager
		if skew, _ := checks.One(p, cluster.Clock); e.Time != nil {
			d.At = e.Time.Time
			when += " " + checks.Span(max(0, p.Now().Add(skew).Sub(d.At))) + " ago"
		}
		when += " by " + e.Manager
	}
	d.recall(history, recorded)
	name := strings.ToLower(d.ref.Kind) + "/" + d.ref.Name
	if d.ref.Namespace != "" && d.ref.Namespace != metav1.NamespaceSystem {
		name = d.ref.Namespace + "/" + name
	}
	t := collectors.Target{Component: collectors.Cluster, Name: strings.TrimSuffix(name+"/"+d.field, "/")}
	status := checks.Info
	if d.dangling {
		status = checks.Warning
	}
	v := p.Judge(t, status, "%s", collectors.Quotation(cmp.Or(d.headline, d.text))).
		SaidOf(condition.Ref{Kind: condition.RefKind(d.ref.Kind), Namespace: d.ref.Namespace, Name: d.ref.Name, Program: d.program}).
		WithEffect("%s", d.effect).Note(checks.NoteReason, "%s", d.reason).Note(checks.NoteTime, "%s", when)
	for i, r := range d.repair {
		d.repair[i] = d.withQuestion(r)
	}
	if recorded == nil {
		d.repair = d.withRecordedRepairs(v, history)
	}
	if d.doubt != nil {
		v.Attach(d.doubt)
	}
	if d.isDefaultRBAC {
		v.Flag(identity.OfDefaultRBAC)
	}
	d.Mark(v).On(d.program, "").OnlyRemedy(slices.Concat(d.sharedRepair, d.repair)...)
}

// withQuestion fits the question whether the change was deliberate to the difference.
// The diagnosis may answer it if the difference is never meant, and the repair loses nothing.
func (d difference) withQuestion(r checks.Remedy) checks.Remedy {
	isDecidable := d.isNeverMeant && r.Cost.GivesUp == ""
	switch {
	case r.Unless == "":
	case isDecidable && d.object == nil:
		r.When, r.Unless = effect.DeletionByMistake, ""
	case isDecidable:
		r.When, r.Unless = effect.ChangeByMistake, ""
	case d.object == nil:
		r.Unless = "the " + d.ref.Kind + " was deleted on purpose"
	}
	return r
}

// withRecordedRepairs adds to the difference's own repairs those from the record, which knows the cluster's own settings.
// This finding takes the place of that of setup-changed, so it also has the reverts of the object's other differences.
func (d difference) withRecordedRepairs(v *checks.Verdict, h healthy.History) []checks.Remedy {
	own := d.ownEdit()
	editsOneSetting := own != nil && d.object != nil && d.field != "replicas" && (d.File == "" || d.fix != fileFix{})
	var recorded []checks.Remedy
	for _, revert := range h.Reverts(d.ref.Kind, recordedName(d.ref)) {
		isOfThisSetting := editsOneSetting && !revert.IsFault && strings.HasSuffix("."+d.field, "."+revert.Setting)
		if !revert.Edit.Revert.IsUnsafe() && !isOfThisSetting {
			r := fromRecord(v, revert, d.ref)
			r.Cost.Confined = d.Needed
			if d.object == nil { // otherwise it may take back another change
				r = d.withQuestion(r)
			}
			recorded = append(recorded, r)
		}
	}
	if !editsOneSetting {
		return slices.Concat(recorded, d.repair)
	}
	var earlier []checks.Remedy
	if c := own.Changes[0]; c.Op == edit.Set && h.HasEarlierValue(d.ref.Kind, recordedName(d.ref), c.Name) {
		earlier = d.fromRevisions(c.Name)
	}
	if d.doubt == nil { // it is a fault in itself
		return slices.Concat(earlier, d.repair)
	}
	for _, r := range earlier {
		d.doubt.Reverts = append(d.doubt.Reverts, edit.RevertOf(r.Action))
	}
	return slices.Concat(earlier, d.repair, recorded)
}

// ownEdit returns the edit of the difference's first repair, or nil.
func (d difference) ownEdit() *edit.Object {
	if len(d.repair) == 0 {
		return nil
	}
	o, _ := d.repair[0].Action.(*edit.Object)
	return o
}

// fromRevisions is the repair that takes a workload's pod template, or a field of it, from the revision history.
func (d difference) fromRevisions(path string) []checks.Remedy {
	return d.reverted("the previous revision", restoreTemplateTitle(d.ref, path), edit.Change{Op: edit.RestoreTemplate, Name: path})
}

// withValues records the good value and the present one.
func (d *difference) withValues(good, present string) *difference {
	d.Old, d.New = good, present
	return d
}

// lastWrite is the latest entry of managedFields that can have made the difference. That of kubectl scale has no time.
func (d difference) lastWrite() metav1.ManagedFieldsEntry {
	if d.object == nil {
		return metav1.ManagedFieldsEntry{}
	}
	entries := d.object.GetManagedFields()
	for _, e := range entries {
		if e.Subresource == "scale" && d.field == "replicas" {
			return e
		}
	}
	return newestWrite(d.object, entries)
}

// newestWrite returns the newest of an object's entries that is not of a subresource.
func newestWrite(o metav1.Object, entries []metav1.ManagedFieldsEntry) (last metav1.ManagedFieldsEntry) {
	for _, e := range entries {
		if e.Subresource == "" && (last.Time == nil || e.Time != nil && !e.Time.Before(last.Time)) {
			last = e
		}
	}
	if created := o.GetCreationTimestamp(); o.GetGeneration() > 1 && last.Time.Equal(&created) && !byInstaller(last) {
		return metav1.ManagedFieldsEntry{} // the later change left no entry, as a removal or a scale to 0
	}
	return last
}

func byInstaller(e metav1.ManagedFieldsEntry) bool {
	return e.Manager == "kubeadm" || e.Manager == string(condition.APIServer)
}

const (
	onPurpose        = "the change was made on purpose"
	insteadOfDefault = " instead of kubeadm's default "
)

// edited is the repair that gives the object the values of d.Source.
func (d difference) edited(title string, changes ...edit.Change) []checks.Remedy {
	source := cmp.Or(d.Source, "the add-on's other objects")
	if d.Source == "kubeadm" || d.Source == "upstream" {
		source += "'s default"
	}
	return d.reverted(source, title, changes...)
}

// reverted is the repair that takes a change of the object back, with the values of a source.
func (d difference) reverted(source, title string, changes ...edit.Change) []checks.Remedy {
	action := &edit.Object{Resource: strings.ToLower(d.ref.Kind), Namespace: d.ref.Namespace, Name: d.ref.Name, Changes: changes, Revert: &edit.Revert{Source: source}}
	if d.object != nil {
		action.Owner, action.Revert.Found = ownership.Of(d.object), []string{"resourceVersion=" + d.object.GetResourceVersion()}
		if generation := d.object.GetGeneration(); generation > 0 { // which a write of the status does not change
			action.Revert.Found = []string{"generation=" + strconv.FormatInt(generation, 10)}
		}
	}
	return []checks.Remedy{{Title: title, Action: action, Risk: checks.Disruptive, Unless: onPurpose, Cost: effect.Cost{Confined: d.Needed, Undo: effect.Journal}}}
}

func change(op edit.Op, path string, value any) edit.Change {
	return edit.Change{Op: op, Name: path, Value: asJSON(value)}
}

func asJSON(value any) string {
	b, _ := json.Marshal(value) // strings, numbers and API types
	return string(b)
}

func notCompared(p *checks.Pass, name string, gap *collectors.Gap) {
	p.Nothing(collectors.Target{Component: collectors.Cluster, Name: name}, "not compared: %s", collectors.Quotation(gap.Detail))
}
