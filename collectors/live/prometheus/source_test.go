package prometheus

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

// A shelf answers as Prometheus would that scrapes one etcd member.
type shelf struct {
	now     time.Time
	until   time.Time // of the last scrape; now if zero
	restart time.Time // of the member
	more    []string  // further starts of processes, as JSON
	queries []string
	drops   string // a further family that the member serves
	native  string // a family that is stored as a native histogram
	past    []past // what a range query gives; it fails without
	created int64  // of the namespace kube-system; 0 without kube-state-metrics
	points  int64  // of the last range query
}

func (s *shelf) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	q := r.FormValue("query")
	s.queries = append(s.queries, q)
	at := s.now
	if t, err := time.ParseDuration(r.FormValue("time") + "s"); err == nil {
		at = time.Unix(0, 0).Add(t)
	}
	last := at
	if !s.until.IsZero() && s.until.Before(at) {
		last = s.until
	}
	target := `"job":"etcd","instance":"10.0.0.11:2381","namespace":"kube-system","pod":"etcd-cp-1"`
	vector := func(samples ...string) {
		fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":[%s]}}`, strings.Join(samples, ","))
	}
	switch {
	case r.URL.Path == "/api/v1/targets/metadata":
		fmt.Fprintf(w, `{"status":"success","data":[{"metric":"etcd_disk_wal_fsync_duration_seconds"},{"metric":"etcd_debugging_dropped_total"},{"metric":%q}]}`, s.drops)
	case r.URL.Path == "/api/v1/query_range":
		s.serveRange(w, r)
	case q == "time()":
		fmt.Fprintf(w, `{"status":"success","data":{"resultType":"scalar","result":[%d,"%d"]}}`, s.now.Unix(), s.now.Unix())
	case strings.HasPrefix(q, "kube_namespace_created") && s.created != 0:
		vector(fmt.Sprintf(`{"metric":{},"value":[0,"%d"]}`, s.created))
	case strings.HasPrefix(q, "up{"), strings.HasPrefix(q, "kube_namespace_created"):
		vector()
	case strings.HasPrefix(q, "group by"):
		vector(append([]string{`{"metric":{"job":"etcd","instance":"10.0.0.11:2381"},"value":[0,"1"]}`}, s.more...)...)
	case strings.HasSuffix(q, "[450s]"):
		var values []string
		for t := at.Add(-450 * time.Second); !t.After(last); t = t.Add(30 * time.Second) {
			started := 1000
			if t.Before(s.restart) {
				started = 500
			}
			values = append(values, fmt.Sprintf(`[%d,"%d"]`, t.Unix(), started))
		}
		vector(`{"values":[` + strings.Join(values, ",") + `]}`)
	case strings.HasPrefix(q, "process_start_time_seconds"):
		vector(append([]string{`{"metric":{"__name__":"process_start_time_seconds",` + target + `},"value":[0,"1000"]}`}, s.more...)...)
	case strings.Contains(q, "by (__name__, le, quantile)"):
		n := at.Unix() - s.now.Unix() + 1000 // one a second
		native := `{"metric":{"__name__":"other"},"value":[0,"1"]}`
		if s.native != "" && regexp.MustCompile(`["|]`+s.native+`["|]`).MatchString(q) {
			native = fmt.Sprintf(`{"metric":{"__name__":%q},"histogram":[0,{"count":"3","sum":"9","buckets":[[0,"2","4","3"]]}]}`, s.native)
		}
		vector(
			native,
			`{"metric":{"__name__":"process_start_time_seconds"},"value":[0,"1000"]}`,
			`{"metric":{"__name__":"etcd_disk_wal_fsync_duration_seconds_sum"},"value":[0,"1"]}`,
			fmt.Sprintf(`{"metric":{"__name__":"etcd_disk_wal_fsync_duration_seconds_count"},"value":[0,"%d"]}`, n),
			fmt.Sprintf(`{"metric":{"__name__":"etcd_disk_wal_fsync_duration_seconds_bucket","le":"+Inf"},"value":[0,"%d"]}`, n),
		)
	default: // a family with a label that Prometheus had taken
		vector(`{"metric":{"__name__":"etcd_network_peers","exported_pod":"b\"c"},"value":[0,"2"]}`)
	}
}

// itself is what the components say when they are asked.
type itself struct {
	asked  []collectors.Request
	serves string
}

func (s *itself) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	s.asked = append(s.asked, r)
	if r.Verb == collectors.Get {
		return nil, collectors.Gapf(collectors.Absent, "no such pod")
	}
	return &collectors.Reply{From: "itself", Body: io.NopCloser(strings.NewReader("a 1\n" + s.serves))}, nil
}

var member = "pod+http://cp-1@kube-system/etcd-cp-1:2381/metrics"

func open(t *testing.T, s *shelf, c Config) (*Source, *itself) {
	t.Helper()
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	c.URL, c.Window, c.Short = server.URL, 5*time.Minute, 10*time.Second
	live := &itself{}
	p, err := Open(t.Context(), c, live)
	if err != nil {
		t.Fatal(err)
	}
	return p, live
}

func both(t *testing.T, s *Source, url string, want ...metrics.Select) (metrics.Window, *collectors.Reply) {
	t.Helper()
	var rs []collectors.Answered
	var last *collectors.Reply
	for _, r := range collectors.Scrapes(url, nil, want...) {
		reply, err := s.Fetch(t.Context(), r)
		if err != nil {
			rs = append(rs, collectors.Answered{Gap: collectors.AsGap(err, collectors.Bug)})
			continue
		}
		set, err := metrics.Parse(reply.Body, r.Want)
		if err != nil {
			t.Fatal(err)
		}
		last = reply
		rs = append(rs, collectors.Answered{Reply: *reply, Metrics: set})
	}
	w, err := collectors.ReadWindow(rs)
	if err != nil {
		t.Fatal(err)
	}
	return w, last
}

func TestAWindowOfFiveMinutes(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	s, live := open(t, &shelf{now: now}, Config{})
	w, reply := both(t, s, member, metrics.Select{Name: "etcd_disk_wal_fsync_duration_seconds"}, metrics.Select{Name: "etcd_network_peers", By: []string{"pod"}}, metrics.Select{Name: "etcd_debugging_dropped_total"})
	l, ok := w.Latency("etcd_disk_wal_fsync_duration_seconds")
	if !ok || w.Elapsed() != 5*time.Minute || l.Window.Count != 300 {
		t.Errorf("got %v observations in %s (%s), want 300 in 5m", l.Window.Count, w.Elapsed(), w.Broken)
	}
	if got := w.Last.Values("etcd_network_peers", "pod"); len(got) != 1 || got[0] != `b"c` {
		t.Errorf("the metric's own label pod is %q", got)
	}
	if len(reply.Dropped) != 1 || reply.Dropped[0] != "etcd_debugging_dropped_total" {
		t.Errorf("dropped: %v", reply.Dropped)
	}
	if len(live.asked) > 0 {
		t.Errorf("the member was asked itself: %v", live.asked)
	}
}

func TestAFamilyWithOnlyANativeHistogramIsDropped(t *testing.T) {
	const commit, fsync = "etcd_disk_backend_commit_duration_seconds", "etcd_disk_wal_fsync_duration_seconds"
	for name, tt := range map[string]struct {
		native, wanted string
		want           []string
	}{
		"the histogram is wanted":    {commit, commit, []string{commit}},
		"only its count is wanted":   {commit, commit + "_count", []string{commit + "_count"}},
		"the classic one is scraped": {fsync, fsync, nil},
	} {
		s, _ := open(t, &shelf{now: time.Unix(1_700_000_000, 0), native: tt.native}, Config{})
		_, reply := both(t, s, member, metrics.Select{Name: tt.wanted})
		if !slices.Equal(reply.Dropped, tt.want) || !slices.Equal(reply.NativeOnly, tt.want) {
			t.Errorf("%s: got %v dropped and %v native, want %v", name, reply.Dropped, reply.NativeOnly, tt.want)
		}
	}
}

func TestWindowBeginsAfterARestart(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	s, _ := open(t, &shelf{now: now, restart: now.Add(-100 * time.Second)}, Config{})
	if w, reply := both(t, s, member); w.Elapsed() != 90*time.Second || !reply.Stored {
		t.Errorf("got %s from %s, want 1m30s from Prometheus", w.Elapsed(), reply.From)
	}
}

func TestOnlyTheControlPlaneIsListed(t *testing.T) {
	at := func(job, namespace, instance string, started float64) *target {
		return &target{labels: map[string]string{"job": job, "namespace": namespace, "instance": instance}, started: started}
	}
	for r, tc := range map[role]struct {
		targets []*target
		want    string
	}{
		etcd: {[]*target{
			at("kube-etcd", "kube-system", "a:2381", 1), at("kube-etcd", "kube-system", "a:2381", 1), // two replicas
			at("kube-etcd", "kube-system", "b:2381", 1),
			at("etcd", "milvus", "c:2379", 2), at("cilium-etcd", "kube-system", "d:2379", 3),
		}, "[kube-etcd a:2381 kube-etcd b:2381]"},
		apiServer: {[]*target{
			at("kubelet", "kube-system", "a:10250", 1), at("apiserver", "default", "a:6443", 1), // one k3s process
			at("apiserver", "tenant", "b:8443", 2),
		}, "[apiserver a:6443]"},
	} {
		if got := fmt.Sprint(controlPlane(tc.targets, r)); got != tc.want {
			t.Errorf("got %s, want %s", got, tc.want)
		}
	}
}

func TestWhatIsNotScrapedIsAskedItself(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	for name, tc := range map[string]struct {
		shelf shelf
		url   string
	}{
		"another member":                         {shelf{now: now}, "pod+http://cp-2@kube-system/etcd-cp-2:2381/metrics"},
		"not scraped for three minutes":          {shelf{now: now, until: now.Add(-3 * time.Minute)}, member},
		"not scraped for an hour":                {shelf{now: now, until: now.Add(-time.Hour)}, member},
		"another path than that of metrics":      {shelf{now: now}, "pod+http://cp-1@kube-system/etcd-cp-1:2381/metrics/slis"},
		"one of two clusters, nobody says which": {shelf{now: now, more: []string{`{"metric":{"job":"etcd","instance":"10.0.0.11:2381","cluster":"b"},"value":[0,"1"]}`}}, member},
	} {
		t.Run(name, func(t *testing.T) {
			s, live := open(t, &tc.shelf, Config{})
			for _, r := range collectors.Scrapes(tc.url, nil, metrics.Select{Name: "a"}) {
				r.After = 5 * time.Minute
				reply, err := s.Fetch(t.Context(), r)
				if err != nil {
					t.Fatal(err)
				}
				if reply.From != "itself" {
					t.Errorf("%s answered", reply.From)
				}
			}
			if r := live.asked[len(live.asked)-1]; r.After != 10*time.Second {
				t.Errorf("it is watched for %s, want 10s", r.After)
			}
		})
	}
}

func TestEarlierWindowsAreOfPrometheusAlone(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	s, live := open(t, &shelf{now: now}, Config{})
	s.Back(10 * time.Minute)
	w, _ := both(t, s, member, metrics.Select{Name: "etcd_disk_wal_fsync_duration_seconds"})
	if want := now.Add(-10 * time.Minute); !w.To.Equal(want) {
		t.Errorf("the window ends at %s, want %s", w.To, want)
	}
	_, err := s.Fetch(t.Context(), collectors.Scrapes("etcd://10.0.0.99:2379/metrics", nil)[1])
	if g := collectors.AsGap(err, collectors.Bug); g == nil || g.Reason != collectors.NotAsked {
		t.Errorf("a member that is not scraped: %v", g)
	}
	if len(live.asked) > 0 {
		t.Errorf("asked of now: %v", live.asked)
	}
}

func TestErrorsInPlainWords(t *testing.T) {
	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte("secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		status int
		body   string
		want   string
	}{
		{401, "no", "does not accept the credentials"},
		{403, "no", "does not let these credentials read"},
		{302, "", "redirects"},
		{404, "404 page not found", "has no /api/v1 below /"},
		{502, "<html>", "answered 502"},
		{200, "<html>", "returned invalid JSON with status 200"},
		{422, `{"status":"error","errorType":"execution","error":"query timed out"}`, "query timed out"},
		{200, `{"status":"success","data":{"resultType":"scalar","result":[1,"soon"]}}`, "does not report its time"},
		{200, `{"status":"success","data":[]}`, "unexpected API response"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if got := r.Header.Get("Authorization"); got != "Bearer secret" {
				t.Errorf("Authorization: %q", got)
			}
			if r.URL.Path != "/api/v1/query" {
				t.Errorf("followed to %s", r.URL)
			}
			w.Header().Set("Location", "/login")
			w.WriteHeader(tc.status)
			io.WriteString(w, tc.body)
		}))
		_, err := Open(t.Context(), Config{URL: server.URL, TokenFile: token}, nil)
		if err == nil || !strings.Contains(err.Error(), tc.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%d %s: got %v, want %q", tc.status, tc.body, err, tc.want)
		}
		server.Close()
	}
	for _, c := range []Config{{URL: "prometheus:9090"}, {URL: "http://"}, {URL: "http://a", Headers: []string{"no colon"}}, {URL: "http://a", TokenFile: "/nowhere"}, {URL: "http://a", CACert: token}} {
		if _, err := Open(t.Context(), c, nil); err == nil {
			t.Errorf("%+v is taken", c)
		}
	}
}

func FuzzRead(f *testing.F) {
	fuzzseed.Add(f)
	f.Add([]byte(`{"status":"success","data":{"resultType":"vector","result":[{"metric":{"__name__":"a","b":"c\nd"},"value":[1.5,"2"]}]}}`))
	f.Add([]byte(`{"status":"success","data":{"resultType":"vector","result":[{"metric":null,"value":[null,7]}]}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		c := &client{name: "Prometheus", base: &url.URL{Scheme: "http", Host: "a"}}
		var data struct{ Result []sample }
		if c.read(200, text, &data) != nil {
			return
		}
		w := writer{target: &target{labels: map[string]string{"job": "etcd"}}}
		for _, x := range data.Result {
			w.write(x)
		}
		if w.text.Len() == 0 {
			return
		}
		text = w.text.Bytes()
		if _, err := metrics.Parse(bytes.NewReader(text), nil); err != nil {
			t.Errorf("%q cannot be read again: %v", text, err)
		}
	})
}

func TestPick(t *testing.T) {
	var started float64
	at := func(labels ...string) *target {
		started++
		t := &target{labels: map[string]string{}, started: started}
		for i := 0; i < len(labels); i += 2 {
			t.labels[labels[i]] = labels[i+1]
		}
		return t
	}
	a, b := at("job", "etcd", "instance", "10.0.0.1:2379"), at("job", "etcd", "instance", "10.0.0.1:4002") // a second etcd, of events
	pod := at("job", "kube-etcd", "instance", "10.0.0.2:2381", "namespace", "kube-system", "pod", "etcd-cp-2")
	again := at("job", "etcd-too", "instance", "10.0.0.2:2381")
	node := at("job", "s", "instance", "10.0.0.3:10259", "node", "cp-3")
	for _, tc := range []struct {
		name string
		ways []string
		ts   []*target
		want *target
	}{
		{"by address and port", []string{"etcd://10.0.0.1:4002/metrics"}, []*target{a, b}, b},
		{"two on one node", []string{"pod+http://cp-1@kube-system/etcd-cp-1:2381/metrics", "etcd://10.0.0.1:2381/metrics"}, []*target{a, b}, nil},
		{"by pod", []string{"pod+http://cp-2@kube-system/etcd-cp-2:2381/metrics"}, []*target{a, again, pod}, pod},
		{"twice scraped", []string{"etcd://10.0.0.2:2379/metrics"}, []*target{a, again, pod}, again},
		{"by node", []string{"pod+https://cp-3@kube-system/kube-scheduler-cp-3:10259/metrics"}, []*target{node}, node},
		{"the only one", []string{"kube:/metrics"}, []*target{node}, node},
		{"one of two behind an address", []string{"kube:/metrics"}, []*target{node, pod}, nil},
		{"not the one at the kubeconfig's address", []string{"kube:/metrics", "apiserver://10.0.0.9:6443/metrics"}, []*target{node}, nil},
		{"another", []string{"apiserver://10.0.0.9:6443/metrics"}, []*target{node, pod}, nil},
	} {
		if got := pick(tc.ts, endpointOf(tc.ways)); got != tc.want {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}
