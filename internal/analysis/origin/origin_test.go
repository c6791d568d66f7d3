package origin

import (
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
)

func TestTheManagerOfTheFieldIsNamed(t *testing.T) {
	at := func(minute int) time.Time { return time.Date(2026, 1, 2, 3, minute, 0, 0, time.UTC) }
	hook := func(name, fields string) string {
		return `{"f:webhooks":{"k:{\"name\":\"` + name + `\"}":{".":{},"f:name":{},` + fields + `}}}`
	}
	o := &admissionv1.ValidatingWebhookConfiguration{}
	o.CreationTimestamp.Time = at(0)
	for minute, e := range [][3]string{
		{"helm", "", hook("a", `"f:rules":{}`)},
		{"kubectl-edit", "", hook("a", `"f:failurePolicy":{}`)},
		{"cainjector", "", hook("a", `"f:clientConfig":{"f:caBundle":{}}`)},
		{"other", "", hook("a.b", `"f:rules":{}`)},
		{"labeller", "", `{"f:metadata":{"f:labels":{"f:webhooks":{}}}}`},
		{"controller", "status", hook("a", `"f:rules":{}`)},
		{"broken", "", `{"f:webhooks":7}`},
	} {
		o.ManagedFields = append(o.ManagedFields, metav1.ManagedFieldsEntry{
			Manager: e[0], Subresource: e[1], FieldsV1: metav1.NewFieldsV1(e[2]), Time: &metav1.Time{Time: at(minute)},
		})
	}
	objects.Strip(o)
	if got := o.ManagedFields[4].FieldsV1; got != nil {
		t.Errorf("label keys are kept: %s", got)
	}
	for want, got := range map[string]Origin{
		"changed by kubectl-edit (the manager of webhooks[a].failurePolicy)":       Of("K", o, "webhooks[a]", "caBundle"),
		"changed by cainjector (the manager of webhooks[a].clientConfig.caBundle)": Of("K", o, "webhooks[a].clientConfig"),
		"created by helm at 2026-01-02 03:00:00 UTC, 2m before":                    Of("K", o, "webhooks[a].rules"),
		"03:02:00 UTC, about when the symptoms began":                              Of("K", o, "webhooks[a]"),
		"03:03:00 UTC, 1m after":                                                   Of("K", o, "webhooks"),
		"who set webhooks[c] is not recorded":                                      Of("K", o, "webhooks[c]"),
	} {
		if got := got.Dated(at(2), at(9)).Summary; !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	got := Of("K", o, "webhooks").Dated(time.Time{}, at(9))
	if got.SecondsBeforeSymptom != nil || !strings.Contains(got.Summary, "6m before this run") {
		t.Errorf("without a dated symptom: got %+v", got)
	}
}
