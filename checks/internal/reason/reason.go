// Package reason explains a failed process or a node condition by its own messages,
// using the error interpreter.
package reason

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A Reason is an interpreted message. The zero value is no reason.
type Reason struct {
	Diagnosis string         // in ktriage's words; empty if the message is not recognised
	Quote     checks.Quote   // the message itself
	Caveat    string         // why the message may explain nothing
	Kind      condition.Kind // the cause, if the message names one
	Path      string         // the file that it names, if any
	Image     string         // likewise

	onlySlow   bool // the message says that requests are slow, which explains no failure
	effect     string
	remarks    []string
	references []string
	says       condition.Precision
	port       string
	key        condition.Key // of setting
	setting    string
	remedies   []interpret.Remedy
}

// Exit returns why a program exited, from the end of its log. The exit code is empty if unknown.
// Nothing that a process logged explains its end by a signal.
func Exit[P ~string](program P, code string, lines []string) Reason {
	// A runtime reports a signal as 128 plus its number, and a container that it could not start as 128.
	if n, _ := strconv.Atoi(code); n == 128 || n == 128+9 || n == 128+15 {
		return Reason{}
	}
	return from(interpret.Exit(interpret.EmitterNamed(string(program)), lines))
}

// Stuck returns what a running program last complained of.
func Stuck[P ~string](program P, lines []string) Reason {
	return from(interpret.Stuck(interpret.EmitterNamed(string(program)), lines))
}

// Logged interprets one message of a program: a log line, a waiting message or a status condition.
func Logged[P ~string](program P, line string) Reason {
	return from(interpret.Message(interpret.EmitterNamed(string(program)), line))
}

// Port returns the port that the message names, or "".
func (r Reason) Port() string { return r.port }

// IsCertificate reports whether the cause is a rejected certificate.
func (r Reason) IsCertificate() bool {
	return r.Kind == condition.CertExpired || r.Kind == condition.CertUntrusted || r.Kind == condition.CertNameMismatch
}

func from(result interpret.Result, ok bool) Reason {
	if !ok {
		return Reason{}
	}
	observed, blames := result.Condition()
	clauses := result.Clauses()
	r := Reason{Diagnosis: clauses.Cause, Quote: checks.Quote{Text: result.Quote}, Kind: observed, says: result.Precision(), remedies: result.Remedies()}
	r.Path, r.Image, r.port = result.Entities["path"], result.Entities["image"], result.Entities["port"]
	r.effect, r.remarks, r.references = clauses.Effect, clauses.Remarks, result.References()
	r.onlySlow = clauses.Cause == "API requests are slow"
	r.key, r.setting = result.Setting()
	if blames != "" && observed != condition.ImageUnavailable {
		r.Kind = blames // the innermost error, unless it is the registry's
	}
	return r
}

// IsLocal reports whether the cause lies with the process or its node, and not with
// a component that it depends on.
func (r Reason) IsLocal() bool { return trait.Has(r.Kind, trait.Local) }

// IsSpecific reports whether the cause is local and recognised.
func (r Reason) IsSpecific() bool { return r.IsLocal() && r.Kind != condition.FatalError }

// Explain attaches the cause and its remedies to a finding. A message that is only a
// symptom adds nothing, which leaves the diagnosis free to look elsewhere.
func (r Reason) Explain(v *checks.Verdict) *checks.Verdict {
	switch {
	case r.IsSpecific():
		return r.blame(v).With(condition.Port, r.port).With(r.key, r.setting)
	case r.Kind == condition.EtcdUnreachable, r.Kind == condition.APIUnreachable:
		return v.Blames(r.Kind)
	}
	return v
}

// ExplainAny is Explain for a process outside the control plane, whose dependencies no check measures.
// It leaves out the repairs of the control plane: an add-on with a database of its own logs the same errors as etcd.
func (r Reason) ExplainAny(v *checks.Verdict) *checks.Verdict {
	r.remedies = slices.DeleteFunc(slices.Clone(r.remedies), func(x interpret.Remedy) bool {
		line, applies := command.Place{}.Render(x.Command)
		searchesControlPlane := strings.Contains(x.Command, "{flag-files}")
		return searchesControlPlane || x.Effect != "" && x.Effect != effect.StartPods || x.When != "" || x.Risk != interpret.ReadOnly && (!applies || line.Specific || len(line.Calls) > 0)
	})
	if r.says < condition.Suggests || r.Kind == condition.FatalError {
		return r.Explain(v)
	}
	return r.blame(v)
}

func (r Reason) blame(v *checks.Verdict) *checks.Verdict {
	for _, x := range r.remedies {
		v.Remedy(RemedyOf(x))
	}
	v.Observation.Says = r.says
	return v.Flag(condition.Failure).Blames(r.Kind)
}

// Setting returns what the message rejects of the command line: see [interpret.Match.Setting].
func (r Reason) Setting() (condition.Key, string) { return r.key, r.setting }

// IsKnown reports whether there is a diagnosis or a message.
func (r Reason) IsKnown() bool { return r.Diagnosis != "" || r.Quote.Text != "" }

// Describe completes a finding's cause with the diagnosis, and quotes the message.
func (r Reason) Describe(v *checks.Verdict) *checks.Verdict {
	if r.Diagnosis != "" && !r.onlySlow {
		v.WithCause("%s", phrase.Explain(v.Cause, r.Diagnosis))
	}
	return r.Annotate(v.Quote(r.Quote))
}

// Annotate adds the effect, the caveats and the names in the message to a finding that already has the diagnosis.
func (r Reason) Annotate(v *checks.Verdict) *checks.Verdict {
	if v.Effect == "" {
		v.WithEffect("%s", r.effect)
	} else {
		v.Note(checks.NoteDetail, "%s", r.effect)
	}
	for _, remark := range r.remarks {
		v.Note(checks.NoteCaveat, "%s", remark)
	}
	return v.Note(checks.NoteCaveat, "%s", r.Caveat).With(condition.Path, r.Path).With(setup.RefersTo, r.references...)
}

// Verbatim quotes a message on one line.
func Verbatim(message string) checks.Quote { return checks.Quote{Text: collectors.Quotation(message)} }

// ImageRemedies apply to a static pod whose image cannot be pulled. It has no container log.
var ImageRemedies = []checks.Remedy{
	{
		Title:   "compare the manifest's image with the images on the node",
		Command: "grep image: {etc manifests/{component}.yaml} && {crictl} images",
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	},
	{
		Title:   "correct the image, or restore access to the registry",
		Command: "vi {etc manifests/{component}.yaml}",
		Risk:    checks.Disruptive,
		Where:   effect.Node,
		Effect:  effect.EditManifest,
	},
}

// RemedyOf returns a remedy of the catalogue as a check states it, with a run of ktriage fix as an action.
func RemedyOf(r interpret.Remedy) checks.Remedy {
	remedy := r.ForCheck()
	remedy.Action = command.ActionOf(r.Command)
	return remedy
}
