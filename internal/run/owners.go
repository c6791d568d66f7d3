package run

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/edit"
)

// ownersTimeout bounds the time that all look-ups of one report spend in requests. One look-up takes up to seven of them in turn,
// and matters most while the API server is slow.
const ownersTimeout = 15 * time.Second

// An ownerTracer looks up the owners of the objects that a report's repairs edit. What it cannot read gives no gap.
type ownerTracer struct {
	spec    Spec
	spent   time.Duration
	replies map[string]apiReply         // by path
	chains  map[string]ownerchain.Chain // by the URL in a capture
}

type apiReply struct {
	doc any
	gap *collectors.Gap
}

// ownerLookup returns the function with which the planner asks for the owners of an edit.
func (s Spec) ownerLookup(ctx context.Context) func(*edit.Object) ownerchain.Chain {
	t := ownerTracer{spec: s, replies: map[string]apiReply{}, chains: map[string]ownerchain.Chain{}}
	return func(e *edit.Object) ownerchain.Chain {
		url := chainURL(e)
		if _, isKnown := t.chains[url]; !isKnown {
			t.chains[url] = t.trace(ctx, url, e)
		}
		return t.chains[url]
	}
}

// withPauses returns a source that also answers the search for ktriage's pauses. A replay has the captured answer, or none.
func (s Spec) withPauses(src collectors.Source) collectors.Source {
	return sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		if s.Replay != nil || !strings.HasPrefix(r.URL, ownerchain.PausesURL) {
			return src.Fetch(ctx, r)
		}
		t := ownerTracer{spec: s, replies: map[string]apiReply{}}
		found := ownerchain.FindPauses(func(path string) (any, *collectors.Gap) { return t.read(ctx, path) }, r.URL)
		return answering(found).Fetch(ctx, r)
	})
}

// chainURL is the request under which a capture stores the owners of an edit. It leaves out values, which may be redacted.
func chainURL(e *edit.Object) string {
	digest := sha256.New()
	fmt.Fprintln(digest, e.Resource, e.Namespace, e.Name)
	for _, c := range e.Changes {
		fmt.Fprintln(digest, c.Op, c.Name)
	}
	if e.StandsForMore {
		fmt.Fprintln(digest, "and more")
	}
	return fmt.Sprintf("config:/owners/%.6x", digest.Sum(nil))
}

// trace records its result, and not the objects that it has read. A replay returns that result, if its capture has one.
func (t *ownerTracer) trace(ctx context.Context, url string, e *edit.Object) ownerchain.Chain {
	chain := ownerchain.Trace(func(path string) (any, *collectors.Gap) { return t.read(ctx, path) }, e)
	src, opts := t.spec.open(stepsTag, answering(chain))
	if stored, gap := readJSON[ownerchain.Chain](context.WithoutCancel(ctx), src, opts, url); gap == nil {
		return stored
	}
	return chain
}

func (t *ownerTracer) read(ctx context.Context, path string) (any, *collectors.Gap) {
	if s := t.spec; s.Replay != nil || s.Node || s.Brief || s.Loose {
		return nil, collectors.Gapf(collectors.NotAsked, "this run reads no owners")
	}
	reply, isKnown := t.replies[path]
	if !isKnown {
		ctx, cancel := context.WithTimeout(ctx, ownersTimeout-t.spent)
		defer cancel()
		began := time.Now()
		reply.doc, reply.gap = readJSON[any](ctx, t.spec.Source, collectors.Options{}, "kube:"+path)
		t.spent += time.Since(began)
		t.replies[path] = reply
	}
	return reply.doc, reply.gap
}

func readJSON[T any](ctx context.Context, src collectors.Source, opts collectors.Options, url string) (T, *collectors.Gap) {
	fact := &collectors.Fact[T]{
		ID: "owners", Targets: collectors.Single(collectors.Target{Component: collectors.Cluster}),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.Get, URL: url}}
		},
		Read: func(replies []collectors.Answered) (v T, err error) {
			if status := replies[0].Status; status >= 400 {
				return v, collectors.Gapf(collectors.ServerError, "%s answered with status %d", url, status)
			}
			err = json.Unmarshal(replies[0].Body, &v)
			return v, err
		},
	}
	return fact.One(collectors.Collect(ctx, src, time.Time{}, 0, opts, fact).Snapshot)
}
