package logs

import (
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

func TestAReaderFindsAnExampleOfEachCheck(t *testing.T) {
	for _, c := range interpret.Checks() {
		e := c.Entries[0]
		if c.ID == interpret.UnclassifiedCheck || c.ID == interpret.HarmlessCheck || e.Has(interpret.Typed) {
			continue
		}
		name := "/a.log"
		if len(c.Logs) == 1 {
			name = string(roleOfEmitter(c.Logs[0])) + name
		}
		for _, line := range e.Yes {
			r := NewReader(name)
			r.Add([]byte(line))
			if hits := r.Log().Hits; !slices.ContainsFunc(hits, func(h Hit) bool { return h.ID == c.ID }) {
				t.Errorf("got %+v, want a hit of %s: %s", hits, c.ID, line)
			}
		}
	}
}

func TestParse(t *testing.T) {
	for _, c := range []struct {
		name, line string
		kind       Kind
		at, text   string
	}{
		{"klog", `E0815 10:00:28.523612       1 reflector.go:140] x`, Klog, "0000-08-15T10:00:28.523612Z", ""},
		{"klog behind CRI", `2020-09-13T07:32:42.371644764Z stderr F E0913 07:32:42.371112       1 leaderelection.go:320] x`, Klog, "2020-09-13T07:32:42.371644764Z", `E0913 07:32:42.371112       1 leaderelection.go:320] x`},
		{"klog behind journald", `Nov 16 15:01:02 k8s-master1 kube-scheduler: E1116 15:01:02.492690    5299 leaderelection.go:263] x`, Klog, "0000-11-16T15:01:02.49269Z", `E1116 15:01:02.492690    5299 leaderelection.go:263] x`},
		{"klog behind Docker's JSON", `{"log":"E0913 07:32:42.371112       1 a.go:320] x\n","stream":"stderr","time":"2020-09-13T07:32:42.5Z"}`, Klog, "2020-09-13T07:32:42.5Z", `E0913 07:32:42.371112       1 a.go:320] x`},
		{"klog JSON", `{"ts":1700000000000.5,"caller":"a.go:1","msg":"x","v":0}`, Klog, "2023-11-14T22:13:20Z", ""},
		{"zap", `{"level":"warn","ts":"2022-03-13T17:21:30.783-0700","caller":"a.go:1","msg":"x"}`, Zap, "2022-03-14T00:21:30.783Z", ""},
		{"capnslog", `2020-10-20 12:15:20.018100 W | wal: sync duration`, Capnslog, "2020-10-20T12:15:20.0181Z", ""},
		{"what follows a trace", `Trace[967179655]: [1.3s] [1.3s] Listing from storage done`, Other, "", ""},
		{"NULs of a full disk", "\x00\x00E0815 10:00:28.523612       1 a.go:140] x", Klog, "0000-08-15T10:00:28.523612Z", "E0815 10:00:28.523612       1 a.go:140] x"},
		{"an impossible date", `E9999 10:00:28.523612       1 a.go:140] x`, Klog, "", ""},
		{"JSON of something else", `{"a":1}`, Other, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := Parse([]byte(c.line))
			at := ""
			if !l.At.IsZero() {
				at = l.At.UTC().Format(time.RFC3339Nano)
			}
			if c.name == "klog JSON" {
				at = l.At.UTC().Truncate(time.Second).Format(time.RFC3339Nano)
			}
			if l.Kind != c.kind || at != c.at || c.text != "" && l.Text != c.text {
				t.Errorf("Parse = %v at %q %q", l.Kind, at, l.Text)
			}
		})
	}
}

func TestTheYearComesFromTheTextOrFromWhenTheLogWasRead(t *testing.T) {
	ref := time.Date(2024, 1, 2, 0, 0, 0, 0, time.UTC)
	for line, want := range map[string]string{
		`I1018 02:27:10.465142       1 trace.go:76] Trace[1]: "List /api" (started: 2018-10-18 02:27:07.589957638 +0000 UTC) (total time: 2.8s):`: "2018-10-18",
		`I1231 23:00:00.000000       1 a.go:1] x`: "2023-12-31",
		`I0102 23:00:00.000000       1 a.go:1] x`: "2024-01-02",
	} {
		r := NewReader("x")
		r.Add([]byte(line))
		l := r.Log()
		l.Date(ref)
		if got := l.Last.Format(time.DateOnly); got != want {
			t.Errorf("%s: %s, want %s", line, got, want)
		}
	}
}

func FuzzReader(f *testing.F) {
	fuzzseed.Add(f)
	for _, c := range interpret.Checks() {
		for _, e := range c.Entries[0].Yes {
			f.Add([]byte(e))
		}
	}
	f.Add([]byte("{\"log\":\"{\\\"log\\\":\\\"x\\\"}\"}\n2020-01-01T00:00:00Z stdout F \xff\xfe\x00"))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := NewReader("etcd.log")
		for _, line := range strings.Split(string(b), "\n") {
			r.Add([]byte(line))
		}
		l := r.Log()
		l.Date(time.Date(2024, 2, 29, 0, 0, 0, 0, time.UTC))
		for _, h := range l.Hits {
			if h.Count <= 0 || len(h.Sample) > maxSample+len("…")+8 || !utf8.ValidString(h.Sample) || h.Worst < 0 {
				t.Errorf("%+v", h)
			}
		}
	})
}

func TestWhatPassesByItselfIsNoTrouble(t *testing.T) {
	for _, line := range []string{
		`{"level":"info","ts":"2026-12-21T04:51:23.480485Z","caller":"etcdserver/bootstrap.go:652","msg":"repaired WAL","error":"unexpected EOF: [wal] max entry size limit exceeded when reading \"0000000000000000-0000000000000000.wal\", recBytes: 922090, fileSize(64000000) - offset(63459368) - padBytes(6) = entryLimit(540626)"}`,
		`E1219 23:59:05.681441   12626 replica_set.go:640] "Unhandled Error" err="sync \"kube-system/coredns-849c88f9c\" failed with read version: 379 is not as new as written version: 383 for group resource replicasets.apps" logger="UnhandledError"`,
		`E0102 03:04:05.000000       1 replica_set.go:1] "Unhandled Error" err="sync \"a/b\" failed with Operation cannot be fulfilled on replicasets.apps \"b\": the object has been modified; please apply your changes to the latest version and try again"`,
	} {
		r := NewReader("")
		r.Add([]byte(line))
		for _, h := range r.Log().Hits {
			if result, _ := h.Result(); result.Entry.Trouble() {
				t.Errorf("taken for %s: %s", h.Entry, line)
			}
		}
	}
}
