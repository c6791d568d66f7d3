package capture

import (
	"cmp"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// storedWebPage matches how earlier releases described an HTML page or a redirect at the API server's address. It is frozen.
var storedWebPage = lazyregexp.New(`^\S+ at (\S+): (?:got a web page: |it redirects to (?:another path|(\S+)), |HTTP 4\d\d [^:]*: a web page, )`)

// withForeignResponse assigns a stored web page to the proxy that sent it. Earlier releases took its status for the API server's.
// The gap may be nil.
func withForeignResponse(g *collectors.Gap) *collectors.Gap {
	if g == nil || g.Hop != "" {
		return g
	}
	m := storedWebPage().FindStringSubmatch(g.Detail)
	if m == nil {
		return g
	}
	response := access.Foreign{Address: m[1], Content: access.HTMLPage, Status: cmp.Or(g.HTTPStatus, 200)}
	if strings.Contains(m[0], "it redirects") {
		response = access.Foreign{Address: m[1], Content: access.Redirect, RedirectHost: m[2]}
	}
	return response.Gap().At(g.URL)
}
