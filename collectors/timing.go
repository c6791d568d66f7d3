package collectors

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// A Timing is how long one of ktriage's own requests waited for its response.
type Timing struct {
	At      time.Time // when the response began
	Elapsed time.Duration
}

// APITimings returns the timings of the successful requests to the kubeconfig's
// server, in the order of their responses. Scrapes are left out: their cost
// depends on the number of series.
func (s *Snapshot) APITimings() []Timing { return slices.Clone(s.timings) }

func (c *Collection) apiTimings() []Timing {
	var out []Timing
	for _, e := range c.kept {
		if !e.answered() || e.req.Verb == Scrape || !strings.HasPrefix(e.req.URL, "kube:") {
			continue
		}
		// Logs and proxied requests wait for a kubelet.
		proxied := strings.Contains(e.req.URL, "/log?") || strings.Contains(e.req.URL, "/proxy/")
		if a := e.answer; a.Gap == nil && a.Elapsed > 0 && a.Status < 400 && !proxied {
			out = append(out, Timing{At: a.At, Elapsed: a.Elapsed})
		}
	}
	slices.SortFunc(out, func(a, b Timing) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Elapsed, b.Elapsed)) })
	return out
}
