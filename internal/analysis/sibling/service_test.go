package sibling

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
)

func TestChangesOfAService(t *testing.T) {
	const fragment, dropIn, config = "/lib/containerd.service", "/etc/containerd.service.d/a.conf", "/etc/containerd/config.toml"
	installed, edit := now.Add(-24*time.Hour), now.Add(-time.Minute)
	service := func(editedFile string, started time.Time, directives, settings []host.Assignment) (f Fleet) {
		s := host.ProgramSetup{Unit: "containerd.service", Fragment: fragment, Directives: directives, Config: settings}
		s.Modified = map[string]time.Time{fragment: installed, config: installed, dropIn: installed}
		if editedFile != "" {
			s.Modified[editedFile] = edit
		}
		i := f.add(condition.Runtime, "cp-1")
		i.started = started
		i.addService(s, installed.Add(setUp))
		return f
	}
	one := func(name, value, file string) []host.Assignment {
		return []host.Assignment{{Name: name, Value: value, File: file}}
	}
	record := &healthy.Record{At: now.Add(-time.Hour)}
	record.Setup.Parts = service("", installed, nil, one("cri.max_size", "16384", config)).Parts()
	for _, tt := range []struct {
		name   string
		fleet  Fleet
		record *healthy.Record
		want   string
	}{
		{"a new drop-in", service(dropIn, now, one("TasksMax", "9", dropIn), nil), nil, "added TasksMax (its unit file: ) in " + dropIn},
		{"one from the installation", service("", now, one("TasksMax", "9", dropIn), nil), nil, ""},
		{"one that is not loaded yet", service(dropIn, installed, one("TasksMax", "9", dropIn), nil), nil, "touched " + dropIn + " (: ) in " + dropIn},
		{
			"an edited file that has older settings too", service(config, now, nil, one("cri.snapshotter", "zfs", config)), nil,
			"custom cri.snapshotter (default: overlayfs) in " + config + "; touched " + config + " (: ) in " + config,
		},
		{"a usual value", service(config, now, nil, one("cri.runtime_type", "io.containerd.runc.v2", config)), nil, "touched " + config + " (: ) in " + config},
		{"a default value", service(config, now, nil, one("cri.snapshotter", "overlayfs", config)), nil, "touched " + config + " (: ) in " + config},
		{"any setting that a healthy run had", service(config, now, nil, one("cri.max_size", "1", config)), record, " cri.max_size (the last healthy run: 16384) in " + config},
	} {
		var got []string
		for _, x := range tt.fleet.Changes(Stored{Healthy: tt.record}) {
			got = append(got, fmt.Sprintf("%s %s (%s: %s) in %s", x.Edit, x.Setting, strings.Join(x.GoodFrom, ","), x.Good.Text, x.File))
		}
		if s := strings.Join(got, "; "); s != tt.want {
			t.Errorf("%s:\ngot  %s\nwant %s", tt.name, s, tt.want)
		}
	}
}

func TestARestartDoesNotMakeAnOldDropInNew(t *testing.T) {
	const dropIn = "/etc/systemd/system/kubelet.service.d/a.conf"
	edit := now.Add(-30 * 24 * time.Hour)
	var f Fleet
	i := f.add(condition.Kubelet, "cp-1")
	i.started = now
	i.addService(host.ProgramSetup{
		Unit: "kubelet.service", Directives: []host.Assignment{{Name: "ProtectSystem", Value: "strict", File: dropIn}},
		Modified: map[string]time.Time{dropIn: edit},
	}, edit.Add(-time.Hour))
	if x := f.Changes(Stored{})[0]; x.Setting != "ProtectSystem" || !x.At.Equal(edit) || !x.Assumed {
		t.Errorf("got %+v, want it dated by its file, and not certain", x)
	}
}
