package interpret

import (
	"slices"
	"strings"
	"testing"
)

func TestRemediesFitTheMessage(t *testing.T) {
	const dial = `grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379"}. Err: connection error: desc = `
	forbidden := func(user string) string {
		return `pods is forbidden: User "` + user + `" cannot list resource "pods" in API group ""`
	}
	for _, tc := range []struct {
		message, entry, advice string
		want                   bool
	}{
		{forbidden("system:node:cp-1"), "rbac-forbidden", "borrows the identity", true},
		{forbidden("system:serviceaccount:shop:default"), "rbac-forbidden", "borrows the identity", true},
		{forbidden("system:serviceaccount:kube-system:job-controller"), "rbac-forbidden", "borrows the identity", false},
		{forbidden("system:serviceaccount:kube-system:job-controller"), "rbac-forbidden", "restore the denied user's role", true},
		{`your configuration file uses an old API spec: "kubeadm.k8s.io/v1beta2"`, "config-version", "kubeadm config migrate", true},
		{`no kind "KubeSchedulerConfiguration" is registered for version "kubescheduler.config.k8s.io/v1beta1"`, "config-version", "kubeadm", false},
		{dial + `"error reading server preface: remote error: tls: expired certificate"`, "apiserver-log-etcd-dial", "renew", true},
		{dial + `"dial tcp 127.0.0.1:2379: connect: connection refused"`, "apiserver-log-etcd-dial", "certificates", false},
	} {
		r, _ := Message(APIServer, tc.message)
		m := r.Match
		if m.Entry == nil || m.Entry.ID != tc.entry {
			t.Fatalf("%s: got %+v, want the entry %s", tc.message, m.Entry, tc.entry)
		}
		remedies := m.Remedies()
		if got := slices.ContainsFunc(remedies, func(r Remedy) bool { return strings.Contains(r.Title, tc.advice) }); got != tc.want {
			t.Errorf("%s: advises %q: got %t, want %t: %+v", tc.message, tc.advice, got, tc.want, remedies)
		}
	}
}
