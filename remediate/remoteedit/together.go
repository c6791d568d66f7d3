package remoteedit

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/ktriage/ktriage/remediate/txn"
)

// errNotAllDown says that the hosts must take turns. Nothing was changed or printed.
var errNotAllDown = errors.New("the edit is not a rescue on every node")

// runTogether edits all hosts at once. Each waits at its question until the previews of all are known and confirmed.
func (r *rollout) runTogether(ctx context.Context) error {
	if err := r.admit(ctx); err != nil {
		return err
	}
	answer := &commonAnswer{given: make(chan struct{})}
	var visits []*visit
	var questions []*heldQuestion
	var waiting, running sync.WaitGroup
	for i, host := range r.hosts {
		waiting.Add(1)
		q := &heldQuestion{answer: answer, arrive: sync.OnceFunc(waiting.Done)}
		v := &visit{relay: relay{console: r.console, operator: q, host: host}}
		v.console.Stdout = &v.printed
		v.console.Stderr = notesAfterYes{answer, r.console.Stderr}
		if r.console.PassingTo != nil {
			v.console.PassingTo = notesAfterYes{answer, r.console.PassingTo}
		}
		visits, questions = append(visits, v), append(questions, q)
		running.Go(func() {
			defer q.arrive()
			v.connect(ctx, r.sessions[i])
		})
	}
	waiting.Wait()
	refusal := r.confirmAll(ctx, questions)
	answer.isYes = refusal == nil
	close(answer.given)
	running.Wait()
	if refusal != nil {
		return refusal
	}
	var failures error
	for _, v := range visits {
		failures = errors.Join(failures, r.record(v))
	}
	if failures != nil {
		return r.stop(failures, slices.ContainsFunc(visits, (*visit).mayHaveChanged), nil)
	}
	return nil
}

// confirmAll gets the operator's consent to every preview, or returns why no host may go on.
func (r *rollout) confirmAll(ctx context.Context, questions []*heldQuestion) error {
	if slices.ContainsFunc(questions, func(q *heldQuestion) bool { return !q.isAsked || !q.preview.IsRescue }) {
		return errNotAllDown
	}
	for _, q := range questions {
		if err := r.Operator.Show(q.preview); err != nil {
			return err
		}
		if !r.Operator.Confirm(ctx) {
			return txn.ErrNotConfirmed
		}
	}
	r.console.Passing("all nodes are down, so they are edited together")
	return nil
}

// A commonAnswer goes to all hosts. isYes may be read once given is closed.
type commonAnswer struct {
	given chan struct{}
	isYes bool
	// notes is held while a host writes one.
	notes sync.Mutex
}

// A heldQuestion is the [txn.Operator] of one host.
type heldQuestion struct {
	answer *commonAnswer
	// arrive says that the host has asked or ended.
	arrive  func()
	preview txn.Shown
	isAsked bool
}

func (q *heldQuestion) Show(preview txn.Shown) error {
	q.preview = preview
	return nil
}

func (q *heldQuestion) Confirm(context.Context) bool {
	q.isAsked = true
	q.arrive()
	<-q.answer.given
	return q.answer.isYes
}

func (*heldQuestion) Decide(context.Context, string) bool { return false }

// notesAfterYes drops a host's notes unless the edit goes on, because a rollout in turn would repeat them.
type notesAfterYes struct {
	answer *commonAnswer
	to     io.Writer
}

func (n notesAfterYes) Write(b []byte) (int, error) {
	select {
	case <-n.answer.given:
	default:
		return len(b), nil
	}
	if !n.answer.isYes {
		return len(b), nil
	}
	n.answer.notes.Lock()
	defer n.answer.notes.Unlock()
	return n.to.Write(b)
}
