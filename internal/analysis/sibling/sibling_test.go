package sibling

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/topology"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func TestDifferences(t *testing.T) {
	for want, edit := range map[string]func(*host.Manifest){
		"": func(m *host.Manifest) { m.Args[3], m.CPULimit = "--feature-gates=B=true,A=true", "1000m" },
		"--quota-backend-bytes is 1 (cp-11 and cp-12: not set)": func(m *host.Manifest) { m.Args = append(m.Args, "--quota-backend-bytes=1") },
		"CPU limit is 20m (cp-11 and cp-12: 1)":                 func(m *host.Manifest) { m.CPULimit = "20m" },
		"the hostPath of /data is /tmp (cp-11 and cp-12: /var)": func(m *host.Manifest) { m.Mounts[0].Host = "/tmp" },
		"--listen-peer-urls is https://10.0.0.1:2390 (cp-11 and cp-12: https://10.0.0.11:2380)": func(m *host.Manifest) {
			m.Args[2] = "--listen-peer-urls=https://10.0.0.1:2390"
		},
	} {
		var f Fleet
		for _, n := range []string{"1", "11", "12"} {
			m := host.Manifest{
				Path: "/etcd.yaml", Image: "etcd:3", MountPaths: []string{"/nodes/cp-" + n + "/pki"},
				CPULimit: "1", Mounts: []host.Mount{{Inside: "/data", Host: "/var"}},
				Args: []string{"etcd", "--name=" + n + n, "--listen-peer-urls=https://10.0.0." + n + ":2380", "--feature-gates=A=true,B=true"},
			}
			if n == "1" {
				edit(&m)
			}
			i := f.add(condition.Etcd, "cp-"+n)
			i.own = append(i.own, "10.0.0."+n)
			i.addManifest(m, true)
		}
		ds, _ := f.Differences(f[0], func(string) bool { return true })
		var got string
		for _, d := range ds {
			got += fmt.Sprintf("%s is %s (%s: %s)", d.Setting, d.Present, strings.Join(d.GoodFrom, " and "), d.Good)
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if ds, compared := f.Differences(f[0], func(string) bool { return false }); compared || ds != nil {
			t.Errorf("without a healthy sibling: got %v", ds)
		}
	}
}

func TestOnlyLaterEditsAreChanges(t *testing.T) {
	got := edited(map[string]time.Time{"image": now.Add(-time.Hour), "a": now, "b": now, "c": now.Add(30 * time.Second), "d": now.Add(time.Hour)})
	if len(got) != 1 || got["d"].IsZero() {
		t.Errorf("got %v, want only d", got)
	}
}

func TestEnder(t *testing.T) {
	started, before := now.Add(-time.Hour), now.Add(-10*time.Second)
	probe := topology.Probe{Message: "Liveness probe failed", Count: 8, First: now.Add(-time.Minute), Last: before}
	for want, e := range map[string]exit{
		"OOM-killed":           {code: 137, oom: true, probe: probe},
		"manifest changed":     {code: 0, manifest: before},
		"Liveness probe":       {code: 137, probe: probe},
		"SIGKILL, with no OOM": {code: 137, manifest: started.Add(-time.Second)},
		"SIGTERM":              {code: 143},
		"signal 11":            {code: 139},
		"systemctl stop":       {stopped: true},
		"":                     {code: 1, probe: probe},
	} {
		e.started, e.at = started, now
		if got, _ := (&Instance{exit: e}).Ender(); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
