package repair

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/model/baseline"
)

// flagsOf returns the changes of an edit as flags, also if its command is ktriage fix revert.
func flagsOf(file *edit.File) string {
	plain := edit.File{Kind: file.Kind, Changes: file.Changes}
	return strings.Join(plain.Args()[2:], " ")
}

func recordedChange(program condition.Program, aspect drift.Aspect, name, value, good string) drift.Drift {
	return drift.Drift{
		Address: drift.Address{Programs: []condition.Program{program}, Nodes: []string{"cp-1"}, File: "/file", Setting: name},
		Present: drift.ValueOf(value), Good: drift.ValueOf(good), Changed: true, Source: baseline.Record, At: time.Unix(600, 0),
		NodeSetting: drift.NodeSetting{Aspect: aspect, GoodFrom: []string{drift.LastHealthy}, ChangedTogether: true, Healthy: time.Unix(1, 0)},
	}
}

const goodManifest = `apiVersion: v1
kind: Pod
metadata:
  name: kube-apiserver
spec:
  containers:
  - name: kube-apiserver
    image: registry.k8s.io/kube-apiserver:v1.34.3
    command:
    - kube-apiserver
    - --client-ca-file=/etc/kubernetes/pki/ca.crt
    livenessProbe:
      httpGet:
        host: 10.0.0.1
        path: /livez
        port: probe-port
        scheme: HTTPS
      timeoutSeconds: 15
    volumeMounts:
    - mountPath: /etc/kubernetes/pki
      name: certs
  hostNetwork: true
  volumes:
  - hostPath:
      path: /etc/kubernetes/pki
      type: DirectoryOrCreate
    name: certs
`

// Each case breaks the text, describes that as the diagnosis does, and wants the revert to give the same text back.
func TestARevertRestoresTheManifest(t *testing.T) {
	of := func(aspect drift.Aspect, name, value, good string) drift.Drift {
		return recordedChange(condition.APIServer, aspect, name, value, good)
	}
	policy := of(drift.Flags, "--audit-policy-file", "/etc/audit/policy.yaml", "")
	policy.Mounts = []string{"/etc/audit"}
	for _, tt := range []struct {
		name    string
		replace []string
		changes drift.List
	}{
		{"a mistyped image", []string{"v1.34.3", "v1.34.33"}, drift.List{
			of(drift.Container, "image", "registry.k8s.io/kube-apiserver:v1.34.33", "registry.k8s.io/kube-apiserver:v1.34.3")}},
		{"a probe's port", []string{"probe-port", "6444"}, drift.List{
			of(drift.Probes, "livenessProbe", "10.0.0.1:6444/livez", "10.0.0.1:probe-port/livez")}},
		{"a probe's scheme", []string{"HTTPS", "HTTP"}, drift.List{of(drift.PodFields, "livenessProbe.scheme", "HTTP", "HTTPS")}},
		{"a probe's timeout", []string{"Seconds: 15", "Seconds: 1"}, drift.List{of(drift.PodFields, "livenessProbe.timeoutSeconds", "1", "15")}},
		{"a user", []string{"    command:", "    securityContext:\n      runAsUser: 1000\n    command:"}, drift.List{
			of(drift.PodFields, "securityContext.runAsUser", "1000", "")}},
		{"a variable", []string{"    command:", "    env:\n    - name: HTTPS_PROXY\n      value: http://p\n    command:"}, drift.List{
			of(drift.PodFields, "env.HTTPS_PROXY", "http://p", "")}},
		{"the pod's network", []string{"hostNetwork: true", "hostNetwork: false"}, drift.List{of(drift.PodFields, "spec.hostNetwork", "false", "true")}},
		{"a hostPath", []string{"path: /etc/kubernetes/pki", "path: /etc/kubernetes/pky"}, drift.List{
			of(drift.HostPaths, "the hostPath of /etc/kubernetes/pki", "/etc/kubernetes/pky", "/etc/kubernetes/pki")}},
		{"a flag with its mount", []string{
			"ca.crt\n", "ca.crt\n    - --audit-policy-file=/etc/audit/policy.yaml\n",
			"  hostNetwork", "    - mountPath: /etc/audit\n      name: audit\n  hostNetwork",
			"  volumes:\n", "  volumes:\n  - hostPath:\n      path: /etc/audit\n    name: audit\n",
		}, drift.List{policy}},
	} {
		p := faultyPod{pod: pod{component: "kube-apiserver", name: "kube-apiserver", flags: map[string]string{"client-ca-file": "/etc/kubernetes/pki/ca.crt"}}}
		r := undoTogether(tt.changes[0], tt.changes, p.undoOne)
		if !hasEdit(r) {
			t.Errorf("%s: got no edit: %s", tt.name, r.Title)
			continue
		}
		broken := strings.NewReplacer(tt.replace...).Replace(goodManifest)
		got, err := content.Apply(edit.Manifest, []byte(broken), r.Action.(*edit.File).Changes, func(string) (bool, error) { return true, nil })
		if err != nil || string(got) != goodManifest {
			t.Errorf("%s: got %v\n%s", tt.name, err, got)
		}
	}
}

func TestARevertRestoresTheKubeletsConfiguration(t *testing.T) {
	const good = "kind: KubeletConfiguration\nclusterDNS:\n- 10.96.0.10\n"
	for _, tt := range []struct{ broken, name, value, old string }{
		{good + "evictionHard:\n  memory.available: 90%\n", "evictionHard.memory.available", "90%", ""}, // an empty map would turn eviction off
		{strings.Replace(good, "96", "69", 1), "clusterDNS", "[10.69.0.10]", "[10.96.0.10]"},
		{good + "resolvConf: /missing\n", "resolvConf", "/missing", ""},
	} {
		r := faultyPod{}.undoOne(recordedChange(condition.Kubelet, drift.KubeletConfig, tt.name, tt.value, tt.old))
		if !hasEdit(r) {
			t.Errorf("%s: got no edit: %s", tt.name, r.Title)
			continue
		}
		if got, err := content.Apply(edit.KubeletConfig, []byte(tt.broken), r.Action.(*edit.File).Changes, nil); err != nil || string(got) != good {
			t.Errorf("%s: got %v\n%s", tt.name, err, got)
		}
	}
}

func TestWhatARevertLeavesAlone(t *testing.T) {
	for _, tt := range []struct {
		program           condition.Program
		aspect            drift.Aspect
		name, value, good string
		down              bool
		refusal           string // empty if no edit is known at all
	}{
		{condition.APIServer, drift.Flags, "--encryption-provider-config", "/enc.yaml", "", true, "put identity before it"},
		{condition.APIServer, drift.Flags, "--service-account-signing-key-file", "/new.key", "/old.key", true, "issued tokens"},
		{condition.APIServer, drift.Flags, "--service-cluster-ip-range", "10.0.0.0/8", "10.96.0.0/12", true, "allocated Service IPs"},
		{condition.APIServer, drift.Flags, "--authorization-mode", "Node,RBAC", "", false, ""},
		{condition.APIServer, drift.Flags, "--token-auth-file", "", "/tokens.csv", false, ""},
		{condition.APIServer, drift.Flags, "--cors-allowed-origins", "x", "user@redacted.invalid", false, ""},
		{condition.APIServer, drift.Flags, "--tls-cipher-suites", "x", "sha256:0123456789ab", false, ""},
		{condition.APIServer, drift.Container, "image", "kube-apiserver:v1.35.0", "kube-apiserver:v1.34.3", true, ""},
		{condition.APIServer, drift.Flags, "--oidc-issuer-url", "https://login", "", false, "another way to log in"},
		{condition.APIServer, drift.HostPaths, "the hostPath of /pki", "/pki-new", "/pki", false, ""},
		{condition.APIServer, drift.PodFields, "livenessProbe.scheme", "", "HTTPS", true, ""},
		{condition.APIServer, drift.Probes, "livenessProbe", ":6443/livez", "", true, ""},
		{condition.Etcd, drift.Container, "image", "etcd:latest", "etcd:3.5.21-0", true, ""},
		{condition.Etcd, drift.Flags, "--client-cert-auth", "true", "false", false, ""},
		{condition.Etcd, drift.Flags, "--data-dir", "/restored", "/var/lib/etcd", true, ""},
		{condition.Etcd, drift.HostPaths, "the hostPath of /var/lib/etcd", "/restored", "/var/lib/etcd", true, ""},
	} {
		p := faultyPod{pod: pod{component: string(tt.program), name: string(tt.program), healthy: !tt.down}}
		r := p.undoOne(recordedChange(tt.program, tt.aspect, tt.name, tt.value, tt.good))
		if hasEdit(r) || !strings.Contains(r.Title, tt.refusal) || edit.RevertOf(r.Action).IsUnsafe() != (tt.refusal != "") {
			t.Errorf("%s: got the edit %v and the title %q, want the refusal %q", tt.name, r.Action, r.Title, tt.refusal)
		}
	}
}

func TestWhatIsRevertedWhileTheAPIServerIsDown(t *testing.T) {
	of := func(aspect drift.Aspect, name, value, good string) drift.Drift {
		return recordedChange(condition.APIServer, aspect, name, value, good)
	}
	changes := drift.List{
		of(drift.Flags, "--oidc-issuer-url", "http://login", ""),
		of(drift.Flags, "--service-account-signing-key-file", "/new.key", "/old.key"),
		of(drift.Flags, "--encryption-provider-config", "/enc.yaml", ""),
		of(drift.MountPaths, "/run/kms", "mounted", ""),
	}
	r := undoTogether(changes[0], changes, faultyPod{pod: pod{component: "kube-apiserver", name: "kube-apiserver"}}.undoOne)
	if want := "--remove-flag oidc-issuer-url"; !hasEdit(r) || flagsOf(r.Action.(*edit.File)) != want {
		t.Errorf("got %+v, want only %s", r, want)
	}
}

func TestTheServerOfAKubeconfigIsReverted(t *testing.T) {
	x := recordedChange(condition.Scheduler, drift.Files, "the server of --kubeconfig", "10.0.0.9:6443", "10.0.0.1:6443")
	x.File = "/etc/kubernetes/scheduler.conf"
	const want = "fix kubeconfig scheduler --set-server https://10.0.0.1:6443"
	if r := (faultyPod{}).undoOne(x); !hasEdit(r) || strings.Join(r.Action.Args(), " ") != want {
		t.Errorf("got %+v, want %s", r, want)
	}
}

func TestAProtectionEndsOnlyIfItIsBlamed(t *testing.T) {
	changes := drift.List{
		recordedChange(condition.APIServer, drift.Flags, "--request-timeout", "1ms", ""),
		recordedChange(condition.APIServer, drift.Flags, "--audit-policy-file", "/etc/audit/policy.yaml", ""),
	}
	p := faultyPod{pod: pod{component: "kube-apiserver", name: "kube-apiserver"}}
	for i, wantLost := range []string{"", "audit logging"} {
		r := undoTogether(changes[i], changes, p.undoOne)
		if got := r.Action.(*edit.File).Changes; len(got) != 1 || r.Cost.GivesUp != wantLost {
			t.Errorf("%s: got %v, which gives up %q; want one change and %q", changes[i].Setting, got, r.Cost.GivesUp, wantLost)
		}
	}
}
