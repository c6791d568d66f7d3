package integration

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
)

// Each capture is of a kubeadm cluster after a routine procedure went wrong. Only lost-endpoint has three nodes; its metrics were removed.
// Only coredns-restarted and drop-in-deleted have a healthy record.
func TestTheFirstRepairUndoesAProcedure(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]struct {
		status          checks.Status
		action, command string
	}{
		"cgroup-driver":        {checks.Critical, "SystemdCgroup to false", "ktriage fix revert "},
		"cluster-cidr":         {checks.Critical, "set --cluster-cidr=10.244.0.0/16", "ktriage fix manifest kube-controller-manager"},
		"coredns-restarted":    {checks.Warning, `correct "proxy" to "forward"`, "ktriage fix revert "},
		"copy-is-started":      {checks.Critical, "keep kube-apiserver.yaml", "--remove-copy kube-apiserver.yaml.bak --discard-running"},
		"data-dir-not-mounted": {checks.Critical, "start etcd on the data in /var/lib/etcd: ", "ktriage fix manifest etcd --use-data /var/lib/etcd --allow-single-member"},
		"signing-key":          {checks.Critical, "add the public key of /root/pki.bak/sa.pub on cp-1", "ktriage fix revert "},
		"lost-endpoint":        {checks.Critical, "10.88.0.11, 10.88.0.1,", "ktriage fix revert "},
		"drop-in-deleted":      {checks.Critical, "restore /usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf", "ktriage fix revert "},
		"kube-proxy-image":     {checks.Critical, "restore the pod template of DaemonSet kube-system/kube-proxy", "ktriage fix revert "},
		"pod-security":         {checks.Warning, "to meet the Pod Security level restricted", "ktriage fix object deployment/cart -n shop"},
		"resolv-conf-missing":  {checks.Critical, "set the kubelet's resolvConf to /etc/resolv.conf", "ktriage fix kubelet-config"},
		"tiny-memory-limit":    {checks.Warning, "delete the new LimitRange shop/defaults", "limitrange/defaults -n shop --delete"},
		"proxy-variables":      {checks.Critical, "remove env.HTTP", "ktriage fix revert "},
		"old-address":          {checks.Critical, "--listen-peer-urls=https://10.88.0.11:2380", "ktriage fix "},
	} {
		_, out, errs := invoke("doctor", "-o", "json", "--from", "testdata/procedures/"+name+".tar.gz")
		r, err := report.Read(strings.NewReader(out))
		if err != nil || len(r.Problems) == 0 {
			t.Fatalf("%s: no problem was reported: %v\n%s", name, err, errs)
		}
		first := r.Problems[0]
		i := slices.IndexFunc(first.Chosen, func(x report.Remedy) bool { return x.Role == checks.Repair })
		if i < 0 {
			t.Errorf("%s: %q has no repair", name, first.Summary)
		} else if got := first.Chosen[i]; first.Status != want.status || !strings.Contains(got.Title, want.action) || !strings.Contains(got.Command, want.command) {
			t.Errorf("%s: got %s, and %q with %q; want %+v", name, first.Status, got.Title, got.Command, want)
		}
		if name == "data-dir-not-mounted" && (len(first.Chosen) < 2 || !strings.Contains(first.Chosen[1].Command, "--use-data")) {
			t.Errorf("%s: the second directory has no command: %+v", name, first.Chosen)
		}
	}
}

// The capture is lost-endpoint without what --ssh has read.
func TestKubectlIsGivenANameThatTheCertificateHas(t *testing.T) {
	t.Parallel()
	_, out, _ := invoke("doctor", "--full", "--from", "testdata/procedures/lost-endpoint-unread.tar.gz")
	if !strings.Contains(out, "{.data.ClusterConfiguration}' --tls-server-name=kubernetes.default.svc") {
		t.Errorf("kubectl would reject the certificate:\n%s", out)
	}
}
