package offline

import (
	"compress/gzip"
	"io"
	"os"
	"strings"
	"testing"
)

// realLog returns a log of the lab's kube-apiserver 1.37. "healthy" is all events of its start-up and
// of an 80-pod rollout. "clients" is those of six misbehaving clients in the two minutes after.
func realLog(t testing.TB, name string) string {
	f, err := os.Open("../../internal/parse/audit/testdata/" + name + ".log.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestRealAuditLog(t *testing.T) {
	healthy := realLog(t, "healthy")
	if got := findings(t, healthy); got != "" {
		t.Errorf("on a healthy API server: %s", got)
	}
	// The counts are jq's.
	const want = `warning 171 requests were throttled (429) in a minute, 171 of them from greedy (dashboard)
warning lister (inventory) repeats expensive LISTs of configmaps (118 in a minute, which take 405ms on average)
warning writer (state-sync) keeps rewriting configmaps ops/state (361 writes in a minute)
warning 10.77.0.1 (old-agent) fails authentication (401) on 117 requests in a minute
info legacy (status-page) calls the deprecated API v1 endpoints in 12 requests`
	got := strings.ReplaceAll(findings(t, healthy+realLog(t, "clients")), "system:serviceaccount:ops:", "")
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
