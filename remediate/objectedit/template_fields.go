package objectedit

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
)

// excessOfTemplate says what the revert of a whole pod template takes back, if that is more than one field.
// The evidence is against the edit, so it does not show which of its fields is the mistake.
func excessOfTemplate(before, after document) string {
	fields := differingFields(edit.PodTemplate, mapAt(before, "spec", "template"), mapAt(after, "spec", "template"))
	if len(fields) <= 1 {
		return ""
	}
	return fmt.Sprintf("this takes back %d changes of one edit, and some may be deliberate: %s", len(fields), checks.List(slices.Compact(fields), 4))
}

// restartAnnotation is what kubectl rollout restart sets. It is no setting.
const restartAnnotation = "kubectl.kubernetes.io/restartedAt"

// differingFields returns the path of each value that differs. The path of a list without names is repeated for each item.
func differingFields(at string, a, b any) (paths []string) {
	mapA, isMapA := a.(map[string]any)
	mapB, isMapB := b.(map[string]any)
	listA, isListA := a.([]any)
	listB, isListB := b.([]any)
	namedA, namedB := byName(listA), byName(listB)
	switch {
	case equal(a, b):
	case (isMapA || a == nil) && (isMapB || b == nil):
		for _, key := range keysOf(mapA, mapB) {
			if key != restartAnnotation {
				paths = append(paths, differingFields(at+"."+key, mapA[key], mapB[key])...)
			}
		}
	case (isListA || isListB) && namedA != nil && namedB != nil:
		for _, name := range keysOf(namedA, namedB) {
			item := at + "[name=" + name + "]"
			if namedA[name] == nil || namedB[name] == nil {
				paths = append(paths, item)
			} else {
				paths = append(paths, differingFields(item, namedA[name], namedB[name])...)
			}
		}
	case isListA || isListB:
		paths = slices.Repeat([]string{at}, max(1, len(without(listA, listB)), len(without(listB, listA))))
	default:
		paths = []string{at}
	}
	return paths
}

func keysOf(a, b map[string]any) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)))))
}
