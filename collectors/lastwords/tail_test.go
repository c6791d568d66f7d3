package lastwords

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func TestTheLastWordsOfAService(t *testing.T) {
	systemd := "kubelet.service: Main process exited, code=exited, status=203/EXEC"
	for _, c := range []struct {
		name  string
		lines []string
		want  string
	}{
		{"it says why", []string{`E0102 03:00:00.000000    1234 run.go:74] "command failed" err="no config"`, systemd}, `"command failed" err="no config"`},
		{"systemd says it", []string{"I0102 03:00:00.000000    1234 run.go:74] fine", systemd, "later"}, systemd},
		{"nobody says it", []string{"I0102 03:00:00.000000    1234 run.go:74] fine"}, ""},
		{"a long chain of errors", []string{"Error: " + strings.Repeat("failed to load, ", 50) + "no such file"}, "…no such file"},
	} {
		got := Tail{Lines: c.lines}.Died()
		if end, long := strings.CutPrefix(c.want, "…"); got != c.want && !(long && strings.HasSuffix(got, end) && len(got) <= maxQuoted+len("…")) {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTheLastWordsAreFreedOfWhatStandsAround(t *testing.T) {
	for line, want := range map[string]string{
		`W1217 14:45:06.670898   25274 logging.go:55] [core] [Channel #34 SubChannel #35] grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379", ServerName: "127.0.0.1:2379", }. Err: connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused"`:                                                                                                                  `transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused`,
		`{"level":"warn","ts":"2026-12-17T14:45:24.235973Z","logger":"etcd-client","caller":"v3@v3.7.3/retry_interceptor.go:68","msg":"retrying of unary invoker failed","target":"etcd-endpoints://0x3a/127.0.0.1:2379","error":"rpc error: code = DeadlineExceeded desc = latest balancer error: last connection error: connection error: desc = \"transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused\""}`: `transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused`,
		`{"level":"fatal","ts":"2026-12-17T14:45:24Z","caller":"backend/batch_tx.go:1","msg":"failed to commit tx","error":"no space left on device"}`: `failed to commit tx: no space left on device`,
		`{"level":"fatal"`: `{"level":"fatal"`,
		`E1217 14:45:24.235973 1 run.go:72] "command failed" err="x"`: `command failed: x`,
	} {
		if got := plain(line); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestEnd(t *testing.T) {
	away := `W0102 03:00:00.000000       1 logging.go:55] [core] grpc: dial tcp 127.0.0.1:2379: connect: connection refused`
	for _, c := range []struct {
		name  string
		lines []string
		cause Cause
		want  string
	}{
		{"a flag", []string{"Error: unknown flag: --insecure-port"}, BadFlag, "Error: unknown flag: --insecure-port"},
		{"the way to etcd, after other trouble", []string{"E0102 03:00:00.000000       1 a.go:1] open /x/y: no such file or directory", away, `E0102 03:00:00.000000       1 run.go:72] "command failed" err="problem initializing API group: context deadline exceeded"`},
			"", `command failed: problem initializing API group: context deadline exceeded`},
		{"etcd's data", []string{`{"level":"panic","ts":"2026-01-02T03:04:05Z","msg":"failed to recover v3 backend from snapshot","error":"failed to find database snapshot file"}`, "panic: failed to recover v3 backend from snapshot"},
			DataDamaged, "panic: failed to recover v3 backend from snapshot"},
		{"a lost lease", []string{"E0102 03:00:00.000000       1 a.go:1] open /x/y: no such file or directory", "a", "b", "c", "d", `E0102 03:00:00.000000       1 controllermanager.go:1] "Leaderelection lost"`}, "", "Leaderelection lost"},
		{"nothing", nil, "", ""},
	} {
		if cause, line := (Tail{Lines: c.lines}).End(); cause != c.cause || line != c.want {
			t.Errorf("%s: %q, %q; want %q, %q", c.name, cause, line, c.cause, c.want)
		}
	}
}

// FuzzTail reads any bytes as the end of a log.
func FuzzTail(f *testing.F) {
	fuzzseed.Add(f)
	f.Add([]byte("2026-01-02T03:04:05.000000Z stderr F Error: unknown flag: --x\nF0102 03:04:05.000000       1 run.go:74] x"))
	f.Add([]byte(`{"level":"fatal","msg":"a","error":"bind: address already in use"}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		tail := Read("x", b)
		if len(tail.Lines) > lastLines {
			t.Errorf("%d lines are kept", len(tail.Lines))
		}
		_, why := tail.Why()
		_, end := tail.End()
		for what, s := range map[string]string{"why": why, "end": end, "died": tail.Died(), "about": tail.About("x")} {
			if !utf8.ValidString(s) || len(s) > 2*maxQuoted {
				t.Errorf("%s: %q", what, s)
			}
		}
	})
}

func TestAPanicAboveALongStackIsKept(t *testing.T) {
	const want = "panic: assertion failed: Page expected to be: 3, but self identifies as 9"
	tail := Read("", []byte(want+"\n"+strings.Repeat("main.f()\n\tmain.go:1\n", 200)))
	if cause, line := tail.End(); cause != DataDamaged || line != want {
		t.Errorf("got %q, %q", cause, line)
	}
}

func TestAFlagErrorEndsAProcessDespiteTheUsageAfterIt(t *testing.T) {
	for _, line := range []string{`invalid value "8GB" for flag -quota-backend-bytes: parse error`, "flag provided but not defined: -enable-v2"} {
		if cause, got := (Tail{Lines: []string{line, "Usage:", "  etcd [flags]"}}).End(); cause != BadFlag || got != line {
			t.Errorf("got %q, %q; want a flag error in %q", cause, got, line)
		}
	}
}
