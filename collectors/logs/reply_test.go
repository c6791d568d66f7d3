package logs

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors"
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
