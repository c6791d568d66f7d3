package restore

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/content"
)

// edited replaces pairs of strings.
func edited(text string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(text) }

func upTo(text, end string) string { return text[:strings.Index(text, end)+len(end)] }

func TestOnlyTheFaultIsTakenBack(t *testing.T) {
	const (
		kubelet = "clusterDomain: cluster.local\nhealthzPort: 10248\nkind: KubeletConfiguration\nrotateCertificates: true\nsyncFrequency: 0s\n"
		runtime = "version = 2\n[a]\n  sandbox_image = \"pause\"\n[b]\n  level = \"info\"\n"
		policy  = "kind: Policy\nrules:\n- level: None\n  users: [probe]\n- level: Metadata\n"
		unit    = "KUBELET_EXTRA_ARGS=\n"
	)
	copies := map[host.FileType]string{host.KubeletFile: kubelet, host.RuntimeFile: runtime, host.ComponentFile: policy, host.UnitFile: unit}
	tuned := edited(kubelet, "kind:", "maxPods: 150\nseccompDefault: true\nkind:")
	mirrored := runtime + "[mirror]\n  endpoint = [\"https://cache\"]\n"
	stricter := edited(policy, "- level: Metadata", "- level: RequestResponse\n  verbs: [delete]\n- level: Metadata")
	quieter := edited(policy, "rules:\n", "rules:\n- level: None\n  nonResourceURLs:\n  - /healthz*\n")
	for name, tt := range map[string]struct {
		fileType             host.FileType
		present, error, want string // want is empty for a refusal
	}{
		"a typo beside the change":           {host.KubeletFile, edited(tuned, "10248", "[10248"), "", tuned},
		"a new line with a typo":             {host.KubeletFile, edited(tuned, "seccomp", "address: \"::\nseccomp"), "", tuned},
		"stray lines":                        {host.KubeletFile, "<<<<<<< HEAD\n" + tuned + ":wq\n", "", tuned},
		"a cut in a line":                    {host.KubeletFile, upTo(tuned, "rotateCert"), "", tuned},
		"a cut just after the change":        {host.KubeletFile, upTo(tuned, "Default: true\n"), "", tuned},
		"only garbage is left":               {host.KubeletFile, "\x00\x00\x00\n", "", kubelet},
		"a typo in a protection":             {host.KubeletFile, edited(tuned, "Default: true", "Default: \"true"), "", ""},
		"a value that the error names":       {host.KubeletFile, edited(tuned, "0s", "soon"), `invalid duration "soon"`, tuned},
		"a key that the error names":         {host.KubeletFile, edited(tuned, "10248", "-1"), "healthzPort must be between", tuned},
		"several changes, and no error":      {host.KubeletFile, edited(tuned, "0s", "soon"), "", ""},
		"the only change":                    {host.KubeletFile, edited(kubelet, "0s", "soon"), "", kubelet},
		"the only change, and another error": {host.KubeletFile, edited(kubelet, "kind:", "maxPods: 150\nkind:"), "running with swap on is not supported", ""},
		"a damaged table header":             {host.RuntimeFile, edited(mirrored, "[b]", "[b"), "", mirrored},
		"a damaged header of a new table":    {host.RuntimeFile, edited(mirrored, "[mirror]", "[mirror"), "", ""},
		"a rule would match more":            {host.ComponentFile, edited(stricter, "[delete]", "[delete"), "", ""},
		"prose after a rule for URLs":        {host.ComponentFile, quieter + "see the ticket\n", "", quieter},
		"a cut in a new first rule":          {host.ComponentFile, "kind: Policy\nrules:\n- level: Request\n  ver", "", ""},
		"two new flags in one line":          {host.UnitFile, "KUBELET_EXTRA_ARGS=--max-pods=150 --bogus=1\n", "unknown flag: bogus", ""},
		"a wrong level beside a new rule": {
			host.ComponentFile, edited(stricter, "Metadata", "Metdata"), `rules[2].level: Unsupported value: "Metdata": supported values: "RequestResponse"`, stricter,
		},
	} {
		got, err := Plan(Request{Type: tt.fileType, Role: host.APIServer, Present: []byte(tt.present), Copy: []byte(copies[tt.fileType]), Error: tt.error})
		if err != nil {
			got.Text = nil
		}
		if string(got.Text) != tt.want {
			t.Errorf("%s: got %q (%v), want %q", name, got.Text, err, tt.want)
		}
	}
}

const recorded = `apiVersion: v1
kind: Pod
metadata:
  name: kube-apiserver
  namespace: kube-system
spec:
  containers:
  - command:
    - kube-apiserver
    - --authorization-mode=Node,RBAC
    - --service-account-issuer=https://kubernetes
    image: registry.k8s.io/kube-apiserver:v1.34.2
    name: kube-apiserver
    volumeMounts:
    - mountPath: /pki
      name: pki
      readOnly: true
  hostNetwork: true
  volumes:
  - hostPath:
      path: /pki
      type: Directory
    name: pki
status: {}
`

var hardened = edited(recorded, "v1.34.2", "v1.34.3",
	"    image:", "    - --audit-policy-file=/audit/policy.yaml\n    - --max-requests-inflight=800\n    image:",
	"volumeMounts:\n", "volumeMounts:\n    - mountPath: /audit\n      name: audit\n      readOnly: true\n",
	"volumes:\n", "volumes:\n  - hostPath:\n      path: /audit\n      type: Directory\n    name: audit\n")

var ranAt = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func mirrorOf(t *testing.T, manifest string) *Mirror {
	pod, err := content.ParsePod([]byte(manifest))
	if err != nil {
		t.Fatal(err)
	}
	pod.Name += "-cp-1"
	pod.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "hash", "kubernetes.io/config.seen": ranAt.Format(time.RFC3339Nano)}
	pod.Spec.NodeName = "cp-1"
	pod.Spec.DNSPolicy = corev1.DNSClusterFirst
	return MirrorOf(&pod.Pod)
}

func TestAManifestThatIsCutAnywhereKeepsWhatLastRan(t *testing.T) {
	mirror := mirrorOf(t, hardened)
	for size := range strings.Index(hardened, "\nstatus") {
		got, err := Plan(Request{Type: host.ManifestFile, Present: []byte(hardened[:size]), Copy: []byte(recorded), Mirror: mirror})
		if lost := filesettings.Changes(specOf([]byte(hardened)), specOf(got.Text)); err != nil || len(lost) > 0 {
			t.Errorf("cut after %q: %d settings differ (%v)", hardened[max(0, size-30):size], len(lost), err)
		}
	}
}

func TestAManifestIsComparedWithWhatLastRan(t *testing.T) {
	scheduler := func(tag string) host.Node {
		return host.Node{Manifests: []host.Manifest{{Role: host.Scheduler, Image: "kube-scheduler:" + tag, Modified: ranAt}}}
	}
	typo := []byte(edited(hardened, "hostNetwork: true", "hostNetwork: [true"))
	for name, tt := range map[string]struct {
		Request
		want, refusal string
	}{
		"a typo":                      {Request: Request{Present: typo}, want: hardened},
		"the mirror pod lags":         {Request: Request{Present: typo, Mirror: mirrorOf(t, recorded)}, want: hardened},
		"the copy is current":         {Request: Request{Mirror: mirrorOf(t, recorded), Node: scheduler("v1.34.3")}, want: recorded},
		"a patch upgrade":             {Request: Request{Node: scheduler("v1.34.3")}, want: edited(recorded, "v1.34.2", "v1.34.3")},
		"a minor upgrade":             {Request: Request{Node: scheduler("v1.35.0")}, refusal: "has run v1.35.0"},
		"only the kubelet is left":    {Request: Request{Node: host.Node{KubeletVersion: "v1.35.0"}}, refusal: "kubelet has v1.35.0"},
		"a new copy without auditing": {Request: Request{Mirror: mirrorOf(t, hardened), Saved: ranAt.Add(time.Hour)}, refusal: "audit logging"},
		"a mirror of another image":   {Request: Request{Mirror: mirrorOf(t, edited(recorded, "registry.k8s.io", "example.com"))}, refusal: "which of them last ran"},
		"a mirror of an older image":  {Request: Request{Mirror: mirrorOf(t, edited(recorded, "v1.34.2", "v1.34.1"))}, refusal: "which of them last ran"},
		"a valid, newer file":         {Request: Request{Present: []byte(edited(recorded, "v1.34.2", "v1.34.3"))}, refusal: "v1.34.3"},
	} {
		tt.Type, tt.Copy = host.ManifestFile, []byte(recorded)
		got, err := Plan(tt.Request)
		if tt.refusal != "" && !strings.Contains(fmt.Sprint(err), tt.refusal) {
			t.Errorf("%s: got %v, want a refusal with %q", name, err, tt.refusal)
		}
		if tt.refusal == "" && (err != nil || string(got.Text) != tt.want) {
			t.Errorf("%s: got %v and\n%s", name, err, got.Text)
		}
	}
}

func TestACrashLoopIsNoLastRun(t *testing.T) {
	pod := mirrorOf(t, recorded).Pod.Pod
	pod.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "hash"}
	exited := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}
	for _, isReady := range []bool{true, false} {
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Ready: isReady, LastTerminationState: exited}}
		if got := MirrorOf(&pod) != nil; got != isReady {
			t.Errorf("ready=%v: got a mirror: %v", isReady, got)
		}
	}
}
