package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/rights"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// requestDumpEvery is the mean time between dumps of APF's requests, if the QPS limit allows it.
const requestDumpEvery = 50 * time.Millisecond

// sample answers the verbs of package sample.
func (s *Source) sample(ctx context.Context, a attempt, u *url.URL) (*collectors.Reply, *collectors.Gap) {
	span := a.After
	a.After = 0 // the run's window is over, and must not limit the wait for a slot
	var tally any
	var err error
	switch a.Verb {
	case sample.Watch:
		tally, err = s.watch(ctx, a, *u, span)
	case sample.Census:
		var families sample.Families
		var more bool
		more, err = s.listMetadata(ctx, a, *u, families.Add)
		tally = sample.Stock{Families: families.Largest(), Truncated: more}
	case sample.Names:
		var refs []sample.Ref
		_, err = s.listMetadata(ctx, a, *u, func(m sample.Metadata) { refs = append(refs, m.Ref) })
		tally = refs
	case sample.Size:
		tally, err = s.objectSize(ctx, a, u)
	case sample.Diff:
		tally, err = s.diff(ctx, a, *u)
	case sample.PollRequests:
		requests := new(sample.Requests)
		tally, err = requests, s.poll(ctx, a, span, requestDumpEvery, requests.Add)
	case sample.PollQueues:
		queues := new(sample.Queues)
		tally, err = queues, s.poll(ctx, a, span, time.Second/sample.QueueDumpsPerSecond, queues.Add)
	}
	if err != nil {
		return nil, collectors.AsGap(err, collectors.Malformed)
	}
	return asJSON(a.way, tally)
}

// resourceOf names the resource of an API path.
func resourceOf(u *url.URL) string {
	r := rights.Of(collectors.Request{Verb: collectors.Get, URL: "kube:" + u.EscapedPath()})
	if len(r) == 0 {
		return ""
	}
	return rights.WithGroup(r[0].Resource, r[0].Group)
}

// askMetadata requests a collection as the given meta.k8s.io kind, with no
// fallback to whole objects. Secrets come as a table of names instead, because
// kubectl apply copies their data into an annotation.
func (s *Source) askMetadata(ctx context.Context, a attempt, u url.URL, q url.Values, kind string) (*collectors.Reply, error) {
	if resourceOf(&u) == "secrets" {
		kind = "Table"
		q.Set("includeObject", "None")
	}
	u.RawQuery, a.accept = q.Encode(), "application/json;as="+kind+";g=meta.k8s.io;v=v1"
	reply, gap := s.askKube(ctx, a, &u)
	if gap == nil {
		return reply, nil
	}
	if name := resourceOf(&u); gap.Reason == collectors.Forbidden && name == "secrets" {
		gap.Remedy = "run as an administrator: RBAC cannot grant the names of Secrets without their data"
	} else if gap.Reason == collectors.Forbidden && a.Verb == sample.Watch {
		gap.Right = "watch " + name
		gap.Remedy = fmt.Sprintf("grant list and watch on %s: kubectl create clusterrole ktriage-watch-%s "+
			"--verb=list,watch --resource=%[1]s", name, slug(name))
	}
	return nil, gap
}

// metadataPage reads one page and subtracts its size from budget.
func (s *Source) metadataPage(ctx context.Context, a attempt, u url.URL, q url.Values, budget *io.LimitedReader,
) (sample.Metadata, []sample.Metadata, error) {
	reply, err := s.askMetadata(ctx, a, u, q, "PartialObjectMetadataList")
	if err != nil {
		return sample.Metadata{}, nil, err
	}
	defer reply.Body.Close()
	budget.R = reply.Body
	return sample.ReadPage(budget)
}

// listMetadata reports whether it left objects unread.
func (s *Source) listMetadata(ctx context.Context, a attempt, u url.URL, add func(sample.Metadata)) (bool, error) {
	q, budget := u.Query(), &io.LimitedReader{N: sample.MaxBytes}
	for page := range sample.MaxPages {
		list, objects, err := s.metadataPage(ctx, a, u, q, budget)
		if err != nil && page > 0 {
			break
		}
		for _, m := range objects {
			add(m)
		}
		if err != nil || list.Continue == "" {
			return false, err
		}
		q.Set("continue", list.Continue)
	}
	return true, nil
}

func (s *Source) watch(ctx context.Context, a attempt, u url.URL, span time.Duration) (c sample.Changes, err error) {
	// Without a resourceVersion, a watch starts by sending every object.
	list, _, err := s.metadataPage(ctx, a, u, url.Values{"limit": {"1"}}, &io.LimitedReader{N: sample.MaxBytes})
	if err != nil {
		return c, err
	}
	if list.ResourceVersion == "" {
		return c, errors.New("the list has no resourceVersion to watch from")
	}
	listed := time.Now()
	watching, stop := context.WithCancel(ctx)
	defer stop()
	a.stream = span
	reply, err := s.askMetadata(watching, a, u, url.Values{
		"watch": {"1"}, "resourceVersion": {list.ResourceVersion}, "timeoutSeconds": {fmt.Sprint(int(span.Seconds()) + 2)},
	}, "PartialObjectMetadata")
	if err != nil {
		return c, err
	}
	defer reply.Body.Close()
	defer time.AfterFunc(span, stop).Stop()
	skew := cmp.Or(reply.Date, reply.At).Sub(reply.At)
	c, err = sample.ReadWatch(reply.Body, func() time.Time { return time.Now().Add(skew) })
	if early := c.Seconds < span.Seconds()/2; early && !c.Truncated {
		return c, cmp.Or(err, fmt.Errorf("the watch ended after %.1fs", c.Seconds))
	}
	c.Seconds = time.Since(listed).Seconds() // the events go back to the list
	c.From = list.ResourceVersion
	return c, nil
}

// diffReach is how many revisions before the given one a diff begins, as far as the watch cache still has them.
const diffReach = 20_000

// diff replays the recent changes of one object from the watch cache.
func (s *Source) diff(ctx context.Context, a attempt, u url.URL) ([]sample.Flip, error) {
	if resourceOf(&u) == "secrets" {
		return nil, collectors.Gapf(collectors.OutOfScope, "Secrets are never fetched")
	}
	q := u.Query()
	from := q.Get("resourceVersion")
	q.Set("watch", "1")
	q.Set("timeoutSeconds", "1")
	a.accept, a.stream = "application/json", 2*time.Second
	replay := func(version string) ([]sample.Flip, error) {
		q.Set("resourceVersion", version)
		u.RawQuery = q.Encode()
		reply, gap := s.askKube(ctx, a, &u)
		if gap != nil {
			return nil, gap
		}
		defer reply.Body.Close()
		return sample.ReadFlips(reply.Body)
	}
	if n, err := strconv.ParseInt(from, 10, 64); err == nil {
		flips, err := replay(fmt.Sprint(max(1, n-diffReach)))
		var expired sample.Expired
		if errors.As(err, &expired) && expired.Oldest != "" {
			flips, err = replay(expired.Oldest)
		}
		if err == nil {
			return flips, nil
		}
	}
	return replay(from)
}

// objectSize counts the bytes of an object in its storage encoding, and keeps none.
func (s *Source) objectSize(ctx context.Context, a attempt, u *url.URL) (int64, error) {
	if resourceOf(u) == "secrets" {
		return 0, collectors.Gapf(collectors.OutOfScope, "Secrets are never fetched")
	}
	a.accept = "application/vnd.kubernetes.protobuf, application/json"
	reply, gap := s.askKube(ctx, a, u)
	if gap != nil {
		return 0, gap
	}
	defer reply.Body.Close()
	return io.Copy(io.Discard, io.LimitReader(reply.Body, sample.MaxBytes))
}

// poll reads an endpoint repeatedly, one request at a time. It stops at the first
// failure, which is an error only if nothing was read.
func (s *Source) poll(ctx context.Context, a attempt, span, every time.Duration, add func(string) error) error {
	a.Verb = collectors.Get
	a.way, _, _ = strings.Cut(a.way, "#")
	budget := &io.LimitedReader{N: sample.MaxBytes}
	once := func() error {
		reply, gap := s.ask(ctx, a)
		if gap != nil {
			return gap
		}
		defer reply.Body.Close()
		budget.R = reply.Body
		dump, err := io.ReadAll(budget)
		if err != nil {
			return err
		}
		return add(string(dump))
	}
	start := time.Now()
	if err := once(); err != nil {
		return err
	}
	for due := start; time.Since(start) < span && budget.N > 0; {
		due = due.Add(every/2 + rand.N(every)) // a fixed period could always miss a periodic client
		if pause(ctx, time.Until(due)) != nil || once() != nil {
			break
		}
	}
	return nil
}
