package nodeunit

import (
	"context"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

// A systemd has the output of systemctl show for each unit, and records the other commands.
type systemd struct {
	units   map[string]string
	changes []string
}

func (s *systemd) run(_ context.Context, args ...string) (string, error) {
	if args[0] != "show" {
		s.changes = append(s.changes, strings.Join(args, " "))
		return "", nil
	}
	name := args[len(args)-1]
	properties, exists := s.units[name]
	if !exists {
		properties = "LoadState=not-found\nActiveState=inactive\n"
	}
	if !strings.HasPrefix(properties, "Id=") {
		properties = "Id=" + name + "\n" + properties
	}
	return properties, nil
}

func TestActions(t *testing.T) {
	const active, unlimited = "ActiveState=active\n", "CPUQuotaPerSecUSec=infinity\n"
	stop, limit := edit.Change{Op: edit.Stop}, edit.Change{Op: edit.LimitCPU, Name: "20%"}
	lower, pause := edit.Change{Op: edit.LowerCPUWeight}, edit.Change{Op: edit.Pause}
	units := map[string]string{
		"backup.service":    "ActiveState=activating\nTriggeredBy=backup.timer\nRequiredBy=idle.service\n" + unlimited,
		"idle.service":      "ActiveState=inactive\n",
		"tunnel.service":    active + "TriggeredBy=backup.timer\nBoundBy=kubelet.service\n",
		"kubelet.service":   active + unlimited,
		"agent.service":     "Id=kubelet.service\n" + active + unlimited,
		"orders.service":    active + "ExecStart={ path=/usr/lib/postgresql/16/bin/postgres ; argv[]=postgres -D /srv }\n",
		"export.service":    active + "TriggeredBy=export.timer\nRequiredBy=export.timer\nCPUQuotaPerSecUSec=100ms\n",
		"haproxy.service":   active + unlimited,
		"fapolicyd.service": active + unlimited + "CPUWeight=[not set]\n",
		"snapd.service":     active + "TriggeredBy=snapd.socket\nCPUWeight=200\n",
		"mirror.service":    active + unlimited + "Transient=yes\nCPUWeight=5\n",
		"save.service":      active + "Transient=yes\nExecStart={ path=/usr/bin/etcdctl ; argv[]=etcdctl snapshot save /srv/a.db }\n",
		"geesefs-a.service": active + unlimited + "Transient=yes\n",
		"poll.service":      active + "Transient=yes\nTriggeredBy=scan.timer\n",
		"export.timer":      active,
		"backup.timer":      active + "TimersCalendar={ OnCalendar=*-*-* *:15:00 ; next_elapse=(null) }\nTimersMonotonic={ OnUnitActiveUSec=1h 30min ; next_elapse=0 }\n",
		"sync.service":      "ActiveState=inactive\nTriggeredBy=sync.timer\nRequiredBy=sync.timer\n",
		"sync.timer":        active + "TimersMonotonic={ OnUnitInactiveUSec=1min 30s ; next_elapse=0 }\n",
		"scan.service":      active + "TriggeredBy=scan.timer\n",
		"scan.timer":        active + "TimersCalendar={ OnCalendar=*-*-* *:00/5:00 ; next_elapse=(null) }\n",
	}
	for _, tt := range []struct {
		unit   string
		change edit.Change
		says   string // in the preview or the error
		does   string
	}{
		{"backup.service", stop, "backup.timer will start it again", "stop -- backup.service"},
		{"backup.service", limit, "to lift the limit", "set-property --runtime -- backup.service CPUQuota=20%"},
		{"backup.service", edit.Change{Op: edit.LimitCPU, Name: "1%"}, "at least 10%", ""},
		{"sync.service", stop, "systemctl start sync.service sync.timer", "stop -- sync.timer sync.service"},
		{"scan.service", stop, "also stop scan.timer", "stop -- scan.timer scan.service"},
		{"idle.service", stop, "does not run", ""},
		{"missing.service", stop, "has no service", ""},
		{"tunnel.service", stop, "would stop kubelet.service", ""},
		{"kubelet.service", limit, "a part of Kubernetes", ""},
		{"agent.service", stop, "kubelet.service is a part of Kubernetes", ""},
		{"orders.service", stop, "seems to be a database", ""},
		{"export.service", stop, "would never run again", ""},
		{"export.service", limit, "limited to 100ms", ""},
		{"export.service", edit.Change{Op: edit.LimitCPU, Name: "10%"}, "has that limit", ""},
		{"orders.service", limit, "seems to be a database", ""},
		{"haproxy.service", limit, "a network service", ""},
		{"fapolicyd.service", limit, "other processes may wait for it", ""},
		{"fapolicyd.service", pause, "other processes may wait for it", ""},
		{"fapolicyd.service", lower, "lower the CPU weight", "set-property --runtime -- fapolicyd.service CPUWeight=10"},
		{"snapd.service", stop, "other processes may wait for it", ""},
		{"snapd.service", lower, "snapd.service CPUWeight=200", "set-property --runtime -- snapd.service CPUWeight=10"},
		{"mirror.service", stop, "could not be started again", ""},
		{"mirror.service", pause, "--signal=CONT mirror.service", "kill --signal=STOP -- mirror.service"},
		{"mirror.service", lower, "weight of only 5", ""},
		{"save.service", pause, "others need until it ends", ""},
		{"geesefs-a.service", pause, "a storage server", ""},
		{"geesefs-a.service", limit, "a storage server", ""},
		{"poll.service", stop, "could not be started again", ""},
		{"sync.service", pause, "does not run", ""},
		{"*.service", stop, "not the name of a service", ""},
	} {
		node := systemd{units: units}
		var said []string
		action, err := Plan(node.run, &edit.File{Kind: edit.Unit, Name: tt.unit, Changes: []edit.Change{tt.change}})
		if err == nil {
			said, err = action.Preview(t.Context())
		}
		if err == nil {
			_, err = action.Do(t.Context())
		}
		if err != nil {
			said = append(said, err.Error())
		}
		if got := strings.Join(node.changes, "; "); got != tt.does || !strings.Contains(strings.Join(said, "\n"), tt.says) {
			t.Errorf("%s of %s: ran %q and said %q, want %q and %q", tt.change.Op, tt.unit, got, said, tt.does, tt.says)
		}
	}
}
