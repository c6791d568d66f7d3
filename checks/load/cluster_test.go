package load

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

type (
	series map[string]float64
	counts = map[string]int
)

// A cluster answers with steady rates and given tallies. What it lacks is forbidden.
type cluster struct {
	rates, gauges series
	burst         bool                      // the rates drop to zero after the window
	watches       map[string]sample.Changes // by plural name
	stock         []sample.Family
	seen          []sample.Sighting
	flips         []sample.Flip
	size          int
}

func (c cluster) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	reply := &collectors.Reply{At: now, Status: 200, From: r.URL}
	changes, watched := c.watches[r.URL[strings.LastIndex(r.URL, "/")+1:]]
	var tally any
	switch {
	case r.Verb == collectors.Scrape && c.rates != nil:
		seconds := map[collectors.Sample]float64{collectors.Last: 10, collectors.Once: 15}[r.Sample]
		reply.At = now.Add(time.Duration(seconds) * time.Second)
		if c.burst {
			seconds = min(seconds, 10)
		}
		text := "apiserver_response_sizes_sum 0\n"
		for name, rate := range c.rates {
			text += fmt.Sprintln(name, rate*seconds)
		}
		for name, value := range c.gauges {
			text += fmt.Sprintln(name, value)
		}
		reply.Body = io.NopCloser(strings.NewReader(text))
		return reply, nil
	case r.Verb == collectors.Get && strings.HasPrefix(r.URL, "kube:/apis/"):
		tally = json.RawMessage(`{"versions":[{"version":"v1"}]}`)
	case r.Verb == sample.Watch && watched:
		tally = changes
	case r.Verb == sample.Diff:
		tally = c.flips
	case r.Verb == sample.Size:
		tally = c.size
	case r.Verb == sample.PollRequests && strings.HasSuffix(r.URL, "#0"):
		tally = sample.Requests{Dumps: 100, Sightings: c.seen}
	case r.Verb == sample.Census && strings.Contains(r.URL, "serviceAccountName"):
		tally = sample.Stock{Families: []sample.Family{{Origin: sample.Origin{OwnerKind: "Deployment", Owner: "op"}}}}
	case r.Verb == sample.Census:
		tally = sample.Stock{Families: c.stock}
	default:
		return nil, collectors.Gapf(collectors.Forbidden, "%s", r.Key())
	}
	body, err := json.Marshal(tally)
	reply.Body = io.NopCloser(strings.NewReader(string(body)))
	return reply, err
}

// diagnose returns the findings that are not OK, and whether the metrics called for sampling.
func (c cluster) diagnose(ctx context.Context) (out []checks.Finding, sampled bool) {
	snap := collectors.Collect(ctx, c, now, 10*time.Second, collectors.Options{}, load.Attribution, apiserver.Fairness).Snapshot
	if s, gap := load.Attribution.One(snap); gap == nil && s.Suspicious() {
		snap, sampled = load.With(snap, load.Investigate(ctx, snap, load.Options{Source: c})), true
	}
	for _, f := range checks.Run(snap, All) {
		if f.Status != checks.OK {
			out = append(out, f)
		}
	}
	return out, sampled
}

func requests(verb, resource string, code int) string {
	return fmt.Sprintf(`apiserver_request_total{verb=%q,resource=%q,code="%d"}`, verb, resource, code)
}

func stored(resource string) string {
	return fmt.Sprintf(`apiserver_storage_objects{resource=%q}`, resource)
}

// watch makes a five-second tally of objects that are written throughout, unless they say otherwise.
func watch(objects ...sample.Object) sample.Changes {
	c := sample.Changes{Seconds: 5, Managers: counts{}}
	for _, o := range objects {
		if o.Ref = object; o.Seconds == 0 {
			o.Seconds = 4.5
		}
		c.Objects, c.Events = append(c.Objects, o), c.Events+o.Writes()
		for m, n := range o.Managers {
			c.Managers[m] += n
		}
	}
	return c
}

var object = sample.Ref{Namespace: "shop", Name: "state"}

const operator = "system:serviceaccount:shop:op"

func seen(user, verb, resource string, n int) []sample.Sighting {
	f := sample.Flow{User: user, Verb: verb, Resource: resource, Ref: object, Schema: "service-accounts", Level: "workload-low"}
	return []sample.Sighting{{Flow: f, Requests: n, Rows: n}}
}
