package capture

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestAStoredWebPageIsTheProxys(t *testing.T) {
	const request = "kube:/version at 10.0.0.1:443: "
	for want, stored := range map[string]collectors.Gap{
		"an HTML page and status 200": {Reason: collectors.Malformed, Detail: request + "got a web page: a login page or a proxy is in front of the API"},
		"a redirect to sso.example.com,": {
			Reason: collectors.Malformed, Detail: request + "it redirects to sso.example.com, where no credentials are sent: a login page or a proxy is in front of the API",
		},
		"an HTML page and status 403": {
			Reason: collectors.Forbidden, HTTPStatus: 403, Right: "get /version", Detail: request + "HTTP 403 Forbidden: a web page, so not from the component itself",
		},
	} {
		got := withForeignResponse(&stored)
		if got.Kind != collectors.ForeignResponse || got.Right != "" || !strings.HasPrefix(got.Detail, "something at 10.0.0.1:443 answered with "+want) {
			t.Errorf("got %#v, want %q", got, want)
		}
	}
	denial := &collectors.Gap{Reason: collectors.Forbidden, HTTPStatus: 403, Detail: request + `HTTP 403 Forbidden: User "a" cannot get path`}
	if got := withForeignResponse(denial); got != denial {
		t.Errorf("an RBAC refusal became %#v", got)
	}
}
