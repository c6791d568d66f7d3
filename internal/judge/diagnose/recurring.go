package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/order"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// recurring returns the error in a process's own log that best says why a counter
// or a status of that process is bad, or nil. A counter says that something fails,
// and only the log says what, even where the model has no row for it.
func (t *topology) recurring(p Problem) *checks.Finding {
	root := p.root
	if f, ok := function.Of(root.Kind); ok {
		return t.lastError(f, root)
	}
	// An error that recurs is one that the process survives.
	exited := root.Kind == c.ProcessRestarting || root.Kind == c.ProcessDown && len(root.Values(c.ExitCode)) > 0
	waitsForAddOn := len(root.Values(addon.Scheduler)) > 0 // package owner reads that log
	if root.Logged || root.number(c.Latency) > 0 || slices.Contains(slowEtcd, root.Kind) ||
		trait.Has(root.Kind, trait.QuotesError) || exited || waitsForAddOn {
		return nil
	}
	linked := func(o *observation) bool {
		return o.Kind == root.Kind && !trait.Has(o.Kind, trait.Heterogeneous) ||
			slices.ContainsFunc(p.Symptoms, func(s Symptom) bool {
				return s.Check == o.Check && s.Target.Is(o.Target)
			})
	}
	from := origin(root)
	found := slices.DeleteFunc(slices.Clone(t.all), func(o *observation) bool {
		switch {
		case !o.Has(c.Ongoing), !p.isAbout(cmp.Or(o.programs...), o.node), o.number(c.Latency) > 0, !agrees(&from, o, names...):
			return true
		case o.Kind == c.RuntimeDown && o.Says < c.NamesCause: // a client's failed dial
			return true
		case linked(o):
			return p.Confidence != SymptomOnly && o.Says < c.GivesReason
		}
		return p.Confidence != SymptomOnly || trait.Has(o.Kind, trait.ClientFault) || trait.HarmOf(o.cause()) == trait.Namespace
	})
	if len(found) == 0 {
		return nil
	}
	return slices.MinFunc(found, func(a, b *observation) int {
		return cmp.Or(order.TrueFirst(linked(a), linked(b)), cmp.Compare(b.number(c.Rank), a.number(c.Rank)))
	}).Finding
}
