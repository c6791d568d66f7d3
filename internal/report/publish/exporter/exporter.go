// Package exporter serves the latest report over HTTP: as a page, as JSON and as
// metrics.
//
// Who looks there sees the cluster as it was some minutes ago, and must never take
// that for now. Each answer says how old it is; once a run has failed, or none has
// ended for too long, the status is unknown wherever it is read, and what is kept
// of the last report is told as the past.
package exporter

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/report/render/html"
	"github.com/ktriage/ktriage/internal/report/render/prometheus"
)

const (
	// drawn is over how many runs the page draws the course of vitals.
	drawn = 30
	// grace is how much later than it should a run may end or begin before the
	// program counts as stuck: a busy node is no reason to start it anew.
	grace = time.Minute
)

// An Exporter holds the latest report. Its handler may be asked at any time.
type Exporter struct {
	now   func() time.Time
	every time.Duration
	most  time.Duration
	mux   *http.ServeMux

	mu     sync.Mutex
	began  time.Time // the last run
	last   *look     // the last that made a report; nil before the first
	failed int       // runs since then that made none
	why    error     // of the last of them
	past   []html.Past
}

// A look is a run that made a report.
type look struct {
	began time.Time
	rep   *report.Report
	json  []byte
	past  []html.Past // of the runs before

	mu   sync.Mutex // of the page
	page []byte
	said [2]string // what it says of its age, and of what is wrong
}

// New makes an exporter of runs that begin every so often, and take so long at
// most.
func New(now func() time.Time, every, most time.Duration) *Exporter {
	e := &Exporter{now: now, every: every, most: most, mux: http.NewServeMux(), began: now()}
	for path, h := range map[string]http.HandlerFunc{
		"GET /{$}": e.servePage, "GET /report.json": e.serveJSON, "GET /metrics": e.serveMetrics, "GET /healthz": e.serveHealth, "GET /readyz": e.serveReady,
	} {
		e.mux.HandleFunc(path, h)
	}
	return e
}

// Began tells that a run begins.
func (e *Exporter) Began() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.began = e.now()
}

// Ended tells what came of the run: a report, or the reason for none.
func (e *Exporter) Ended(r *report.Report, err error) {
	var b bytes.Buffer
	if err == nil {
		err = render.JSON(&b, r)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err != nil {
		e.failed++
		e.why = errors.New(redact.Quote(err.Error()))
		return
	}
	e.last = &look{began: e.began, rep: r, json: b.Bytes(), past: e.past}
	e.failed, e.why = 0, nil
	e.past = append(e.past[max(0, len(e.past)+1-drawn):len(e.past):len(e.past)], html.Past{At: r.StartedAt, Vitals: r.Vitals})
}

// state is the last report, how old it is, and why it says nothing of now; empty
// if it does.
func (e *Exporter) state() (last *look, age time.Duration, wrong string, failed int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.last != nil {
		age = e.now().Sub(e.last.began)
	}
	switch {
	case e.failed > 0:
		wrong = fmt.Sprintf("the last run made no report: %v", e.why)
		if e.failed > 1 {
			wrong = fmt.Sprintf("the last %d runs made no report: %v", e.failed, e.why)
		}
	case e.last == nil:
		wrong = "no run has finished yet"
	case age > 2*e.every+e.most:
		wrong = fmt.Sprintf("no run has finished for %s", ago(age))
	}
	return e.last, age, wrong, e.failed
}

// ago is a time as people say it.
func ago(d time.Duration) string {
	switch {
	case d < time.Minute:
		return "less than a minute"
	case d < 2*time.Hour:
		return checks.Count(int(d/time.Minute), "minute")
	}
	return checks.Count(int(d/time.Hour), "hour")
}

// often is an interval as people say it.
func often(d time.Duration) string {
	if d%time.Minute != 0 {
		return checks.Count(int(d/time.Second), "second")
	}
	return checks.Count(int(d/time.Minute), "minute")
}

// ServeHTTP answers. Nothing that a request holds comes into an answer.
func (e *Exporter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Cache-Control", "no-store")
	e.mux.ServeHTTP(w, r)
}

func code(wrong string) int {
	if wrong != "" {
		return http.StatusServiceUnavailable
	}
	return http.StatusOK
}

func answer(w http.ResponseWriter, code int, kind string, body []byte) {
	w.Header().Set("Content-Type", kind)
	w.WriteHeader(code)
	_, _ = w.Write(body) // who asked may have gone
}

func text(w http.ResponseWriter, code int, s string) {
	answer(w, code, "text/plain; charset=utf-8", []byte(s+"\n"))
}

func (e *Exporter) servePage(w http.ResponseWriter, _ *http.Request) {
	last, age, wrong, _ := e.state()
	if last == nil {
		text(w, code(wrong), wrong)
		return
	}
	page, err := last.html(fmt.Sprintf("This run began %s ago; the next begins within %s of it.", ago(age), often(e.every)), wrong)
	if err != nil {
		text(w, http.StatusInternalServerError, err.Error())
		return
	}
	w.Header().Set("Content-Security-Policy", html.Policy()+"; frame-ancestors 'none'")
	answer(w, code(wrong), "text/html; charset=utf-8", page)
}

// html is the page. It is made anew when what it says of its age has changed,
// which is once a minute at most, whoever asks how often.
func (l *look) html(age, wrong string) ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if said := [2]string{age, wrong}; l.page == nil || l.said != said {
		var b bytes.Buffer
		if err := html.WriteServed(&b, l.rep, l.past, age, wrong); err != nil {
			return nil, err
		}
		l.page, l.said = b.Bytes(), said
	}
	return l.page, nil
}

// serveJSON gives the report, or none: a program that reads .status would not see
// that it is of the past.
func (e *Exporter) serveJSON(w http.ResponseWriter, _ *http.Request) {
	last, age, wrong, _ := e.state()
	if wrong == "" {
		answer(w, http.StatusOK, "application/json", last.json)
		return
	}
	doc := struct {
		Status    checks.Status `json:"status"`
		Error     string        `json:"error"`
		Age       float64       `json:"lastReportAgeSeconds,omitempty"`
		StartedAt *time.Time    `json:"lastReportStartedAt,omitempty"`
	}{Status: checks.Unknown, Error: wrong, Age: age.Seconds()}
	if last != nil {
		doc.StartedAt = &last.rep.StartedAt
	}
	b, err := json.Marshal(doc)
	if err != nil {
		b = nil
	}
	answer(w, http.StatusServiceUnavailable, "application/json", append(b, '\n'))
}

// serveMetrics answers 200 in any case: a scrape that fails says nothing, and that
// there is no report is a metric too.
func (e *Exporter) serveMetrics(w http.ResponseWriter, _ *http.Request) {
	last, age, wrong, failed := e.state()
	s := prometheus.Serving{Failed: failed, Every: e.every}
	if last != nil {
		s.Age = &age
		if wrong == "" {
			s.Report = last.rep
		}
	}
	var b bytes.Buffer
	if err := prometheus.WriteServed(&b, s); err != nil {
		text(w, http.StatusInternalServerError, err.Error())
		return
	}
	answer(w, http.StatusOK, "text/plain; version=0.0.4; charset=utf-8", b.Bytes())
}

// serveHealth is for who would start the program anew: it is about the program,
// and not about the cluster.
func (e *Exporter) serveHealth(w http.ResponseWriter, _ *http.Request) {
	e.mu.Lock()
	late := e.now().Sub(e.began)
	e.mu.Unlock()
	if late > e.every+e.most+grace {
		text(w, http.StatusServiceUnavailable, fmt.Sprintf("stuck: the last run began %s ago, one should begin every %s and end within %s", ago(late), often(e.every), often(e.most)))
		return
	}
	text(w, http.StatusOK, "ok")
}

// serveReady tells whether there is a report of now, whatever it says.
func (e *Exporter) serveReady(w http.ResponseWriter, _ *http.Request) {
	_, age, wrong, _ := e.state()
	if wrong != "" {
		text(w, http.StatusServiceUnavailable, wrong)
		return
	}
	text(w, http.StatusOK, fmt.Sprintf("there is a report; its run began %s ago", ago(age)))
}
