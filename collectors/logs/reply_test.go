package logs

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

func TestAKubeletsErrorIsNoLog(t *testing.T) {
	const plain = "kube:/api/v1/namespaces/a/pods/b/log?container=etcd"
	const stamped, gone = plain + "&timestamps=true", "unable to retrieve container logs for containerd://4f2a"
	for name, c := range map[string]struct {
		request, body string
		gap           bool
	}{
		"the container is gone":      {stamped, gone, true},
		"and no times were asked":    {plain, gone, true},
		"any other error":            {stamped, `unsupported log format: "x"`, true},
		"a log":                      {stamped, "2026-01-02T03:04:05.123456789Z started\n", false},
		"a log that quotes an error": {stamped, "2026-01-02T03:04:05Z " + gone + "\n", false},
		"a log without times":        {plain, "panic: boom\n", false},
		"a quiet container":          {stamped, "", false},
	} {
		var a collectors.Answered
		a.From, a.Status, a.Body = c.request, 200, []byte(c.body)
		_, err := ofPods.Read([]collectors.Answered{a})
		if (err != nil) != c.gap || c.gap && !strings.Contains(err.Error(), c.body) {
			t.Errorf("%s: got %v, want a gap that quotes the body: %t", name, err, c.gap)
		}
	}
}

func TestOnlyAPreviousLogThatIsGoneIsNoLostSource(t *testing.T) {
	const present = "kube:/api/v1/namespaces/kube-system/pods/etcd-cp-1/log?container=etcd"
	const previous = present + "&previous=true"
	badRequest := &collectors.Gap{Reason: collectors.ServerError, HTTPStatus: 400}
	for _, c := range []struct {
		url    string
		gap    *collectors.Gap
		isLost bool
	}{
		{previous, badRequest, false},
		{previous, &collectors.Gap{Reason: collectors.ServerError, HTTPStatus: 503}, true},
		{previous, &collectors.Gap{Reason: collectors.ServerError, HTTPStatus: 429}, true},
		{previous, &collectors.Gap{Reason: collectors.Forbidden, HTTPStatus: 403}, true},
		{previous, &collectors.Gap{Reason: collectors.Timeout}, true},
		{present, badRequest, true},
	} {
		if read := collectors.ReadOf(Request(c.url), c.gap); (read.Gap != nil) != c.isLost {
			t.Errorf("%s with %s %d: got the gap %v", c.url, c.gap.Reason, c.gap.HTTPStatus, read.Gap)
		}
	}
}

// An unreachableKubelet is an API server that answers 500 to every request for a log.
type unreachableKubelet struct{}

func (unreachableKubelet) Fetch(context.Context, collectors.Request) (*collectors.Reply, error) {
	return &collectors.Reply{Status: 500, Body: io.NopCloser(strings.NewReader("error dialing backend"))}, nil
}

func TestALogThatAnswers500IsALostSource(t *testing.T) {
	log := &collectors.Fact[Log]{
		ID: "logs.test", Targets: collectors.Single(cluster.Self), Read: ofPods.Read,
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{Request("kube:/api/v1/namespaces/a/pods/b/log?container=etcd&previous=true")}
		},
	}
	reads := collectors.Collect(t.Context(), unreachableKubelet{}, time.Now(), 0, collectors.Options{}, log).Snapshot.Reads()
	if len(reads) != 1 || reads[0].Gap == nil {
		t.Errorf("got %+v, want one read with a gap", reads)
	}
}
