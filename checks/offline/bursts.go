package offline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/audit"
)

const ownChoice = "ktriage's default"

var auditTarget = offline.AuditTarget

// auditSubject is all API servers. A finding can cover several clients, so its cause names them.
var auditSubject = condition.Ref{Kind: condition.RefProcess, Program: condition.APIServer}

func ofAudit(rule func(*checks.Pass, audit.Summary)) func(*checks.Pass) {
	return func(p *checks.Pass) {
		if s, gap := checks.One(p, offline.Audit); gap != nil {
			p.Unknown(collectors.Target{Component: collectors.APIServer}, gap)
		} else if s.Requests == 0 {
			p.Nothing(auditTarget, "%s: %s", s.File, s.Unread)
		} else {
			rule(p, s)
		}
	}
}

func perSecond(b audit.Burst) float64 { return b.Weight / 60 }

type offender struct {
	audit.Burst
	kind   condition.Kind
	cause  string
	effect string // may be empty
}

// offenders are the bursts above a threshold, the most important first.
type offenders []offender

func (o *offenders) add(b audit.Burst, kind condition.Kind, format string, a ...any) {
	*o = append(*o, offender{Burst: b, kind: kind, cause: fmt.Sprintf(format, a...)})
}

// history dates a burst, which is known by the minute.
func (o offender) history(s audit.Summary) timeline.History {
	h := timeline.Repeated(o.From, o.To.Add(-time.Minute), int(o.Minutes))
	h.Episodes = []timeline.Episode{{First: o.From, Last: o.To}}
	if h.Until = s.End(); h.Earlier+1 < timeline.Recurrent {
		h.Rhythm = 20 * time.Second // one quiet minute ends an unbroken burst
	}
	return h
}

// report makes one finding of the first burst that has not ended, with the others as evidence.
func (o offenders) report(p *checks.Pass, s audit.Summary, none string) {
	if len(o) == 0 {
		v := p.OK(auditTarget, "%s in %s over %s", none, checks.Count(s.Requests, "audited request"), checks.Span(s.To.Sub(s.From)))
		if s.Unread != "" {
			v.Note(checks.NoteCaveat, "a part was not read: %s", s.Unread)
		}
		return
	}
	const minute = "2006-01-02 15:04 UTC"
	first := o[max(0, slices.IndexFunc(o, func(x offender) bool { return x.history(s).Course().Phase != condition.PhaseEnded }))]
	v := timeline.Date(p.Warn(auditTarget, "%s", first.cause).WithEffect("%s", first.effect), first.history(s)).Flag(condition.Inferred)
	v.About(auditSubject).Observes(first.kind).Saw(offline.Audit, "peak", first.Peak.Format(minute), "", "")
	if first.kind == condition.ExpensiveLists || first.kind == condition.WriteFlood {
		resource, _, _ := strings.Cut(first.Subject, " ")
		resource, _, _ = strings.Cut(resource, ".")
		v.With(condition.Resource, resource)
	}
	if first.kind == condition.ExpensiveLists {
		v.Measure(condition.Ratio, min(1, float64(first.Held)/float64(first.Requests)))
	}
	if s.File != "" {
		v.Saw(offline.Audit, "file", s.File, "", "")
	}
	for _, x := range o {
		if x != first {
			v.Saw(offline.Audit, x.Peak.Format(minute), checks.Description{Cause: x.cause, Effect: x.effect}.Sentence(), "", "")
		}
	}
}
