package audit

import (
	"cmp"
	"path"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// A Summary is what the checks know of all audit logs together.
type Summary struct {
	Requests int64     `json:"requests"`
	Lists    int64     `json:"lists"` // with a duration
	Writes   int64     `json:"writes"`
	From     time.Time `json:"from"`
	To       time.Time `json:"to"`
	ReadAt   time.Time `json:"readAt,omitzero"` // see Tally.ReadAt

	File   string `json:"file,omitempty"`   // if it was found on the node
	Unread string `json:"unread,omitempty"` // why events of File are missing

	Throttling      []Throttling `json:"throttling,omitempty"`
	ExpensiveLists  []Burst      `json:"expensiveLists,omitempty"`
	ObjectWrites    []Burst      `json:"objectWrites,omitempty"`
	ResourceWrites  []Burst      `json:"resourceWrites,omitempty"`
	Unauthenticated []Burst      `json:"unauthenticated,omitempty"`
	Forbidden       []Burst      `json:"forbidden,omitempty"`
	Deprecated      []Burst      `json:"deprecated,omitempty"` // undated, over the whole log

	Clients []activity.Activity `json:"clients,omitempty"` // when each sent a burst of requests
}

// End is how far the log is known to go on.
func (s Summary) End() time.Time { return chrono.Later(s.To, s.ReadAt) }

// Throttling is a minute with 429s. Who is rejected need not be who fills the server.
type Throttling struct {
	All      Burst   `json:"all"`
	Rejected Burst   `json:"rejected"` // the client with the most 429s
	Busiest  Burst   `json:"busiest"`  // the client with the most server time
	Seconds  float64 `json:"seconds"`  // server time of all clients
}

// A Tally counts events. The zero value is ready to use.
type Tally struct {
	Since, Until time.Time // either may be zero
	ReadAt       time.Time // when a log that is still being written was read; zero for a copy

	seen                                   seen
	sum                                    Summary
	rejected, allRejected, load, allLoad   table
	lists, objects, resources, held        table
	unauthenticated, forbidden, deprecated table
	briefLists                             table // expensive, unless they spent that time in a queue

	sent   table   // by client and minute
	unsent float64 // the most that a minute which is missing from it may have had
}

// Audit events have no response size, so duration stands in for it.
const (
	slowList  = 1.0 // seconds
	largeList = 0.1 // seconds, for a whole collection
)

const (
	noticeableWait = 50 * time.Millisecond
	// The API server records the queue wait only of requests that take longer (apiserver pkg/endpoints/filters/audit.go).
	annotatedFrom = 500 * time.Millisecond
)

// Add counts the final event of a request, and ignores others. It reports whether it has had that event before.
func (t *Tally) Add(e *Event) (isRepeated bool) {
	if !e.Final() || e.At.IsZero() || e.At.Before(t.Since) || !t.Until.IsZero() && e.At.After(t.Until) {
		return false
	}
	if t.seen.repeats(e) {
		return true
	}
	t.count(e)
	return false
}

func (t *Tally) count(e *Event) {
	t.sum.Requests++
	t.sum.From, t.sum.To = chrono.EarlierKnown(t.sum.From, e.At), chrono.Later(t.sum.To, e.At)
	client, minute, resource, seconds := e.client(), e.At.Unix()/60, e.resource(), e.seconds()
	action := key{client, e.Verb + " " + resource, minute}
	t.countSent(e, key{client: client, minute: minute})
	if seconds > 0 {
		t.load.add(action, seconds)
		t.allLoad.add(key{minute: minute}, seconds)
	}
	if e.Queued >= noticeableWait && e.Code != 429 {
		t.held.add(key{client: client, minute: minute}, 1)
	}
	if e.Deprecated && !client.BuiltIn() { // the garbage collector watches every resource
		api := path.Join(e.Group, e.Version) + " " + e.Resource
		if e.RemovedIn != "" {
			api += " (removed in " + e.RemovedIn + ")"
		}
		t.deprecated.add(key{client: client, subject: api}, 1)
	}
	switch {
	case e.Code == 429:
		// A PodDisruptionBudget and a starting watch cache also answer 429.
		if e.Subresource != "eviction" && !strings.Contains(e.Message, "initializing") {
			t.rejected.add(key{client: client, minute: minute}, 1)
			t.allRejected.add(key{minute: minute}, 1)
		}
	case e.Resource == "": // load balancers probe without credentials
	case e.Code == 401:
		t.unauthenticated.add(key{client: client, minute: minute}, 1)
	case e.Code == 403 && !e.Authorized: // not admission, such as a quota
		t.forbidden.add(action, 1)
	case e.Verb == "list" && !e.Received.IsZero() && e.Code < 300:
		t.sum.Lists++
		switch {
		case seconds < slowList && (seconds < largeList || !e.unbounded()):
		case e.At.Sub(e.Received) <= annotatedFrom && e.Queued == 0:
			t.briefLists.add(key{client, resource, minute}, seconds)
		default:
			t.lists.add(key{client, resource, minute}, seconds)
		}
	case e.Code < 300 && e.stores():
		t.sum.Writes++
		t.resources.add(key{client, resource, minute}, 1)
		if e.Name != "" {
			t.objects.add(key{client, resource + " " + strings.TrimPrefix(e.Namespace+"/"+e.Name, "/"), minute}, 1)
		}
	}
}

// Summary returns nil if no request was counted.
func (t *Tally) Summary() *Summary {
	s := t.sum
	if s.Requests == 0 {
		return nil
	}
	s.ReadAt, s.Clients = t.ReadAt, t.clientBursts(activity.Run{From: s.From, To: s.To})
	recent := s.End().Add(-time.Minute)
	for _, b := range t.allRejected.bursts(recent) {
		s.Throttling = append(s.Throttling,
			Throttling{b, t.rejected.top(b.Peak), t.withHeld(t.load.top(b.Peak)), t.allLoad.top(b.Peak).Weight})
	}
	s.ExpensiveLists, s.Deprecated = t.expensiveLists().bursts(recent), t.deprecated.bursts(time.Time{})
	s.ObjectWrites, s.ResourceWrites = t.objects.bursts(recent), t.resources.bursts(recent)
	s.Unauthenticated, s.Forbidden = t.unauthenticated.bursts(recent), t.forbidden.bursts(recent)
	for i, b := range s.ExpensiveLists {
		s.ExpensiveLists[i] = t.withHeld(b)
	}
	return &s
}

// expensiveLists adds the brief LISTs whose time was work. In a minute in which requests were queued it
// may have been a wait, so they count only if the client's LISTs of that resource are otherwise seen to be expensive.
func (t *Tally) expensiveLists() table {
	queued, proven := map[int64]bool{}, map[key]bool{}
	for k := range t.held {
		queued[k.minute] = true
	}
	all := table{}
	for k, c := range t.lists {
		all[k], proven[key{k.client, k.subject, 0}] = &cell{c.requests, c.weight}, true
	}
	for k := range t.briefLists {
		if !queued[k.minute] {
			proven[key{k.client, k.subject, 0}] = true
		}
	}
	for k, c := range t.briefLists {
		if proven[key{k.client, k.subject, 0}] {
			sum := cmp.Or(all[k], new(cell))
			sum.requests, sum.weight, all[k] = sum.requests+c.requests, sum.weight+c.weight, sum
		}
	}
	return all
}

func (t *Tally) withHeld(b Burst) Burst {
	for _, counts := range []table{t.held, t.rejected} {
		if c := counts[key{client: b.Client, minute: b.Peak.Unix() / 60}]; c != nil {
			b.Held += c.requests
		}
	}
	return b
}
