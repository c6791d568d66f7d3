package evidence

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// outcomeOf describes the hits of a log by what their order and envelope decide.
func outcomeOf(t *testing.T, text string) (out []string) {
	t.Helper()
	for _, l := range evidence(t, map[string]string{"saved": text}).logs {
		for _, h := range l.Hits {
			out = append(out, fmt.Sprintf("%s x%d on %q, cleared %v, last %s", h.ID, h.Count, h.Host, h.Cleared, h.Last.Format(time.TimeOnly)))
		}
	}
	return out
}

func TestALogSavedNewestFirst(t *testing.T) {
	const fatal = `cp-1 kubelet[8]: E0102 %[1]s.000001 8 run.go:72] "command failed" err="failed to run Kubelet: running with swap on is not supported"`
	at := func(clock, line string) string { return fmt.Sprintf("Jan 02 %[1]s "+line+"\n", clock) }
	running := func(clock string) string {
		return at(clock, `cp-1 kubelet[9]: I0102 %[1]s.5 9 server.go:1] "Started kubelet"`)
	}
	for name, log := range map[string][]string{
		"repaired": {running("01:00:00"), at("02:00:00", fatal), at("02:00:00", "cp-1 systemd[1]: kubelet.service: Failed with result 'exit-code'."), running("03:00:00"), running("04:00:00")},
		"crashed":  {running("01:00:00"), running("01:30:00"), at("02:00:00", fatal)},
		"two lines": {
			`{"level":"warn","ts":"2026-01-02T01:00:00Z","caller":"a.go:1","msg":"alarm raised","alarm":"NOSPACE"}` + "\n",
			`{"level":"warn","ts":"2026-01-02T02:00:00Z","caller":"a.go:1","msg":"alarm disarmed","alarm":"NOSPACE"}` + "\n",
		},
	} {
		want := outcomeOf(t, strings.Join(log, ""))
		slices.Reverse(log)
		if diff := cmp.Diff(want, outcomeOf(t, strings.Join(log, ""))); diff != "" || len(want) == 0 {
			t.Errorf("%s: %v\n%s", name, want, diff)
		}
	}
}

func TestAPanicInALogReversedLineByLine(t *testing.T) {
	started := []string{"I0506 07:00:00.000000 7 server.go:1] \"Started kubelet\"\n", "I0506 07:01:00.000000 7 a.go:1] a\n", "I0506 07:30:00.000000 7 a.go:1] b\n"}
	for _, frames := range []int{1, 2000} {
		log := slices.Concat(started, []string{"panic: runtime error: index out of range [1] with length 1\n", "goroutine 1 [running]:\n"},
			slices.Repeat([]string{"main.main()\n"}, frames))
		slices.Reverse(log)
		if got := outcomeOf(t, strings.Join(log, "")); len(got) != 1 || !strings.HasSuffix(got[0], "cleared false, last 07:30:00") {
			t.Errorf("%d frames: got %q, want a panic after the last line", frames, got)
		}
	}
}

func TestALogAcrossNewYearInEitherOrder(t *testing.T) {
	log := []string{"I1231 23:58:00.000000 7 a.go:1] a\n", "F1231 23:59:00.000000 7 server.go:1] leaderelection lost\n", "I0101 00:30:00.000000 8 a.go:1] b\n"}
	for range 2 {
		l := evidence(t, map[string]string{"saved": strings.Join(log, "")}).logs[0]
		if l.Last.Sub(l.First) != 32*time.Minute || l.Last.Sub(l.Hits[0].Last) != 31*time.Minute {
			t.Errorf("%q: runs from %s to %s, with the error at %s", log, l.First, l.Last, l.Hits[0].Last)
		}
		slices.Reverse(log)
	}
}

func TestEveryFormatOfJournalctl(t *testing.T) {
	const micros, text = 1767308400000000, `time="2026-01-01T23:00:00Z" level=fatal msg="leaderelection lost for k3s"`
	want := outcomeOf(t, "2026-01-01T23:00:00+0000 cp-1 k3s[7]: "+text)
	if len(want) == 0 || !strings.Contains(want[0], `on "cp-1"`) {
		t.Fatalf("got %v", want)
	}
	export := fmt.Sprintf("__CURSOR=s=1;i=2\n__REALTIME_TIMESTAMP=%d\n_HOSTNAME=cp-1\nSYSLOG_IDENTIFIER=k3s\n", micros)
	coloured := "\x1b[31m" + text + "\x1b[0m"
	verbose := "    _HOSTNAME=cp-1\n    MESSAGE=" + text + "\n    SYSLOG_IDENTIFIER=k3s\n"
	for name, saved := range map[string]string{
		"json":           fmt.Sprintf(`{"__REALTIME_TIMESTAMP":"%d","_HOSTNAME":"cp-1","SYSLOG_IDENTIFIER":"k3s","MESSAGE":%q}`, micros, text),
		"export":         export + "MESSAGE=" + text + "\n\n",
		"binary export":  export + "MESSAGE\n" + string(binary.LittleEndian.AppendUint64(nil, uint64(len(coloured)))) + coloured + "\n_PID=7\n\n",
		"verbose":        "-- Journal begins at Thu 2026-01-01 20:00:00 UTC. --\nThu 2026-01-01 23:00:00.000000 UTC [s=1;i=2]\n" + verbose,
		"verbose in CET": fmt.Sprintf("Fri 2026-01-02 00:00:00.000000 CET [s=1;i=2;t=%x;x=3]\n", micros) + verbose,
	} {
		if diff := cmp.Diff(want, outcomeOf(t, saved)); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
	e := evidence(t, map[string]string{"saved": export + "MESSAGE=fine\n\n" + export + "MESSAGE=" + text + "\n"})
	if got := e.logs[0].Hits[0].Line; got != 11 {
		t.Errorf("got the message at line %d, want 11", got)
	}
}

func TestObjectsInOtherToolsOutput(t *testing.T) {
	node := func(name, ready string) string {
		return fmt.Sprintf(`{"apiVersion":"v1","kind":"Node","metadata":{"name":%q},"status":{"conditions":[{"type":"Ready","status":%q}]}}`, name, ready)
	}
	event := func(what, object string) string { return `{"type":"` + what + `","object":` + object + "}\n" }
	want := digest(t, evidence(t, map[string]string{"saved": node("b", "True") + "\n" + node("c", "True")}))
	for name, saved := range map[string]string{
		"k8s_info": `{"api_found":true,"changed":false,"resources":[` + node("b", "True") + "," + node("c", "True") + "]}",
		"watch": event("ADDED", node("a", "False")) + event("ADDED", node("b", "False")) + event("ADDED", node("c", "True")) +
			event("MODIFIED", node("b", "True")) + event("DELETED", node("a", "False")),
		"watch as a table": `EVENT      NAME   STATUS     ROLES    AGE   VERSION
ADDED      a      NotReady   <none>   5d    v1.33.0
ADDED      b      NotReady   <none>   5d    v1.33.0
ADDED      c      Ready      <none>   5d    v1.33.0
MODIFIED   b      Ready      <none>   5d    v1.33.0
DELETED    a      NotReady   <none>   5d    v1.33.0
`,
	} {
		if diff := cmp.Diff(want, digest(t, evidence(t, map[string]string{"saved": saved}))); diff != "" || len(want) != 2 {
			t.Errorf("%s: %v\n%s", name, want, diff)
		}
	}
}

func TestNestedObjects(t *testing.T) {
	const stored = `{"apiVersion":"v1","kind":"Node","metadata":{"name":"a","uid":"1"}}`
	node := []string{"Node /a"}
	for text, want := range map[string][]string{
		`{"nodes":{"value":[NODE]}}`:                                                                 node,
		`{"results":[{"resources":[NODE]}]}`:                                                         node,
		`{"out":{"apiVersion":"v1","kind":"List","items":[NODE]}}`:                                   node,
		`{"plays":[{"tasks":[{"hosts":{"h":{"results":[{"resources":[NODE]}]}}}]}]}`:                 node,
		`{"a":{"resources":[NODE]},"b":{"stdout":` + quoteJSON(fmt.Sprintf(nodeYAML, "b")) + `}}`:    {"Node /a", "Node /b"},
		`{"rules":[{"example":{"apiVersion":"v1","kind":"Node","metadata":{"name":"a"}}}]}`:          nil,
		`{"a":{"apiVersion":"x/v1","kind":"Policy","metadata":{"name":"p"},"spec":{"sample":NODE}}}`: nil,
		`{"a":{"responseObject":NODE}}`:                                                              nil,
		`{"task":{"diff":{"before":NODE}}}`:                                                          nil,
		strings.Repeat(`{"a":`, maxWrapping+1) + "NODE" + strings.Repeat("}", maxWrapping+1):         nil,
	} {
		e := evidence(t, map[string]string{"x": strings.ReplaceAll(text, "NODE", stored), "m": etcdBody})
		got := slices.DeleteFunc(digest(t, e), func(s string) bool { return !strings.HasPrefix(s, "Node") })
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestCustomColumnsOfNodes(t *testing.T) {
	const table = "NAME   READY\na      True\nb      Unknown\n"
	for name, want := range map[string][]string{"nodes.txt": {"Node /a", "Node /b"}, "issuers.txt": nil} {
		got := slices.DeleteFunc(digest(t, evidence(t, map[string]string{name: table})), func(s string) bool { return !strings.HasPrefix(s, "Node") })
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestFluentdFileOutput(t *testing.T) {
	e := evidence(t, map[string]string{"saved": "2026-01-01T23:00:00+00:00\tkubernetes.etcd\t" + `{"stream": "stderr", "log": ` + quoteJSON(slowFsync) + "}\n"})
	if got := e.logs[0].Hits[0]; got.ID != "etcd-log-slow-fsync" || got.Worst != 2*time.Second {
		t.Errorf("got %+v, want an fsync of 2s", got)
	}
}

func TestXZ(t *testing.T) {
	packed, err := base64.StdEncoding.DecodeString("/Td6WFoAAATm1rRGAgAhARYAAAB0L+Wj4AA+ADhdACMMAjACIBpJryggllkcjYTL95qo1+glP/VxxBQfkVioA6Luuu1aDPA6Khh8cDu9El7s10HbEwAAANROfnMcsaKgAAFUP0YAN0gftvN9AQAAAAAEWVo=") // of lostLease
	if err != nil {
		t.Fatal(err)
	}
	if got := digest(t, evidence(t, map[string]string{"scheduler.log.xz": string(packed)})); !slices.Equal(got, []string{"hit le-lost x1"}) {
		t.Errorf("got %q", got)
	}
}

func TestATruncatedZipIsReadAsFarAsItGoes(t *testing.T) {
	whole := zipOf(t, entry{name: "logs/"}, entry{name: "logs/scheduler.log", text: lostLease}, entry{name: "m", text: etcdBody}, entry{name: "last", text: schedBody})
	cut := strings.LastIndex(string(whole), localSignature) + 50
	e := evidence(t, map[string]string{"support.zip": string(whole[:cut])})
	if !slices.Equal(e.Read, []string{"logs/scheduler.log", "m"}) || hits(e) != "le-lost" || !e.Incomplete || !strings.Contains(fmt.Sprint(e.Left), "it is truncated") {
		t.Errorf("read %q with %q, left %v", e.Read, hits(e), e.Left)
	}
}
