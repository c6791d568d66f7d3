package logs

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// fields is what a Reader remembers of earlier lines to interpret later ones.
type fields struct {
	versions interpret.VersionReader
	trace    openTrace
	install  install
	relist   relist

	steps                 interpret.StepReader
	apiTraces, etcdTraces Traces
}

// readFields keeps the sizes, trace steps and versions in a line, and returns the readings that fit them and its writer.
func (r *Reader) readFields(matches []interpret.Match, by interpret.Emitter, l *logline.Line) []interpret.Match {
	topics := r.scanner.Topics()
	if topics.Has(interpret.HasRange | interpret.HasTrace) {
		r.noteLargeList(by, l)
	}
	if topics.Has(interpret.HasTrace) {
		r.noteTrace(l)
		r.fields.relist.note(l, r.log.Lines)
	}
	matches = r.fields.relist.explain(matches, r.log.Lines)
	r.fields.install.note(l)
	matches = r.fields.install.explain(matches)
	r.noteVersions(by, l, topics)
	if len(matches) > 0 && matches[0].Fatal {
		return r.explainByVersion(matches, by, l)
	}
	foreign := func(m interpret.Match) bool { return !r.canWrite(m.Entry, matches, l) }
	if by == "" && slices.ContainsFunc(matches, foreign) {
		return slices.DeleteFunc(slices.Clone(matches), foreign)
	}
	return matches
}

// byFields reports whether a reading is one that only readFields gives.
func byFields(m interpret.Match, l *logline.Line) bool {
	return m.Entry.Has(interpret.Typed) && l.State == nil && l.Entry == ""
}

// canWrite reports whether a writer that is no known component can be the source of an entry's message. Any service of a
// host can report on the cluster, as a load balancer or an install script does, so there the line's subject decides.
func (r *Reader) canWrite(e *interpret.Entry, all []interpret.Match, l *logline.Line) bool {
	switch c := r.containerOf("", l); {
	case c.Known() && e.Check.Writers == interpret.ComponentsOnly:
		return false
	case c.Known():
		return c.System() || !e.OnlyOfComponents()
	case e.Check.Writers == interpret.ClusterSoftware && l.Syslog && l.Format != logline.Klog && l.Format != logline.Zap:
		specific := func(m interpret.Match) bool {
			return m.Entry.Check.Writers != interpret.ClusterSoftware && !m.Entry.Weak()
		}
		return slices.ContainsFunc(all, specific) || interpret.ByKubectl(l.Text) || interpret.AboutCluster(l.Emitter+" "+l.Text)
	}
	return true
}

// Named reports whether the log's name tells which program or container wrote it.
func (r *Reader) Named() bool { return r.named != "" || r.log.Container.Known() }

// Prompt says which pod's log the following lines of a terminal session are. The zero value is none.
func (r *Reader) Prompt(pod Container) {
	// A component is known by its program. A pod such as acme-scheduler or metrics-apiserver only has a similar name.
	named := interpret.EmitterNamed(pod.Pod)
	isSelector := named != "" && !strings.Contains(pod.Pod, "-")
	if r.pasted = pod; isSelector || named != "" && strings.HasPrefix(pod.Pod, string(named)) {
		r.pasted = Container{}
	}
}

// containerOf returns the container that wrote a line. Lines from elsewhere may have been pasted below a pod's log.
func (r *Reader) containerOf(by interpret.Emitter, l *logline.Line) Container {
	if l.InPod && by == "" && !r.log.Container.Known() && interpret.EmitterNamed(l.Instance) == "" {
		return Container{Namespace: r.pasted.Namespace, Pod: l.Instance, Name: l.Emitter}
	}
	if r.pasted.Known() && by == "" && !l.Syslog && !interpret.ByKubectl(l.Text) {
		return r.pasted
	}
	return r.log.Container
}
