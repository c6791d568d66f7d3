package collectors

import (
	"net/url"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// describeURL names what a request's URL asks for, without the schemes that only ktriage knows.
// It returns any other URL unchanged.
func describeURL(raw string) string {
	u, err := url.Parse(raw)
	if err != nil {
		return raw
	}
	path := strings.TrimPrefix(u.Path, "/")
	if protocol, ok := strings.CutPrefix(u.Scheme, "pod+"); ok {
		pod, rest, _ := strings.Cut(path, "/")
		return describeEndpoint(protocol, "pod "+u.Host+"/"+pod, rest)
	}
	switch u.Scheme {
	case "kube":
		return describeAPIPath(u.Path)
	case "apiserver":
		return describeEndpoint(u.Scheme, "kube-apiserver "+u.Host, path)
	case "etcd":
		return describeEndpoint(u.Scheme, "etcd "+u.Host, path)
	case "tls", "dns":
		return describeEndpoint(u.Scheme, u.Host, path)
	}
	return raw
}

func describeEndpoint(protocol, server, path string) string {
	switch {
	case protocol == "dns":
		return "the DNS query for " + path + " to " + server
	case protocol == "tls":
		return "the TLS certificate of " + server
	case path == "":
		return server
	}
	return "/" + path + " of " + server
}

func describeAPIPath(path string) string {
	rest, namespaced := strings.CutPrefix(path, "/api/v1/namespaces/")
	if parts := strings.Split(rest, "/"); namespaced && len(parts) == 4 && parts[1] == "pods" && parts[3] == "log" {
		return "the log of pod " + parts[0] + "/" + parts[2]
	}
	return path
}

// requestURL matches the URLs that describeURL knows, without the punctuation after them.
var requestURL = lazyregexp.New(`\b(kube|apiserver|etcd|tls|dns|pod\+[a-z]+):/([^\s"]*[^\s":;,])?`)

// inWords returns g with the URLs of requests described in its detail. A capture keeps the gap as the source gave it.
func (g *Gap) inWords() *Gap {
	if g == nil {
		return nil
	}
	described := *g
	described.Detail = requestURL().ReplaceAllStringFunc(g.Detail, describeURL)
	return &described
}
