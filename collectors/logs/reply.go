package logs

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
)

// kubeletErrors begin what a kubelet sends instead of a log (kuberuntime_container.go, and logs.go of k8s.io/cri-client).
var kubeletErrors = []string{"unable to retrieve container logs for ", "failed to try resolving symlinks in path ", "failed to open log file "}

// NotServed says why the reply to a request for a pod's log is not that log, or returns nil.
// A kubelet sends status 200 before it opens the file, so its error can be the body.
func NotServed(a collectors.Answered) error {
	if a.Status >= 400 {
		return collectors.Gapf(collectors.ServerError, "the log request returned %d", a.Status)
	}
	head, _, _ := bytes.Cut(a.Body, []byte("\n"))
	line := string(head)
	stamp, _, _ := strings.Cut(line, " ")
	_, err := time.Parse(time.RFC3339Nano, stamp)
	unstamped := line != "" && err != nil && strings.Contains(a.From, "timestamps=true")
	if unstamped || slices.ContainsFunc(kubeletErrors, func(s string) bool { return strings.HasPrefix(line, s) }) {
		return collectors.Gapf(collectors.ServerError, "the kubelet could not read the log: %s", collectors.Quotation(redact.Quote(line)))
	}
	return nil
}
