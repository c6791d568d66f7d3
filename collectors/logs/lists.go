package logs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	maxResources = 64 // of one hit
	maxName      = 120
)

// Lists sums the logged LIST requests for one resource.
type Lists struct {
	Resource string `json:"resource"`
	Client   string `json:"client,omitempty"` // of the slowest one that names it
	Requests int    `json:"requests"`
	Stalled  int    `json:"stalled,omitempty"` // those that mostly waited for raft
	Bytes    int64  `json:"bytes,omitempty"`

	MostBytes   int64   `json:"maxBytes,omitempty"`
	MostObjects int64   `json:"maxObjects,omitempty"`
	MostSeconds float64 `json:"maxSeconds,omitempty"`
}

func (s *Lists) add(o Lists) {
	if s.Client == "" || o.Client != "" && o.MostSeconds > s.MostSeconds {
		s.Client = o.Client
	}
	s.Requests, s.Stalled, s.Bytes = s.Requests+o.Requests, s.Stalled+o.Stalled, s.Bytes+o.Bytes
	s.MostBytes, s.MostObjects, s.MostSeconds = max(s.MostBytes, o.MostBytes), max(s.MostObjects, o.MostObjects), max(s.MostSeconds, o.MostSeconds)
}

// SumLists adds up by resource, the heaviest first.
func SumLists(parts ...[]Lists) (out []Lists) {
	for _, s := range slices.Concat(parts...) {
		if i := indexOf(out, s.Resource); i >= 0 {
			out[i].add(s)
		} else {
			out = append(out, s)
		}
	}
	const objectSize = 1 << 10 // where no line gives the bytes
	weight := func(s Lists) int64 { return cmp.Or(s.Bytes, int64(s.Requests)*max(1, s.MostObjects*objectSize)) }
	slices.SortStableFunc(out, func(a, b Lists) int { return cmp.Compare(weight(b), weight(a)) })
	return out
}

func indexOf(all []Lists, resource string) int {
	return slices.IndexFunc(all, func(s Lists) bool { return s.Resource == resource })
}

// The entries of large lists.
const largeRange, largeList = string(interpret.LargeEtcdRange), string(interpret.LargeAPIList)

// Large reports whether the hit counts large lists.
func (h Hit) Large() bool { return h.Entry == largeRange || h.Entry == largeList }

// LargeLists returns the large lists that etcd and the API servers logged. A request can be in both.
func (t Tally) LargeLists() (etcd, api []Lists) {
	for _, l := range t.Logs {
		for _, h := range l.Hits {
			switch h.Entry {
			case largeRange:
				etcd = SumLists(etcd, h.Lists)
			case largeList:
				api = SumLists(api, h.Lists)
			}
		}
	}
	return etcd, api
}

// byForm sums each form of line apart. The largest sum counts no request twice.
type byForm [interpret.Forms]struct {
	requests int
	bytes    int64
}

// addList counts a request, and reports whether no line of another form has done so.
func (h *tracked) addList(q interpret.List, took time.Duration) bool {
	i := indexOf(h.Lists, q.Resource)
	if i < 0 {
		name := strings.Clone(interpret.Shorten(redact.Text(q.Resource), maxName))
		if i = indexOf(h.Lists, name); i < 0 {
			if i = len(h.Lists); i == maxResources {
				return true
			}
			h.Lists, h.forms = append(h.Lists, Lists{Resource: name}), append(h.forms, byForm{})
		}
	}
	sum, form := &h.Lists[i], &h.forms[i][q.Form]
	form.requests, form.bytes = form.requests+1, form.bytes+q.Bytes
	more := Lists{
		Requests: max(0, form.requests-sum.Requests), Bytes: max(0, form.bytes-sum.Bytes),
		MostBytes: q.Bytes, MostObjects: q.Objects, MostSeconds: took.Seconds(),
	}
	if q.Client != "" && (sum.Client == "" || more.MostSeconds > sum.MostSeconds) {
		more.Client = strings.Clone(interpret.Shorten(redact.Text(q.Client), maxName))
	}
	if 2*q.Waited > took {
		more.Stalled = 1
	}
	sum.add(more)
	return more.Requests > 0
}

// An openTrace is the API server's trace of a list, whose size is in one of the next lines.
type openTrace struct {
	id   string
	by   interpret.Emitter
	head logline.Line
	list interpret.List
}

// noteLargeList records a slow request whose size can account for its duration.
func (r *Reader) noteLargeList(by interpret.Emitter, l *logline.Line) {
	record := func(entry string, by interpret.Emitter, l logline.Line, q interpret.List) {
		if q.Took = cmp.Or(q.Took, interpret.Duration(l.Text)); q.Took >= Delay {
			r.recordList([]interpret.Match{{Entry: interpret.Lookup(entry)}}, by, &l, &q)
		}
	}
	if by != "" && !by.Includes(interpret.Etcd) && by != interpret.APIServer {
		return
	}
	if q, ok := interpret.LargeRange(l.Text); ok {
		record(largeRange, by, *l, q)
		return
	}
	t := &r.fields.trace
	id, rest := interpret.Trace(l.Text)
	if id != "" && strings.Contains(rest, "total time: ") {
		if q, ok := interpret.ListOf(l.Text); ok {
			// The handler's trace follows that of the serializer, which alone has the bytes.
			if t.list.Form == interpret.APISerialize && q.Form == interpret.APIHandler && q.Resource == t.list.Resource {
				q.Bytes = t.list.Bytes
			}
			*t = openTrace{id, by, *l, q}
		}
	}
	if id != "" && id == t.id {
		if t.list.AddSteps(rest) && t.list.Large() {
			if !r.dated.IsZero() && yearless(t.head.At) != yearless(r.dated) {
				t.head.At = r.dated // the log has told its year since
			}
			record(largeList, t.by, t.head, t.list)
			t.id = ""
		}
	}
}
