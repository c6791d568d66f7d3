package objectedit

import (
	"maps"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
)

// entries returns managers from their fields. The field "release" is Helm's annotation.
func entries(fields map[string]string) (all managers) {
	for manager, names := range fields {
		entry := metav1.ManagedFieldsEntry{Manager: manager, Operation: metav1.ManagedFieldsOperationUpdate}
		if manager == "helm" {
			entry.Operation = metav1.ManagedFieldsOperationApply
		}
		set := fieldpath.NewSet()
		for name := range strings.FieldsSeq(names) {
			if name == "release" {
				set.Insert(releaseAnnotation)
			} else {
				set.Insert(fieldpath.MakePathOrDie("spec", name))
			}
		}
		all = append(all, withFields(entry, set))
	}
	return all
}

// TestHelmUpgrade in lab/kubeadm/e2e shows the effect on a real API server, with Helm.
func TestFieldsGoBackToTheirManagers(t *testing.T) {
	type fields = map[string]string
	before := fields{"helm": "release image", "autoscaler": "replicas"}
	for name, test := range map[string]struct {
		after, want fields
		wasCreated  bool
	}{
		"a changed field": {
			after: fields{"helm": "release", "autoscaler": "replicas", "ktriage": "image"},
			want:  fields{"helm": "release image", "autoscaler": "replicas", "ktriage": "release"},
		},
		"an added field": {
			after: fields{"helm": "release image", "autoscaler": "replicas", "ktriage": "paused"},
			want:  fields{"helm": "release image paused", "autoscaler": "replicas", "ktriage": "release"},
		},
		"a removed field": {after: fields{"helm": "release", "autoscaler": "replicas"}, want: before},
		"another manager's field": {
			after: fields{"helm": "release image", "ktriage": "replicas"},
			want:  fields{"helm": "release image", "autoscaler": "replicas", "ktriage": "release"},
		},
		"an object that was created again": {
			after: fields{"ktriage": "release image replicas clusterIP"}, wasCreated: true,
			want: fields{"helm": "release image", "autoscaler": "replicas", "ktriage": "release"},
		},
	} {
		describe := func(all managers) fields {
			described := fields{}
			for _, e := range all {
				described[e.Manager] = fieldsOf(e).String()
			}
			return described
		}
		got := describe(handBack(entries(before), entries(test.after), test.wasCreated))
		if want := describe(entries(test.want)); !maps.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestOnlyAnObjectOfHelm4GetsASecondUpdate(t *testing.T) {
	const ofHelm = `{"f:metadata":{"f:annotations":{"f:meta.helm.sh/release-name":{}}}}`
	for entry, want := range map[string]int{
		"manager: helm-controller, operation: Apply, fieldsV1: " + ofHelm:        1,
		"manager: helm, operation: Apply, fieldsV1: " + ofHelm:                   2,
		"manager: helm, operation: Update, fieldsV1: " + ofHelm:                  1,
		`manager: kubectl, operation: Apply, fieldsV1: {"f:data":{"f:mode":{}}}`: 1,
	} {
		s := newServer(t)
		s.put(settings, parse(t, "{kind: ConfigMap, data: {mode: old}, metadata: {managedFields: [{"+entry+"}]}}"))
		updates := 0
		s.stored = func(document) { updates++ }
		if err := s.fix("cm/settings", "set data.mode=new"); err != nil {
			t.Fatal(err)
		}
		if mode := s.objects[settings]["data"].(document)["mode"]; updates != want || mode != "new" {
			t.Errorf("%s: got mode %v after %d updates, want new after %d", entry, mode, updates, want)
		}
	}
}
