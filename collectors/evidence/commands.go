package evidence

import (
	"path"
	"slices"

	kind "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// commandFile matches the name of a file that holds a client's output and is named after its command line, as in a sosreport.
var commandFile = lazyregexp.New(`^(?:[\w.]+[_.])?(?:kubectl|oc|crictl|etcdctl|helm)_`)

// markCollectorErrors marks the errors of the commands that collected the files. A collector asks every cluster for the
// same things, with whatever credentials it finds. An error that shows a fault, such as a refused connection, stays.
func (e *Evidence) markCollectorErrors() {
	if !e.bundled && len(e.stateful) == 0 { // the errors are what the operator wants to know about
		return
	}
	for i := range e.logs {
		l := &e.logs[i]
		namedAfterCommand := commandFile().MatchString(path.Base(l.Name))
		for j := range l.Hits {
			h := &l.Hits[j]
			isBareError := h.Last.IsZero() && h.Object == "" && h.Host == "" && !h.Container.Known() && !l.Container.Known()
			byCollector := (namedAfterCommand && !interpret.Emitter(h.Emitter).Daemon()) || (e.bundled && interpret.ByKubectl(h.Sample))
			if isBareError && byCollector && concernsOnlyRequest(h) {
				h.Incidental = "this error comes from one of the commands that collected these files"
			}
		}
	}
}

// concernsOnlyRequest reports whether an error says no more than that a command asked for the wrong thing or lacked access.
func concernsOnlyRequest(h *logs.Hit) bool {
	e := interpret.Lookup(h.Entry)
	if e == nil {
		return false
	}
	wrongRequest := []kind.Kind{kind.APIRemoved, kind.ObjectMissing, kind.RBACDenied}
	return e.Has(interpret.Fallback) || e.Check.ID == "log-kubeconfig-error" || slices.Contains(wrongRequest, e.Condition)
}
