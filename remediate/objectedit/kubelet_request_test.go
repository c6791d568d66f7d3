package objectedit

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/kubeletcert"
)

func TestOnlyTheRequestOfASilentNodeIsSigned(t *testing.T) {
	s := newServer(t)
	for name, silence := range map[string]time.Duration{"silent": time.Hour, "replaced": time.Second} {
		s.put("/api/v1/nodes/"+name, parse(t, "{kind: Node, status: {nodeInfo: {machineID: id}}}"))
		renewed := time.Now().Add(-silence).UTC().Format(metav1.RFC3339Micro)
		s.put("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/"+name, parse(t, fmt.Sprintf("{spec: {renewTime: %q}}", renewed)))
	}
	for name, want := range map[string]string{"silent": "<nil>", "replaced": "renews the Lease", "removed": "has no Node removed"} {
		request := kubeletcert.Request{Node: name, Machine: kubeletcert.Machine{MachineID: "id"}}
		if got := fmt.Sprint(s.cluster.CheckKubeletRequest(t.Context(), request)); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestASilentLeaseDoesNotShowThatTheNameIsFree(t *testing.T) {
	s := newServer(t)
	for _, name := range []string{"silent", "no-lease"} {
		s.put("/api/v1/nodes/"+name, parse(t, "{kind: Node, status: {nodeInfo: {systemUUID: UUID, machineID: id}}}"))
	}
	s.put("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/silent", parse(t, `{spec: {renewTime: "2020-01-01T00:00:00.000000Z"}}`))
	s.put("/api/v1/nodes/no-status", parse(t, "{kind: Node}"))
	const refused = "another machine may have taken the name"
	for _, tt := range []struct{ node, uuid, id, want string }{
		{"silent", "uuid", "id", "<nil>"},
		{"silent", "", "id", "<nil>"}, // hardware without DMI
		{"silent", "other", "other", refused},
		{"silent", "of-a-clone", "id", refused},
		{"silent", "uuid", "of-another-installation", refused},
		{"silent", "", "", refused},
		{"no-lease", "uuid", "id", "<nil>"},
		{"no-lease", "of-a-clone", "id", refused},
		{"no-status", "uuid", "id", refused},
	} {
		request := kubeletcert.Request{Node: tt.node, Machine: kubeletcert.Machine{SystemUUID: tt.uuid, MachineID: tt.id}}
		if got := fmt.Sprint(s.cluster.CheckKubeletRequest(t.Context(), request)); !strings.HasPrefix(got, tt.want) {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestAKubeletWhoseClockIsBehindCountsAsAlive(t *testing.T) {
	clock := time.Now().Add(-time.Hour)
	isAlive, err := new(silentLeases).isRenewed(t.Context(), "w-1", func() (time.Time, error) {
		clock = clock.Add(10 * time.Second)
		return clock, nil
	})
	if !isAlive || err != nil {
		t.Errorf("got %t, %v; want true", isAlive, err)
	}
}

func TestASilentLeaseIsAwaitedOnceAndReadEachTime(t *testing.T) {
	var leases silentLeases
	renewed, reads := time.Now().Add(-time.Hour), 0
	renewal := func() (time.Time, error) {
		reads++
		return renewed, nil
	}
	for _, wantReads := range []int{2, 3} {
		if isAlive, err := leases.isRenewed(t.Context(), "w-1", renewal); isAlive || err != nil || reads != wantReads {
			t.Errorf("got %t, %v after %d reads; want false after %d", isAlive, err, reads, wantReads)
		}
	}
	renewed = renewed.Add(time.Minute)
	if isAlive, _ := leases.isRenewed(t.Context(), "w-1", renewal); !isAlive {
		t.Error("a Lease that was renewed since counts as silent")
	}
}

func TestAControlPlaneNodeIsNeverToldToReset(t *testing.T) {
	s := newServer(t)
	s.put("/api/v1/nodes/cp-1", parse(t, `{kind: Node, metadata: {labels: {node-role.kubernetes.io/control-plane: ""}}}`))
	err := s.cluster.CheckKubeletRequest(t.Context(), kubeletcert.Request{Node: "cp-1"})
	if hint := usererr.HintOf(err); strings.Contains(hint, "kubeadm reset") || !strings.Contains(hint, "own CA") {
		t.Errorf("got %v with the hint %q", err, hint)
	}
}
