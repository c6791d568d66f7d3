package situation

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// answers holds the value of each URL.
type answers map[string]any

func (a answers) view(t *testing.T) *collectors.Snapshot {
	var text []byte
	for url, value := range a {
		body, _ := json.Marshal(value)
		text = fmt.Appendf(text, "-- get %s --\n%s\n", url, body)
	}
	now := time.Date(2026, 1, 2, 6, 0, 0, 0, time.UTC)
	script := capture.NewScript(now, 0, txtar.Parse(text))
	return collectors.Collect(t.Context(), script, now, 0, collectors.Options{}, host.Nodes, host.Peers, host.Storage, host.Named, cluster.HowReached).Snapshot
}

// survivor is cp-1, which cannot reach its two peers.
func survivor(t *testing.T, failure string) *collectors.Snapshot {
	return answers{
		host.NodeURL:  host.Node{Name: "cp-1", Processes: []host.Process{{PID: 7, Role: host.Etcd, Args: []string{"etcd", "--name=cp-1"}, State: "S"}}},
		host.PeersURL: []host.Peer{{Name: "cp-2", Addr: "10.0.0.2:2380", Failed: failure}, {Name: "cp-3", Addr: "10.0.0.3:2380", Failed: failure}},
		host.DisksURL: host.Disks{Etcd: &host.EtcdData{Path: "/var/lib/etcd"}},
	}.view(t)
}

// restoreSteps returns what becomes of the advice to restore on cp-1.
func restoreSteps(run Run) []advice.Step {
	run.Kind = cluster.Identity{Distribution: cluster.Kubeadm}
	x := run.Of(testMember{name: "cp-1"}.finding(condition.PeerUnreachable))
	steps, _ := x.Steps([]checks.Remedy{{Title: "restore", Command: "{restore-runbook}", Risk: checks.Safe}})
	return steps
}

func runs(steps []advice.Step, command string) bool {
	return slices.ContainsFunc(steps, func(s advice.Step) bool { return strings.Contains(s.Line.Text, command) })
}

func TestTheFirstNodeIsRestoredOnlyIfNoOtherMayWork(t *testing.T) {
	const own, shared = "10.0.0.1:6443", "api.example:6443"
	node := host.Node{Name: "cp-1", Manifests: []host.Manifest{
		{Role: host.Etcd, Args: []string{"etcd", "--name=cp-1", "--initial-cluster=cp-1=https://10.0.0.1:2380"}},
		{Role: host.APIServer, Args: []string{"kube-apiserver", "--advertise-address=10.0.0.1"}},
	}}
	for name, tt := range map[string]struct {
		endpoint, server string
		clientUntil      time.Time
		restores         bool
	}{
		"the endpoint is the node":              {endpoint: own, server: "https://" + own, restores: true},
		"the same, with --node":                 {endpoint: own, restores: true},
		"the shared endpoint was asked":         {endpoint: shared, server: "https://" + shared, restores: true},
		"the same, with an expired certificate": {endpoint: shared, server: "https://" + shared, clientUntil: time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)},
		"only its own server was asked":         {endpoint: shared, server: "https://" + own},
		"the same, over loopback":               {endpoint: shared, server: "https://127.0.0.1:6443"},
		"the same, by another name":             {endpoint: shared, server: "https://cp-1.example:6443"},
		"no server was asked":                   {endpoint: shared},
	} {
		steps := restoreSteps(Run{Snapshot: answers{
			host.NodeURL: node, host.FilesURL: host.Files{Endpoint: tt.endpoint}, "config:/cluster": cluster.Access{Server: tt.server, ClientUntil: tt.clientUntil},
			host.DisksURL: host.Disks{Etcd: &host.EtcdData{Path: "/var/lib/etcd", Damage: "invalid database"}},
		}.view(t)})
		if runs(steps, "restore-runbook") != tt.restores || runs(steps, "ktriage doctor --kubeconfig /etc/kubernetes/admin.conf") == tt.restores {
			t.Errorf("%s: got %+v", name, steps)
		}
	}

	// Over SSH, the node asks the endpoint in a pass of its own.
	ofNode := answers{
		host.NodeURL: node, host.FilesURL: host.Files{Endpoint: shared},
		host.DisksURL: host.Disks{Etcd: &host.EtcdData{Path: "/var/lib/etcd", Damage: "invalid database"}},
	}.view(t)
	pass := func(reply string) *collectors.Snapshot {
		script := fmt.Appendf(nil, "-- get config:/cluster --\n{\"server\":\"https://%s\"}\n-- get kube:/version --\n%s\n", shared, reply)
		source := capture.NewScript(ofNode.At, 0, txtar.Parse(script))
		return collectors.Collect(t.Context(), source, ofNode.At, 0, collectors.Options{}, cluster.HowReached, cluster.Version).Snapshot
	}
	const refused, answered = "gap: unreachable: connection refused", `{"gitVersion":"v1.38.0"}`
	for name, tt := range map[string]struct {
		toNode, toWorkstation string
		restores              bool
	}{
		"nobody gets a response":         {refused, refused, true},
		"the node gets one":              {answered, refused, false},
		"the workstation gets one":       {refused, answered, false},
		"the name is not resolved":       {"gap: unreachable: the name api.example is not resolved: no such host", refused, false},
		"the server's certificate fails": {"gap: unreachable: its certificate expired on 2026-01-01T00:00:00Z", refused, false},
	} {
		collected := map[string][]*collectors.Snapshot{"cp-1": {ofNode, pass(tt.toNode)}, "": {pass(tt.toWorkstation)}}
		if steps := restoreSteps(Run{Snapshot: ofNode, Collected: collected}); runs(steps, "restore-runbook") != tt.restores {
			t.Errorf("%s: got %+v", name, steps)
		}
	}
}

func TestAMachineThatMayBeUpHasNotVanished(t *testing.T) {
	const timedOut = "connection timed out"
	for name, tt := range map[string]struct {
		peerPort, ssh            string
		kind                     collectors.Kind
		reachedNone, hasVanished bool
	}{
		"silent on both ports":      {peerPort: timedOut, ssh: "Connection timed out", kind: collectors.NoReaction, hasVanished: true},
		"silent behind a jump host": {peerPort: timedOut, ssh: "jump host: open failed: No route to host", kind: collectors.GatewayError, hasVanished: true},
		"its jump host times out":   {peerPort: timedOut, ssh: "jump host: open failed: connect failed: Connection timed out", kind: collectors.GatewayError, hasVanished: true},
		"SSH reaches no node":       {peerPort: timedOut, ssh: "Connection timed out", kind: collectors.NoReaction, reachedNone: true},
		"the peer port refuses":     {peerPort: "connection refused", ssh: "Connection timed out", kind: collectors.NoReaction},
		"sshd hangs":                {peerPort: timedOut, ssh: "Connection timed out during banner exchange", kind: collectors.NoReaction},
		"the name is unknown":       {peerPort: timedOut, ssh: "jump host: open failed: Name or service not known", kind: collectors.GatewayError},
		"the jump host is down":     {peerPort: timedOut, ssh: "jump host: No route to host", kind: collectors.NoRoute},
	} {
		run := Run{Snapshot: survivor(t, tt.peerPort), Merged: true}
		if !tt.reachedNone {
			run.NodeViews = []*collectors.Snapshot{run.Snapshot}
		}
		for _, node := range []string{"cp-2", "cp-3"} {
			run.Findings = append(run.Findings, checks.Finding{
				Status: checks.Unknown, Target: collectors.Target{Component: collectors.Host, Name: node, Node: node},
				Gap: collectors.Gapf(collectors.Unreachable, "ssh %s: %s", node, tt.ssh).Of(tt.kind), Marks: []string{string(host.NotVisited)},
			})
		}
		if steps := restoreSteps(run); runs(steps, "restore-runbook") != tt.hasVanished {
			t.Errorf("%s: got %+v", name, steps)
		}
	}
}

func TestADeletedNodeDoesNotHideWhatStopsItsMember(t *testing.T) {
	for fault, want := range map[string]recovery.State{"": recovery.DataLost, "node-certificates": recovery.Blocked} {
		if got := (&sighting{name: "cp-2", nodeDeleted: true, fault: fault}).state().State; got != want {
			t.Errorf("with the fault %q: got %v, want %v", fault, got, want)
		}
	}
}

func TestWithoutSSHTheCapturesOfAllNodesAreAskedFor(t *testing.T) {
	steps := restoreSteps(Run{Snapshot: survivor(t, "connection refused")})
	if !runs(steps, "ktriage doctor --ssh") || !runs(steps, "ktriage doctor --node --record") || runs(steps, "restore-runbook") {
		t.Errorf("got %+v", steps)
	}
}

func TestAWipedNodeHasLostItsData(t *testing.T) {
	for name, tt := range map[string]struct {
		disks  host.Disks
		isLost bool
	}{
		"after kubeadm reset":          {host.Disks{Reset: "/var/lib/etcd"}, true},
		"without manifest and data":    {host.Disks{Emptied: &host.EtcdData{Path: "/var/lib/etcd"}}, true},
		"only the manifests are gone":  {host.Disks{}, false},
		"another directory is emptied": {host.Disks{Emptied: &host.EtcdData{Path: "/srv/etcd"}}, false},
	} {
		run := Run{Snapshot: survivor(t, "connection refused"), Merged: true}
		for _, node := range []string{"cp-2", "cp-3"} {
			run.NodeViews = append(run.NodeViews, answers{host.NodeURL: host.Node{Name: node}, host.DisksURL: tt.disks}.view(t))
		}
		if steps := restoreSteps(run); runs(steps, "restore-runbook") != tt.isLost {
			t.Errorf("%s: got %+v", name, steps)
		}
	}
}
