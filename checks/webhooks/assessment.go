package webhooks

import (
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

// An assessment is what a check finds of one webhook. A configuration is reported with the worst of its webhooks'.
type assessment struct {
	checks.Description
	status   checks.Status
	timedOut bool // its calls get no response in time
}

func assess(s checks.Status, cause string, a ...any) assessment {
	return assessment{status: s, Description: checks.Description{Cause: fmt.Sprintf(cause, a...)}}
}

// causedBy assesses a fault that keeps a webhook from being called.
func (i impact) causedBy(cause string, a ...any) assessment {
	out := assess(i.status, cause, a...)
	out.Effect = i.words
	return out
}

func (a *assessment) note(role checks.NoteRole, format string, args ...any) {
	a.Notes = append(a.Notes, checks.Note{Role: role, Text: fmt.Sprintf(format, args...)})
}

// addRefusal adds the error with which pods are rejected, and since when. paraphrased says that the cause gives its reason.
func (a *assessment) addRefusal(r controllers.Refusal, paraphrased bool) {
	a.Quotes = append(a.Quotes, checks.Quote{Text: r.Message, Paraphrased: paraphrased})
	a.timedOut = callTimedOut(r.Message)
	if r.Oldest >= time.Second {
		a.note(checks.NoteTime, "pod creation began to fail %s ago", checks.Span(r.Oldest))
	}
}

// of attributes the assessment to one webhook of a configuration.
func (a assessment) of(c configuration, h hook) assessment {
	a.Subject, a.Cause = c.ref(), c.name(h)+a.Cause
	return a
}

func (a assessment) report(p *checks.Pass, t collectors.Target) *checks.Verdict {
	v := p.Judge(t, a.status, "%s", a.Cause).About(a.Subject).WithEffect("%s", a.Effect)
	for _, q := range a.Quotes {
		v.Quote(q)
	}
	for _, n := range a.Notes {
		v.Note(n.Role, "%s", n.Text)
	}
	if a.timedOut {
		v.Flag(condition.TimedOut)
	}
	return v
}
