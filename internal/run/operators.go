package run

import (
	"bytes"
	"context"
	"io"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/owner"
)

// operatorsTimeout is longer than followUpTimeout, because three requests wait for one another: workloads, pods and log.
const operatorsTimeout = 4 * time.Second

// examineOperators follows findings to the controllers that run as pods. What cannot be read gives no unknown.
func (s Spec) examineOperators(ctx context.Context, r Result) Result {
	if s.Node || s.Loose || s.NoFollowUp {
		return Result{}
	}
	leads := s.judge().OperatorLeads(r)
	namespaces := owner.QueuedNamespaces(r.Snapshot)
	if len(leads)+len(namespaces) == 0 {
		return Result{}
	}
	var facts []collectors.Any
	byLead := map[string]*collectors.Fact[operator.Examination]{}
	for _, lead := range leads {
		byLead[lead.ID()] = operator.Fact(lead)
		facts = append(facts, byLead[lead.ID()])
	}
	var queues []*collectors.Fact[[]operator.Queued]
	for _, namespace := range namespaces {
		queue := operator.QueueFact(namespace)
		queues = append(queues, queue)
		facts = append(facts, queue)
	}
	src, opts := s.open(followUpTag, reducingWorkloads(redactingLogs(s.Source)))
	snap := collectors.Collect(ctx, src, s.Started, 0, opts, facts...).Snapshot
	found := operator.Examined{ByLead: map[string]operator.Examination{}}
	for id, fact := range byLead {
		if x, gap := fact.One(snap); gap == nil {
			found.ByLead[id] = x
		}
	}
	for _, queue := range queues {
		queued, _ := queue.One(snap)
		found.Queued = append(found.Queued, queued...)
	}
	return Result{Held: judge.Held{Operators: &found}}
}

// redactingLogs removes the secrets from the logs of pods before a capture gets them, whether or not that capture is redacted.
// Nothing is known about what a third party's program logs.
func redactingLogs(src collectors.Source) collectors.Source {
	const most = 1 << 20 // twice what is requested
	return sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		reply, err := src.Fetch(ctx, r)
		if path, _, _ := strings.Cut(r.URL, "?"); err != nil || !strings.HasSuffix(path, "/log") {
			return reply, err
		}
		body, err := io.ReadAll(io.LimitReader(reply.Body, most))
		reply.Body.Close()
		if err != nil {
			return nil, collectors.AsGap(err, collectors.Unreachable)
		}
		reply.Body = io.NopCloser(strings.NewReader(redact.Quote(string(body))))
		return reply, nil
	})
}

// reducingWorkloads keeps the pod templates in a job queue's Workloads out of a capture.
func reducingWorkloads(src collectors.Source) collectors.Source {
	const most = 16 << 20
	return sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		reply, err := src.Fetch(ctx, r)
		if err != nil || !operator.IsQueueRequest(r.URL) {
			return reply, err
		}
		body, err := io.ReadAll(io.LimitReader(reply.Body, most))
		reply.Body.Close()
		if err != nil {
			return nil, collectors.AsGap(err, collectors.Unreachable)
		}
		reply.Body = io.NopCloser(bytes.NewReader(operator.ReduceWorkloads(body)))
		return reply, nil
	})
}
