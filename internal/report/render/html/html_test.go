package html

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// ago makes earlier runs of a report, whose numbers rise to what it says.
func ago(r *report.Report, n int) []Past {
	var out []Past
	for i := range n {
		p := Past{At: r.StartedAt.Add(time.Duration(i-n) * time.Hour)}
		for _, v := range r.Vitals {
			v.Value *= float64(i+1) / float64(n+1)
			p.Vitals = append(p.Vitals, v)
		}
		out = append(out, p)
	}
	return out
}

func TestACourseIsDrawnToScale(t *testing.T) {
	v := vitals.Vital{Name: "fsync p99", Unit: "s", Value: 4}
	at := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	svg := string(course(v, []point{{at, 0}, {at.Add(time.Hour), 2}, {at.Add(3 * time.Hour), 1}}))
	// Four and a half hours: the third point is at two thirds of them.
	for _, want := range []string{`points="2.0,20.0 22.4,11.0 63.3,15.5 94.0,2.0"`, "fsync p99 over 4 runs, at most 4s"} {
		if !strings.Contains(svg, want) {
			t.Errorf("got %s, want %s", svg, want)
		}
	}
	for name, before := range map[string][]point{
		"nothing before":       nil,
		"one run is no course": {{at, 1}},
		"no number":            {{at, 1}, {at.Add(1), math.NaN()}},
		"all at one time":      {{at, 1}, {at, 1}},
	} {
		if got := course(v, before); got != "" {
			t.Errorf("%s: %s", name, got)
		}
	}
	if got := course(vitals.Vital{Value: 0}, []point{{at, 0}, {at.Add(1), 0}}); got != "" {
		t.Errorf("nothing but zeros is drawn: %s", got)
	}
}

func TestBucketsAreDrawnAndTold(t *testing.T) {
	v := vitals.Vital{Name: "fsync p99", Unit: "s", Buckets: []vitals.Bucket{{Over: 0.001, UpTo: 0.002, Count: 1000}, {Over: 0.002, UpTo: 0.004}, {Over: 0.004, Count: 1}}}
	svg := string(buckets(v))
	for _, want := range []string{
		`height="26.0"><title>1ms to 2ms: 1000</title>`,
		`height="0.0"><title>2ms to 4ms: 0</title>`,
		`height="1.0"><title>above 4ms: 1</title>`, // what is there is seen
		">1ms</text>",
	} {
		if !strings.Contains(svg, want) {
			t.Errorf("got %s\nwant %s", svg, want)
		}
	}
	for name, bs := range map[string][]vitals.Bucket{
		"none": nil, "empty": {{Over: 1, UpTo: 2}}, "negative": {{Count: -1}}, "no number": {{Count: math.Inf(1)}}, "too many": make([]vitals.Bucket, 100),
	} {
		if got := buckets(vitals.Vital{Buckets: bs}); got != "" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// TestOnlyChecksWithFindingsHaveAPage follows each link of the page.
func TestOnlyChecksWithFindingsHaveAPage(t *testing.T) {
	var b bytes.Buffer
	r := reporttest.Sample()
	if err := Write(&b, r); err != nil {
		t.Fatal(err)
	}
	page := b.String()
	ids := map[checks.ID]bool{}
	for _, f := range r.Findings {
		ids[f.Check] = ids[f.Check] || f.Status.Bad() || f.Status == checks.Info
	}
	for id, want := range ids {
		hasPage, hasLink := strings.Count(page, `<div id="rule-`+string(id)+`">`) == 1, strings.Contains(page, `href="#rule-`+string(id)+`"`)
		if hasPage != want || hasLink != want {
			t.Errorf("%s: got a page: %v, and a link: %v; want %v", id, hasPage, hasLink, want)
		}
	}
}

// TestWhatToDoComesFirst holds the order in which somebody reads who was just
// woken: all problems, then of each what is wrong, what to do, what came of it.
func TestWhatToDoComesFirst(t *testing.T) {
	var b bytes.Buffer
	r := reporttest.Sample()
	if err := Write(&b, r); err != nil {
		t.Fatal(err)
	}
	page := b.String()
	for i := range r.Problems {
		if id := fmt.Sprintf("problem-%d", i+1); strings.Count(page, `href="#`+id+`"`) != 1 || strings.Count(page, `id="`+id+`"`) != 1 {
			t.Errorf("no one link leads to %s", id)
		}
	}
	at := 0
	for _, want := range []string{"<dt>Fix</dt>", `<nav`, `id="problem-1"`, "Cause and effects", "Details of ", `id="problem-2"`, "Pending pods", "Vitals"} {
		i := strings.Index(page[at:], want)
		if i < 0 {
			t.Fatalf("%q is not there, or too early", want)
		}
		at += i
	}
	if n := strings.Count(page, "ionice -c2"); n != 1 {
		t.Errorf("the first problem's repair is there %d times, want once", n)
	}
}

// TestWhatIsOfNoMember stays out of the columns.
func TestWhatIsOfNoMember(t *testing.T) {
	vs := []vitals.Vital{{Target: reporttest.Target("etcd"), Name: "leader", Text: "cp-1"}}
	for _, m := range []string{"etcd/cp-1", "etcd/cp-2"} {
		vs = append(vs, vitals.Vital{Target: reporttest.Target(m), Name: "pending", Value: 1})
	}
	got := tableOf(&report.Report{}, "etcd", vs, nil)
	if want := []string{"cp-1", "cp-2"}; !slices.Equal(got.Targets, want) {
		t.Errorf("columns are %q, want %q", got.Targets, want)
	}
	if len(got.Overall) != 1 || len(got.Rows) != 1 || len(got.Rows[0].Cells) != 2 {
		t.Errorf("got %+v, want one cell for the leader and two for what is pending", got.Rows)
	}
}
