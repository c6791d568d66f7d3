package program

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
)

// answers are those of a Program, in a form that is easy to compare.
type answers struct {
	supervisor  host.Supervisor
	state       State
	exit        string
	flag, limit Setting // --v and MemoryMax
	log         string
	method      Method
	restart     string
	with        string
}

func answersOf(p Program) answers {
	restart := p.Restart()
	tail, _ := p.Log()
	a := answers{
		supervisor: p.Supervisor, state: p.State, flag: p.Flags()["--v"], log: tail.Path,
		method: restart.Method, restart: restart.Command, with: strings.Trim(fmt.Sprint(restart.With), "[]"),
	}
	a.limit, _ = p.Limit(MemoryMax)
	if e, ok := p.LastExit(); ok {
		a.exit = fmt.Sprint([]string{Exited: "exited ", OOMKilled: "OOM-killed ", Stopped: "stopped "}[e.Ending], e.Code)
	}
	return a
}

func logOf(r host.Role, lines ...string) host.Tails {
	return host.Tails{Logs: []host.Tail{{Role: r, Tail: lastwords.Tail{Path: "/log/" + string(r), Lines: lines}}}}
}

func process(r host.Role, args ...string) host.Process {
	return host.Process{Role: r, State: "S", Args: append([]string{string(r)}, args...)}
}

func served(by host.Role, processes ...host.Process) host.Node {
	return host.Node{Service: &host.Service{Role: by, Etcd: []string{"etcd"}}, Processes: processes}
}

func TestEachSupervisor(t *testing.T) {
	const (
		file       = "/manifests/kube-scheduler.yaml"
		dropIn     = "/etc/systemd/system/scheduler.service.d/a.conf"
		containers = "--label io.kubernetes.pod.namespace=kube-system --name '^kube-scheduler$'"
		stop       = "{crictl} stop --timeout 30 $({crictl} ps -q " + containers + ")"
	)
	setting := func(name, value, file string, source Source, unit string) Setting {
		return Setting{host.Assignment{Name: name, Value: value, File: file}, source, unit}
	}
	manifests := []host.Manifest{{Path: file, Role: host.Scheduler, Args: []string{"kube-scheduler", "--v=4"}, MemoryLimit: "64Mi"}}
	podFlag, podLimit := setting("--v", "4", file, InManifest, ""), setting("resources.limits.memory", "64Mi", file, InManifest, "")
	oomKilled := host.ContainerRuntime{Containers: []host.Container{
		{Role: host.Scheduler, ID: "a", State: host.Exited, Finished: time.Unix(1, 0), Exit: 137, Reason: "OOMKilled"},
	}}
	unitFlag, unitLimit := setting("--v", "4", dropIn, InUnit, "scheduler.service"), setting("MemoryMax", "64M", dropIn, InUnit, "scheduler.service")
	unit := func(logs host.Tails, processes ...host.Process) Facts {
		return Facts{
			Node:    host.Node{Units: []host.Unit{{Role: host.Scheduler, Name: "scheduler.service"}}, Processes: processes},
			Runtime: oomKilled, // of the static pod that the unit has replaced
			Logs:    logs,
			Files: host.Files{Setups: []host.ProgramSetup{{
				Role: host.Scheduler, Unit: "scheduler.service", Flags: []host.Assignment{unitFlag.Assignment}, Directives: []host.Assignment{unitLimit.Assignment},
			}}},
		}
	}
	ofUnit := func(state State, exit string, flag Setting) answers {
		return answers{host.AsUnit, state, exit, flag, unitLimit, "/log/kube-scheduler", RestartUnit, "systemctl restart scheduler", ""}
	}
	frozen := process(host.Scheduler, "--v=2")
	frozen.State = "T"
	rke2 := served(host.RKE2, process(host.RKE2), process(host.Scheduler, "--v=4"))
	rke2.Manifests = manifests
	k3sSocket := host.ContainerRuntime{Socket: "/run/k3s/containerd/containerd.sock"}
	unusedRuntime := logOf(host.Runtime, "Stopping containerd...")
	unusedRuntime.Logs[0].Unit = &host.Unit{Name: "containerd.service"}
	ofK0s := func(state State, exit string, flag Setting) answers {
		return answers{
			host.AsChildProcess, state, exit, flag, Setting{}, "/log/kube-scheduler",
			RestartUnit, "systemctl restart k0scontroller", "k0s etcd kube-apiserver kube-controller-manager kubelet",
		}
	}
	k0sExit := logOf(host.Scheduler, `time="2026-01-02 03:04:05" level=warning msg="Failed to wait for process" component=kube-scheduler error="exit status 2"`, "respawning in 5s")

	for _, tt := range []struct {
		name  string
		facts Facts
		role  host.Role
		want  answers
	}{
		{
			"a static pod", Facts{Node: host.Node{Manifests: manifests}, Runtime: oomKilled, Logs: logOf(host.Scheduler)}, host.Scheduler,
			answers{
				host.AsStaticPod, Down, "OOM-killed 137", podFlag, podLimit, "/log/kube-scheduler",
				StopContainer, stop, "",
			},
		},
		{
			"a unit that failed", unit(logOf(host.Scheduler, "scheduler.service: Main process exited, code=exited, status=3/NOTIMPLEMENTED")), host.Scheduler,
			ofUnit(Down, "exited 3", unitFlag),
		},
		{
			"a unit that was OOM-killed",
			unit(logOf(host.Scheduler, "scheduler.service: Main process exited, code=killed, status=9/KILL", "scheduler.service: Failed with result 'oom-kill'.")),
			host.Scheduler, ofUnit(Down, "OOM-killed 137", unitFlag),
		},
		{"a unit that was stopped", unit(logOf(host.Scheduler, "Stopping Scheduler...")), host.Scheduler, ofUnit(Down, "stopped 0", unitFlag)},
		{"a unit that has not loaded its drop-in", unit(logOf(host.Scheduler), frozen), host.Scheduler, ofUnit(Frozen, "", setting("--v", "2", "", Untraced, ""))},
		{
			"kubeadm's kubelet", Facts{Node: host.Node{Kubelet: true}}, host.Kubelet,
			answers{supervisor: host.AsUnit, state: Down, method: RestartUnit, restart: "systemctl restart kubelet"},
		},
		{
			"CRI-O beside the journal of containerd",
			Facts{Node: host.Node{Kubelet: true}, Runtime: host.ContainerRuntime{Socket: "/var/run/crio/crio.sock"}, Logs: unusedRuntime}, host.Runtime,
			answers{supervisor: host.AsUnit, state: Down, method: RestartUnit, restart: "systemctl restart crio"},
		},
		{
			"a child of k0s", Facts{Node: served(host.K0s, process(host.K0s), process(host.Scheduler, "--v=1")), Logs: k0sExit}, host.Scheduler,
			ofK0s(Running, "", setting("--v", "1", "/etc/k0s/k0s.yaml", ByDistribution, "")),
		},
		{"a child of k0s that exited", Facts{Node: served(host.K0s, process(host.K0s)), Logs: k0sExit}, host.Scheduler, ofK0s(Down, "exited 2", Setting{})},
		{
			"a part of k3s", Facts{Node: served(host.K3s), Runtime: k3sSocket, Logs: logOf(host.K3s, "Stopping Lightweight Kubernetes...")}, host.Scheduler,
			answers{
				supervisor: host.AsChildProcess, state: Down, exit: "stopped 0", log: "/log/k3s",
				method: RestartUnit, restart: "systemctl restart k3s", with: "k3s etcd kube-apiserver kube-controller-manager kubelet container-runtime",
			},
		},
		{"the etcd of a k3s that uses SQLite", Typical(cluster.Identity{Distribution: cluster.K3s, SQL: true}), host.Etcd, answers{state: Absent}},
		{
			"a static pod of RKE2", Facts{Node: rke2}, host.Scheduler,
			answers{host.AsStaticPod, Running, "", podFlag, podLimit, "", StopContainer, stop, ""},
		},
		{
			"the service of RKE2", Facts{Node: rke2, Runtime: k3sSocket}, host.RKE2,
			answers{
				supervisor: host.AsUnit, state: Running,
				method: RestartUnit, restart: "systemctl restart rke2-server", with: "kubelet container-runtime",
			},
		},
	} {
		if got := answersOf(tt.facts.Program(tt.role)); !reflect.DeepEqual(got, tt.want) {
			t.Errorf("%s:\ngot  %+v\nwant %+v", tt.name, got, tt.want)
		}
	}
}

func TestAProgramIsDownOnlyIfItsProcessWouldBeSeen(t *testing.T) {
	manifests := []host.Manifest{{Role: host.Etcd}}
	for _, tt := range []struct {
		name string
		node host.Node
		role host.Role
		want State
	}{
		{"hidden processes", host.Node{Manifests: manifests, Missed: []host.Missed{{What: "processes"}}}, host.Etcd, Unknown},
		{"hidden listeners", host.Node{Manifests: manifests, Missed: []host.Missed{{What: "listeners"}}}, host.Etcd, Down},
		{"another network", host.Node{Manifests: manifests, Processes: []host.Process{{Role: host.Etcd, Away: true}}}, host.Etcd, Unknown},
		{"a program that is not collected", host.Node{}, "kube-proxy", Unknown},
		{"no manifest", host.Node{Manifests: manifests}, host.Scheduler, Absent},
	} {
		if got := Of(tt.node, tt.role).State; got != tt.want {
			t.Errorf("%s: got state %d, want %d", tt.name, got, tt.want)
		}
	}
}
