package generate

import (
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"
)

const schedulerManifest = `metadata: {name: kube-scheduler}
spec:
  containers:
  - name: kube-scheduler
    image: kube-scheduler:v1
    command: [kube-scheduler, --bind-address=NODE_IP, --kubeconfig=/etc/kubernetes/scheduler.conf, --leader-elect=true]
    livenessProbe: {httpGet: {host: 127.0.0.1, path: /livez, port: 10259, scheme: HTTPS}}
    volumeMounts: [{name: kubeconfig, mountPath: /etc/kubernetes/scheduler.conf, readOnly: true}]
  volumes: [{name: kubeconfig, hostPath: {path: /etc/kubernetes/scheduler.conf}}]
`

const objects = `roles:
- metadata: {name: "system:kube-scheduler"}
  rules: [{verbs: [create], resources: [bindings]}, {verbs: [list, watch], resources: [namespaces]}]
- metadata: {name: "system:coredns"}
  rules: [{verbs: [list, watch], resources: [services]}]
- metadata: {name: unbound}
  rules: [{verbs: [get], resources: [pods]}]
bindings:
- metadata: {name: "system:kube-scheduler"}
  roleRef: {kind: ClusterRole, name: "system:kube-scheduler"}
  subjects: [{kind: User, name: "system:kube-scheduler"}]
- metadata: {name: "system:coredns"}
  roleRef: {kind: ClusterRole, name: "system:coredns"}
  subjects: [{kind: ServiceAccount, namespace: kube-system, name: coredns}]
deployments:
- metadata: {name: coredns}
  spec:
    selector: {matchLabels: {k8s-app: kube-dns}}
    template: {spec: {serviceAccountName: coredns, volumes: [{name: config, configMap: {name: coredns}}]}}
services:
- metadata: {name: kube-dns}
  spec: {selector: {k8s-app: kube-dns}, ports: [{name: dns, port: 53}]}
configMaps:
- metadata: {name: coredns}
  data:
    Corefile: ".:53 {\n  ready\n  kubernetes cluster.local {\n    ttl 30\n  }\n  loop\n}\n"
    config.conf: "clusterCIDR: 10.244.0.0/16\nconntrack: {maxPerCore: 0}\n"
- metadata: {name: unmounted}
resources:
- {name: pods/status, verbs: [get, patch]}
- {name: pods/log, verbs: [get]}
`

func inventory(t *testing.T, nodes ...string) Inventory {
	t.Helper()
	var inv Inventory
	if err := yaml.Unmarshal([]byte(objects), &inv); err != nil {
		t.Fatal(err)
	}
	for _, name := range nodes {
		n := Node{Name: name, Services: []Service{{Name: containerd}, {Name: kubelet, Files: []string{"/lib/kubelet.conf"}}}, Files: map[string]NodeFile{}}
		for file, content := range map[string]string{
			manifestDir + "/kube-scheduler.yaml": strings.ReplaceAll(schedulerManifest, "NODE_IP", "10.88.0.1"+name[3:]),
			"/etc/kubernetes/scheduler.conf":     "the scheduler's",
			"/etc/kubernetes/admin.conf":         "the administrator's",
			"/etc/kubernetes/pki/ca.crt":         "the cluster's CA",
			"/etc/kubernetes/pki/etcd/ca.crt":    "etcd's CA",
			runtimeConfig:                        "version = 2\n",
			"/lib/kubelet.conf":                  `Environment="ARGS=--config=/var/lib/kubelet/config.yaml --v=2"`,
			"/var/lib/kubelet/config.yaml": "kind: KubeletConfiguration\nclusterDNS: [10.96.0.10]\nhealthzPort: 10248\nsyncFrequency: 0s\n" +
				"authentication: {x509: {clientCAFile: /etc/kubernetes/pki/ca.crt}}\n",
		} {
			n.Files[file] = NodeFile{Content: content, Mode: 0o600}
		}
		n.setProcesses("  7 /usr/bin/kubelet --config=/var/lib/kubelet/config.yaml --v=2\n  8 kube-scheduler --v=1\n  9 sshd: /usr/sbin/sshd\n 10 containerd\n",
			`LISTEN 0      4096       127.0.0.1:10259      0.0.0.0:*    users:(("kube-scheduler",pid=8,fd=3))
LISTEN 0      4096               *:10250            *:*    users:(("kubelet",pid=7,fd=9))
LISTEN 0      128          0.0.0.0:22         0.0.0.0:*    users:(("sshd",pid=9,fd=3))
LISTEN 0      4096       127.0.0.1:40113      0.0.0.0:*    users:(("containerd",pid=10,fd=8))`)
		if err := n.parseManifests(); err != nil {
			t.Fatal(err)
		}
		inv.Nodes = append(inv.Nodes, n)
	}
	return inv
}

func byID(t *testing.T, changes []Change) map[string]Change {
	t.Helper()
	out := map[string]Change{}
	for _, c := range changes {
		if _, twice := out[c.ID]; twice {
			t.Errorf("two changes have the ID %s", c.ID)
		}
		out[c.ID] = c
	}
	return out
}

func TestFileEdits(t *testing.T) {
	changes := byID(t, Derive(inventory(t, "cp-1"), 1))
	for _, tt := range []struct{ id, has, lacks, restarts string }{
		{"flag/kube-scheduler/kubeconfig/drop", "--leader-elect=true", "--kubeconfig", "kube-scheduler"},
		{"flag/kube-scheduler/leader-elect/alter", "--leader-elect=false", "--leader-elect=true", "kube-scheduler"},
		{"flag/kubelet/config/drop", `"ARGS= --v=2"`, "--config", "kubelet"},
		{"file/etc/kubernetes/scheduler.conf/swap", "the administrator's", "scheduler", "kube-scheduler"},
		{"file/etc/kubernetes/pki/ca.crt/empty", "", "CA", "kubelet"},
		{"kubelet-setting/clusterDNS/alter", "- 10.96.0.110\n", "10.96.0.10\n", "kubelet"},
		{"kubelet-setting/healthzPort/alter", "healthzPort: 10249\n", "10248", "kubelet"},
		{"kubelet-setting/authentication.x509.clientCAFile/drop", "kind: KubeletConfiguration", "clientCAFile", "kubelet"},
		{"mount/kube-scheduler/kubeconfig/drop", "hostPath", "mountPath", "kube-scheduler"},
		{"mount/kube-scheduler/kubeconfig/source", " path: /etc/kubernetes/scheduler.conff\n", "mountPath: /etc/kubernetes/scheduler.conff", "kube-scheduler"},
		{"probe/kube-scheduler/liveness/scheme", "scheme: HTTP\n", "HTTPS", "kube-scheduler"},
	} {
		c, ok := changes[tt.id]
		if !ok {
			t.Errorf("no change %s among %q", tt.id, slices.Sorted(maps.Keys(changes)))
			continue
		}
		if got := c.Files[0].After.Content; !strings.Contains(got, tt.has) || strings.Contains(got, tt.lacks) {
			t.Errorf("%s: want %q and not %q in:\n%s", tt.id, tt.has, tt.lacks, got)
		}
		if !slices.Equal(c.Restart, []string{tt.restarts}) {
			t.Errorf("%s restarts %q, want %s", tt.id, c.Restart, tt.restarts)
		}
	}
	if got := changes["file/etc/kubernetes/pki/ca.crt/remove"]; got.Files[0].After != nil || got.Files[0].Before.Content != "the cluster's CA" ||
		!got.Names.In("/etc/kubernetes/pki/ca.crt is missing") || got.Names.In("/etc/kubernetes/pki/etcd/ca.crt is missing") {
		t.Errorf("the removal of ca.crt is %+v", got)
	}
}

func TestWhatCannotMatterIsLeftOut(t *testing.T) {
	for id := range byID(t, Derive(inventory(t, "cp-1"), 1)) {
		for _, part := range []string{"unbound", "unmounted", "admin.conf", "pods/log", "sshd", "port/containerd", "syncFrequency/drop", "conntrack", "kind"} {
			if strings.Contains(id, part) {
				t.Errorf("got the change %s", id)
			}
		}
	}
}

func TestObjectEdits(t *testing.T) {
	changes := byID(t, Derive(inventory(t, "cp-1"), 1))
	bind, watch, dns := changes["rbac-rule/system:kube-scheduler/0"], changes["rbac-rule/system:kube-scheduler/1"], changes["rbac-binding/system:coredns/delete"]
	if bind.Restart != nil || !slices.Equal(watch.Restart, []string{"kube-scheduler"}) || !slices.Equal(dns.Recreate, []string{"k8s-app=kube-dns"}) {
		t.Errorf("got restarts %q, %q and %q; want them only where a watch is lost", bind.Restart, watch.Restart, dns.Recreate)
	}
	before, after := bind.Objects[0].Before.(rbacv1.ClusterRole), bind.Objects[0].After.(*rbacv1.ClusterRole)
	if len(before.Rules) != 2 || len(after.Rules) != 1 || after.Rules[0].Resources[0] != "namespaces" {
		t.Errorf("the rules go from %v to %v", before.Rules, after.Rules)
	}
	if e := dns.Objects[0]; e.After != nil || e.Collection != "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings" {
		t.Errorf("the binding's edit is %+v", e)
	}
	if d := changes["add-on/deployments/coredns/scale"].Objects[0].After.(*appsv1.Deployment); *d.Spec.Replicas != 0 {
		t.Errorf("got %d replicas", *d.Spec.Replicas)
	}
	for id, want := range map[string]string{
		"kubernetes/drop":  ".:53 {\n  ready\n  loop\n}\n",
		"kubernetes/alter": ".:53 {\n  ready\n  kubernetes cluster.locall {\n    ttl 30\n  }\n  loop\n}\n",
	} {
		if got := changes["add-on/configmaps/coredns/Corefile/"+id].Objects[0].After.(*corev1.ConfigMap).Data["Corefile"]; got != want {
			t.Errorf("%s: got %q, want %q", id, got, want)
		}
	}
	if policy := changes["admission/core/pods/status"]; len(policy.Objects) != 2 || policy.Objects[0].Before != nil {
		t.Errorf("want a new policy and binding, got %+v", policy)
	}
}

func TestOnOneNodeAndOnAll(t *testing.T) {
	var got []Change
	for _, c := range byID(t, Derive(inventory(t, "cp-1", "cp-2", "cp-3"), 1)) {
		if strings.HasPrefix(c.ID, "flag/kube-scheduler/bind-address/alter@") {
			got = append(got, c)
		}
	}
	slices.SortFunc(got, func(a, b Change) int { return len(a.Nodes) - len(b.Nodes) })
	if len(got) != 2 || len(got[0].Files) != 1 || len(got[1].Files) != 3 {
		t.Fatalf("got %+v", got)
	}
	for _, e := range got[1].Files {
		if want := "--bind-address=10.88.0.11" + e.Node[3:]; !strings.Contains(e.After.Content, want) {
			t.Errorf("%s lacks %s", e.Node, want)
		}
	}
}

func TestWrongValues(t *testing.T) {
	siblings := func(string) []string { return []string{"/pki/b.key"} }
	for setting, want := range map[string]string{
		"--leader-elect true":               "false",
		"--secure-port 6443":                "6444",
		"--snapshot-count 10000":            "1",
		"--interval 5s":                     "1s 1h",
		"--range 10.96.0.0/12":              "10.112.0.0/12",
		"--servers https://127.0.0.1:2379":  "https://127.0.0.1:2389 http://127.0.0.1:2379 https://127.0.0.101:2379",
		"--key /pki/a.key":                  "/pki/b.key /pki/a.keyy",
		"--mode Node,RBAC":                  "RBAC Nodee,RBAC Node Node,RBACC",
		"--feature-gates CorruptCheck=true": "CorruptCheck=false",
		"memory.available 100Mi":            "100Gi",
		"--empty ":                          "",
	} {
		key, value, _ := strings.Cut(setting, " ")
		if got := strings.Join(wrongValues(key, value, siblings), " "); got != want {
			t.Errorf("%s: got %q, want %q", setting, got, want)
		}
	}
}

func TestScriptsParse(t *testing.T) {
	for _, c := range Derive(inventory(t, "cp-1"), 1) {
		if len(c.Nodes) == 0 {
			continue
		}
		cmd := exec.Command("bash", "-n")
		cmd.Stdin = strings.NewReader(c.applyScript("cp-1") + c.undoScript("cp-1", false))
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s: %v: %s", c.ID, err, out)
		}
	}
}

func TestChangesOfServices(t *testing.T) {
	const unit, variables = "/etc/systemd/system/kube-apiserver.service", "/etc/default/etcd"
	inv := inventory(t, "cp-1")
	n := &inv.Nodes[0]
	n.Services = append(n.Services, Service{Name: "etcd", Files: []string{variables}}, Service{"kube-apiserver", []string{"--v=2"}, []string{unit}})
	for file, content := range map[string]string{
		unit: "ExecStart=/usr/bin/kube-apiserver --v=2\n", variables: "ETCD_NAME=\"cp-1\"\n",
		runtimeConfig:           "[plugins.\"io.containerd.grpc.v1.cri\".cni]\nbin_dir = \"/opt/cni/bin\"\n",
		cniDir + "/10.conflist": `{"plugins": [{"type": "ptp"}]}`,
	} {
		n.Files[file] = NodeFile{Content: content, UID: 7}
	}
	changes := byID(t, Derive(inv, 1))
	for _, tt := range []struct{ id, file, has, restarts string }{
		{"flag/kube-apiserver/v/alter", unit, "--v=1", "kube-apiserver"},
		{"flag/etcd/ETCD_NAME/alter", variables, "ETCD_NAME=cp-11", "etcd"},
		{"added-setting/kube-apiserver/insecure-port=0", unit, "kube-apiserver --insecure-port=0 --v=2", "kube-apiserver"},
		{"added-setting/etcd/quota-backend-bytes=8GB", variables, "ETCD_QUOTA_BACKEND_BYTES=\"8GB\"", "etcd"},
		{"added-setting/kubelet/maxPods", "/var/lib/kubelet/config.yaml", "maxPods: 3", kubelet},
		{"unit/etcd/User", "/etc/systemd/system/etcd.service.d/override.conf", "[Service]\nUser=nobody", "etcd"},
		{"runtime/containerd/conf_dir", runtimeConfig, ".cni]\nconf_dir = ", containerd},
		{"runtime/cni/plugins.type/alter", cniDir + "/10.conflist", `"type": "ptpp"`, ""},
	} {
		c := changes[tt.id]
		if len(c.Files) != 1 {
			t.Errorf("%s edits %d files, want 1", tt.id, len(c.Files))
			continue
		}
		edit := c.Files[0]
		if _, services := c.restarted(); edit.Path != tt.file || !strings.Contains(edit.After.Content, tt.has) || strings.Join(services, " ") != tt.restarts {
			t.Errorf("%s: got %s with %q and a restart of %q", tt.id, edit.Path, edit.After.Content, services)
		}
		if before, existed := n.Files[tt.file]; existed != (edit.Before != nil) || edit.After.UID != before.UID {
			t.Errorf("%s: got %+v before, and the owner %d", tt.id, edit.Before, edit.After.UID)
		}
	}
}
