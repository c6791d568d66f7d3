package interpret

import (
	"slices"
	"strings"
)

// Operators save a component's log with kubectl logs 2>&1, so kubectl's own errors stand among its lines.
var (
	// From k8s.io/kubectl: pkg/cmd/util/helpers.go, pkg/cmd/logs and pkg/polymorphichelpers/logsforobject.go.
	kubectlErrors = []string{
		"Error from server", "The connection to the server ", "Unable to connect to the server", "error: You must be logged in",
		"error: error from server", "error: container ", "error: expected 'logs ",
		"error: the server doesn't have", "error: you are attempting to follow",
	}
	// What Go's HTTP client returns when the body of a response breaks off.
	streamErrors = []string{
		"error: http2: ", "error: unexpected EOF", "error: stream error: ", "error: read tcp ", "error: net/http: request canceled",
		"error: context canceled", "rpc error: code = NotFound desc = an error occurred when try to find container",
		"rpc error: code = Unknown desc = Error: No such container",
	}
)

// ByKubectl reports whether kubectl wrote a line that has no log header.
func ByKubectl(text string) bool { return hasAnyPrefix(text, kubectlErrors) }

// EndsStream reports whether a line without a log header says that kubectl logs lost its connection or its container.
func EndsStream(text string) bool { return hasAnyPrefix(text, streamErrors) }

func hasAnyPrefix(s string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s, p) })
}
