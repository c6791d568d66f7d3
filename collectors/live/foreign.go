package live

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// headSize is how much of a body is read to tell who sent it. An API server names the kind of an object near its start.
const headSize = 4 << 10

// These match the start of what an API server sends.
var (
	objectBody  = lazyregexp.New(`^k8s\x00|"(kind|apiVersion|items|metadata)"\s*:`)
	statusBody  = lazyregexp.New(`(?s)^k8s\x00|"kind"\s*:\s*"Status"`)
	versionBody = lazyregexp.New(`"gitVersion"\s*:`)
	healthBody  = lazyregexp.New(`^\[[+-]\]`)
	metricsBody = lazyregexp.New(`(?m)^(# (HELP|TYPE) |\w+_\w+[{ ])`)
)

// throttledText is the body of an API server's 429. Source: k8s.io/apiserver, tooManyRequests in pkg/server/filters.
const throttledText = "Too many requests, please try again later."

// foreignGap returns the gap of a response that is not an API server's, and closes that. Otherwise it returns nil.
// An API server sets Audit-Id on every response. A proxy may drop that header, so a body that only an API server sends counts too.
// Source: k8s.io/apiserver, WithAuditInit in pkg/server/config.go.
func foreignGap(who string, target *url.URL, a attempt, got *answer) *collectors.Gap {
	code := got.StatusCode
	if got.Header.Get("Audit-Id") != "" || (code == http.StatusOK && a.stream > 0 && !isHTML(got.Header)) { // a watch may stay silent
		return nil
	}
	head, err := peek(got)
	if err != nil { // whoever reads the body reports that
		return nil
	}
	asked := *target
	asked.Path = strings.TrimPrefix(target.Path, a.prefix)
	content := contentOf(got, head)
	switch {
	case code >= http.StatusInternalServerError:
		return gatewayGap(who, a, got, head, content)
	case content != access.HTMLPage && content != access.Redirect && isOfAPIServer(&asked, a, code, head):
		return nil
	}
	got.drop()
	response := access.Foreign{Address: hostPort(target), Proxy: a.accessProxy, Content: content, Status: code}
	if location, err := url.Parse(got.Header.Get("Location")); err == nil && content == access.Redirect {
		response.RedirectHost = location.Host // the rest of a login page's address can be a secret
	}
	return response.Gap()
}

// peek returns the start of a body, and leaves the body whole.
func peek(got *answer) ([]byte, error) {
	buffered := bufio.NewReaderSize(got.Body, headSize)
	got.Body = struct {
		io.Reader
		io.Closer
	}{buffered, got.Body}
	head, err := buffered.Peek(headSize)
	if err == io.EOF {
		err = nil
	}
	return bytes.TrimSpace(head), err
}

func contentOf(got *answer, head []byte) access.Content {
	switch {
	case got.StatusCode >= http.StatusMultipleChoices && got.StatusCode < http.StatusBadRequest:
		return access.Redirect
	case isHTML(got.Header), strings.HasPrefix(http.DetectContentType(head), "text/html"):
		return access.HTMLPage
	case len(head) == 0:
		return access.EmptyBody
	case statusBody().Match(head):
		return access.OwnStatus
	case head[0] == '{' || head[0] == '[':
		return access.OtherJSON
	}
	return access.PlainText
}

// isOfAPIServer reports whether an API server would send a body with that status, which is below 500.
func isOfAPIServer(asked *url.URL, a attempt, code int, head []byte) bool {
	switch {
	case code < http.StatusMultipleChoices:
		return fitsPath(asked, head)
	case code == http.StatusForbidden && a.accessProxy != "": // Teleport refuses with a Status too, but only RBAC names the user in this way
		return statusBody().Match(head) && principal.DeniedIn(string(bytes.ReplaceAll(head, []byte(`\"`), []byte(`"`)))) != ""
	case code == http.StatusNotFound && string(head) == access.UnknownPathText:
		return !isAlwaysServed(a.Verb, asked.Path)
	case code == http.StatusTooManyRequests && string(head) == throttledText:
		return true
	}
	return statusBody().Match(head)
}

// isAlwaysServed reports whether every API server has a path. Others, such as an API group's, can be missing.
func isAlwaysServed(verb collectors.Verb, path string) bool {
	isCoreList := verb == collectors.List && strings.HasPrefix(path, "/api/v1/")
	return isCoreList || verb == collectors.Review || path == "/version" || path == "/metrics" || isHealthPath(path)
}

// fitsPath reports whether the body of a success is what an API server serves at a path.
func fitsPath(asked *url.URL, head []byte) bool {
	switch path := asked.Path; {
	case path == "/version":
		return versionBody().Match(head)
	case isHealthPath(path):
		return healthBody().Match(head) || (string(head) == "ok" && !asked.Query().Has("verbose"))
	case strings.HasPrefix(path, "/metrics"):
		return metricsBody().Match(head)
	case strings.HasSuffix(path, "/log"), strings.Contains(path, "/proxy/"): // the API server passes these on
		return true
	case path == "/flagz" && bytes.Contains(head, []byte("flagz")):
		return true
	case path == "/openid/v1/jwks":
		return bytes.Contains(head, []byte(`"keys"`))
	case strings.HasPrefix(path, "/debug/api_priority_and_fairness/"):
		return bytes.HasPrefix(head, []byte("PriorityLevelName"))
	}
	return objectBody().Match(head)
}

func isHealthPath(path string) bool {
	return strings.HasPrefix(path, "/readyz") || strings.HasPrefix(path, "/livez") || strings.HasPrefix(path, "/healthz")
}

// gatewayGap returns the gap of a 5xx that a proxy or load balancer has sent in an API server's place, or nil.
// Unlike other foreign responses, it can mean that no API server is left. A short text is quoted, because it says why.
func gatewayGap(who string, a attempt, got *answer, head []byte, content access.Content) *collectors.Gap {
	isPlainInternalError := got.StatusCode == http.StatusInternalServerError && content != access.HTMLPage
	mayBeOfAPIServer := isPlainInternalError || content == access.OwnStatus || healthBody().Match(head)
	if mayBeOfAPIServer && a.accessProxy == "" { // access proxies keep Audit-Id, and imitate a Status
		return nil
	}
	if content == access.HTMLPage {
		got.drop()
		gap := statusGap(who, got.StatusCode, "").Of(collectors.GatewayError)
		gap.Detail += ", in an HTML page that is probably from a proxy or load balancer"
		return gap
	}
	st, _ := readStatus(got)
	return statusGap(who, got.StatusCode, st.Message).Of(collectors.GatewayError)
}
