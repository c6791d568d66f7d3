package host

import (
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/graph"
)

// setupOf returns the graph of a node's references, or reports why there is none. A worker has one if its files are known.
func setupOf(p *checks.Pass) (*graph.Graph, bool) {
	n, _ := checks.One(p, host.Nodes)
	files, gap := checks.One(p, host.Named)
	if !n.Kubelet || gap != nil {
		if _, ok := controlPlane(p); !ok {
			return nil, false
		} else if gap != nil {
			p.Unknown(self(p), gap)
			return nil, false
		}
	}
	return graph.Of(n, files, p.Now()), true
}

// judge reports an edge. It returns the verdict on one that is broken, and nil for any other.
func judge(p *checks.Pass, t collectors.Target, e *graph.Edge) *checks.Verdict {
	switch f := e.Stale; {
	case e.State == graph.Unknown:
		p.Unknown(t, e.Unread.Gap())
	case e.State == graph.Resolves && e.Partial:
		p.OK(t, "%s", e.Detail).Observes(condition.Hazard)
	case e.State == graph.Resolves:
		p.OK(t, "%s", e.Detail)
	case f != nil:
		when := "earlier"
		if !f.Modified.IsZero() {
			when = "before " + f.Path + " was changed " + checks.Span(max(p.Now().Sub(f.Modified), time.Second)) + " ago"
		}
		v := p.Warn(t, "would not survive a restart: %s", e.Detail).About(processOf(p, f.Role))
		markSettings(noteReasons(v, e), e).Note(checks.NoteCaveat, "%s still uses what it loaded %s", f.Role, when).
			Observes(condition.Hazard).With(condition.File, f.Path)
		if e.Held() {
			graph.MarkStale(v.OnlyRemedy(listDirectory, restoreFirst(f.Role)), f)
		}
		return v
	default:
		v := p.Critical(t, "%s", e.Detail).About(processOf(p, e.Program))
		return markSettings(noteReasons(v, e), e).With(condition.File, e.File.Path)
	}
	return nil
}

func noteReasons(v *checks.Verdict, e *graph.Edge) *checks.Verdict {
	for _, text := range e.Reasons {
		v.Note(checks.NoteReason, "%s", text)
	}
	return v
}

// markSettings records the settings and files that a broken edge is about.
func markSettings(v *checks.Verdict, e *graph.Edge) *checks.Verdict {
	return v.With(condition.FlagName, strings.TrimPrefix(e.Setting, "--")).With(condition.FlagName, e.Flags...).
		With(condition.Path, e.File.Path).With(condition.Path, e.Paths...)
}

// restoreFirst is the only repair of a file that broke under a running process.
func restoreFirst(r host.Role) checks.Remedy {
	return checks.Remedy{
		Title: "restore {file} from a backup, or from a node that shares it; keep a copy of the present file; " +
			"do not restart " + string(r) + " or the node until the file is restored",
		Risk: checks.Disruptive, Where: effect.Node,
	}
}
