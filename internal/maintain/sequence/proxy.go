package sequence

import (
	"context"
	"strings"

	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
)

// A proxy confirms the previews of one command that the plan's preview has covered. Over SSH, there is one for each node.
type proxy struct {
	runner   *Runner
	isUnseen bool
	// unconfirmed is what the command has printed since its last question, and reported what it has said about earlier nodes.
	unconfirmed, reported strings.Builder
}

// Confirm implements console.Proxy.
func (p *proxy) Confirm(ctx context.Context) bool {
	preview := p.unconfirmed.String()
	p.unconfirmed.Reset()
	if i := strings.LastIndex("\n"+preview, "\n"+remoteedit.HostHeading); i >= 0 {
		heading, _, _ := strings.Cut(preview[i:], "\n")
		p.reported.WriteString(preview[:i] + heading + "\n")
		preview = preview[i:]
	}
	if ctx.Err() != nil {
		return false
	}
	if p.runner.hasGrown || !p.runner.shown.cover(preview) {
		return p.runner.Operator.Reconfirm(ctx, preview)
	}
	if p.isUnseen {
		p.runner.Operator.Show(preview)
	}
	return true
}

// Decide implements console.Proxy.
func (p *proxy) Decide(ctx context.Context, question string) bool {
	p.runner.Operator.Show(p.output()) // it has the reason for the question
	p.reported.Reset()
	p.unconfirmed.Reset()
	return p.runner.Operator.Decide(ctx, question)
}

func (p *proxy) output() string { return p.reported.String() + p.unconfirmed.String() }
