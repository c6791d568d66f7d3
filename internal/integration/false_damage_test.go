package integration

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

func savedAs(t *testing.T, name, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// causesIn returns the checks of the problems that doctor finds in files.
func causesIn(t *testing.T, files ...string) (causes []string) {
	t.Helper()
	var r report.Report
	_, out, errs := invoke(append([]string{"doctor", "-o", "json"}, files...)...)
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatalf("%v\n%s", err, errs)
	}
	for _, p := range r.Problems {
		causes = append(causes, string(p.Check))
	}
	return causes
}

func TestOwnOutputIsNoEvidence(t *testing.T) {
	t.Parallel()
	outputs := map[string]string{}
	for _, capture := range []string{"fresh", "kubeadm/db-corrupted"} {
		var r report.Report
		judgeRecording(t, recordingsDir+capture+".tar.gz", &r)
		for _, format := range render.Formats() {
			for depth, options := range map[string]render.Options{"brief": {}, "full": {Full: true}, "verbose": {Verbose: true}} {
				var b strings.Builder
				if err := render.Render(&b, format, &r, options); err != nil {
					t.Fatal(err)
				}
				outputs[capture+" "+format+" "+depth] = b.String()
			}
		}
	}
	for _, query := range []string{"etcd-log-corrupt", "mvcc: database space exceeded", "expired"} {
		_, outputs[query], _ = invoke("explain", query)
	}
	_, outputs["checks"], _ = invoke("checks")
	for name, text := range outputs {
		_, out, errs := invoke("doctor", savedAs(t, "saved", text))
		errs = unwrapped(errs)
		isRecognised := strings.Contains(errs, "ktriage's own output") || strings.Contains(errs, "ktriage render")
		if out != "" || !isRecognised {
			t.Errorf("%s was not recognised:\n%s\n%s", name, errs, out)
		}
	}
}

func TestAnUndatedLineBesideACapture(t *testing.T) {
	t.Parallel()
	const (
		crash   = "panic: assertion failed: Page expected to be: 7, but self identifies as 0\n"
		full    = "etcdserver: mvcc: database space exceeded\n"
		expired = "Unable to connect to the server: x509: certificate has expired or is not yet valid\n"
	)
	for name, test := range map[string]struct {
		capture, file, text string
		counts              bool
	}{
		"examples in a document":          {"fresh", "notes.md", crash + full + expired, false},
		"errors of an etcd that works":    {"fresh", "notes.txt", crash + full, false},
		"a client's error":                {"fresh", "kubectl.txt", expired, true},
		"a crash of an etcd that is down": {"etcd-leader-down", "notes.md", crash, true},
	} {
		t.Run(name, func(t *testing.T) {
			capture := recordingsDir + test.capture + ".tar.gz"
			alone, together := causesIn(t, capture), causesIn(t, capture, savedAs(t, test.file, test.text))
			if slices.Equal(alone, together) == test.counts {
				t.Errorf("got %q without the file and %q with it, want a difference: %t", alone, together, test.counts)
			}
		})
	}
}

func TestANewDirectoryIsALossOnlyWithNewObjects(t *testing.T) {
	t.Parallel()
	for _, isLost := range []bool{false, true} {
		edit := editing(t, func(d *host.Disks) {
			d.Etcd.Initialized = d.Etcd.Bootstrapped.Add(time.Second)
			if isLost { // the node is then older than kube-system
				d.Etcd.Bootstrapped = d.Etcd.Bootstrapped.AddDate(0, -1, 0)
			}
		})
		file := filepath.Join(t.TempDir(), "capture.tar.gz")
		err := rerecord(recordingsDir+"kubeadm/kubelet-client-key.tar.gz", file, func(head map[string]any, body []byte) []byte {
			if head["url"] == host.DisksURL {
				return edit(body)
			}
			return body
		})
		if err != nil {
			t.Fatal(err)
		}
		if got := causesIn(t, file); slices.Contains(got, "host-etcd-data-lost") != isLost {
			t.Errorf("got %q, want a loss: %t", got, isLost)
		}
	}
}

func TestADamagedMemberIsRebuiltIfAnotherIsKnown(t *testing.T) {
	t.Parallel()
	withPeer := editing(t, func(peers *[]host.Peer) { *peers = []host.Peer{{Name: "cp-2", Addr: "192.0.2.2:2380"}} })
	steps := changes(diagnoseEdited(t, "db-corrupted", nodeView{host.PeersURL: withPeer}, "cp-1").Problems[0])
	if len(steps) == 0 || !strings.Contains(steps[0], "etcd-member-replace") {
		t.Errorf("got %q, want the rebuild first", steps)
	}
}
