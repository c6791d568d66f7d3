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

// The checks import this package, so it must not import net/http.
const statusOK, statusBadRequest, statusNotFound = 200, 400, 404

// Request returns the request for the URL of a pod's log.
func Request(url string) collectors.Request {
	return collectors.Request{Verb: collectors.Get, URL: url, IsGone: func(gap *collectors.Gap) bool { return isGone(url, gap) }}
}

// isGone reports whether a gap says that the log of a previous container no longer exists. A restart can remove that container.
// The kubelet then answers 400, or 200 with an error if it still lists the container. Any other failure leaves the log unread.
func isGone(url string, gap *collectors.Gap) bool {
	_, _, isPrevious := logOf(url)
	return isPrevious && slices.Contains([]int{statusOK, statusBadRequest, statusNotFound}, gap.HTTPStatus)
}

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
		gap := collectors.Gapf(collectors.ServerError, "the kubelet could not read the log: %s", collectors.Quotation(redact.Quote(line)))
		gap.HTTPStatus = statusOK
		return gap
	}
	return nil
}
