package report

import (
	"cmp"
	"path"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/model/subject"
)

// AtTheTime introduces a cause that is over. Causes are always worded in the present tense.
const AtTheTime = "at the time: "

// Headline names the problem's subject and cause, and says if the cause is not simply present.
func (p Problem) Headline() string {
	s := p.Root().Headline()
	switch {
	case p.State == condition.PhaseEnded:
		return AtTheTime + s
	case p.CauseEnded:
		return "effects of an ended fault: " + s
	case p.State == condition.PhaseRecurring:
		return "recurring: " + s
	}
	return s
}

// Headline names the finding's subject and cause.
func (f Finding) Headline() string { return headline(f.Target, f.Description, f.Summary) }

// Headline names the symptom's subject and cause.
func (s Symptom) Headline() string { return headline(s.Target, s.Description, s.Summary) }

// Headline names the finding's subject and cause.
func (a Also) Headline() string { return headline(a.Target, a.Description, a.Summary) }

// Statement is the headline with the quotations, effect and notes, for formats that have one line.
func (p Problem) Statement() string { return statement(p.Headline(), p.Description) }

// Statement is the headline with the quotations, effect and notes.
func (f Finding) Statement() string { return statement(f.Headline(), f.Description) }

// Statement is the headline with the quotations, effect and notes.
func (s Symptom) Statement() string { return statement(s.Headline(), s.Description) }

// Statement is the headline with the quotations, effect and notes.
func (a Also) Statement() string { return statement(a.Headline(), a.Description) }

func statement(headline string, d checks.Description) string {
	d.Cause, d.Predicate = headline, false
	return d.Sentence()
}

// headline joins subject and cause. What the cause names already is left out of the subject.
// The summary stands for the cause of a finding without a description.
func headline(t collectors.Target, d checks.Description, summary string) string {
	cause := cmp.Or(d.Cause, summary)
	var s string
	validity, isOfCertificate := strings.CutPrefix(cause, "serving certificate ")
	if d.Predicate {
		s = refName(d.Subject) + " " + cause
	} else if isOfCertificate && d.Subject.Kind == condition.RefCertificate {
		s = refName(d.Subject) + " " + validity
	} else {
		s = join(subjectBefore(cause, t, d.Subject), cause)
	}
	if store := entity.Of(t).Scope; t.Component == collectors.Etcd && d.Subject.Program == condition.Etcd && store != "" && !mentions(s, store) {
		s += " (in the separate etcd for " + store + ")"
	}
	if instance := instanceName(t); d.Subject.Node == "" && !strings.Contains(s, instance) {
		s += " (seen by " + ProcessName(t) + ")"
	}
	return s
}

// subjectBefore returns the part of a subject's name that the cause lacks.
func subjectBefore(cause string, t collectors.Target, ref condition.Ref) string {
	if ref.Node == condition.UnnamedNode {
		ref.Node = ""
	}
	if isKindOfObject(ref) && (mentions(cause, strings.ToLower(ref.String())) || mentions(cause, strings.ToLower(string(ref.Kind)))) {
		return ""
	}
	if ref.Kind == condition.RefPod && ref.Namespace == "" && ref.Name == "" && (mentions(cause, "pod on "+ref.Node) || mentions(cause, "pods on "+ref.Node)) {
		return ""
	}
	if isNameless(ref, t) {
		return ""
	}
	if saysLess(ref, t) {
		return targetName(t)
	}
	if ref.Kind == condition.RefPod && ref.Namespace != "" && ref.Name != "" && mentions(cause, "pod "+ref.Name) {
		return "namespace " + ref.Namespace
	}
	anywhere := ref
	anywhere.Node = ""
	name := anywhere.String()
	if ref.Kind == condition.RefResource && ref.Name != "" { // "pods" needs no introduction
		name = ref.Name
	}
	hasOwnName := ref.Name != "" && ref.Kind != condition.RefProcess
	// Within a cause, a program's name may stand for another instance.
	isNamed := strings.HasPrefix(cause, name+" ") || strings.HasPrefix(cause, name+": ") || (hasOwnName && mentions(cause, name))
	switch {
	case !isNamed:
		return refName(ref)
	case ref.Node == "", mentions(cause, ref.Node):
		return ""
	case ref.Program != "" && ref.Kind != condition.RefProcess && ref.Kind != condition.RefPod:
		return subject.Process(ref.Program, ref.Node).String()
	}
	return subject.Node(ref.Node).String()
}

// isKindOfObject reports whether a subject stands for some pods, nodes or Leases, and names none.
func isKindOfObject(ref condition.Ref) bool {
	return ref == condition.Ref{Kind: ref.Kind} && (ref.Kind == condition.RefPod || ref.Kind == condition.RefNode || ref.Kind == condition.RefLease)
}

// isNameless reports whether a subject would only be a word such as "cluster" or "nodes", or ktriage's own name for a target.
func isNameless(ref condition.Ref, t collectors.Target) bool {
	if ref.Kind == condition.RefPod { // its program is that of the pods' author
		ref.Program = ""
	}
	hasOnlyKind := ref == condition.Ref{Kind: ref.Kind}
	return hasOnlyKind && (t.Component == collectors.Topology || (t.Name == "" && (ref.Kind != "" || t.Component == collectors.Webhooks)))
}

// subjectName names a finding's subject in full.
func subjectName(t collectors.Target, ref condition.Ref) string {
	if saysLess(ref, t) {
		return targetName(t)
	}
	return refName(ref)
}

// saysLess reports whether a subject is unknown, or is only a kind while the target has a name.
func saysLess(ref condition.Ref, t collectors.Target) bool {
	return ref.String() == "" || (ref == condition.Ref{Kind: ref.Kind} && t.Name != "")
}

// refName adds the node to the name of a pod. It puts a word before a name that could otherwise get a capital.
func refName(ref condition.Ref) string {
	switch program, isUnnamed := strings.CutSuffix(ref.Name, "-"+condition.UnnamedNode); {
	case ref.Kind == condition.RefPod && isUnnamed:
		return "the " + program + " pod"
	case ref.Kind == condition.RefPod && ref.Name != "" && !strings.HasSuffix(ref.Name, ref.Node):
		return ref.String() + " on " + ref.Node
	case ref.Kind == condition.RefProcess && ref.Program == condition.Runtime:
		return strings.Replace(ref.String(), string(condition.Runtime), "the container runtime", 1)
	case ref.Kind == condition.RefDevice && ref.Name != "":
		return "device " + ref.String()
	case ref.Kind == condition.RefCertificate && !path.IsAbs(ref.Name):
		return "the " + ref.String()
	}
	return ref.String()
}

// instanceName returns the name of a target that is one instance of a program, or "".
func instanceName(t collectors.Target) string {
	program, hasInstances := subject.Programs[t.Component]
	if !hasInstances || t.Name == string(program) || entity.Of(t).Kind != entity.Process {
		return ""
	}
	return t.Name
}

// mentions reports whether a text has a phrase as whole words. It serves only to avoid printing something twice.
func mentions(text, phrase string) bool {
	words := func(s string) string {
		return " " + strings.Join(strings.FieldsFunc(s, func(r rune) bool { return strings.ContainsRune(` ,;:()"`, r) }), " ") + " "
	}
	return strings.Contains(words(text), words(phrase))
}

func joinNonEmpty(separator, a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + separator + b
}
