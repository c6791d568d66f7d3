package exporter

import (
	"encoding/json"
	"errors"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render/html"
	"github.com/ktriage/ktriage/internal/report/reporttest"
)

// A clock is set by the test.
type clock struct{ at time.Time }

func (c *clock) now() time.Time { return c.at }

func get(t *testing.T, e *Exporter, path string) (code int, body string) {
	t.Helper()
	w := httptest.NewRecorder()
	e.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
	h := w.Header()
	if h.Get("Content-Security-Policy") == "" || h.Get("X-Content-Type-Options") != "nosniff" || h.Get("Cache-Control") != "no-store" {
		t.Errorf("%s: headers %v", path, h)
	}
	return w.Code, w.Body.String()
}

// series are the metrics, read by a parser of others.
func series(t *testing.T, e *Exporter) map[string]float64 {
	t.Helper()
	code, body := get(t, e, "/metrics")
	p := expfmt.NewTextParser(model.UTF8Validation)
	fs, err := p.TextToMetricFamilies(strings.NewReader(body))
	if err != nil || code != 200 {
		t.Fatalf("%d %v", code, err)
	}
	out := map[string]float64{}
	for name, f := range fs {
		for _, m := range f.Metric {
			key := name
			for _, l := range m.Label {
				key += " " + l.GetValue()
			}
			out[key] = m.GetGauge().GetValue()
		}
	}
	return out
}

// TestNothingOldIsToldAsNow follows a well cluster through all that can go wrong
// with the runs: it is told to be well while there is a report of now, and never
// else.
func TestNothingOldIsToldAsNow(t *testing.T) {
	c := &clock{time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)}
	const every, most = 5 * time.Minute, 90 * time.Second
	e := New(c.now, every, most)
	well := reporttest.Made("etcd-wal-fsync-slow etcd/cp-1 ok")
	run := func(r *report.Report, err error) {
		e.Began()
		c.at = c.at.Add(20 * time.Second)
		e.Ended(r, err)
	}
	steps := []struct {
		name  string
		do    func()
		now   bool   // there is a report of now
		says  string // of readyz
		stuck bool
	}{
		{"before the first run ends", func() { e.Began() }, false, "no run has finished yet", false},
		{"the first run fails", func() { run(nil, errors.New("no kubeconfig")) }, false, "made no report: no kubeconfig", false},
		{"a run", func() { run(well, nil) }, true, "less than a minute ago", false},
		{"while the next one runs", func() { c.at = c.at.Add(every); e.Began() }, true, "5 minutes ago", false},
		{"it fails", func() { e.Ended(nil, errors.New("token gone")) }, false, "the last run made no report: token gone", false},
		{"so does the next", func() { run(nil, errors.New("token gone")) }, false, "the last 2 runs made no report", false},
		{"all is well again", func() { run(well, nil) }, true, "less than a minute ago", false},
		{"none ends any more", func() { e.Began(); c.at = c.at.Add(2*every + most) }, false, "no run has finished for 11 minutes", true},
		{"for long", func() { c.at = c.at.Add(72 * time.Hour) }, false, "72 hours", true},
	}
	for _, s := range steps {
		s.do()
		want := 503
		if s.now {
			want = 200
		}
		if code, body := get(t, e, "/readyz"); code != want || !strings.Contains(body, s.says) {
			t.Errorf("%s: readyz %d %s", s.name, code, body)
		}
		if code, body := get(t, e, "/healthz"); (code != 200) != s.stuck {
			t.Errorf("%s: healthz %d %s", s.name, code, body)
		}
		code, body := get(t, e, "/report.json")
		var r struct{ Status, Error string }
		if err := json.Unmarshal([]byte(body), &r); err != nil || code != want || (r.Status == "ok") != s.now || (r.Error == "") != s.now {
			t.Errorf("%s: report.json %d %.200s %v", s.name, code, body, err)
		}
		code, body = get(t, e, "/")
		if code != want || strings.Contains(body, "<title>ok") != s.now || s.now != strings.Contains(body, `<header class="ok">`) || !s.now && strings.Contains(body, "<html") && !strings.Contains(body, "Current state") {
			t.Errorf("%s: page %d %.900s", s.name, code, body)
		}
		m := series(t, e)
		if m["ktriage_report_current"] != float64(200/want) || (m["ktriage_status ok"] == 1) != s.now || (m["ktriage_status unknown"] == 1) == s.now {
			t.Errorf("%s: metrics %v", s.name, m)
		}
		if _, ok := m["ktriage_verdicts ok"]; ok != s.now {
			t.Errorf("%s: verdicts of another time are told: %v", s.name, m)
		}
	}
}

// TestThePageIsAllowedItsStyle holds the policy of the answer to that of the page.
func TestThePageIsAllowedItsStyle(t *testing.T) {
	c := &clock{time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)}
	e := New(c.now, time.Minute, time.Minute)
	e.Began()
	e.Ended(reporttest.Hostile(), nil)
	w := httptest.NewRecorder()
	e.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
	if p := w.Header().Get("Content-Security-Policy"); !strings.HasPrefix(p, html.Policy()) || !strings.Contains(p, "frame-ancestors 'none'") || strings.Contains(p, "unsafe") {
		t.Errorf("policy %s", p)
	}
	e.Began()
	e.Ended(nil, errors.New("<script>alert(1)</script>\x1b[2J"))
	if _, body := get(t, e, "/"); strings.Contains(body, "<script") || strings.Contains(body, "\x1b") {
		t.Error("an error gets into the page as it is")
	}
	for path, want := range map[string]int{"/nope": 404, "/../etc/passwd": 307, "/metrics/": 404} {
		if code, _ := get(t, e, path); code != want {
			t.Errorf("%s: %d, want %d", path, code, want)
		}
	}
	w = httptest.NewRecorder()
	e.ServeHTTP(w, httptest.NewRequest("POST", "/", strings.NewReader("x")))
	if w.Code != 405 {
		t.Errorf("POST: %d", w.Code)
	}
}
