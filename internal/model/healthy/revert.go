package healthy

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/defaults"
)

// Source names a record as the source of good values.
const Source = "the last healthy run"

// Revert returns the edit that makes an API object as the record has it. The name is NAMESPACE/NAME or NAME.
//
// It returns nil if the object has not changed, or if the record lacks the exact value of a changed field. If data may
// depend on the change, the edit has no changes, and its Revert.Unsafe gives the safe way.
func (h History) Revert(kind, name string) *edit.Object {
	changes := slices.DeleteFunc(slices.Clone(h.Changes), func(c Change) bool { return c.Kind != kind || c.Name != name || c.Aspect != "" })
	if len(changes) == 0 || h.Record.Server != "" { // a baseline may be another cluster's
		return nil
	}
	r := reversal{kind: kind, old: h.Record.Setup.Find(kind, name, ""), now: h.now.Find(kind, name, ""), changes: changes}
	o := &edit.Object{Resource: strings.ToLower(kind), Name: name, Revert: &edit.Revert{Source: Source}}
	if namespace, name, ok := strings.Cut(name, "/"); ok {
		o.Namespace, o.Name = namespace, name
	}
	if r.now != nil {
		o.Owner = edit.Owner(r.now.Owner)
		o.Revert.Found = []string{fmt.Sprintf("object=%s%.6x", digestPrefix, sha256.Sum256([]byte(encode(r.now.Values)+r.now.Object)))}
	}
	if o.Revert.Unsafe = r.hazard(); o.Revert.Unsafe != "" {
		return o
	}
	o.Changes = r.edits()
	isInexact := func(c edit.Change) bool { return !isExact(c.Name) || !isExact(c.Value) }
	if len(o.Changes) == 0 || slices.ContainsFunc(o.Changes, isInexact) {
		return nil
	}
	for _, workload := range []string{"Deployment", "DaemonSet"} {
		if kind == "ConfigMap" && h.addons.Get(defaults.InSystem(workload, o.Name)) != nil {
			o.Changes = append(o.Changes, edit.Change{Op: edit.Restart, Name: strings.ToLower(workload) + "/" + o.Name})
			break
		}
	}
	return o
}

// isExact reports whether a recorded text is what the object had. A capture or a report may have redacted the record
// after it was made, and no record has the expressions of a webhook's matchConditions.
func isExact(text string) bool {
	return !IsRedacted(text) && !strings.Contains(text, "redacted") && !strings.Contains(text, `"expression":""`) && !IsDigest(strings.Trim(text, `"`))
}

// A reversal compares an object with its record. old is nil if the object is new, and now is nil if it was deleted.
type reversal struct {
	kind     string
	old, now *Part
	changes  []Change
}

// changed reports whether a changed setting starts with a prefix.
func (r reversal) changed(prefix string) bool {
	return slices.ContainsFunc(r.changes, func(c Change) bool { return c.Action == Altered && strings.HasPrefix(c.Setting, prefix) })
}

// hazard says what may depend on the change by now, and the safe way to take it back. It returns "" if nothing does.
func (r reversal) hazard() string {
	isNew, isEdited := r.old == nil, r.old != nil && r.now != nil
	switch {
	case r.kind == "CustomResourceDefinition":
		return "its custom resources are stored in the versions that it defines, and are deleted with it; back them up, and then apply the definition from its manifest or chart"
	case r.kind == "StorageClass" && isNew:
		return "claims and volumes may use the class by now; list them with kubectl get pv,pvc -A, and delete the class only if there are none"
	case r.kind == "StorageClass" && (len(r.changes) > 1 || !r.changed(defaultClass)):
		return "its volumes depend on parameters that are not recorded; create the class again from its manifest, with the same parameters"
	case r.kind == "PriorityClass" && isNew && r.now.Values["globalDefault"] == "":
		return "a workload that names the class could no longer create pods; remove the class from those workloads before you delete it"
	case isEdited && r.restoresTemplate() && (mountsClaim(r.old) || mountsClaim(r.now)):
		return "its new pods may have migrated the data on their volume; back the volume up, and then use kubectl rollout undo"
	case isEdited && len(r.changes) > 0 && !slices.ContainsFunc(r.changes, func(c Change) bool { return !isRenewedCA(c) }):
		return "the serving certificate may have been renewed with the CA bundle; set caBundle to the CA that has signed the present certificate"
	case isEdited && r.kind == "Node" && slices.ContainsFunc(missingTaints(r.old, r.now), evicts):
		return "its NoExecute taint would delete the pods that have started on the node since; drain the node, and then add the taint with kubectl taint"
	}
	return ""
}

func isRenewedCA(c Change) bool {
	return strings.HasSuffix(c.Setting, "caBundle") && c.Old != "" && c.New != ""
}

func (r reversal) renewsCA() bool { return slices.ContainsFunc(r.changes, isRenewedCA) }

func mountsClaim(p *Part) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(p.Values)), func(setting string) bool { return strings.Contains(setting, ".persistentVolumeClaim.") })
}

func (r reversal) edits() []edit.Change {
	switch {
	case r.old == nil:
		return r.removal()
	case r.now == nil:
		return r.creation()
	}
	switch r.kind {
	case "Deployment", "DaemonSet":
		return r.workloadEdits()
	case "Node":
		return r.nodeEdits()
	case "StorageClass":
		return []edit.Change{setOrRemove(child("metadata.annotations", defaultClassAnnotation), nonEmpty(r.old.Values[defaultClass]))}
	case "ConfigMap":
		return r.fileEdits()
	}
	return r.fieldEdits()
}

// removal takes back a new object.
func (r reversal) removal() []edit.Change {
	_, isConfiguration := restorables[r.kind]
	isLocalAPI := r.kind == "APIService" && r.now.Values["spec.service.name"] == ""
	comesBack := isLocalAPI || r.now.Owner.Tool == edit.Controller || r.now.Owner.Tool == edit.APIServer
	switch {
	case !isConfiguration || r.kind == "Service" || comesBack:
		return nil
	case r.kind == "PriorityClass": // pods have been given its name
		return []edit.Change{{Op: edit.Remove, Name: "globalDefault"}}
	}
	return []edit.Change{{Op: edit.Delete}}
}

// creation takes back a deletion.
func (r reversal) creation() []edit.Change {
	importsFiles := strings.Contains(r.old.Object, "import ") // a Corefile can read other keys, which are not recorded
	isWhole := restorables[r.kind].isWhole || (r.kind == "ConfigMap" && !importsFiles)
	if !isWhole || decode(r.old.Object) == nil || r.old.Owner.Tool == edit.Controller {
		return nil
	}
	return []edit.Change{{Op: edit.Create, Name: r.old.Object}}
}

// restoresTemplate reports whether a workload's pod template has changed. An edit that changed no recorded field is taken
// to be one of the template, which has most of the other fields, such as the arguments and probes.
func (r reversal) restoresTemplate() bool {
	was, _ := strconv.Atoi(r.old.Values[Revision])
	is, _ := strconv.Atoi(r.now.Values[Revision])
	hasHistory := (r.kind == "Deployment" || r.kind == "DaemonSet") && is > was // else it was deleted and created again
	return hasHistory && !r.isScaledToZero() && (r.changed("spec.template.") || r.changes[0].Action == Edited)
}

// isScaledToZero reports whether a workload was stopped. It then has no pod, so its template cannot be what fails.
func (r reversal) isScaledToZero() bool {
	return r.changed(replicas) && r.now.Values[replicas] == "0"
}

const replicas = "spec.replicas"

// beforeLastEdit is a time at which a workload had its previous revision. That keeps the earlier edits since the record, such as an upgrade.
func (r reversal) beforeLastEdit() time.Time {
	recorded := r.changes[0].After
	if before := r.now.Edited.Add(-time.Second); before.After(recorded) {
		return before
	}
	return recorded
}

// workloadEdits take the pod template from the workload's own revision history, since a record has only a part of it.
func (r reversal) workloadEdits() (out []edit.Change) {
	const paused, strategy = "spec.paused", "spec.updateStrategy.type"
	if r.changed("spec.selector") { // it is immutable
		return nil
	}
	if was, err := strconv.Atoi(r.old.Values[replicas]); err == nil && r.isScaledToZero() { // other numbers are an autoscaler's
		out = append(out, setOrRemove(replicas, was))
	}
	if r.changed(paused) && r.old.Values[paused] == "" {
		out = append(out, setOrRemove(paused, nil))
	}
	if r.changed(strategy) && r.old.Values[strategy] != "" {
		out = append(out, setOrRemove(strategy, r.old.Values[strategy]))
	}
	if r.restoresTemplate() {
		out = append(out, edit.Change{Op: edit.RestoreTemplate, Name: r.beforeLastEdit().UTC().Format(time.RFC3339)})
	}
	return out
}

// fileEdits restore the files of an add-on. The present ones are unknown if a capture would leave out a part of them.
func (r reversal) fileEdits() (out []edit.Change) {
	old, _ := decode(r.old.Object)["data"].(document)
	now, _ := decode(r.now.Object)["data"].(document)
	for _, key := range slices.Sorted(maps.Keys(old)) {
		if encode(old[key]) != encode(now[key]) {
			out = append(out, setOrRemove(child("data", key), old[key]))
		}
	}
	return out
}

// fieldEdits restore the fields that the record has as JSON.
func (r reversal) fieldEdits() []edit.Change {
	old, now := decode(r.old.Object), decode(r.now.Object)
	if old == nil && !r.changed("spec.type") { // a load balancer's source ranges and annotations are not recorded
		old = withOldValues(decode(r.now.Object), r.changes)
	}
	if old == nil || now == nil {
		return nil
	}
	delete(old, "metadata")
	delete(now, "metadata")
	all := restore("", old, now)
	if slices.ContainsFunc(all, func(c edit.Change) bool { return slices.Contains(restorables[r.kind].immutable, c.Name) }) {
		return nil
	}
	// If a CA bundle changed together with other fields, the serving certificate was probably renewed with it.
	others := slices.DeleteFunc(slices.Clone(all), func(c edit.Change) bool { return strings.HasSuffix(c.Name, ".caBundle") })
	movesServer := slices.ContainsFunc(others, func(c edit.Change) bool {
		return strings.Contains(c.Name, ".clientConfig.") || strings.HasPrefix(c.Name, "spec.service") || c.Name == "spec.insecureSkipTLSVerify"
	})
	if len(others) == 0 || movesServer {
		return all
	}
	if r.renewsCA() && slices.ContainsFunc(others, func(c edit.Change) bool { return strings.Contains(c.Value, `"caBundle"`) }) {
		return nil
	}
	return others
}

// nodeEdits restore a node's taints and lost role labels, and lift a new cordon. They never cordon a node, which repairs nothing.
func (r reversal) nodeEdits() (out []edit.Change) {
	if !isExact(r.old.Values[taints]) || !isExact(r.now.Values[taints]) {
		return nil
	}
	for _, t := range missingTaints(r.now, r.old) {
		hasSameKey := func(other taint) bool { return other != t && other.Key == t.Key }
		if slices.ContainsFunc(taintsOf(r.now), hasSameKey) { // no path selects only one of them
			return nil
		}
		out = append(out, edit.Change{Op: edit.Remove, Name: taints + "[key=" + t.Key + "]"})
	}
	for _, t := range missingTaints(r.old, r.now) {
		out = append(out, edit.Change{Op: edit.Append, Name: taints, Value: encode(t)})
	}
	if r.changed(unschedulable) && r.old.Values[unschedulable] == "" {
		out = append(out, setOrRemove(unschedulable, nil))
	}
	meta, _ := decode(r.old.Object)["metadata"].(document)
	labels, _ := meta["labels"].(document)
	for _, c := range r.changes {
		if label, ok := strings.CutPrefix(c.Setting, "label "); ok && c.IsNodeSetting() {
			if labels[label] == nil { // an older record lacks its value
				return nil
			}
			out = append(out, setOrRemove(child("metadata.labels", label), labels[label]))
		}
	}
	return out
}

// IsNodeSetting reports whether a change of a node can keep pods off it: other taints, a cordon or a lost role label.
func (c Change) IsNodeSetting() bool {
	return c.Setting == taints || c.Setting == unschedulable || (strings.HasPrefix(c.Setting, "label ") && c.New == "")
}

type taint struct {
	Key    string `json:"key"`
	Value  string `json:"value,omitempty"`
	Effect string `json:"effect"`
}

func evicts(t taint) bool { return t.Effect == "NoExecute" }

// taintsOf reads the list that operatorTaints wrote.
func taintsOf(node *Part) (out []taint) {
	for text := range strings.SplitSeq(strings.Trim(node.Values[taints], "[]"), ", ") {
		if pair, effect, ok := strings.Cut(text, ":"); ok {
			key, value, _ := strings.Cut(pair, "=")
			out = append(out, taint{key, value, effect})
		}
	}
	return out
}

// missingTaints returns the taints of one state of a node that another lacks. An older record does not know them.
func missingTaints(of, in *Part) []taint {
	if !strings.HasPrefix(in.Values[taints], "[") {
		return nil
	}
	return slices.DeleteFunc(taintsOf(of), func(t taint) bool { return slices.Contains(taintsOf(in), t) })
}

// IsOneEdit reports whether an object differs from its record in at most one field, or in one place of one file.
// Its [History.Revert] then cannot take back a second, deliberate change.
func (h History) IsOneEdit(kind, name string) bool {
	old := h.Record.Setup.Find(kind, name, "")
	now := h.now.Find(kind, name, "")
	if old == nil || now == nil {
		return true
	}
	if kind != "ConfigMap" {
		return len(differences(old, now)) <= 1
	}
	if now.Object == "" { // it has gained something that a record leaves out
		return false
	}
	removed := strings.Split(encode(decode(old.Object)["data"]), `\n`)
	added := strings.Split(encode(decode(now.Object)["data"]), `\n`)
	for range 2 { // drop the common lines at the start, and then those at the end
		for len(removed) > 0 && len(added) > 0 && removed[0] == added[0] {
			removed = removed[1:]
			added = added[1:]
		}
		slices.Reverse(removed)
		slices.Reverse(added)
	}
	return len(added) == 0 || (len(added) == 1 && len(removed) <= 1)
}
