package kubeadmconfig

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
)

const manifest = `apiVersion: v1
kind: Pod
metadata: {name: %[1]s}
spec:
  containers:
  - name: %[1]s
    image: example:1
    command:
    - %[1]s
    - %[2]s
    livenessProbe: {failureThreshold: 1, httpGet: {host: 10.0.0.1, port: 1, path: /livez}}
    resources: {limits: {memory: 1Gi}}
    volumeMounts: [{name: data, mountPath: /var/lib/etcd}, {name: keys, mountPath: /etc/keys, readOnly: true}]
  volumes: [{name: data, hostPath: {path: /var/lib/etcd}}, {name: keys, hostPath: {path: /etc/keys}}]
`

const (
	head   = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.33.2 # pinned\n"
	hasV2  = "apiServer:\n  extraArgs:\n  - name: v\n    value: \"2\"\n"
	server = "kube-apiserver"

	hasKeys = "apiServer:\n  extraVolumes:\n  - {name: keys, hostPath: /etc/keys, mountPath: /etc/keys, readOnly: true}\n"
)

// manifestOf takes a pod's name, and flags that kubeadm does not write by default.
func manifestOf(pod string) string {
	words := strings.Fields(pod)
	flags := []string{"--data-dir=/var/lib/etcd"}
	if words[0] == server {
		flags = []string{"--advertise-address=10.0.0.1", "--authorization-mode=Node,RBAC"}
	}
	return fmt.Sprintf(manifest, words[0], strings.Join(append(flags, words[1:]...), "\n    - "))
}

const verbose = server + " --v=2"

// edited applies changes such as "set-flag v=4; remove-limit memory".
func edited(t *testing.T, kind edit.Kind, text, changes string) []byte {
	t.Helper()
	var all []edit.Change
	for one := range strings.SplitSeq(changes, "; ") {
		op, arg, _ := strings.Cut(one, " ")
		c, err := edit.Op(op).Parse(arg)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	out, err := content.Apply(kind, []byte(text), all, func(string) (bool, error) { return false, nil })
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func pod(t *testing.T, text []byte) *content.Pod {
	t.Helper()
	p, err := content.ParsePod(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// A result is a plan with its YAML on one line.
type result struct {
	Document    string
	NeedsReview bool
	Patches     map[string]string
	Returning   []string
}

func (want result) check(t *testing.T, p Plan, err error, head string) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	oneLine := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	got := result{Document: oneLine(strings.TrimPrefix(string(p.Document), head)), NeedsReview: p.NeedsReview, Returning: p.Returning}
	for name, text := range p.Patches {
		if got.Patches == nil {
			got.Patches = map[string]string{}
		}
		got.Patches[name] = oneLine(string(text))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestWhatKeepsAnEditOfAPod(t *testing.T) {
	added := func(flag string) string { return "- op: add path: /spec/containers/0/command/- value: " + flag }
	for _, tt := range []struct {
		name, pod, stored, changes string
		want                       result
	}{
		{"a new flag", verbose, hasV2, "set-flag max-requests-inflight=800",
			result{Document: `apiServer: extraArgs: - name: v value: "2" - name: max-requests-inflight value: "800"`}},
		{"a stored flag changes", verbose, hasV2, "set-flag v=4", result{Document: `apiServer: extraArgs: - name: v value: "4"`}},
		{"a stored flag is removed", verbose, hasV2, "remove-flag v", result{Document: "apiServer: {}"}},
		{"a flag that was never stored is removed", verbose, "", "remove-flag v", result{}},
		{"the stored value is a third one", verbose, strings.Replace(hasV2, "2", "3", 1), "set-flag v=4",
			result{Document: `apiServer: extraArgs: - name: v value: "4"`, NeedsReview: true}},
		{"a flag may need an earlier one", server + " --oidc-client-id=a", "", "set-flag oidc-groups-claim=b",
			result{Document: "apiServer: extraArgs: - name: oidc-groups-claim value: b", NeedsReview: true}},
		{"a repair restores kubeadm's flag", server, "", "set-flag allow-privileged=true", result{}},
		{"kubeadm's flag is removed", server, "", "remove-flag authorization-mode", result{Returning: []string{"--authorization-mode"}}},
		{"a flag needs an earlier mount", server, "", "set-flag encryption-provider-config=/etc/keys/etcd.yaml", result{Document: "apiServer: " +
			"extraArgs: - name: encryption-provider-config value: /etc/keys/etcd.yaml extraVolumes: - hostPath: /etc/keys mountPath: /etc/keys name: keys readOnly: true",
			NeedsReview: true}}, // an undo would leave the mount
		{"a mount that was never stored changes", server, "", "set spec.volumes[name=keys].hostPath.path=/srv/keys",
			result{Document: "apiServer: extraVolumes: - hostPath: /srv/keys mountPath: /etc/keys name: keys readOnly: true", NeedsReview: true}},
		{"a volume is mounted twice", server, hasKeys, "append spec.containers[0].volumeMounts={name: keys, mountPath: /ca.crt, subPath: ca.crt}",
			result{Document: "apiServer: extraVolumes: - {name: keys, hostPath: /etc/keys, mountPath: /etc/keys, readOnly: true} " +
				"- hostPath: /etc/keys/ca.crt mountPath: /ca.crt name: keys-2"}},
		{"a stored secret is removed", server + " --oidc-issuer-url=https://me:hunter2@example.com",
			"apiServer:\n  extraArgs:\n  - {name: oidc-issuer-url, value: 'https://me:hunter2@example.com'}\n", "remove-flag oidc-issuer-url",
			result{Document: "apiServer: {}", NeedsReview: true}},
		{"a port and its probe", server, "", "set-flag secure-port=8443; set spec.containers[0].livenessProbe.httpGet.port=8443", result{
			Document: `apiServer: extraArgs: - name: secure-port value: "8443"`, NeedsReview: true, Patches: map[string]string{"kube-apiserver+strategic.yaml": "spec: " +
				"containers: - livenessProbe: failureThreshold: 1 httpGet: host: 10.0.0.1 path: /livez port: 8443 name: kube-apiserver"},
		}},
		{"values whose order kubeadm changes", server, "",
			"append spec.containers[0].command=--service-account-issuer=https://z; append spec.containers[0].command=--service-account-issuer=https://a", result{
				Document:    "apiServer: extraArgs: - name: service-account-issuer value: https://z - name: service-account-issuer value: https://a",
				NeedsReview: true, Returning: []string{"--service-account-issuer"},
			}},
		{"a patch would add to kubeadm's list", server, "", "set-flag etcd-servers=https://10.0.0.1:2379", result{Returning: []string{"--etcd-servers"}}},
		{"another address of the node", "etcd", "", "set-flag listen-metrics-urls=http://127.0.0.1:2381,http://192.168.5.1:2381",
			result{Patches: map[string]string{"etcd+json.yaml": added("--listen-metrics-urls=http://127.0.0.1:2381,http://192.168.5.1:2381")}}},
		{"every address", server, "", "set-flag bind-address=0.0.0.0", result{Document: "apiServer: extraArgs: - name: bind-address value: 0.0.0.0"}},
		{"a new mount", server, "", "mount /etc/audit.yaml",
			result{Document: "apiServer: extraVolumes: - hostPath: /etc/audit.yaml mountPath: /etc/audit.yaml name: etc-audit-yaml pathType: File readOnly: true"}},
		{"the node's address", server, "", "set-flag advertise-address=10.0.0.9",
			result{Patches: map[string]string{"kube-apiserver+json.yaml": added("--advertise-address=10.0.0.9")}}},
		{"a value with the node's address", server, "", "set-flag bind-address=10.0.0.1",
			result{Patches: map[string]string{"kube-apiserver+json.yaml": added("--bind-address=10.0.0.1")}}},
		{"a secret", server, "", "set-flag oidc-issuer-url=https://me:hunter2@example.com",
			result{Patches: map[string]string{"kube-apiserver+json.yaml": added("--oidc-issuer-url=https://me:hunter2@example.com")}}},
		{"a limit", server, "", "set-limit memory=512Mi",
			result{Patches: map[string]string{"kube-apiserver+strategic.yaml": "spec: containers: - name: kube-apiserver resources: limits: memory: 512Mi"}}},
		{"a limit is removed", server, "", "remove-limit memory", result{}},
		{"a repair restores kubeadm's probe", server, "",
			"set spec.containers[0].livenessProbe.failureThreshold=8; set spec.containers[0].livenessProbe.httpGet.port=6443", result{}},
		{"an image", server, "", "set-image example:2", result{}},
		{"etcd's quota", "etcd", "", "set-flag quota-backend-bytes=4294967296",
			result{Document: `etcd: local: extraArgs: - name: quota-backend-bytes value: "4294967296"`}},
		{"etcd's data", "etcd", "", "set spec.volumes[name=data].hostPath.path=/data/etcd",
			result{Document: "etcd: local: dataDir: /data/etcd", NeedsReview: true}},
		{"a file of etcd", "etcd", "", "mount /etc/crl.pem; set-flag client-crl-file=/etc/crl.pem", result{Patches: map[string]string{
			"etcd+json.yaml": added("--client-crl-file=/etc/crl.pem"),
			"etcd+strategic.yaml": "spec: containers: - name: etcd volumeMounts: - mountPath: /etc/crl.pem name: etc-crl-pem readOnly: true " +
				"volumes: - hostPath: path: /etc/crl.pem type: File name: etc-crl-pem",
		}}},
		{"an external etcd", "etcd", "etcd: {external: {endpoints: [a]}}\n", "set-flag v=4", result{}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			text := manifestOf(tt.pod)
			node, before, after := kubeadm.Node{Name: "cp-1", Address: "10.0.0.1"}, pod(t, []byte(text)), pod(t, edited(t, edit.Manifest, text, tt.changes))
			p, err := ForPod([]byte(head+tt.stored), node, before, after)
			tt.want.check(t, p, err, head)
			if p.Document != nil {
				again, err := ForPod(p.Document, node, before, after)
				result{Patches: tt.want.Patches}.check(t, again, err, head)
			}
		})
	}
}

func TestTheOlderFormOfExtraArgs(t *testing.T) {
	head, text := strings.Replace(head, "v1beta4", "v1beta3", 1), manifestOf(verbose)
	after := pod(t, edited(t, edit.Manifest, text, "remove-flag v; set-flag max-requests-inflight=800"))
	p, err := ForPod([]byte(head+"apiServer:\n  extraArgs:\n    v: \"2\"\n"), kubeadm.Node{}, pod(t, []byte(text)), after)
	result{Document: `apiServer: extraArgs: max-requests-inflight: "800"`}.check(t, p, err, head)
}

func TestWhatKeepsAnEditOfTheKubelet(t *testing.T) {
	const head, stored = "kind: KubeletConfiguration # shared\n", "syncFrequency: 0s\n"
	for _, tt := range []struct {
		file, changes string // the file has more than the ConfigMap
		want          result
	}{
		{"providerID: a\n", "set maxPods=200", result{Document: "syncFrequency: 0s maxPods: 200"}},
		{"maxPods: 1\n", "remove maxPods", result{}},
		{"", "remove syncFrequency", result{}},
		{"", "set providerID=aws:///i-1", result{Patches: map[string]string{"kubeletconfiguration+merge.yaml": "providerID: aws:///i-1"}}},
		{"", "set reservedSystemCPUs=14-15", result{Document: "syncFrequency: 0s reservedSystemCPUs: 14-15", NeedsReview: true}},
		{"reservedSystemCPUs: 0-1\n", "set cpuManagerPolicy=static", result{Document: "syncFrequency: 0s cpuManagerPolicy: static", NeedsReview: true}},
		{"evictionHard: {memory.available: 1Gi}\n", `set evictionHard["nodefs.available"]=5%`,
			result{Document: "syncFrequency: 0s evictionHard: memory.available: 1Gi nodefs.available: 5%", NeedsReview: true}},
	} {
		t.Run(tt.changes, func(t *testing.T) {
			file := head + stored + tt.file
			p, err := ForKubelet([]byte(head+stored), []byte(file), edited(t, edit.KubeletConfig, file, tt.changes))
			tt.want.check(t, p, err, head)
		})
	}
}
