package access

import (
	"cmp"
	"fmt"

	"github.com/ktriage/ktriage/collectors"
)

// A Content is the form of a response, in words that follow "answered with".
type Content string

// The forms.
const (
	HTMLPage  Content = "an HTML page"
	OtherJSON Content = "JSON that is not the Kubernetes API's"
	PlainText Content = "plain text"
	EmptyBody Content = "an empty body"
	Redirect  Content = "a redirect"
	// OwnStatus is a Status object that an access proxy has made itself.
	OwnStatus Content = "a refusal of its own"
)

// A Foreign is a response at an API server's address that no API server has sent. It has nothing of the body,
// because a login page can contain a session's secrets.
type Foreign struct {
	Address string
	// Proxy names the access proxy, if the kubeconfig shows one.
	Proxy   string
	Content Content
	// Status is 0 if it is not known.
	Status int
	// RedirectHost is the host that a redirect leads to. It is empty for the same host.
	RedirectHost string
}

// Gap returns the gap of the request that got the response. It is no evidence about the cluster.
func (f Foreign) Gap() *collectors.Gap {
	what := string(f.Content)
	if f.RedirectHost != "" {
		what += " to " + f.RedirectHost
	}
	if f.Status != 0 {
		what += fmt.Sprintf(" and status %d", f.Status)
	}
	detail := cmp.Or(f.Proxy, "something at "+f.Address) + " answered with " + what
	if f.Proxy == "" {
		detail += ", probably " + f.suspect()
	}
	return &collectors.Gap{
		Reason: collectors.NoPath, Hop: collectors.HopProxy, Kind: collectors.ForeignResponse, HTTPStatus: f.Status,
		Detail: detail, Remedy: f.nextStep(),
	}
}

func (f Foreign) isLoginPage() bool {
	return f.Content == Redirect || (f.Content == HTMLPage && f.Status < 300)
}

func (f Foreign) suspect() string {
	switch {
	case f.isLoginPage():
		return "a proxy's login page"
	case f.Status < 300, f.Status == 404:
		return "a proxy or another service"
	}
	return "a proxy"
}

const checkAddress = "check the server address in the kubeconfig: kubectl config view --minify"

func (f Foreign) nextStep() string {
	switch {
	case f.isLoginPage(), f.Status == 401:
		return "log in to the proxy again, or use a kubeconfig that bypasses it"
	case f.Status == 403:
		return "check that you are logged in to the proxy or VPN, and that it admits this machine and user"
	case f.Status == 407:
		return "check the proxy's credentials in HTTPS_PROXY or in the kubeconfig's proxy-url"
	case f.Status == 429:
		return "wait for the proxy's rate limit to end, and repeat the command with a lower --max-qps"
	}
	return checkAddress
}
