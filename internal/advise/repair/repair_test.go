package repair

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/command/commandtest"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
)

const pkiDir = etc + "pki/"

const healthy = `apiVersion: v1
kind: Pod
metadata:
  name: kube-apiserver
  namespace: kube-system
spec:
  containers:
  - command:
    - kube-apiserver
    - --advertise-address=192.0.2.1
    - --authorization-mode=Node,RBAC
    - --event-ttl=1h
    - --feature-gates=First=true,Last=false
    - --service-account-signing-key-file=/etc/kubernetes/pki/sa.key
    - --tls-cert-file=/etc/kubernetes/pki/apiserver.crt
    image: registry.k8s.io/kube-apiserver:v1.34.3
    name: kube-apiserver
    resources:
      requests:
        cpu: 250m
        memory: 100Mi
    volumeMounts:
    - mountPath: /etc/kubernetes/pki
      name: k8s-certs
  volumes:
  - hostPath:
      path: /etc/kubernetes/pki
    name: k8s-certs
`

func parse(text, node string) pod {
	m := host.ParseManifest("/etc/kubernetes/manifests/kube-apiserver.yaml", []byte(text))
	return pod{
		component: "kube-apiserver", node: node, name: "kube-apiserver", image: m.Image, flags: cmdline.Values(m.Args),
		mounts: m.MountPaths, memory: m.MemoryLimit, cpu: m.CPULimit, broken: m.Broken,
	}
}

func with(old, new string) string { return strings.Replace(healthy, old, new, 1) }

func withFlag(flag string) string {
	return with("    - --event-ttl", "    - "+flag+"\n    - --event-ttl")
}

func withLimits(limits string) string {
	return with("      requests:", "      limits:"+limits+"\n      requests:")
}

func marked(k condition.Key, value string) checks.Finding {
	return checks.Finding{Marks: []string{k.Mark(value)}, Observation: condition.Observation{Kind: condition.ConfigInvalid}}
}

func of(k condition.Kind, marks ...string) checks.Finding {
	return checks.Finding{Marks: marks, Observation: condition.Observation{Kind: k}}
}

// TestEdits makes each edit, and compares the manifest that results.
func TestEdits(t *testing.T) {
	const none = ""
	replica := []pod{parse(with("192.0.2.1", "192.0.2.2"), "cp-2")}
	scheduler := []pod{{component: "kube-scheduler", image: "registry.k8s.io/kube-scheduler:v1.34.3"}, {component: "etcd", image: "etcd:3.6"}}
	audit := withFlag("--audit-policy-file=/etc/kubernetes/audit.yaml")
	mounted := strings.Replace(audit, "      name: k8s-certs\n", "      name: k8s-certs\n"+
		"    - {name: etc-kubernetes-audit-yaml, mountPath: /etc/kubernetes/audit.yaml, readOnly: true}\n", 1) +
		"  - {name: etc-kubernetes-audit-yaml, hostPath: {path: /etc/kubernetes/audit.yaml, type: File}}\n"
	logsAudit := func(text string) string {
		return strings.Replace(text, "    - --event-ttl", "    - --audit-log-path=/var/log/audit/kube.log\n    - --event-ttl", 1)
	}
	rejected := func(flag, message string) checks.Finding {
		f := marked(condition.InvalidFlag, flag)
		f.Quotes = []checks.Quote{{Text: message}}
		return f
	}
	daysRejected := rejected("event-ttl", `time: unknown unit "d" in duration "1d"`)
	indented := func(text string) string { // as yq writes lists
		head, volumes, _ := strings.Cut(text, "  volumes:\n")
		return head + "  volumes:\n  " + strings.ReplaceAll(volumes, "\n", "\n  ")
	}
	for _, tc := range []struct {
		name, manifest       string
		finding              checks.Finding
		replicas, neighbours []pod
		want                 string
		manual               bool
	}{
		{name: "mistyped flag", manifest: with("authorization", "authorisation"), finding: marked(condition.UnknownFlag, "authorisation-mode"), want: healthy},
		{name: "removed flag", manifest: withFlag("--insecure-port=0"), finding: marked(condition.UnknownFlag, "insecure-port"), want: healthy},
		{name: "prefix of another flag", manifest: withFlag("--event"), finding: marked(condition.UnknownFlag, "event"), want: healthy},
		{
			name: "graduated flag", manifest: withFlag("--experimental-encryption-provider-config=/e"),
			finding: marked(condition.UnknownFlag, "experimental-encryption-provider-config"), want: withFlag("--encryption-provider-config=/e"),
		},
		{name: "unknown security flag", manifest: withFlag("--encrypt=/e"), finding: marked(condition.UnknownFlag, "encrypt"), want: healthy, manual: true},
		{name: "unless a replica does without", manifest: withFlag("--basic-auth-file=/e"), finding: marked(condition.UnknownFlag, "basic-auth-file"), replicas: replica, want: healthy},
		{name: "a maximum is no minimum", manifest: withFlag("--tls-max-version=VersionTLS12"), finding: marked(condition.UnknownFlag, "tls-max-version"), want: healthy, manual: true},
		{name: "quoted flag with a comment", manifest: withFlag("'--insecure-port=0' # old"), finding: marked(condition.UnknownFlag, "insecure-port"), want: healthy},
		{name: "split flag", manifest: withFlag("--insecure-port\n    - \"0\""), finding: marked(condition.UnknownFlag, "insecure-port"), want: healthy},
		{name: "flag that is no word", manifest: healthy, finding: marked(condition.UnknownFlag, "a';id;'"), want: none},
		{name: "first gate", manifest: healthy, finding: marked(condition.RejectedGate, "First"), want: with("First=true,", "")},
		{name: "last gate", manifest: healthy, finding: marked(condition.RejectedGate, "Last"), want: with(",Last=false", "")},
		{name: "invalid value", manifest: with("=1h", "=1 day"), finding: marked(condition.InvalidFlag, "event-ttl"), replicas: replica, want: healthy},
		{name: "invalid value without a replica", manifest: with("=1h", "=1d"), finding: marked(condition.InvalidFlag, "event-ttl"), want: none},
		{name: "days as a unit", manifest: with("=1h", "=1d"), finding: daysRejected, want: with("=1h", "=24h")},
		{name: "days as a unit, beside a replica", manifest: with("=1h", "=1d"), finding: daysRejected, replicas: replica, want: with("=1h", "=24h")},
		{name: "no for false", manifest: withFlag("--profiling=no"), finding: rejected("profiling", "strconv.ParseBool"), want: withFlag("--profiling=false")},
		{name: "yes for a switch that opens", manifest: withFlag("--anonymous-auth=yes"), finding: rejected("anonymous-auth", "strconv.ParseBool"), want: none},
		{name: "another node's address", manifest: with("2.1", "2.x"), finding: marked(condition.InvalidFlag, "advertise-address"), replicas: replica, want: none},
		{name: "only difference", manifest: withFlag("--goaway-chance=1"), finding: of(condition.ConfigInvalid), replicas: replica, want: healthy},
		{name: "only replica that encrypts", manifest: withFlag("--encryption-provider-config=/e"), finding: of(condition.ConfigInvalid), replicas: replica, want: none},
		{name: "mistyped path", manifest: with("apiserver.crt", "apisever.crt"), finding: marked(condition.MissingFile, pkiDir+"apisever.crt"), want: healthy},
		{
			name: "mistyped path of the operator's own", manifest: withFlag("--oidc-ca-file=" + pkiDir + "odic.crt"), want: withFlag("--oidc-ca-file=" + pkiDir + "oidc.crt"),
			finding: of(condition.FileMissing, condition.MissingFile.Mark(pkiDir+"odic.crt"), graph.SimilarFile.Mark("oidc.crt")), manual: true,
		},
		{name: "lost file beside a similar one", manifest: healthy, finding: of(condition.FileMissing, condition.MissingFile.Mark(pkiDir+"apiserver.crt"), graph.SimilarFile.Mark("apiserver.crt~")), want: none},
		{name: "short name is no typo", manifest: with("sa.key", "sb.key"), finding: marked(condition.MissingFile, pkiDir+"sb.key"), want: none},
		{name: "path of the replicas", manifest: with("apiserver.crt", "new.pem"), finding: marked(condition.MissingFile, pkiDir+"new.pem"), replicas: replica, want: healthy},
		{name: "lost file", manifest: healthy, finding: marked(condition.MissingFile, pkiDir+"apiserver.crt"), replicas: replica, want: none},
		{name: "unmounted file", manifest: audit, finding: marked(condition.MissingFile, etc+"audit.yaml"), want: mounted},
		{
			name: "unmounted audit policy and log", manifest: logsAudit(audit), finding: marked(condition.MissingFile, etc+"audit.yaml"),
			want: strings.Replace(logsAudit(mounted), "  volumes:\n", "    - {name: var-log-audit, mountPath: /var/log/audit}\n  volumes:\n", 1) +
				"  - {name: var-log-audit, hostPath: {path: /var/log/audit, type: DirectoryOrCreate}}\n",
		},
		{
			name: "audit log among the credentials", manifest: withFlag("--audit-log-path=" + etc + "audit.log"),
			finding: marked(condition.MissingFile, etc+"audit.log"), want: none,
		},
		{name: "misnamed volume", manifest: with("      name: k8s-certs", "      name: certs"), finding: of(condition.ManifestInvalid), want: healthy},
		{
			name: "missing volume", manifest: with("  volumes:\n", "    - {name: policy, mountPath: /policy.yaml}\n  volumes:\n"), finding: of(condition.ManifestInvalid),
			want: with("  volumes:\n", "    - {name: policy, mountPath: /policy.yaml}\n  volumes:\n") + "  - {name: policy, hostPath: {path: /policy.yaml, type: File}}\n",
		},
		{name: "space for =", manifest: with("ttl=1h", "ttl 1h"), finding: marked(condition.UnknownFlag, "event-ttl"), want: healthy},
		{name: "space for =, in a list", manifest: with("gates=", "gates "), finding: marked(condition.UnknownFlag, "feature-gates"), want: healthy},
		{name: "image of the replicas", manifest: with("v1.34.3", "v1.34.33"), finding: of(condition.ImageUnavailable), replicas: replica, want: healthy},
		{name: "release of the node", manifest: with("registry.k8s", "registy.k8s"), finding: of(condition.ImageUnavailable), neighbours: scheduler, want: healthy},
		{name: "first node of an upgrade", manifest: with("v1.34.3", "v1.35.0"), finding: of(condition.ImageUnavailable), replicas: replica, want: healthy, manual: true},
		{name: "a release that is no upgrade", manifest: with("v1.34.3", "v1.43.3"), finding: of(condition.ImageUnavailable), replicas: replica, want: healthy},
		{
			name: "older than the node's scheduler", manifest: with("v1.34.3", "latest"), finding: of(condition.ImageUnavailable), replicas: replica,
			neighbours: []pod{{component: "kube-scheduler", image: "registry.k8s.io/kube-scheduler:v1.35.0"}}, want: healthy, manual: true,
		},
		{name: "right image, broken registry", manifest: healthy, finding: of(condition.ImageUnavailable), replicas: replica, want: none},
		{name: "flow limit", manifest: withLimits(" {memory: 100Mi}"), finding: of(condition.OOMKilled), want: healthy},
		{
			name: "block limit", manifest: withLimits("\n        cpu: 500m\n        memory: 3Gi"), finding: of(condition.OOMKilled),
			want: withLimits(" {cpu: 500m, memory: 6Gi}"), manual: true,
		},
		{name: "only limit", manifest: withLimits("\n        memory: 1Gi"), finding: of(condition.OOMKilled), want: healthy},
		{name: "first limit", manifest: withLimits("\n        cpu: 300m\n        memory: 1Gi"), finding: of(condition.CPUThrottled), want: withLimits(" {memory: 1Gi}")},
		{name: "bind address", manifest: withFlag("--bind-addr=127.0.0.1"), finding: marked(condition.UnknownFlag, "bind-addr"), want: healthy, manual: true},
		{
			name: "first replica to encrypt", manifest: withFlag("--encryption-provider-confg=/e"), replicas: replica,
			finding: marked(condition.UnknownFlag, "encryption-provider-confg"), want: withFlag("--encryption-provider-config=/e"), manual: true,
		},
		{name: "key of the replicas", manifest: with("sa.key", "rotated.key"), finding: marked(condition.MissingFile, pkiDir+"rotated.key"), replicas: replica, want: healthy, manual: true},
		{
			name: "data directory of the replicas", manifest: withFlag("--data-dir=/mnt/etcd"), finding: marked(condition.InvalidFlag, "data-dir"),
			replicas: []pod{parse(withFlag("--data-dir=/var/lib/etcd"), "cp-2")}, want: none,
		},
		{name: "unmounted file, indented lists", manifest: indented(audit), finding: marked(condition.MissingFile, etc+"audit.yaml"), want: mounted},
		{name: "node out of memory", manifest: withLimits(" {memory: 9Gi}"), finding: of(condition.OOMKilled, string(condition.NodeMemory)), want: none},
		{name: "CPU limit", manifest: withLimits(" {memory: 9Gi, cpu: 300m}"), finding: of(condition.CPUThrottled), want: withLimits(" {memory: 9Gi}")},
		{
			name: "controllers without the defaults", manifest: withFlag("--controllers=bootstrapsigner,tokencleaner"),
			finding: of(condition.ControllerDisabled), want: withFlag("--controllers=*,bootstrapsigner,tokencleaner"),
		},
		{
			name: "a chosen few controllers", manifest: withFlag("--controllers=namespace,tokencleaner"),
			finding: of(condition.ControllerDisabled), want: withFlag("--controllers=*,namespace,tokencleaner"), manual: true,
		},
		{name: "a controller turned off by name", manifest: withFlag("--controllers=*,-job"), finding: of(condition.ControllerDisabled)},
		{name: "tab", manifest: with("    - --event", "\t- --event"), finding: of(condition.ManifestInvalid), want: healthy},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := faultyPod{parse(tc.manifest, "cp-1"), tc.replicas, tc.neighbours}.repair(tc.finding)
			if tc.want == none || r.Action == nil {
				if (tc.want == none) != (r.Action == nil) {
					t.Fatalf("got %+v", r)
				}
				return
			}
			if s, _ := advice.Build(command.Place{}, r); s.NeedsDecision() != tc.manual || r.On != "cp-1" {
				t.Errorf("got decision=%t on %q", s.NeedsDecision(), r.On)
			}
			if err := commandtest.LintEverywhere(r); err != nil {
				t.Error(err)
			}
			if diff := cmp.Diff(decode(t, tc.want), decode(t, apply(t, r, tc.manifest))); diff != "" {
				t.Errorf("%q\n%s", r.Action.Args(), diff)
			}
		})
	}
}

func TestDefaultRate(t *testing.T) {
	for qps, lowered := range map[string]bool{"1": true, "-1": false} {
		manifest := withFlag("--kube-api-qps=" + qps + "\n    - --kube-api-burst=1")
		p := faultyPod{pod: parse(manifest, "cp-1")}
		p.component = "kube-controller-manager"
		if r := p.repair(of(condition.ClientThrottled)); (r.Action != nil) != lowered || lowered && apply(t, r, manifest) != healthy {
			t.Errorf("--kube-api-qps=%s: got %+v", qps, r)
		}
	}
}

func TestEtcdKeepsWhatARenamedFlagDid(t *testing.T) {
	etcd := func(flags ...string) string {
		return "apiVersion: v1\nkind: Pod\nmetadata:\n  name: etcd\nspec:\n  containers:\n  - name: etcd\n    image: etcd\n    command:\n    - etcd\n    - --" +
			strings.Join(flags, "\n    - --") + "\n"
	}
	for _, tc := range []struct{ rejected, manifest, want string }{
		{"experimental-corrupt-check-time", etcd("experimental-corrupt-check-time=1h"), etcd("corrupt-check-time=1h")},
		{"experimental-corrupt-check-time", etcd("experimental-corrupt-check-time=1h", "corrupt-check-time=2h"), etcd("corrupt-check-time=2h")},
		{
			"experimental-compact-hash-check-enabled",
			etcd("feature-gates=InitialCorruptCheck=true", "experimental-compact-hash-check-enabled=true", "experimental-peer-skip-client-san-verification"),
			etcd("feature-gates=InitialCorruptCheck=true,CompactHashCheck=true", "peer-skip-client-san-verification"),
		},
	} {
		p := faultyPod{pod: parse(tc.manifest, "cp-1")}
		p.component, p.name = "etcd", "etcd"
		if got := apply(t, p.repair(marked(condition.UnknownFlag, tc.rejected)), tc.manifest); got != tc.want {
			t.Errorf("got\n%s\nwant\n%s", got, tc.want)
		}
	}
	stale := faultyPod{pod: pod{component: "etcd", name: "etcd"}}.repair(marked(condition.UnknownFlag, "experimental-initial-corrupt-check"))
	if stale.Action != nil || !strings.Contains(stale.Title, "InitialCorruptCheck") {
		t.Errorf("without the flag's value: got %+v", stale)
	}
}

func TestThePodIsFoundByItsName(t *testing.T) {
	main := pod{component: "etcd", name: "etcd", node: "cp-1", healthy: true}
	events := pod{component: "etcd", name: "etcd-events", node: "cp-1"}
	other := pod{component: "etcd", name: "etcd", node: "cp-2", healthy: true}
	failing := main
	failing.healthy = false
	for _, tc := range []struct {
		all       []pod
		pod, want string
	}{
		{[]pod{events, failing, other}, "etcd-events-cp-1", "etcd-events"},
		{[]pod{events, main, other}, "", "etcd-events"},
		{[]pod{events, failing}, "", ""},
		{[]pod{main}, "etcd-events-cp-1", ""},
	} {
		if p, _ := find(tc.all, Subject{"etcd", "cp-1", tc.pod}); p.name != tc.want || len(p.replicas) > 0 {
			t.Errorf("%q among %v: got %q with the replicas %v, want %q", tc.pod, tc.all, p.name, p.replicas, tc.want)
		}
	}
}

// apply makes a remedy's edit as ktriage fix does.
func apply(t *testing.T, r checks.Remedy, manifest string) string {
	t.Helper()
	file, text := r.Action.(*edit.File), []byte(manifest)
	var err error
	if file.Changes[0].Op == edit.Untab {
		text, err = content.Untab(text)
	} else {
		text, err = content.Apply(file.Kind, text, file.Changes, func(string) (bool, error) { return false, nil })
	}
	if err != nil {
		t.Fatalf("%q: %v", file.Args(), err)
	}
	return string(text)
}

func decode(t *testing.T, text string) (v any) {
	if err := yaml.UnmarshalStrict([]byte(text), &v); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return v
}
