package objectedit

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/remediate/txn"
)

// workloadFields decide how many pods run, where and with which resources, but not what they do to their data.
var workloadFields = slices.Concat(
	below("spec", "replicas paused minReadySeconds progressDeadlineSeconds strategy updateStrategy"),
	below("spec.template.spec", "nodeSelector affinity tolerations topologySpreadConstraints schedulerName serviceAccount serviceAccountName imagePullSecrets"),
	below("spec.template.spec.containers", "resources livenessProbe readinessProbe startupProbe"),
	below("spec.template.spec.initContainers", "resources"),
)

// reversibleFields has the fields whose old value is known to bring the old behaviour back, by kind or for a whole API
// group. Labels and annotations are not among them: any controller may act on those.
var reversibleFields = map[string][]string{
	"Deployment.apps": workloadFields, "StatefulSet.apps": workloadFields, "DaemonSet.apps": workloadFields,

	"Node":                            {"spec.unschedulable", "spec.taints"},
	"Service":                         {"spec.selector", "spec.ports.targetPort"},
	"ResourceQuota":                   {"spec"},
	"LimitRange":                      {"spec"},
	"NetworkPolicy.networking.k8s.io": {"spec"},
	"PodDisruptionBudget.policy":      {"spec"},
	"admissionregistration.k8s.io":    {"webhooks", "spec"},
	"apiregistration.k8s.io":          {"spec"},
	"flowcontrol.apiserver.k8s.io":    {"spec"},
	"rbac.authorization.k8s.io":       {"rules", "subjects"},
}

func below(parent, names string) (fields []string) {
	for name := range strings.FieldsSeq(names) {
		fields = append(fields, parent+"."+name)
	}
	return fields
}

// within reports whether a field is one of some others, or a part of one.
func within(field string, parents ...string) bool {
	return slices.ContainsFunc(parents, func(parent string) bool { return strings.HasPrefix(field+".", parent+".") })
}

// kindOf returns a kind with its group, as "Deployment.apps".
func kindOf(d document) string { return meta(d).GroupVersionKind().GroupKind().String() }

// changedFields lists the paths at which two values differ, without the indexes of lists.
func changedFields(from, to any, at string) (fields []string) {
	fromMap, _ := from.(map[string]any)
	toMap, _ := to.(map[string]any)
	fromList, _ := from.([]any)
	toList, _ := to.([]any)
	switch {
	case equal(from, to):
	case len(fromMap)+len(toMap) > 0:
		keys := map[string]any{}
		maps.Copy(keys, fromMap)
		maps.Copy(keys, toMap)
		for key := range keys {
			fields = append(fields, changedFields(fromMap[key], toMap[key], strings.TrimPrefix(at+"."+key, "."))...)
		}
	case len(fromList) > 0 && len(fromList) == len(toList):
		for i := range fromList {
			fields = append(fields, changedFields(fromList[i], toList[i], at)...)
		}
	default:
		fields = []string{at}
	}
	slices.Sort(fields)
	return slices.Compact(fields)
}

// changedOutside lists the fields of the edit that are not within the given ones.
func (x *object) changedOutside(fields ...string) []string {
	return slices.DeleteFunc(changedFields(x.Before, x.After, ""), func(f string) bool { return within(f, fields...) })
}

// uncertainFields lists the fields of the edit that are not known to be reversible.
func (x *object) uncertainFields() []string {
	if x.Before == nil || x.After == nil || x.onlyPauses() { // only what holds no data is created or deleted
		return nil
	}
	return x.changedOutside(slices.Concat(reversibleFields[kindOf(x.Before)], reversibleFields[meta(x.Before).GroupVersionKind().Group])...)
}

// summarizeFields names the field that contains all of some sorted fields, or else lists them.
func summarizeFields(fields []string) string {
	parent := fields[0]
	for !within(fields[len(fields)-1], parent) && strings.Contains(parent, ".") {
		parent = parent[:strings.LastIndex(parent, ".")]
	}
	if len(fields) > 1 && !strings.Contains(parent, ".") {
		return checks.List(fields, 3)
	}
	return parent
}

// undoLimit says why an undo may not bring the previous state back. It is empty for a reversible edit.
func (x *object) undoLimit() string {
	if field := x.finalField(); field != "" {
		return "this edit cannot be undone: the API server does not accept the old value of " + field + " again"
	}
	if loss := lossFrom(x.After, x.Before); loss != "" {
		return "an undo " + loss
	}
	if fields := x.uncertainFields(); len(fields) > 0 {
		return "an undo restores only the text of " + summarizeFields(fields) + ", not what controllers or applications have done because of it"
	}
	return ""
}

// UndoLimit implements [txn.UndoLimiter]. It tries the undo as a dry run, which finds what validation rules and webhooks forbid.
func (e *Edit) UndoLimit(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), glance)
	defer cancel()
	x := e.Objects[0]
	if _, err := e.put(ctx, x, txn.Back, dryRun); err != nil {
		return "an undo may be impossible, as its dry run fails: " + err.Error()
	}
	if e.Detail == Brief { // the plan's preview has said it
		return ""
	}
	return x.undoLimit()
}
