package capture

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/internal/ledger"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// ownRequestsAt returns the counters of ktriage's own requests at a scrape. For an older capture, which has none,
// it counts the recorded replies. That misses the requests of which no single reply was kept, such as watches.
func (rec *Capture) ownRequestsAt(scrape header) []metrics.OwnCounter {
	if scrape.Own != nil || scrape.Verb != collectors.Scrape || !scrape.isTimed() {
		return scrape.Own
	}
	var earlier []header
	for _, pages := range rec.records {
		for _, r := range pages {
			if r.isTimed() && !r.At.After(scrape.At) {
				earlier = append(earlier, r.header)
			}
		}
	}
	// A sum of floats depends on their order.
	slices.SortFunc(earlier, func(a, b header) int { return cmp.Compare(a.ElapsedNS, b.ElapsedNS) })
	var own ledger.Ledger
	sent := scrape.At.Add(-time.Duration(scrape.ElapsedNS))
	for _, h := range earlier {
		if finish := own.Add(h.response()); h.At.Before(sent) {
			finish()
		}
	}
	return own.Counters(ledger.ServerAt(scrape.From, scrape.Cert), own.Finished())
}

// isTimed reports whether a server sent the reply during the run.
func (h header) isTimed() bool { return h.Gap == nil && h.ElapsedNS > 0 && !h.Stored }

// response returns the HTTP exchange behind a record. It has no path unless that was one request to the Kubernetes API.
func (h header) response() ledger.Response {
	r := ledger.Response{Server: ledger.ServerAt(h.From, h.Cert), Method: "GET", Status: h.Status, Elapsed: time.Duration(h.ElapsedNS)}
	u, err := url.Parse(h.From)
	if err != nil || u.Scheme != "kube" {
		return r
	}
	switch h.Verb {
	case collectors.Get, collectors.List:
		r.Path = u.Path
	case collectors.Review:
		r.Method, r.Path = "POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
		if u.Query().Has("as") {
			r.Path = "/apis/authorization.k8s.io/v1/subjectaccessreviews"
		}
	}
	return r
}
