package logs

import "testing"

func TestWhatAnExcerptSaysAboutItself(t *testing.T) {
	read := func(lines ...string) Log {
		r := NewReader("pasted.txt")
		for _, l := range lines {
			r.Add([]byte(l))
		}
		return r.Log()
	}
	const (
		ofEtcd = `{"level":"warn","ts":"2026-01-02T03:04:05.000Z","caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"2s"}`
		klog   = `E0102 03:04:06.000000       1 leaderelection.go:369] Failed to update lock: context deadline exceeded`
		trace  = `I0704 03:04:05.000000       1 trace.go:205] Trace[7]: "Get" url:/api (04-Jul-2019 03:04:01.184) (total time: 4200ms):`
	)
	if alone, mixed := read(ofEtcd).Role, read(ofEtcd, klog).Role; alone != "etcd" || mixed != "" {
		t.Errorf("got the roles %q and, beside a klog line, %q; want etcd and none", alone, mixed)
	}
	if got := read(trace).Year; got != 2019 {
		t.Errorf("got the year %d, want the trace's", got)
	}
}
