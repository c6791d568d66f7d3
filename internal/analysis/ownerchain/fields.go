package ownerchain

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
)

// A changedPath is a field that an edit changes. An empty path stands for the whole object.
type changedPath struct {
	field.Path
	appends bool
}

func changedPaths(e *edit.Object) (paths []changedPath) {
	for _, c := range e.Changes {
		var path field.Path // it stays empty for any other operation
		switch c.Op {
		case edit.Restart:
			continue
		case edit.Set, edit.Remove, edit.Append, edit.RestoreTemplate:
			path, _ = field.Parse(c.Name)
		case edit.RollBack:
			path, _ = field.Parse(edit.PodTemplate)
		case edit.SetInFile, edit.RemoveInFile, edit.AddPlugin, edit.RemovePlugin, edit.RenamePlugin, edit.SetPlugin, edit.SetRootZone:
			path, _ = field.Parse("data")
		}
		paths = append(paths, changedPath{path, c.Op == edit.Append})
	}
	return paths
}

var (
	appliers = []string{"kustomize-controller", "helm-controller", "argocd-controller"}
	// imperative are the field managers of changes that somebody made in the cluster.
	imperative = []string{"kubectl-edit", "kubectl-patch", "kubectl-set", "kubectl-label", "kubectl-annotate", "kubectl-rollout"}
)

// ownManager is the field manager of ktriage's writes.
const ownManager = "ktriage"

// isApplier reports whether an entry is that of an owner that uses server-side apply. An operator's has the ownerReferences.
func isApplier(e metav1.ManagedFieldsEntry) bool {
	isOfOperator := e.FieldsV1 != nil && bytes.Contains(e.FieldsV1.GetRawBytes(), []byte(`"f:ownerReferences"`))
	return e.Operation == metav1.ManagedFieldsOperationApply && (isOfOperator || slices.Contains(appliers, e.Manager))
}

func isImperative(e metav1.ManagedFieldsEntry) bool { return slices.Contains(imperative, e.Manager) }

// isRecorded reports whether managedFields has all that an object's source sets. A client-side apply records only what it has changed.
func isRecorded(o *object) bool { return slices.ContainsFunc(o.GetManagedFields(), isApplier) }

// managers returns the entries of managedFields that have the field.
func (p changedPath) managers(o *object) []metav1.ManagedFieldsEntry {
	return slices.DeleteFunc(o.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		var set map[string]any
		return e.FieldsV1 == nil || json.Unmarshal(e.FieldsV1.GetRawBytes(), &set) != nil || !p.isIn(set, o)
	})
}

// isFromSource reports whether the present value of the field may come from the owner's source. Otherwise the edit adds
// a field, which the owner leaves alone, or takes back a change that was made in the cluster.
func (p changedPath) isFromSource(o *object) bool {
	isOfSource := func(e metav1.ManagedFieldsEntry) bool { return e.Subresource == "" && !isImperative(e) }
	if isRecorded(o) { // an undo puts the source's value back
		isOfSource = func(e metav1.ManagedFieldsEntry) bool { return isApplier(e) || e.Manager == ownManager }
	}
	return len(p.Path) == 0 || len(o.GetManagedFields()) == 0 || slices.ContainsFunc(p.managers(o), isOfSource)
}

// isIn reports whether a manager's field set has the field, or an atomic value that contains it.
func (p changedPath) isIn(set map[string]any, o *object) bool {
	for i, step := range p.Path {
		if step.By == field.Index {
			return true // a field set has no positions
		}
		var found bool
		if set, found = member(set, step); !found {
			return false
		}
		if len(set) == 0 && (p.Path[0].Key != "metadata" || i == len(p.Path)-1) { // labels and annotations are never atomic
			present, _ := p.Path[:i+1].Get(o.Object)
			fields, isMap := present.(map[string]any)
			return !isMap || len(fields) > 0 // such as "resources: {}", to which others can add
		}
	}
	return !p.appends // each item of this list has its own manager
}

func member(set map[string]any, step field.Step) (map[string]any, bool) {
	for name, below := range set {
		kind, id, _ := strings.Cut(name, ":")
		var keys any
		_ = json.Unmarshal([]byte(id), &keys) // only the names of list items are JSON
		switch {
		case step.By == field.Key && kind == "f" && id == step.Key,
			step.By == field.Match && kind == "v" && fmt.Sprint(keys) == step.Value,
			step.By == field.Match && kind == "k" && (value(keys, step.Key) == nil || fmt.Sprint(value(keys, step.Key)) == step.Value):
			fields, _ := below.(map[string]any)
			return fields, true
		}
	}
	return nil, false
}

// An ignoreRule has the JSON pointers whose changes an owner ignores, and the kind, namespace and name of their objects.
type ignoreRule struct {
	target   any
	pointers []string
}

// appliesTo does not evaluate patterns, so that an edit counts as reverted in case of doubt.
func (r ignoreRule) appliesTo(o *object) bool {
	for key, actual := range map[string]string{"kind": o.GetKind(), "namespace": o.GetNamespace(), "name": o.GetName()} {
		if !slices.Contains([]string{"", "*", actual}, text(r.target, key)) {
			return false
		}
	}
	return true
}

func (p changedPath) isIgnored(o *object, rules []ignoreRule) bool {
	own := p.pointer(o)
	contains := func(pointer string) bool {
		tokens := strings.Split(pointer, "/")
		return len(tokens) <= len(own) && slices.EqualFunc(tokens, own[:len(tokens)], func(a, b string) bool { return a == b || a == "*" })
	}
	return slices.ContainsFunc(rules, func(r ignoreRule) bool { return r.appliesTo(o) && slices.ContainsFunc(r.pointers, contains) })
}

var escapeToken = strings.NewReplacer("~", "~0", "/", "~1")

// pointer returns the field's JSON pointer, split at its slashes.
func (p changedPath) pointer(o *object) []string {
	tokens := []string{""}
	for i, step := range p.Path {
		switch step.By {
		case field.Key:
			tokens = append(tokens, escapeToken.Replace(step.Key))
		case field.Index:
			tokens = append(tokens, strconv.Itoa(step.Index))
		case field.Match:
			parent, _ := p.Path[:i].Get(o.Object)
			item, _ := p.Path[:i+1].Get(o.Object)
			list, _ := parent.([]any)
			tokens = append(tokens, strconv.Itoa(slices.IndexFunc(list, func(other any) bool { return reflect.DeepEqual(other, item) })))
		}
	}
	return tokens
}
