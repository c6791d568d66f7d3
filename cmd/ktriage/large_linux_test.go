package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

// measure reports the CPU time and the peak resident memory of doctor on a file, and the CPU time
// as a multiple of that of another program, if one is given.
func measure(b *testing.B, file string, other ...string) {
	cpu := func(s *os.ProcessState) float64 { return (s.UserTime() + s.SystemTime()).Seconds() }
	var own, others, peak float64
	for b.Loop() {
		s := execute(b, io.Discard, "ktriage", "doctor", "--timeout", "10m", "--from", file)
		own, peak = own+cpu(s), max(peak, float64(s.SysUsage().(*syscall.Rusage).Maxrss)/1024)
		if len(other) > 0 { // grep stops at the first match if its output is /dev/null, which io.Discard is not
			others += cpu(execute(b, io.Discard, other[0], append(other[1:], file)...))
		}
	}
	b.ReportMetric(own/float64(b.N), "CPU-s")
	b.ReportMetric(peak, "peak-MiB")
	if len(other) > 0 {
		b.ReportMetric(own/others, "x-"+other[0])
	}
}

func BenchmarkPods(b *testing.B) {
	for _, n := range []int{15_000, 150_000} {
		b.Run(fmt.Sprint("yaml/", n), func(b *testing.B) { measure(b, podList(b, "yaml", n)) })
		b.Run(fmt.Sprint("json/", n), func(b *testing.B) { measure(b, podList(b, "json", n), "jq", ".items|length") })
	}
}

func BenchmarkFiles(b *testing.B) {
	for _, n := range []int{1000, 10_000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) { measure(b, manyFiles(b, n)) })
	}
}

// logs are blocks of lines, in which TIME and ID differ from one block to the next.
var logs = []struct{ name, block string }{
	{"one-in-ten", strings.Repeat(`{"level":"info","ts":"2026-03-04TTIMEZ","caller":"mvcc/hash.go:151",`+
		`"msg":"storing new hash","hash":ID,"revision":3921,"compact-revision":3412}`+"\n", 4) +
		`{"level":"warn","ts":"2026-03-04TTIMEZ","caller":"txn/util.go:93","msg":"apply request took too long",` +
		`"took":"130ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/registry/pods/shop/web-ID\" "}` + "\n" +
		strings.Repeat(`I0304 TIME       1 httplog.go:134] "HTTP" verb="GET" URI="/api/v1/namespaces/shop/pods/web-ID" `+
			`latency="1.2ms" userAgent="kubectl/v1.34.0 (linux/amd64)" srcIP="10.0.0.1:1" resp=200`+"\n", 5)},
	{"same-error", `W0304 TIME       1 dispatcher.go:217] Failed calling webhook, failing closed validate.example.com: ` +
		`failed calling webhook "validate.example.com": failed to call webhook: Post "https://hook.policy.svc:443/validate?timeout=10s": ` +
		`dial tcp 10.96.4.7:443: connect: connection refused` + "\n"},
	{"different-errors", `E0304 TIME    1234 pod_workers.go:1301] "Error syncing pod, skipping" err="failed to \"StartContainer\" for \"app\" ` +
		`with CrashLoopBackOff: \"back-off 5m0s restarting failed container=app pod=web-ID_shop(0f0eID)\"" pod="shop/web-ID"` + "\n"},
}

// BenchmarkLogs reads 200 MB of each of the logs, and of the file in $LOG repeated.
func BenchmarkLogs(b *testing.B) {
	run := func(name string, block func(w io.Writer, i int) (int, error)) {
		b.Run(name, func(b *testing.B) {
			file := generate(b, "a.log", func(w io.Writer) {
				for i, size := 0, 0; size < 200e6; i++ {
					size += must(block(w, i))
				}
			})
			measure(b, file, "grep", "-cE", grepPatterns)
		})
	}
	for _, l := range logs {
		format := strings.NewReplacer("TIME", "%02[1]d:%02[2]d:%02[3]d.%06[4]d", "ID", "%[5]d").Replace(l.block)
		run(l.name, func(w io.Writer, i int) (int, error) {
			return fmt.Fprintf(w, format, i/360_000, i/6000%60, i/100%60, i%100*10_000, i)
		})
	}
	if name := os.Getenv("LOG"); name != "" {
		given := append(must(os.ReadFile(name)), '\n')
		run("given", func(w io.Writer, _ int) (int, error) { return w.Write(given) })
	}
}

const grepPatterns = "took too long|slow fdatasync|x509|connection refused|panic|leader changed|failed calling webhook|no space"

// BenchmarkRealLogs reads the kubelet and API server logs of the corpus, joined and repeated to 100 MB.
func BenchmarkRealLogs(b *testing.B) {
	wanted := regexp.MustCompile(`(kubelet|apiserver).*\.log(\.gz)?$`)
	var mix []byte
	err := filepath.WalkDir(tier.Corpus(b, "whole"), func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !wanted.MatchString(filepath.Base(name)) {
			return err
		}
		text := must(os.ReadFile(name))
		if strings.HasSuffix(name, ".gz") {
			text = must(io.ReadAll(must(gzip.NewReader(bytes.NewReader(text)))))
		}
		mix = append(append(mix, text...), '\n')
		return nil
	})
	if err != nil || len(mix) == 0 {
		b.Fatalf("found %d bytes of logs: %v", len(mix), err)
	}
	measure(b, generate(b, "a.log", func(w io.Writer) {
		for size := 0; size < 100e6; {
			size += must(w.Write(mix))
		}
	}), "grep", "-cE", grepPatterns)
}
