package events

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestAnEventSpeaksOnlyForItsOwnNamespace(t *testing.T) {
	for _, tt := range []struct{ own, named, want string }{
		{"tenant", "kube-system", "tenant"},
		{"default", "", ""}, // about a node
		{"", "shop", "shop"},
	} {
		e := &corev1.Event{InvolvedObject: corev1.ObjectReference{Namespace: tt.named}}
		if e.Namespace = tt.own; Subject(e).Namespace != tt.want {
			t.Errorf("%+v: got %q", tt, Subject(e).Namespace)
		}
	}
}
