package host_test

import (
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/host"
)

// replayed reads a fact from the replies that an earlier release has captured.
func replayed[T any](t *testing.T, fact *collectors.Fact[T], replies map[string]string) T {
	t.Helper()
	var script txtar.Archive
	for url, body := range replies {
		script.Files = append(script.Files, txtar.File{Name: "get " + url, Data: []byte(body)})
	}
	at := time.Date(2026, time.January, 2, 3, 4, 5, 0, time.UTC)
	v, gap := fact.One(collectors.Collect(t.Context(), capture.NewScript(at, 0, &script), at, 0, collectors.Options{}, fact).Snapshot)
	if gap != nil {
		t.Fatal(gap)
	}
	return v
}

func TestUnitsOfAnOlderCaptureAreFoundByTheirCgroups(t *testing.T) {
	const scheduler = `"processes": [{"role": "kube-scheduler", "args": ["kube-scheduler"], "cgroup": "/system.slice/kube-scheduler.service"}]`
	n := replayed(t, host.Nodes, map[string]string{host.NodeURL: "{" + scheduler + "}"})
	if len(n.Units) != 1 || n.Units[0].Name != "kube-scheduler.service" {
		t.Errorf("got %+v, want the scheduler's unit", n.Units)
	}
	if n := replayed(t, host.Nodes, map[string]string{host.NodeURL: `{"unitsRead": true, ` + scheduler + "}"}); len(n.Units) > 0 {
		t.Errorf("got %+v, although the unit files were read", n.Units)
	}
}

func TestAnotherEtcdInAnOlderCaptureIsNotTheMainOne(t *testing.T) {
	replies := map[string]string{
		host.NodeURL: `{"manifests": [{"role": "kube-apiserver", "args": ["kube-apiserver", "--etcd-servers=https://127.0.0.1:2379"]},
			{"role": "etcd", "args": ["etcd", "--name=main", "--data-dir=/main", "--listen-client-urls=https://127.0.0.1:2379"]}],
			"processes": [{"role": "etcd", "cgroup": "/system.slice/etcd-events.service",
				"args": ["etcd", "--name=events", "--data-dir=/events", "--listen-client-urls=https://127.0.0.1:2383"]}]}`,
		host.FilesURL: `{"named": [{"role": "etcd", "path": "/events.crt"}, {"role": "kube-apiserver", "path": "/api.crt"}]}`,
		host.DisksURL: `{"etcd": {}}`,
	}
	if files := replayed(t, host.Named, replies).Named; len(files) != 1 || files[0].Path != "/api.crt" {
		t.Errorf("got %+v, want only the API server's file", files)
	}
	if disks := replayed(t, host.Storage, replies); disks.Etcd != nil || len(disks.Missed) != 1 {
		t.Errorf("got %+v, want etcd's data directory to be missing", disks)
	}
}
