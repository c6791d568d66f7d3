package command_test

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

func TestACommandIsThatOfTheCluster(t *testing.T) {
	const (
		audit  = "{logs kube-apiserver} | grep -i audit"
		member = "{etcdctl} member promote ID"
		flag   = "{flags kube-apiserver --max-requests-inflight}"
	)
	sql := cluster.Identity{Distribution: cluster.K3s, Embedded: true, SQL: true}
	k3s := cluster.Identity{Distribution: cluster.K3s, Embedded: true}
	of := func(d cluster.Distribution) cluster.Identity { return cluster.Identity{Distribution: d} }
	for _, tc := range []struct {
		kind          cluster.Identity
		command, want string // nothing if there is none
	}{
		{of(cluster.Kubeadm), audit, "kubectl -n kube-system logs -l component=kube-apiserver --prefix --since=10m --tail=-1 | grep -i audit"},
		{of(cluster.Kind), "{log kube-scheduler 100}", "kubectl -n kube-system logs kube-scheduler-cp-1 --tail=100"},
		{of(cluster.Other), flag, "vi /etc/kubernetes/manifests/kube-apiserver.yaml # --max-requests-inflight"},
		{of(cluster.Kubeadm), "curl $(awk '{print $2}' {etc kubelet.conf})", "curl $(awk '{print $2}' /etc/kubernetes/kubelet.conf)"},
		{of(cluster.Kubeadm), "{process kube-controller-manager}", "ps -o pid,stat,wchan:20,etime,args -C kube-controller"},
		{sql, audit, "journalctl -u 'k3s*' --since -10m | grep -i audit"},
		{sql, member, ""},
		{sql, "{container-log etcd}", ""},
		{k3s, member, "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/var/lib/rancher/k3s/server/tls/etcd/server-ca.crt --cert=/var/lib/rancher/k3s/server/tls/etcd/client.crt --key=/var/lib/rancher/k3s/server/tls/etcd/client.key member promote ID"},
		{k3s, flag, "vi /etc/rancher/k3s/config.yaml && systemctl restart k3s # kube-apiserver-arg: max-requests-inflight"},
		{k3s, "{restart kube-scheduler}", "systemctl restart k3s"},
		{of(cluster.RKE2), "{container-log etcd 50}", "tail -qn 50 /var/log/pods/kube-system_etcd-*/etcd/*.log"},
		{of(cluster.RKE2), "{etc pki/sa.pub}", ""},
		{of(cluster.Talos), "{kubelet-log} | grep x", "talosctl -n cp-1 logs kubelet | grep x"},
		{of(cluster.Talos), flag, "talosctl -n cp-1 edit machineconfig # cluster.apiServer.extraArgs: max-requests-inflight; from Talos 1.14, extraArgs in KubeAPIServerConfig"},
		{of(cluster.OpenShift), member, "kubectl -n openshift-etcd exec etcd-cp-2 -c etcdctl -- etcdctl member promote ID"},
		{of(cluster.OpenShift), "kubectl get pods {of kube-scheduler}", "kubectl get pods -n openshift-kube-scheduler -l app=openshift-kube-scheduler"},
		{of(cluster.EKS), audit, "aws logs tail /aws/eks/CLUSTER/cluster --log-stream-name-prefix kube-apiserver --since 10m | grep -v ' kube-apiserver-audit-' | grep -i audit"},
		{of(cluster.RKE2), "{kubelet-log}", "tail -n 1000 /var/lib/rancher/rke2/agent/logs/kubelet.log"},
		{of(cluster.OpenShift), "{log kube-scheduler 5}", "kubectl -n openshift-kube-scheduler logs openshift-kube-scheduler-cp-1 -c kube-scheduler --tail=5"},
		{of(cluster.EKS), member, ""},
		{of(cluster.GKE), "{log kube-scheduler}", `gcloud logging read 'resource.type="k8s_control_plane_component" resource.labels.location="LOCATION" resource.labels.cluster_name="CLUSTER" resource.labels.component_name="scheduler"' --project PROJECT --freshness 10m --format 'value(jsonPayload.message)'`},
		{cluster.Identity{Distribution: cluster.OpenShift, Away: true}, audit, ""},
		{cluster.Identity{Distribution: cluster.Other, Away: true}, "kubectl get nodes", "kubectl get nodes"},
	} {
		p := command.Place{Kind: tc.kind, Target: collectors.Target{Name: "kube-system/x", Node: "cp-1"}, Etcd: "etcd-cp-2"}
		got, ok := p.Write(tc.command)
		if ok != (tc.want != "") || ok && got != tc.want {
			t.Errorf("%s: %s: got %t %q, want %q", tc.kind.Distribution, tc.command, ok, got, tc.want)
		}
	}
}

func TestANodeIsAskedWithoutItsAPIServer(t *testing.T) {
	got, _ := command.Place{OnNode: true}.Write("{log kube-apiserver 30}")
	if want := "crictl ps -aq --label io.kubernetes.pod.namespace=kube-system --name '^kube-apiserver$' | head -1 | xargs -r crictl logs --tail 30 2>&1"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestNamesAreSafeToPaste holds that what a cluster calls its objects is neither run by a
// shell nor taken for a word.
func TestNamesAreSafeToPaste(t *testing.T) {
	for name, want := range map[string]string{
		"cp-1":      "describe cp-1",
		"$(reboot)": "describe '$(reboot)'",
		"a'b;c":     `describe 'a'\''b;c'`,
		"{etcdctl}": "describe '{etcdctl}'",
	} {
		if got, _ := (command.Place{Target: collectors.Target{Name: name}}).Write("describe {name}"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestACommandNamesTheNamespaceOrSaysThatItIsToBeNamed(t *testing.T) {
	for name, want := range map[string]string{"kube-system/x": "-n kube-system get x", "leases.example.com": "-n NAMESPACE get leases.example.com"} {
		if got, _ := (command.Place{Target: collectors.Target{Name: name}}).Write("-n {ns} get {obj}"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestACommandFindsWhatIsNotInItsUsualFolder(t *testing.T) {
	p := command.Place{Kind: cluster.Identity{Distribution: cluster.RKE2}, Moved: map[string]string{"/var/lib/rancher/rke2": "/data/my rke2"}}
	if got, _ := p.Write("ls {etcd-data}"); got != "ls '/data/my rke2'/server/db/etcd" {
		t.Errorf("got %s", got)
	}
}

func TestACommandNamesWhatTheFindingDoes(t *testing.T) {
	const given = "get {resource}; curl {address}; ping {peer}; member remove {member}"
	for want, known := range map[string]map[string]string{
		"get RESOURCE; curl ADDRESS; ping PEER; member remove MEMBER_ID":          nil,
		"get 'a b'; curl 10.0.0.1; ping 10.0.0.2; member remove 8e9e05c52164694d": {"resource": "a b", "address": "10.0.0.1", "peer": "10.0.0.2", "member": "8e9e05c52164694d"},
	} {
		if got, _ := (command.Place{Known: known}).Write(given); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestUnsafeValuesYieldNoCommand(t *testing.T) {
	for _, tc := range []struct{ template, name string }{
		{"kubectl describe node {name}", ""},
		{"kubectl describe node {name}", "--x=1"},
		{"kubectl describe node {name}", "a\nb"},
		{"kubectl describe node {name}", "a\u202eb"},
		{"find / -name '{name}*'", "$(id)"},
		{`echo "{name}"`, "$(id)"},
		{"{containers {name}}", "$(id)"},
	} {
		if got, ok := (command.Place{Target: collectors.Target{Name: tc.name}}).Write(tc.template); ok {
			t.Errorf("%s with %q: got %q, want no command", tc.template, tc.name, got)
		}
	}
}

func TestContainersArePickedInTheControlPlanesNamespace(t *testing.T) {
	for _, profile := range distro.All {
		for _, component := range []string{"etcd", "kube-scheduler"} {
			p := command.Place{Kind: cluster.Identity{Distribution: cluster.Distribution(profile.Name)}, OnNode: true}
			for word := range distro.Vocabulary {
				got, _ := p.Write("{" + word + " " + component + "}")
				want := "kube-system"
				if profile == distro.OpenShift { // a namespace for each component; etcdctl is a container of etcd's pod
					_, name, _ := strings.Cut(got, "--name '^")
					name, _, _ = strings.Cut(name, "$")
					want = "openshift-" + strings.TrimSuffix(name, "ctl")
				}
				if strings.Contains(got, "crictl") && strings.Contains(got, " ps ") && !strings.Contains(got, " --label io.kubernetes.pod.namespace="+want+" --name ") {
					t.Errorf("%s: {%s} is %s, want only %s", profile.Name, word, got, want)
				}
			}
		}
	}
}

func TestNodeCommandsNeedNoAPIServer(t *testing.T) {
	for _, d := range []cluster.Distribution{cluster.Kubeadm, cluster.RKE2, cluster.OpenShift, cluster.Talos} {
		p := command.Place{Kind: cluster.Identity{Distribution: d}, OnNode: true}
		for _, word := range []string{"logs", "log", "ended", "container-log", "args", "etcdctl"} {
			for _, component := range []string{"etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"} {
				if got, _ := p.Write("{" + word + " " + component + "}"); strings.Contains(got, "kubectl") {
					t.Errorf("%s: {%s %s} is %s", d, word, component, got)
				}
			}
		}
	}
}

func TestRecoveryIsOfferedOnlyForKubeadmStaticPods(t *testing.T) {
	workstation := command.Connection{
		Own: []command.Flag{{Name: "etcd-via", Value: "exec"}}, Plugin: true,
		Subcommands: func() map[string][]string {
			return map[string][]string{"fix": {"etcd-via"}, "etcd": {"etcd-via"}}
		},
	}
	for word, want := range map[string]string{
		"{replace-member}": "ktriage fix etcd-member-replace", "{restore-runbook}": "ktriage etcd restore-runbook SNAPSHOT",
	} {
		if got, _ := (command.Place{Connection: workstation}).Write(word); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		for _, p := range []command.Place{{ExternalEtcd: true}, {Kind: cluster.Identity{Distribution: cluster.OpenShift}}} {
			if got, ok := p.Write(word); ok {
				t.Errorf("got %q for %+v", got, p)
			}
		}
	}
}

func TestMicroK8sRenewsTheCertificateThatExpires(t *testing.T) {
	for target, want := range map[string]string{
		"var/snap/microk8s/current/certs/front-proxy-client.crt": "front-proxy-client.crt",
		"apiserver/cp-1": "server.crt",
		"var/snap/microk8s/current/certs/kubelet.crt": "CERTIFICATE",
	} {
		p := command.Place{Kind: cluster.Identity{Distribution: cluster.MicroK8s}, Target: collectors.Target{Name: target}}
		if got, _ := p.Write("{renew-certs}"); !strings.HasPrefix(got, "microk8s refresh-certs --cert "+want+" #") {
			t.Errorf("%s: got %q, want %s", target, got, want)
		}
	}
}
