package collectors

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/redact"
)

// maxBody bounds a reply that is kept whole. The largest that ktriage asks for
// is a health endpoint's, some kilobytes.
const maxBody = 16 << 20

// maxTally is maxBody for ktriage's own tally of logs, which grows with their number.
const maxTally = 1 << 30

// PageLimit is how many objects a page is asked to hold: what kubectl and
// client-go's pager use. A list that goes on is a long one: LaterLimit is for its
// other pages. Of 150,000 pods those are 75 in place of 300, each of some 10 MB at
// the server, and none at ktriage, which reads object by object.
const (
	PageLimit  = 500
	LaterLimit = 2000
)

// maxPages ends a list whose server hands out tokens for ever.
const maxPages = 100_000

// An exchange is one request, the tasks that share it, and its answer.
type exchange struct {
	req    Request
	users  []*user
	after  *exchange // is carried out first; may be nil
	begun  bool
	done   chan struct{} // closed when the answer is there
	answer Answered

	// listed holds the objects of a list that fits in one page, for facts that become ready later.
	listed []objects.Object
	isKept bool
}

// answered reports whether the answer is there.
func (e *exchange) answered() bool {
	select {
	case <-e.done:
		return true
	default:
		return false
	}
}

// A user is one task's place for an answer.
type user struct {
	fact  *pending
	task  *task
	index int
	gap   *Gap // why this task could not use the answer
}

// add gives an object of a list to the task. A panic is the task's own gap:
// others that share the list go on.
func (u *user) add(o objects.Object) {
	if u.gap != nil {
		return
	}
	defer func() {
		if r := recover(); r != nil {
			u.gap = Gapf(Bug, "%s/%s: %v", o.GetNamespace(), o.GetName(), r)
		}
	}()
	u.task.add(u.index, o)
}

// take gives the task its answer.
func (u *user) take(a Answered) {
	if u.gap != nil {
		a = Answered{Gap: u.gap}
	}
	u.task.answers[u.index] = a
}

// answer carries out one exchange. A panic of the source or of a reader is a gap.
func (c *Collection) answer(ctx context.Context, e *exchange) {
	defer func() {
		if r := recover(); r != nil {
			e.answer = Answered{Gap: Gapf(Bug, "%s: %v", e.req.Key(), r)}
		}
		e.answer.Gap = redact.Fields(e.answer.Gap.inWords())
	}()
	before := e.after
	e.after = nil
	if before != nil {
		<-before.done
	}
	if e.req.Verb == List && before != nil && before.isKept {
		e.answer, e.listed, e.isKept = before.answer, before.listed, true
		for _, o := range e.listed {
			c.fold(e, o)
		}
		return
	}
	if e.req.Verb == List {
		e.answer = c.list(ctx, e)
		return
	}
	reply, err := c.src.Fetch(ctx, e.req)
	if err != nil {
		e.answer = c.failure(e.req, Answered{Gap: AsGap(err, Unreachable)})
		return
	}
	defer reply.Body.Close()
	a := Answered{Reply: *reply}
	a.Reply.Body = nil
	var kept []byte
	switch e.req.Verb {
	case Scrape:
		set, err := metrics.Parse(reply.Body, e.req.Want)
		if err != nil {
			a.Gap = c.broken(ctx, err, reply, "metrics")
			break
		}
		a.Metrics = set.WithOwn(reply.Own)
		if c.o.Recorder != nil {
			var b bytes.Buffer
			set.WriteTo(&b)
			kept = b.Bytes()
		}
	default:
		limit := maxBody
		if strings.HasPrefix(e.req.URL, "log:") {
			limit = maxTally
		}
		b, err := io.ReadAll(io.LimitReader(reply.Body, int64(limit)+1))
		switch {
		case err != nil:
			a.Gap = c.broken(ctx, err, reply, "reply")
		case len(b) > limit:
			a.Gap = Gapf(Malformed, "%s: the reply is over %d bytes", reply.From, limit)
		default:
			a.Body, kept = withMessagesMasked(e.req, b), b
		}
	}
	if a.Gap != nil {
		e.answer = c.failure(e.req, a)
		return
	}
	c.record(e.req, 0, &a.Reply, kept, nil)
	e.answer = a
}

// withMessagesMasked masks the free text of a reply in JSON. The readers of logs mask the few lines that they keep.
func withMessagesMasked(r Request, body []byte) []byte {
	path, _, _ := strings.Cut(r.URL, "?")
	if r.Verb == Greet || strings.HasSuffix(path, "/log") || strings.Contains(path, "/configmaps") || !json.Valid(body) {
		return body
	}
	return redact.MessagesOfJSON(body)
}

// previousLooks are the exchanges of a window that is being extended.
type previousLooks struct {
	exchanges map[string]*exchange
	isUsed    atomic.Bool // one of them stands in for a late scrape
}

// failure records and returns an answer with a gap. If a longer window's scrape came too late, it returns
// that of the shorter window instead, which the recording has already. Waiting longer must not lose the rates.
func (c *Collection) failure(r Request, failed Answered) Answered {
	isLate := failed.Gap.Reason == Timeout || failed.Gap.Reason == Canceled
	if isLate && isCompared(r) && c.previous != nil {
		if previous := c.previous.exchanges[r.Key()]; previous != nil && previous.answer.Gap == nil {
			c.previous.isUsed.Store(true)
			return previous.answer
		}
	}
	c.record(r, 0, nil, nil, failed.Gap)
	return failed
}

// broken says why a body could not be read. A body that ends because the run
// does is not malformed.
func (c *Collection) broken(ctx context.Context, err error, reply *Reply, what string) *Gap {
	g := AsGap(err, Malformed)
	if ctx.Err() != nil {
		g = AsGap(ctx.Err(), Canceled)
	}
	return g.At(reply.From).Prefix(fmt.Sprintf("read %s of %s: ", what, reply.From))
}

// list reads all pages of a list and gives each object to every fold.
func (c *Collection) list(ctx context.Context, e *exchange) Answered {
	var n int
	fail := func(g *Gap) Answered {
		c.record(e.req, n, nil, nil, g)
		e.listed = nil
		return Answered{Gap: g}
	}
	_, path, _ := bytes.Cut([]byte(e.req.URL), []byte(":"))
	kind, ok := objects.ForPath(string(path))
	if !ok {
		return fail(Gapf(Bug, "%s: no kind of objects is known for this path", e.req.URL))
	}
	var first Answered
	req := e.req
	for ; ; n++ {
		if n == maxPages {
			return fail(Gapf(Malformed, "%s: the list does not end after %d pages", e.req.URL, maxPages))
		}
		reply, err := c.src.Fetch(ctx, req)
		if err != nil {
			g := AsGap(err, Unreachable)
			if n > 0 {
				g = g.Prefix(fmt.Sprintf("page %d: ", n+1))
			}
			return fail(g)
		}
		page, err := c.page(e, n, kind, reply)
		if err != nil {
			return fail(c.broken(ctx, err, reply, "list"))
		}
		if n == 0 {
			first = Answered{Reply: *reply}
			first.Reply.Body = nil
		}
		if e.isKept = n == 0 && page.Continue == "" && len(e.listed) <= PageLimit; !e.isKept {
			e.listed = nil
		}
		if page.Continue == "" {
			return first
		}
		req.Page = page.Continue
	}
}

// An ObjectFilter is a Recorder that keeps only part of each listed object.
type ObjectFilter interface {
	// Filter returns what to record of o. It must not modify o.
	Filter(o objects.Object) objects.Object
}

func (c *Collection) page(e *exchange, n int, kind objects.Kind, reply *Reply) (objects.Page, error) {
	defer reply.Body.Close()
	keep := func(o objects.Object) objects.Object { return o }
	if f, ok := c.o.Recorder.(ObjectFilter); ok {
		keep = f.Filter
	}
	var enc *objects.Encoder
	if c.o.Recorder != nil {
		enc = objects.NewEncoder(kind)
	}
	page, err := objects.Decode(kind, reply.Media, reply.Body, func(o objects.Object) error {
		if isCanary(o) {
			return nil
		}
		if enc != nil {
			if err := enc.Add(keep(o)); err != nil {
				return err
			}
		}
		o = redact.Messages(o)                    // before a fact shortens or parses them
		if n == 0 && len(e.listed) <= PageLimit { // a server may ignore the limit
			e.listed = append(e.listed, o)
		}
		c.fold(e, o)
		return nil
	})
	if err != nil {
		return page, err
	}
	if enc != nil {
		r := *reply
		r.Body, r.Media = nil, objects.JSON
		next := ""
		if page.Continue != "" {
			next = strconv.Itoa(n + 1) // the server's own token means nothing to a recording
		}
		c.record(e.req, n, &r, enc.Bytes(next), nil)
	}
	return page, nil
}

// fold gives an object to every task that shares its list.
func (c *Collection) fold(e *exchange, o objects.Object) {
	c.folding.RLock()
	defer c.folding.RUnlock()
	for _, u := range e.users {
		u.add(o)
	}
}

func (c *Collection) record(req Request, page int, reply *Reply, body []byte, gap *Gap) {
	if c.o.Recorder == nil {
		return
	}
	if reply != nil {
		r := *reply
		r.Body = nil
		reply = &r
	}
	c.o.Recorder.Record(req, page, reply, body, gap)
}
