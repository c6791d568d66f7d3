package evidence

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

const (
	alarmRaised   = `{"level":"warn","ts":"<rfc3339>","caller":"a.go:1","msg":"alarm raised","alarm":"NOSPACE"}`
	alarmDisarmed = `{"level":"warn","ts":"<rfc3339>","caller":"a.go:1","msg":"alarm disarmed","alarm":"NOSPACE"}`
)

func writtenAt(at time.Time, entry string) string {
	return strings.NewReplacer("<rfc3339>", at.Format(time.RFC3339Nano), "<klog>", at.Format("0102 15:04:05.000000"),
		"<syslog>", at.Format(time.Stamp)).Replace(entry) + "\n"
}

func TestJoinedPiecesReadLikeTheSortedLog(t *testing.T) {
	lineNumber := regexp.MustCompile(`"line": \d+`)
	for name, entries := range map[string][]string{
		"etcd.log": {alarmRaised, alarmDisarmed, `{"level":"info","ts":"<rfc3339>","caller":"a.go:1","msg":"starting etcd server"}`},
		"kubelet.log": {
			`<syslog> w-1 kubelet[8]: E<klog> 8 run.go:72] "command failed" err="failed to run Kubelet: running with swap on is not supported"` +
				"\n<syslog> w-1 systemd[1]: kubelet.service: Main process exited, code=exited, status=1/FAILURE",
			`<syslog> w-1 systemd[1]: Started kubelet.service.`,
			`<syslog> w-1 kubelet[9]: I<klog> 9 server.go:1] "Started kubelet"`,
			`<syslog> w-1 kubelet[9]: E<klog> 9 a.go:1] "Some unknown failure"`,
		},
		"kube-scheduler.log": {
			"F<klog> 1 server.go:1] leaderelection lost\ngoroutine 1 [running]:\nmain.main()",
			"I<klog> 1 leaderelection.go:1] successfully acquired lease kube-system/kube-scheduler",
		},
	} {
		read := func(pieces [][]string) string {
			logs := evidence(t, map[string]string{name: strings.Join(slices.Concat(pieces...), "")}).logs
			b, err := json.MarshalIndent(logs, "", " ")
			if err != nil || len(logs[0].Hits) == 0 {
				t.Fatalf("%s: got %s, %v; want hits", name, b, err)
			}
			return lineNumber.ReplaceAllString(string(b), "")
		}
		for seed := range uint64(40) {
			r := rand.New(rand.NewPCG(seed, 0))
			at := time.Date(2025, 12, 31, 22, 0, 0, 0, time.UTC)
			pieces := make([][]string, 2+r.IntN(5))
			pieces[0] = []string{writtenAt(at, entries[0])}
			for i := range pieces {
				for range 2 + r.IntN(6) {
					at = at.Add(time.Second + time.Duration(r.IntN(1000<<r.IntN(13)))*time.Millisecond)
					pieces[i] = append(pieces[i], writtenAt(at, entries[r.IntN(len(entries))]))
				}
			}
			want := read(pieces)
			r.Shuffle(len(pieces), func(i, j int) { pieces[i], pieces[j] = pieces[j], pieces[i] })
			if diff := cmp.Diff(want, read(pieces)); diff != "" {
				t.Fatalf("%s, seed %d:\n%s\n%s", name, seed, pieces, diff)
			}
		}
	}
}

func TestThePreviousLogPrintedAfterTheCurrentOne(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	for pod, want := range map[string]string{"etcd-a": "cleared true", "etcd-b": "cleared false"} {
		got := outcomeOf(t, fmt.Sprintf("$ kubectl logs etcd-a\n%s$ kubectl logs %s --previous\n%s",
			writtenAt(at.Add(20*time.Minute), alarmDisarmed), pod, writtenAt(at, alarmRaised)))
		if len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("an alarm of %s: got %q, want %s", pod, got, want)
		}
	}
}
