package live

import (
	"net/http"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

func TestARequestOutlastsAShortWindowWithMinQueueWait(t *testing.T) {
	const window = time.Millisecond
	ca := newAuthority(t, "cluster")
	srv := newServer(t, ca.issue(t, "127.0.0.1").pair(t), func(http.ResponseWriter, *http.Request) {})
	for wait, isAnswered := range map[time.Duration]bool{0: false, time.Hour: true} {
		s := newSource(t, Config{Kubeconfig: kubeconfigFor(srv.URL, ca), QPS: 20, Burst: 1, MinQueueWait: wait})
		s.looks.began = time.Now().Add(-time.Minute)
		var gap *collectors.Gap
		for _, url := range []string{"kube:/version", "kube:/livez"} { // the second has to wait for the rate limit
			_, _, gap = fetch(t, s, collectors.Request{Verb: collectors.Get, URL: url, After: window})
		}
		if (gap == nil) != isAnswered {
			t.Errorf("with MinQueueWait %v: got the gap %v", wait, gap)
		}
	}
}
