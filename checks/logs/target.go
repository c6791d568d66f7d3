package logs

import (
	"cmp"
	"path"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A source is a process or, if that is not known, a host's lines in a file. What it says about another node is kept apart.
type source struct{ writer, file, host, about string }

// remote returns the node that a hit is about in place of its writer, or "".
func (r reading) remote() string {
	if r.Entry.Has(interpret.Remote) || r.Operation.Has(interpret.Remote) {
		return r.Entities["node"]
	}
	return ""
}

func sourceOf(l *logs.Log, emitter string) source {
	if t, ok := l.Writer(emitter); ok {
		return source{writer: t.String()}
	}
	if t, ok := l.Subject(emitter); ok && (l.Host != "" || l.Container.Known()) {
		return source{writer: t.String()}
	}
	return source{file: l.Name, host: l.Host}
}

// A namer gives findings their targets.
type namer struct {
	// unidentified counts, for each program, the logs that do not say of which instance.
	unidentified func() map[string]int
}

func newNamer(all []logs.Log) namer {
	return namer{sync.OnceValue(func() map[string]int {
		files := map[string]int{}
		for i := range all {
			if l := &all[i]; l.Host == "" && !l.Container.Known() && l.Latest == "" {
				for _, by := range l.Emitters {
					files[by]++
				}
			}
		}
		return files
	})}
}

// topic is the component that a hit is about if its writer is not known.
func (r reading) topic(c *interpret.Check) collectors.Component {
	if r.ofAnyProgram() {
		return collectors.Cluster
	}
	return collectors.Component(c.Component)
}

// ofAnyProgram reports whether a hit does not point at its check's component. Every Go program panics alike.
func (r reading) ofAnyProgram() bool {
	c := r.Entry.Check
	return (c.Condition == condition.FatalError && !strings.Contains(r.hit.Sample, c.Component)) || r.ofAnotherServer()
}

// target names what a hit is about: its object, or else its writer, or else the component. A file's
// name stands only for one of several instances that nothing else tells apart.
func (n namer) target(topic collectors.Component, l *logs.Log, h logs.Hit) collectors.Target {
	if t, ok := l.Writer(h.Emitter); ok {
		return t
	}
	switch kind, namespace, name := objectOf(h); {
	case kind == "node" && name != "":
		return collectors.Target{Component: collectors.Nodes, Name: name, Node: name}
	case kind == "pod" && name != "" && (h.Object != "" || topic == collectors.Pods):
		return collectors.Target{Component: collectors.Pods, Name: path.Join(namespace, name)}
	case h.Object != "":
		return collectors.Target{Component: topic, Name: h.Object}
	}
	t, ok := l.Subject(h.Emitter)
	switch {
	case !ok, h.Emitter == "" && h.Host == "" && t.Component == collectors.Nodes && topic != collectors.Nodes:
		return collectors.Target{Component: topic}
	case l.Host == "" && !l.Container.Known() && n.unidentified()[cmp.Or(h.Emitter, string(l.Role))] > 1:
		t.Name = cmp.Or(l.Latest, l.Name)
	}
	return t
}
