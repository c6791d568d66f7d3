package logsort

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

func TestWhichLogsAreNewestFirst(t *testing.T) {
	for _, tt := range []struct {
		name    string
		seconds []float64
		want    bool
	}{
		{"in order", []float64{1, 2, 3}, false},
		{"reversed", []float64{3, 2, 2, 1}, true},
		{"whole seconds beside exact times", []float64{3, 3.5, 2.5, 2, 1.5}, true},
		{"a later excerpt before an earlier one", []float64{8, 9, 1, 2}, false},
		{"each within a second", []float64{9, 9, 1, 1}, false},
		{"writers that overtake each other", []float64{2.2, 2.1, 3.2, 3.1, 4}, false},
		{"those in a short reversed log", []float64{60, 58, 59, 57, 55, 56, 30, 1}, true},
		{"those in two excerpts", []float64{8.2, 8.1, 9.1, 1.2, 1.1, 2.1}, false},
		{"three excerpts", []float64{20, 21, 10, 11, 1, 2}, false},
	} {
		var entries []entry
		for _, s := range tt.seconds {
			entries = append(entries, entry{key: key{at: int64(s * 1e6)}})
		}
		if got := isNewestFirst(entries); got != tt.want {
			t.Errorf("%s: got %t", tt.name, got)
		}
	}
}

func TestOrder(t *testing.T) {
	// Each line ends with its place in the result.
	for name, text := range map[string]string{
		"a stack trace stays with its line": `I0304 10:05:00.1 1 a.go:1] 3
I0304 10:06:00.1 1 a.go:1] 4
F0304 10:00:00.1 1 a.go:1] 1
goroutine 2`,
		"pieces that meet within a second": `Mar 04 10:05:00 a b[1]: 3
Mar 04 10:09:00 a b[1]: 4
Mar 04 10:00:00 a b[1]: 1
Mar 04 10:05:00 a b[1]: 2`,
		"whole seconds after an exact time": `Mar 04 10:00:00 a kubelet[1]: F0304 10:00:00.700000 1 a.go:1] 1
Mar 04 10:00:00 a systemd[1]: 2`,
		"local times beside times with a zone": `time="2026-03-04T18:07:00+08:00" level=info msg=3
I0304 18:07:01.1 1 a.go:1] 4
I0304 18:00:00.1 1 a.go:1] 1
time="2026-03-04T18:01:00+08:00" level=info msg=2`,
		"an unknown zone moves nothing": `I0304 18:00:00.1 1 a.go:1] 1
I0304 18:01:00.1 1 a.go:1] 2
time="2026-03-04T18:07:00+08:00" level=fatal msg=3`,
		"a line relayed from another zone": `I0304 18:00:00.1 1 a.go:1] 1
E0304 10:00:01.1 1 a.go:1] 2
I0304 18:00:02.1 1 a.go:1] 3`,
		"the logs of two hosts are not interleaved": `Mar 04 10:02:00 b c[1]: 3
Mar 04 10:30:00 b c[1]: 4
Mar 04 10:00:00 a c[1]: 1
Mar 04 10:05:00 a c[1]: 2`,
	} {
		got, lines := "", strings.Split(text, "\n")
		s := Sorter{Emit: func(l logline.Line) { got += l.Text[len(l.Text)-1:] }}
		for _, line := range lines {
			s.Add(new(logline.Parse(line)))
		}
		if s.Flush(); got != "1234"[:len(lines)] {
			t.Errorf("%s: got the order %s", name, got)
		}
	}
}

// numberedLog returns a log that passes a New Year, with its lines numbered from 0.
func numberedLog(n int) (lines []logline.Line) {
	for i := range n {
		at := time.Date(2025, 12, 31, 23, 50, 0, 1000, time.UTC).Add(time.Duration(i) * 700 * time.Millisecond)
		l := logline.Parse(fmt.Sprintf("%s cp-1 kubelet[7]: E%s 7 a.go:1] line %d", at.Format(time.Stamp), at.Format("0102 15:04:05.000000"), i))
		l.Number = i
		lines = append(lines, l)
	}
	return lines
}

func TestPiecesInAnyOrderAcrossBatches(t *testing.T) {
	want := numberedLog(2000)
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 0))
		pieces := slices.Collect(slices.Chunk(slices.Clone(want), 1<<r.IntN(12)))
		r.Shuffle(len(pieces), func(i, j int) { pieces[i], pieces[j] = pieces[j], pieces[i] })
		var got []logline.Line
		s := Sorter{batchSize: 4 << 10, Emit: func(l logline.Line) { got = append(got, l) }}
		for _, piece := range pieces {
			if r.IntN(3) == 0 {
				slices.Reverse(piece)
			}
			for _, l := range piece {
				s.Add(&l)
			}
		}
		if s.Flush(); !slices.Equal(got, want) || s.Late > 0 {
			t.Errorf("seed %d: %d pieces do not give the original lines; %d are late", seed, len(pieces), s.Late)
		}
	}
}

func TestBeyondTheLimitsTheNewestLinesStillComeLast(t *testing.T) {
	log := numberedLog(6000)
	for _, older := range []int{0, 1000} {
		var got []logline.Line
		s := Sorter{batchSize: 1 << 10, Emit: func(l logline.Line) { got = append(got, l) }}
		for i, l := range slices.Concat(log[older:], log[:older]) {
			if s.Add(&l); i-len(got) > 2500 {
				t.Fatalf("%d lines are held", i-len(got))
			}
		}
		if s.Flush(); len(got) != len(log) || !slices.Equal(got[5000:], log[5000:]) || s.Late != older {
			t.Errorf("with %d older lines at the end: got %d lines, %d late, or the newest out of order", older, len(got), s.Late)
		}
	}
}
