package prometheus

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/internal/scraped"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Source asks Prometheus for metrics, and another Source for all else. It is
// safe for use by several goroutines.
type Source struct {
	client *client
	behind collectors.Source
	window time.Duration
	short  time.Duration // of what is asked of the components themselves
	match  string
	name   string

	mu      sync.Mutex
	now     time.Time // by Prometheus' own clock
	back    time.Duration
	rosters map[role]*roster
	ways    map[string]*way
	scrapes map[string]*metrics.Set // direct ones, by target; earlier windows reuse them
	lacks   map[string]bool         // by target and dropped family
}

// A Config says where Prometheus is and what of it is the cluster's.
type Config struct {
	URL       string // such as https://prometheus.example.com/prefix
	TokenFile string // of a bearer token
	UserFile  string // of user:password
	CACert    string // file that its certificate is verified by; the system's if empty
	Headers   []string
	Match     string // label matchers that every series of the cluster has: cluster="prod"
	Version   string // of ktriage
	Window    time.Duration
	Short     time.Duration
}

// Open makes a Source, and asks Prometheus what time it is: who cannot be asked
// that cannot be asked for anything.
func Open(ctx context.Context, c Config, behind collectors.Source) (*Source, error) {
	client, err := newClient(c)
	if err != nil {
		return nil, err
	}
	s := &Source{
		client: client, behind: behind, window: c.Window, short: c.Short, match: strings.Trim(strings.TrimSpace(c.Match), "{}, "), name: client.name,
		rosters: map[role]*roster{}, ways: map[string]*way{}, scrapes: map[string]*metrics.Set{}, lacks: map[string]bool{},
	}
	if s.now, err = client.time(ctx); err != nil {
		return nil, err
	}
	if gap := s.checkCluster(ctx); gap != nil {
		return nil, gap
	}
	return s, nil
}

// Back lets Prometheus be asked for what was so long ago, in place of now.
func (s *Source) Back(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.back, s.ways = d, map[string]*way{}
}

// Cost adds what was asked of Prometheus to what was asked of the cluster.
func (s *Source) Cost(c collectors.Cost) collectors.Cost {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	c.Requests += s.client.requests
	c.Bytes += s.client.bytes
	return c
}

// A way is how one endpoint's metrics are had, for both looks.
type way struct {
	once  sync.Once
	live  bool       // from the endpoint itself
	looks [2]*target // the first and the last; nil if Prometheus had not scraped it then
	gap   *collectors.Gap
}

// Fetch answers a request as collectors.Source says.
func (s *Source) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.URL == scraped.URL {
		return s.describe(ctx, r)
	}
	if r.Verb != collectors.Scrape || !strings.HasSuffix(r.URL, "/metrics") {
		return s.ask(ctx, r)
	}
	key := r.URL + " " + strings.Join(r.Or, " ")
	s.mu.Lock()
	w, back := s.ways[key], s.back
	if w == nil {
		w = &way{}
		s.ways[key] = w
	}
	s.mu.Unlock()
	w.once.Do(func() { s.find(ctx, r, w, back) })
	switch {
	case w.live && back > 0:
		return nil, collectors.Gapf(collectors.NotAsked, "%s does not have it", s.name)
	case w.live:
		return s.fallBack(ctx, r, w)
	case r.Sample == collectors.First:
		return s.scrape(ctx, r, w.looks[0])
	}
	return s.scrape(ctx, r, w.looks[1])
}

// fallBack samples a component directly, because Prometheus has no window of it.
func (s *Source) fallBack(ctx context.Context, r collectors.Request, w *way) (*collectors.Reply, error) {
	reply, err := s.ask(ctx, r)
	switch {
	case err == nil:
		reply.NotStored = w.gap.Detail
		if w.gap.Remedy != "" {
			reply.NotStored += "; " + w.gap.Remedy
		}
		return reply, nil
	case w.looks[1] == nil:
		g := *collectors.AsGap(err, collectors.Unreachable)
		g.Detail += "; and " + w.gap.Detail
		return nil, &g
	case r.Sample == collectors.First:
		return nil, collectors.Gapf(collectors.NotAsked, "%s", w.gap.Detail)
	}
	return s.scrape(ctx, r, w.looks[1]) // one sample is better than none
}

// ask lets the components be asked themselves, and does not let them wait as
// long as Prometheus looks back.
func (s *Source) ask(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if strings.HasPrefix(r.URL, scraped.Scheme+":") {
		return nil, collectors.Gapf(collectors.NotAsked, "there is no direct route to this instance")
	}
	r.After = min(r.After, s.short)
	return s.behind.Fetch(ctx, r)
}

// scrape writes what Prometheus has of a target as the target would have.
func (s *Source) scrape(ctx context.Context, r collectors.Request, t *target) (*collectors.Reply, error) {
	began := time.Now()
	w := writer{target: t, have: map[string]bool{}}
	for _, q := range queries(r.Want, t) {
		samples, gap := s.client.query(ctx, q, t.seen)
		if gap != nil {
			return nil, gap
		}
		for _, x := range samples {
			w.write(x)
		}
	}
	if w.text.Len() == 0 {
		return nil, collectors.Gapf(collectors.Absent, "%s has none of the requested metrics for %s", s.name, t)
	}
	reply := &collectors.Reply{
		At: t.seen, Elapsed: time.Since(began), Status: 200, From: s.name + " for " + t.String(), Media: "text/plain",
		Stored: true, Body: io.NopCloser(&w.text),
	}
	if r.Sample != collectors.First { // a counter may appear within the window
		reply.Dropped = s.dropped(ctx, r, &w)
	}
	reply.NativeOnly = w.nativeOnly(r.Want)
	reply.Dropped = append(reply.Dropped, reply.NativeOnly...)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, family := range reply.Dropped {
		s.lacks[t.matchers()+family] = true
	}
	return reply, nil
}

// queries asks for the families, those together that keep the same labels, with the labels that are not wanted summed
// away by Prometheus: the requests of a large API server have a hundred thousand
// series.
func queries(want []metrics.Select, t *target) []string {
	groups := map[string][]string{}
	for _, w := range want {
		by := slices.Clone(w.By)
		slices.Sort(by)
		key := strings.Join(slices.Compact(by), ",")
		if slices.Contains(by, metrics.All) {
			key = metrics.All
		}
		groups[key] = append(groups[key], w.Name)
	}
	var out []string
	for key, names := range groups {
		var all []string
		for _, n := range names {
			all = append(all, histogramOf(n), n, n+"_bucket", n+"_sum", n+"_count")
		}
		slices.Sort(all)
		series := fmt.Sprintf(`{__name__=~"%s",%s}`, strings.Join(slices.Compact(all), "|"), t.matchers())
		if key == metrics.All {
			out = append(out, series)
			continue
		}
		by := []string{"__name__", "le", "quantile"}
		for l := range strings.SplitSeq(key, ",") {
			if l != "" {
				by = append(by, t.inside(l))
			}
		}
		out = append(out, fmt.Sprintf("sum by (%s) (%s)", strings.Join(by, ", "), series))
	}
	slices.Sort(out)
	return out
}

// A writer writes samples in the text format, as the target would.
type writer struct {
	target *target
	text   bytes.Buffer
	have   map[string]bool // sample names
	native []string        // families that came as native histograms, which the text format lacks
	typed  map[string]bool
}

// write adds a sample, without the labels that its target has.
func (w *writer) write(x sample) {
	name := x.Metric["__name__"]
	if !plain().MatchString(name) {
		return
	}
	if x.Histogram != nil {
		w.native = append(w.native, name)
		return
	}
	if w.have != nil {
		w.have[name] = true
	}
	// What may not go backwards is known by its type.
	if family, ok := strings.CutSuffix(name, "_bucket"); ok {
		w.typ(family, "histogram")
	} else if strings.HasSuffix(name, "_total") {
		w.typ(name, "counter")
	}
	w.text.WriteString(name)
	sep := "{"
	for _, l := range sortedKeys(x.Metric) {
		label, own := w.target.outside(l)
		if l == "__name__" || !own || !plain().MatchString(label) {
			continue
		}
		fmt.Fprintf(&w.text, `%s%s="%s"`, sep, label, escape.Replace(x.Metric[l]))
		sep = ","
	}
	if sep == "," {
		w.text.WriteString("}")
	}
	w.text.WriteString(" " + x.value() + "\n")
}

func (w *writer) typ(family, typ string) {
	if !w.typed[family] {
		if w.typed == nil {
			w.typed = map[string]bool{}
		}
		w.typed[family] = true
		fmt.Fprintf(&w.text, "# TYPE %s %s\n", family, typ)
	}
}

// plain are names that the text format has without quotes: all of Kubernetes' and
// etcd's are.
var plain = lazyregexp.New(`^[a-zA-Z_:][a-zA-Z0-9_:]*$`)

var escape = strings.NewReplacer(`\`, `\\`, "\n", `\n`, `"`, `\"`)
