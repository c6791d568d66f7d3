package etcdview

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// A Fsync is how fast a disk makes small writes last, and whether that is fast
// enough for etcd.
type Fsync struct {
	SchemaVersion string        `json:"schemaVersion"`
	At            time.Time     `json:"at"`
	Dir           string        `json:"dir"`
	Status        checks.Status `json:"status"`
	Summary       string        `json:"summary"`
	Limit         float64       `json:"limit"` // seconds, for the p99
	Source        string        `json:"source"`
	Syncs         int           `json:"syncs"`
	Planned       int           `json:"planned"`
	Bytes         int64         `json:"bytesWritten"`
	Seconds       float64       `json:"seconds"`
	PerSecond     float64       `json:"syncsPerSecond"`
	Took          *Times        `json:"took"` // null if nothing was timed
	Histogram     []FsyncBucket `json:"histogram"`
	Stopped       string        `json:"stopped,omitempty"` // why it ended early
}

// A FsyncBucket counts the syncs that took longer than the bucket before it has,
// and at most as long as its own.
type FsyncBucket struct {
	UpTo  *float64 `json:"upTo"` // seconds; null: without end
	Count int      `json:"count"`
}

// fsyncLimit is what 99 of 100 syncs are to stay under.
const (
	fsyncLimit  = 10 * time.Millisecond
	fsyncSource = "etcd's hardware guide: a 99th percentile of fdatasync under 10ms"
	// fsyncFew syncs have no 99th percentile.
	fsyncFew = 100
)

var fsyncEdges = []time.Duration{100 * time.Microsecond, 200 * time.Microsecond, 500 * time.Microsecond, time.Millisecond, 2 * time.Millisecond, 5 * time.Millisecond,
	fsyncLimit, 20 * time.Millisecond, 50 * time.Millisecond, 100 * time.Millisecond, 200 * time.Millisecond, 500 * time.Millisecond, time.Second}

// NewFsync judges the syncs of a test. One that ended before its time, stopped
// says why, is judged only by what is certain all the same.
func NewFsync(at time.Time, dir string, took []time.Duration, size, planned int, elapsed time.Duration, stopped string, enough bool) *Fsync {
	d := &Fsync{SchemaVersion: SchemaVersion, At: at.UTC(), Dir: dir, Limit: fsyncLimit.Seconds(), Source: fsyncSource, Syncs: len(took), Planned: planned,
		Bytes: int64(len(took)) * int64(size), Seconds: elapsed.Seconds(), Took: times(took), Histogram: []FsyncBucket{}, Stopped: stopped}
	if elapsed > 0 {
		d.PerSecond = math.Round(float64(len(took))/elapsed.Seconds()*10) / 10
	}
	counts := make([]int, len(fsyncEdges)+1)
	over := 0
	for _, x := range took {
		i, _ := slices.BinarySearch(fsyncEdges, x)
		counts[i]++
		if x > fsyncLimit {
			over++
		}
	}
	for i, n := range counts {
		b := FsyncBucket{Count: n}
		if i < len(fsyncEdges) {
			b.UpTo = ptr(fsyncEdges[i].Seconds())
		}
		d.Histogram = append(d.Histogram, b)
	}
	n := float64(len(took))
	switch {
	case metrics.Exceeds(n, float64(over), .01):
		d.Status = checks.Warning
		d.Summary = fmt.Sprintf("too slow for etcd: fsync p99 is %s (recommended < %s)", checks.Seconds(d.Took.P99), checks.Seconds(d.Limit))
	case len(took) < fsyncFew:
		d.Status = checks.Unknown
		d.Summary = fmt.Sprintf("%s are too few to estimate p99", checks.Count(len(took), "sync"))
	case stopped != "" && !enough && len(took) < planned/2: // a cache may have taken them
		d.Status = checks.Unknown
		d.Summary = fmt.Sprintf("%d of %d syncs are too few to rate the disk; their p99 is %s", len(took), planned, checks.Seconds(d.Took.P99))
	case d.Took.P99 > d.Limit:
		d.Status = checks.Warning
		d.Summary = fmt.Sprintf("barely too slow for etcd: fsync p99 is %s (recommended < %s)", checks.Seconds(d.Took.P99), checks.Seconds(d.Limit))
	default:
		d.Status = checks.OK
		d.Summary = fmt.Sprintf("fast enough for etcd: fsync p99 is %s (recommended < %s)", checks.Seconds(d.Took.P99), checks.Seconds(d.Limit))
	}
	return d
}

// fsyncBar is how many columns the largest bucket takes.
const fsyncBar = 40

// Draw adds the document to a screen.
func (d *Fsync) Draw(s *layout.Screen, _ bool) {
	part.Headline(s, d.Status, layout.Capitalize(d.Summary))
	s.Gap()
	if d.Took != nil {
		s.Row("Test", fmt.Sprintf("%s of %d bytes to %s took %s (%.0f/s).",
			checks.Count(d.Syncs, "write"), d.Bytes/int64(d.Syncs), d.Dir, checks.Seconds(d.Seconds), d.PerSecond))
	}
	if d.Stopped != "" {
		s.Row("Stopped", fmt.Sprintf("The test ended before all %d writes (%s).", d.Planned, d.Stopped))
	}
	if d.Took != nil {
		addTable(s, latencyTable("fsync", d.Took), false)
		addTable(s, d.histogramTable(), false)
	}
}

func (d *Fsync) histogramTable() layout.Table {
	first, last, most := len(d.Histogram), 0, 1
	for i, x := range d.Histogram {
		if x.Count > 0 {
			first, last, most = min(first, i), i, max(most, x.Count)
		}
	}
	t := layout.Table{Title: "duration", Headings: []string{"fsyncs"}, Right: []int{1}}
	for i, x := range d.Histogram {
		if i < first || i > last {
			continue
		}
		name := "longer"
		if x.UpTo != nil {
			name = "up to " + checks.Seconds(*x.UpTo)
		}
		var remark layout.Cell
		if isSlow := x.UpTo == nil || *x.UpTo > d.Limit; isSlow && x.Count > 0 {
			remark = layout.Cell{Text: "slow", Tone: layout.Warning}
		}
		t.Rows = append(t.Rows, append(layout.Cells(name, fmt.Sprint(x.Count), layout.Bar(float64(x.Count)/float64(most), fsyncBar)), remark))
	}
	return t
}
