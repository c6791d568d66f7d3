package live

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

// withoutAuditID returns a source whose server gives every request the same response, without the header of an API server.
func withoutAuditID(t *testing.T, prefix string, code int, media, body string) *Source {
	ca := newAuthority(t, "proxy")
	srv := newServer(t, ca.issue(t, "127.0.0.1").pair(t), func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Del("Audit-Id")
		w.Header().Set("Content-Type", media)
		w.Header().Set("Location", "https://sso.example.com/login?state=SESSION")
		w.Header().Set("Retry-After", "0")
		w.WriteHeader(code)
		io.WriteString(w, body)
	})
	return newSource(t, Config{Kubeconfig: kubeconfigFor(srv.URL+prefix, ca)})
}

var (
	getReadyz   = collectors.Request{Verb: collectors.Get, URL: "kube:/readyz?verbose"}
	listOfNodes = collectors.Request{Verb: collectors.List, URL: "kube:/api/v1/nodes"}
	getMetrics  = collectors.Request{Verb: collectors.Scrape, URL: "kube:/metrics"}
)

func TestAForeignResponseIsNoAnswerOfTheAPIServer(t *testing.T) {
	const page = "<!DOCTYPE html><html><body>SESSION</body></html>"
	for _, tt := range []struct {
		name, prefix string
		code         int
		media, body  string
		detail, step string
	}{
		{"a login page", "", 200, "text/html", page, "an HTML page and status 200, probably a proxy's login page", "log in to the proxy"},
		{"a page that is declared as text", "", 200, "text/plain", page, "an HTML page and status 200", "log in to the proxy"},
		{"a redirect", "", 302, "text/html", page, "a redirect to sso.example.com and status 302", "log in to the proxy"},
		{"an HTML refusal", "", 403, "text/html", page, "an HTML page and status 403, probably a proxy", "admits this machine"},
		{"an HTML 404", "", 404, "text/html", page, "an HTML page and status 404", "server address"},
		{"the 404 of a router in Go", "", 404, "text/plain", "404 page not found\n", "plain text and status 404", "server address"},
		{"a refusal in plain text", "", 403, "text/plain", "RBAC: access denied", "plain text and status 403", "admits this machine"},
		{"a refusal in JSON", "", 403, "application/json", `{"message":"SESSION"}`, "JSON that is not the Kubernetes API's and status 403", "admits this machine"},
		{"an empty object", "", 200, "application/json", "{}", "JSON that is not the Kubernetes API's and status 200", "server address"},
		{"an empty success", "", 200, "", "", "an empty body and status 200", "server address"},
		{"ok to everything", "", 200, "text/plain", "ok", "plain text and status 200", "server address"},
		{"a forward proxy's login", "", 407, "text/html", page, "status 407", "proxy-url"},
		{"a proxy's rate limit", "", 429, "text/plain", "local_rate_limited", "plain text and status 429", "--max-qps"},
		{"an access proxy's login", "/k8s/clusters/c-1", 401, "application/json", `{"type":"error","status":"401"}`, "the Rancher proxy at", "log in to the proxy"},
		{"an access proxy's Status", "/prod", 403, "application/json", statusJSON(403, "access denied"), "a refusal of its own", "admits this machine"},
	} {
		s := withoutAuditID(t, tt.prefix, tt.code, tt.media, tt.body)
		for _, request := range []collectors.Request{getVersion, getReadyz, listOfNodes, getMetrics} {
			_, _, g := fetch(t, s, request)
			if g == nil || g.Kind != collectors.ForeignResponse || g.Hop != collectors.HopProxy || g.Right != "" {
				t.Errorf("%s, %s: got %#v, want a foreign response", tt.name, request.URL, g)
			} else if !strings.Contains(g.Detail, tt.detail) || !strings.Contains(g.Remedy, tt.step) || strings.Contains(g.Detail+g.Message, "SESSION") {
				t.Errorf("%s, %s: got %q and %q, want %q and %q", tt.name, request.URL, g.Detail, g.Remedy, tt.detail, tt.step)
			}
		}
	}
}

func TestAnAPIServerIsKnownWithoutItsHeader(t *testing.T) {
	denial := statusJSON(403, `nodes is forbidden: User "alice" cannot list resource "nodes"`)
	for _, tt := range []struct {
		request collectors.Request
		prefix  string
		code    int
		body    string
		reason  collectors.Reason // empty for a reply
	}{
		{getVersion, "", 200, `{"major":"1","gitVersion":"v1.37.2"}`, ""},
		{getReadyz, "", 200, "[+]ping ok\nreadyz check passed", ""},
		{getReadyz, "", 500, "[+]ping ok\n[-]etcd failed\nreadyz check failed", ""},
		{getMetrics, "", 200, "# HELP apiserver_request_total\n" + strings.Repeat("apiserver_request_total 1\n", 1000), ""},
		{listOfNodes, "/prod", 200, `{"kind":"NodeList","items":[]}`, ""},
		{listOfNodes, "", 403, denial, collectors.Forbidden},
		{listOfNodes, "/prod", 403, denial, collectors.Forbidden},
		{listOfNodes, "", 401, statusJSON(401, "Unauthorized"), collectors.Unauthorized},
		{listOfNodes, "", 429, throttledText + "\n", collectors.ServerError},
		{collectors.Request{Verb: collectors.Get, URL: "kube:/apis/config.openshift.io"}, "", 404, "404 page not found\n", collectors.Absent},
	} {
		_, body, g := fetch(t, withoutAuditID(t, tt.prefix, tt.code, "text/plain", tt.body), tt.request)
		isWholeReply := g == nil && tt.reason == "" && body == tt.body
		if !isWholeReply && (g == nil || g.Reason != tt.reason || g.Hop != "") {
			t.Errorf("%s with status %d: got %#v and %d bytes, want reason %q", tt.request.URL, tt.code, g, len(body), tt.reason)
		}
	}
}

func TestAGatewaysPageIsNotQuoted(t *testing.T) {
	_, _, g := fetch(t, withoutAuditID(t, "", 502, "text/html", "<html>SESSION</html>"), getReadyz)
	if g == nil || g.Kind != collectors.GatewayError || strings.Contains(g.Detail, "SESSION") {
		t.Errorf("got %#v, want a gateway error without the page", g)
	}
}
