package logs

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/command/commandtest"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

var midnight = time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)

// klog writes a message at each of the given seconds after midnight.
func klog(level, message string, seconds ...int) (text string) {
	for _, s := range seconds {
		at := midnight.Add(time.Duration(s) * time.Second)
		text += level + at.Format("0102 15:04:05.000000") + "       1 a.go:1] " + message + "\n"
	}
	return text
}

func read(r *logs.Reader, text string) logs.Log {
	for line := range strings.SplitSeq(text, "\n") {
		r.Add([]byte(line))
	}
	l := r.Log()
	l.Date(midnight.AddDate(0, 1, 0))
	l.At, l.Excerpt = l.Last, true
	return l
}

func findings(t *testing.T, ls ...logs.Log) []checks.Finding {
	t.Helper()
	b, err := json.Marshal(logs.Tally{Logs: ls})
	if err != nil {
		t.Fatal(err)
	}
	src := capture.NewScript(checktest.Now, 0, &txtar.Archive{Files: []txtar.File{{Name: "get log:/signatures", Data: b}}})
	return checks.Run(collectors.Collect(t.Context(), src, checktest.Now, 0, collectors.Options{}, logs.Seen).Snapshot, All())
}

// The diagnosis joins the kubelet's message with the node's finding by their program.
func TestAnInvalidManifestIsAboutItsComponent(t *testing.T) {
	for file, want := range map[string]string{"kube-scheduler.yaml": "kube-scheduler", "etcd.yaml": "etcd", "etcd.yaml.swp": "kubelet"} {
		message := `"Could not process manifest file" err="/etc/kubernetes/manifests/` + file + `: couldn't parse as pod"`
		var got []string
		for _, f := range findings(t, read(logs.NewReader("kubelet"), klog("E", message, 0, 20, 40))) {
			if f.Check == "kubelet-log-start" && f.Status.Bad() {
				got = append(got, string(f.Observation.Entity.Program))
			}
		}
		if !slices.Equal(got, []string{want}) {
			t.Errorf("%s: got the programs %q, want %s", file, got, want)
		}
	}
}

func TestWhatIsAProblem(t *testing.T) {
	const (
		forbidden = `"Failed to watch" err="pods is forbidden: User \"a\" cannot list resource \"pods\""`
		dial      = `grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379"}. Err: dial tcp 127.0.0.1:2379: `
		election  = "1f is starting a new election at term 2"
		elected   = "raft.node: 1f elected leader 2f at term 3"
		peerDown  = "health check for peer 2f could not connect: EOF"
	)
	start := klog("I", `"Golang settings"`, 0)
	flaps := ""
	for s := 0; s < 300; s += 60 {
		flaps += klog("I", election, s) + klog("I", elected, s+1)
	}
	earlier := klog("I", "fine", -3600)
	for _, c := range []struct {
		name, file, text string
		late, alone      string // the problems after an hour without them, and if the log starts with them
	}{
		{"a single mismatch", "etcd", klog("E", "request cluster ID mismatch", 0), "", "warning etcd-log-clusterid"},
		{"an unknown fatal line", "a", klog("F", "new trouble", 0), "critical log-unclassified", "critical log-unclassified"},
		{"a known failure in new words", "a", klog("E", "cannot reach containerd today", 0), "", "warning log-subsystem-error"},
		{"one that persists", "a", klog("E", "cannot reach containerd today", 0, 20, 40), "warning log-subsystem-error", "warning log-subsystem-error"},
		{"the same words without a failure", "a", klog("I", "about to connect to containerd", 0), "", ""},
		{"a crash before a good start", "a", klog("F", "new trouble", 0) + start + klog("I", "fine", 200), "", ""},
		{"a scratch file is gone", "a", klog("E", "open /run/a.lock: no such file or directory", 0), "", ""},
		{"a certificate is gone", "a", klog("E", "open /pki/a.crt: no such file or directory", 0), "", "warning log-system-error"},
		{"a symptom around a routine error", "a", klog("E", "error in txn: required revision has been compacted", 0, 1, 2), "", ""},
		{"unknown errors", "a", klog("E", "new trouble", 0, 1, 2, 3), "", ""},
		{"the error before an exit", "kubelet", klog("E", "new trouble", 0) + "kubelet.service: Main process exited, status=1",
			"critical log-unclassified, warning log-process-exit", "critical log-unclassified, warning log-process-exit"},
		{"a bare error before an exit", "a", "etcd[7]: invalid widget\nsystemd[1]: etcd.service: Main process exited, status=1",
			"critical log-unclassified, warning log-process-exit", "critical log-unclassified, warning log-process-exit"},
		{"one address, with and without the operation", "etcd", klog("E", "probe: dial tcp 10.0.0.2:2380: i/o timeout", 0) +
			klog("W", "health check for peer 2f: dial tcp 10.0.0.2:2380: i/o timeout", 1), "", "warning etcd-log-peer-unhealthy"},
		{"forbidden until caches sync", "a", klog("E", forbidden, 1, 2, 3) + klog("I", "Caches are synced", 4), "", ""},
		{"forbidden after caches synced", "a", klog("I", "Caches are synced", 0) + klog("E", forbidden, 1, 2, 3),
			"warning refl-watch", "warning refl-watch"},
		{"forbidden in the first seconds", "a", start + klog("E", forbidden, 1, 2, 3), "", ""},
		{"forbidden ever since the start", "a", start + klog("E", forbidden, 1, 30, 60), "warning refl-watch", "warning refl-watch"},
		{"cancelled dials", "kube-apiserver", klog("W", dial+"operation was canceled", 1, 200, 400), "", ""},
		{"refused dials until the exit", "kube-apiserver",
			start + klog("W", dial+"connect: connection refused", 1, 5, 9) + klog("F", "Error creating leases: EOF", 20),
			"warning apiserver-log-etcd-dial, warning apiserver-log-etcd-start",
			"warning apiserver-log-etcd-dial, warning apiserver-log-etcd-start"},
		{"one election", "etcd", klog("I", election, 0, 1, 2, 3) + klog("I", elected, 4), "", ""},
		{"an election every minute", "etcd", flaps, "warning etcd-log-election", "warning etcd-log-election"},
		{"the peer comes back", "etcd", klog("W", peerDown, 0, 5, 10) + klog("I", "peer 2f became active", 11), "", ""},
		{"another peer comes back", "etcd", klog("W", peerDown, 0, 5, 10) + klog("I", "peer 3f became active", 11),
			"warning etcd-log-peer-unhealthy", "warning etcd-log-peer-unhealthy"},
		{"slow housekeeping is not etcd", "kubelet", klog("E", "housekeeping took too long", 0, 1, 2), "", ""},
		{"the API server's lease is no node's", "kube-apiserver",
			klog("E", `"Failed to ensure lease exists, will retry" err="EOF"`, 0, 9, 18), "", ""},
		{"a webhook that fails open", "a", klog("W", `Failed calling webhook, failing open a: failed calling webhook "a": EOF`, 0), "", ""},
	} {
		for before, want := range map[string]string{earlier: c.late, "": c.alone} {
			for _, harmless := range []int{0, 600} {
				text := before + strings.Repeat(klog("I", "fine", 0), harmless) + c.text
				var bad []string
				for _, f := range findings(t, read(logs.NewReader(c.file), text)) {
					if f.Status.Bad() {
						bad = append(bad, fmt.Sprint(f.Status, " ", f.Check))
					}
				}
				slices.Sort(bad)
				if got := strings.Join(bad, ", "); got != want {
					t.Errorf("%s (after %q and %d lines): got %q, want %q", c.name, before, harmless, got, want)
				}
			}
		}
	}
}

func TestPassingTakesACompleteLogOfTheComponent(t *testing.T) {
	l := read(logs.NewReader("a.log"), "2026-01-02 00:00:00.000000 I | mvcc: finished scheduled compaction")
	for _, f := range findings(t, l) {
		id := string(f.Check)
		if strings.HasPrefix(id, "etcd-log-") && f.Status != checks.OK {
			t.Errorf("%s is %s on etcd's log", id, f.Status)
		}
		for _, other := range []string{"kernel-", "disk-", "cert-check-", "kubelet-", "sched-", "kcm-", "le-", "kubeadm-"} {
			if strings.HasPrefix(id, other) && f.Status != checks.OutOfScope {
				t.Errorf("%s is %s on etcd's log", id, f.Status)
			}
		}
	}
	cut := l
	cut.Truncated = true
	for _, f := range findings(t, l, cut) {
		if f.Status == checks.OK || f.Check == "etcd-log-corrupt" && f.Status != checks.Unknown {
			t.Errorf("%s is %s although a log was cut short", f.Check, f.Status)
		}
	}
}

func TestALiveLogThatFellSilentHasRecovered(t *testing.T) {
	l := read(logs.NewReader("kube-scheduler"), klog("E", `"Failed to watch" err="connection refused"`, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9))
	for silence, want := range map[time.Duration]bool{20 * time.Second: true, 40 * time.Second: false} {
		l.Node, l.At = "cp-1", l.Last.Add(silence)
		if got := slices.ContainsFunc(findings(t, l), func(f checks.Finding) bool { return f.Status.Bad() }); got != want {
			t.Errorf("after %s of silence: alarm is %t, want %t", silence, got, want)
		}
	}
}

func TestEpisodesAndPeriods(t *testing.T) {
	text := klog("I", "fine", 0) + klog("W", "slow fdatasync", 600, 660, 7200) + klog("I", "fine", 14400)
	episodes := func(r *logs.Reader) (out []string) {
		for _, e := range Episodes(logs.Tally{Logs: []logs.Log{read(r, text)}}) {
			out = append(out, fmt.Sprintf("%s-%s %d ended=%t", e.First.Format("15:04"), e.Last.Format("15:04"), e.Count, e.Ended))
		}
		return out
	}
	if d := cmp.Diff([]string{"00:10-00:11 2 ended=true", "02:00-02:00 1 ended=true"}, episodes(logs.NewReader("etcd"))); d != "" {
		t.Error(d)
	}
	r := logs.NewReader("etcd")
	r.Period(midnight.Add(time.Minute), midnight.Add(time.Hour))
	if d := cmp.Diff([]string{"00:10-00:11 2 ended=false"}, episodes(r)); d != "" {
		t.Error(d)
	}
}

func TestEveryRemedyOfTheCatalogueCanBePasted(t *testing.T) {
	seen := map[checks.Remedy]bool{}
	for _, c := range interpret.Checks() {
		for _, e := range c.Entries {
			l := logline.Parse(e.Yes[0])
			ms, _ := new(interpret.Scanner).Scan("", &l)
			if e.Has(interpret.Typed) {
				names := map[string]string{"namespace": "a", "pod": "b", "operator": "c", "service": "d"}
				ms = append(ms, interpret.Match{Entry: e, Entities: names})
			}
			for _, m := range append(ms, interpret.Match{Entry: e}) {
				for _, r := range remedies(m.Describe(&l).Match) {
					if !seen[r] {
						seen[r] = true
						if err := commandtest.LintEverywhere(r); err != nil {
							t.Errorf("%s: %v", e.ID, err)
						}
					}
				}
			}
		}
	}
}

func TestAServerThatExitsOnAWebhookGetsTheWayOutOfTheDeadlock(t *testing.T) {
	const line = `Jan 02 00:00:00 cp-1 rke2[7]: time="2026-01-02T00:00:00Z" level=%s msg="Failed to update namespace kube-system: Internal error ` +
		`occurred: failed calling webhook \"guard.example.com\": failed to call webhook: Post \"https://guard.shop.svc:443/\": context deadline exceeded"`
	for level, want := range map[string][]string{
		"fatal": {"save and remove", "start the k3s or RKE2 server", "restore the webhook's configuration"},
		"error": {"repair the webhook's backend", "set the webhook's failurePolicy to Ignore", "delete the webhook's configuration"},
	} {
		all := findings(t, read(logs.NewReader("journal"), fmt.Sprintf(line, level)))
		f := all[slices.IndexFunc(all, func(f checks.Finding) bool { return f.Check == "apiserver-log-webhook-closed" })]
		repairs := slices.DeleteFunc(f.Remedies, func(r checks.Remedy) bool { return r.Risk == checks.ReadOnly })
		if len(repairs) < len(want) || !slices.EqualFunc(repairs[:len(want)], want, func(r checks.Remedy, s string) bool { return strings.HasPrefix(r.Title, s) }) {
			t.Errorf("%s: got %+v, want %q", level, repairs, want)
		}
	}
}

func TestAnOKSaysHowFarBackItsLogsGo(t *testing.T) {
	const m = time.Minute
	for want, reaches := range map[string][]time.Duration{"": nil, ", going back 58m": {58 * m, 58 * m}, ", going back 40s to 58m": {58 * m, 40 * time.Second, 9 * m}} {
		if got := goingBack(reaches); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
