package examine

import (
	"context"
	"io"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// listSource answers a list by its URL, and forbids the others.
type listSource map[string]string

func (s listSource) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	items, ok := s[r.URL]
	if !ok {
		return nil, collectors.Gapf(collectors.Forbidden, "not in this test")
	}
	return &collectors.Reply{Status: 200, Media: "application/json", Body: io.NopCloser(strings.NewReader(`{"items": [` + items + `]}`))}, nil
}

func TestFact(t *testing.T) {
	source := listSource{
		"kube:/api/v1/nodes?fieldSelector=metadata.name%3Dw": `{"metadata": {"name": "w"}, "status": {"conditions": [
			{"type": "MemoryPressure", "status": "False"}, {"type": "DiskPressure", "status": "True"}, {"type": "Ready", "status": "True"}]}}`,
		"kube:/api/v1/events?fieldSelector=type%3DWarning%2CinvolvedObject.kind%3DNode%2CinvolvedObject.name%3Dw": `
			{"reason": "ImageGCFailed", "message": "old", "lastTimestamp": "2026-01-02T02:00:00Z"},
			{"reason": "ImageGCFailed", "message": "freed 0 bytes", "lastTimestamp": "2026-01-02T03:00:00Z"}`,
		"kube:/apis/storage.k8s.io/v1/storageclasses":                    ``,
		"kube:/api/v1/namespaces/a/pods?fieldSelector=metadata.name%3Db": `{"metadata": {"namespace": "a", "name": "b"}}`,
	}
	for line, want := range map[string]string{
		"kubectl describe node w":               `Node w has DiskPressure=True, Ready=True and Event ImageGCFailed at 03:00:00 UTC "freed 0 bytes"`,
		"kubectl get storageclasses":            "no StorageClass was found",
		"kubectl -n a describe pod b":           "", // its Events are forbidden
		"kubectl get nodes":                     "",
		"kubectl get node w --show-labels":      "",
		"kubectl get storageclasses | grep ssd": "",
	} {
		l, _ := command.Place{}.Render(line)
		var facts []collectors.Any
		if f := Fact(l.Kubectl); f != nil {
			facts = append(facts, f)
		}
		got := ""
		for _, o := range Objects(collectors.Collect(t.Context(), source, now, 0, collectors.Options{}, facts...).Snapshot, l.Kubectl) {
			got += o.String()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestTheCgroupNoticeIsNoEvidence(t *testing.T) {
	got := latestWarnings([]*corev1.Event{{Reason: "CgroupV1", Message: "cgroup v1 detected"}})
	if len(got) != 1 || got[0] != "no Warning events" {
		t.Errorf("got %q, want no Event", got)
	}
}
