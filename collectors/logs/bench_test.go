package logs

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// BenchmarkReader reads what a quiet control plane writes, with a line now and
// then that a signature knows: logs of bundles have gigabytes of that.
func BenchmarkReader(b *testing.B) {
	quiet := []string{
		`I0102 03:04:05.000000       1 trace.go:236] Trace[1234567890]: "Update" accept:application/vnd.kubernetes.protobuf,audit-id:0f0e,client:10.0.0.1,protocol:HTTP/2.0,resource:leases,verb:PUT (02-Jan-2026 03:04:04.000) (total time: 512ms):`,
		`I0102 03:04:05.000000       1 httplog.go:134] "HTTP" verb="GET" URI="/readyz" latency="1.2ms" userAgent="kube-probe/1.37" audit-ID="x" srcIP="10.0.0.1:1" resp=200`,
		`{"level":"info","ts":"2026-01-02T03:04:05.000Z","caller":"mvcc/hash.go:151","msg":"storing new hash","hash":3418327381,"revision":3921,"compact-revision":3412}`,
		`2026-01-02T03:04:05.000000001Z stderr F I0102 03:04:05.000000       1 controller.go:615] quota admission added evaluator for: replicasets.apps`,
	}
	var lines [][]byte
	size := 0
	for i := range 1000 {
		l := quiet[i%len(quiet)]
		if i%100 == 0 {
			l = interpret.Checks()[i/100].Entries[0].Yes[0]
		}
		lines = append(lines, []byte(strings.TrimSpace(l)))
		size += len(l) + 1
	}
	b.SetBytes(int64(size))
	for b.Loop() {
		r := NewReader("x.log")
		for _, l := range lines {
			r.Add(l)
		}
	}
}
