package generate

import (
	"errors"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/lab/build"
)

func TestWhichEditsFailTheRun(t *testing.T) {
	broken := Verdict{Broken: []Function{DNS}, Failures: map[string]string{"DNS from cp-1": "timeout"}}
	for _, c := range []struct {
		exit      int
		output    string
		verdict   Verdict
		lost, row string
		fails     bool
	}{
		{0, "done: edit 1 of f is verified\n", broken, "", "| verified | 1 | 1 | 0 |", true},
		{0, "done: edit 1 of f is verified\n", Verdict{}, "", "| verified | 1 | 0 | 0 |", false},
		{0, "done: edit 1 of f is applied, but not verified: why\n", broken, "", "| not verified | 1 | 1 | 0 |", false},
		{4, "", Verdict{}, "", "| refused | works |", false},
		{5, "the previous content was restored", broken, "", "| rolled back | broken: dns |", false},
		{5, "the previous content was restored", Verdict{}, "during the probes", "| rolled back | 1 | 0 | 1 |", true},
		{5, "the previous content was NOT restored", broken, "", "| failed, not rolled back | 1 | 1 | 0 |", false},
	} {
		outcome, err := outcomeOf(c.exit, c.output)
		if err != nil {
			t.Fatal(err)
		}
		r := Results{Trials: []Trial{{Verdict: c.verdict, Edit: &EditResult{Outcome: outcome, Lost: c.lost}}}}
		if err := r.CheckEdits(); (err != nil) != c.fails || !strings.Contains(r.EditTable(), c.row) {
			t.Errorf("%q: got %v and\n%s\nwant the row %q", c.output, err, r.EditTable(), c.row)
		}
	}
	if outcome, err := outcomeOf(0, "done in other words"); err == nil {
		t.Errorf("an unknown message counts as %q", outcome)
	}
}

func TestSampleTakesTheGroupsInTurn(t *testing.T) {
	run := Plan{Edits: 30}
	sample := run.Sample()
	if len(sample) != 30 {
		t.Fatalf("got %d edits, want 30", len(sample))
	}
	for i, e := range sample {
		if want := editGroups[i%6]; e.group() != want {
			t.Errorf("edit %d is %s, want one of %s", i, e.ID(), want)
		}
	}
	if run.Seed++; slices.Equal(run.Sample(), sample) {
		t.Error("another seed draws the same sample")
	}
	run.Match = regexp.MustCompile("etcd-prefix")
	if got, want := run.Sample(), []Edit{{"kube-apiserver", "etcd-prefix", "/other"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestEveryFlagHasOneEdit(t *testing.T) {
	have := map[string]bool{}
	for _, e := range Seed(1).edits() {
		if have[e.ID()] || e.Value == "" {
			t.Errorf("%s is repeated or has no value", e.ID())
		}
		have[e.ID()] = true
	}
	table, err := os.ReadFile("../../internal/kube/lifecycle/table.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, program := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"} {
		version := build.Prebuilt.Kubernetes
		if program == "etcd" {
			version = build.Prebuilt.Etcd
		}
		minor, _ := strconv.Atoi(strings.Split(version, ".")[1])
		_, section, found := strings.Cut(string(table), "[flags "+program+"]\n")
		if !found {
			t.Fatalf("the lifecycle table has no flags of %s", program)
		}
		section, _, _ = strings.Cut(section, "\n[")
		for line := range strings.Lines(section) {
			words, span := strings.Fields(line), map[string]int{"removed": minor + 1}
			for _, word := range words[1:] {
				if key, value, isField := strings.Cut(word, "="); isField {
					span[key], _ = strconv.Atoi(value)
				}
			}
			if exists := span["added"] <= minor && minor < span["removed"]; exists && !have[program+"/"+words[0]] {
				t.Errorf("edits/flags.txt lacks --%s of %s", words[0], program)
			}
		}
	}
}

func TestEditsStayInsideTheLab(t *testing.T) {
	text := strings.ReplaceAll(flagTable+kubeletTable+objectTable+editFilesScript, "$NODE_IP", "127.0.0.1")
	services, pods := netip.MustParsePrefix("10.96.0.0/12"), netip.MustParsePrefix("10.244.0.0/16")
	for _, match := range regexp.MustCompile(`https?://([\w.-]+)|((?:\d+\.){3}\d+)`).FindAllStringSubmatch(text, -1) {
		ip, _ := netip.ParseAddr(match[1] + match[2])
		if !ip.IsLoopback() && !services.Contains(ip) && !pods.Contains(ip) {
			t.Errorf("%s is outside the lab", match[0])
		}
	}
	if row := regexp.MustCompile(`config\.conf:(conntrack|mode)|oomScoreAdj.* -`).FindString(text); row != "" {
		t.Errorf("%q would change the host", row)
	}
}

func TestArgumentsOfAManifestEdit(t *testing.T) {
	container := corev1.Container{Name: "etcd", VolumeMounts: []corev1.VolumeMount{{MountPath: "/etc/kubernetes/pki/etcd"}}}
	pod := StaticPod{Pod: &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{container}}}}
	inv := Inventory{Nodes: []Node{{IP: "10.88.0.11", Pods: []StaticPod{pod}}}}
	changes, err := inv.editChanges([]Edit{{"etcd", "a", "$PKI/ca.crt & b=$PKI/etcd/ca.crt & c=REMOVE"}})
	if err != nil {
		t.Fatal(err)
	}
	const want = "manifest etcd --set-flag a=/etc/kubernetes/pki/ca.crt --set-flag b=/etc/kubernetes/pki/etcd/ca.crt " +
		"--remove-flag c --mount /etc/kubernetes/pki/ca.crt --allow-single-member"
	if got := strings.Join(changes[0].Fix, " "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLossesOfTheBarePod(t *testing.T) {
	same := metav1.ObjectMeta{UID: "uid"}
	for _, c := range []struct {
		running, content string
		pod              corev1.Pod
		apiErr           error
		want             string
	}{
		{"c1", "uid", corev1.Pod{ObjectMeta: same}, nil, ""},
		{"c1", "uid", corev1.Pod{}, errors.New("refused"), ""},
		{"c1", "", corev1.Pod{}, errors.New("refused"), "its file is gone"},
		{"c2", "uid", corev1.Pod{ObjectMeta: same}, nil, "its container has stopped"},
		{"c1", "uid", corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "new"}}, nil, "the Pod was deleted"},
		{"c1", "uid", corev1.Pod{}, apierrors.NewNotFound(corev1.Resource("pods"), barePodName), "the Pod is gone"},
		{"c1", "uid", corev1.Pod{ObjectMeta: same, Status: corev1.PodStatus{Phase: corev1.PodFailed}}, nil, "the Pod has ended"},
	} {
		if got := strings.Join(barePod{"uid", "c1"}.losses(c.running, c.content, &c.pod, c.apiErr), ", "); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
