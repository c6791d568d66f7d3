package webhooks

import (
	_ "embed"
	"maps"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/policy"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed vap_errors.md
var vapErrorsDoc string

// VAPErrors looks for admission policies whose expressions cannot be evaluated.
var VAPErrors = &checks.Check{
	ID:        "vap-errors",
	Component: collectors.Webhooks,
	Title:     "every expression of an admission policy can be evaluated",
	Doc:       vapErrorsDoc,
	Observes:  condition.AdmissionDenied,
	Needs:     []collectors.Any{webhooks.Policies, apiserver.PolicyErrors, apiserver.FailedValidations, controllers.Refused, functions.Enforced},
	Remedies:  []checks.Remedy{showPolicy, countPolicyErrors, correctPolicy},
	Run:       vapErrors,
}

var (
	showPolicy = checks.Remedy{
		Title:   "show the policy and its type-checking warnings",
		Command: "kubectl get {kind} {obj} -o yaml",
		Risk:    checks.ReadOnly,
	}
	correctPolicy     = checks.Remedy{Title: "correct the policy's expression", If: "valid requests are denied", Command: "kubectl edit {kind} {obj}", Risk: checks.Disruptive}
	countPolicyErrors = checks.Remedy{
		Title: "count CEL evaluation errors by policy and webhook",
		Command: "kubectl get --raw /metrics | grep -E " +
			"'^apiserver_.*(admission_policy_check|match_condition_evaluation_errors)_total'",
		Risk: checks.ReadOnly,
	}
)

var restoreParameters = checks.Remedy{
	Title: "create the object that the binding's paramRef names, or correct the paramRef or the policy's paramKind", Risk: checks.Disruptive,
}

const policyKind = "validatingadmissionpolicy"

func vapErrors(p *checks.Pass) {
	all := collectors.Target{Component: collectors.Webhooks, Name: policyKind}
	ps, gap := checks.One(p, webhooks.Policies)
	errs, errGap, elapsed := policyErrors(p)
	validations, _, _ := addTallies(p, apiserver.FailedValidations)
	maybeDenials := map[string]float64{}
	for name, g := range validations {
		maybeDenials["policy "+name] = g.Window
	}
	judged := map[string]bool{}
	for _, x := range ps {
		t := collectors.Target{Component: collectors.Webhooks, Name: policyKind + "/" + x.Name}
		g := errs["policy "+x.Name]
		judged["policy "+x.Name] = true
		effect := "the policy is skipped (failurePolicy=Ignore)"
		if x.Closed {
			effect = rejectsRequests
		}
		switch quoted := quotedPolicyError(p, x.Name); {
		case quoted != "" && x.Closed:
			reportRejections(p, t, x, quoted)
		case g.Window > 0 && g.Window <= maybeDenials["policy "+x.Name] && len(x.Warnings) == 0:
			p.Info(t, "%s failed in %s", checks.Count(g.Window, "validation"), checks.Span(elapsed)).About(policyRef(x.Name)).Flag(condition.Notable).
				Note(checks.NoteCaveat, "the API server counts denials and evaluation errors alike").
				SawAmount(apiserver.FailedValidations, "failed validations", checks.CountOf(g.Window), checks.NoLimit, "")
		case g.Window > 0:
			v := p.Warn(t, "CEL validation failed or could not be evaluated %s in %s", checks.Times(g.Window), checks.Span(elapsed)).
				About(policyRef(x.Name)).Quote(typeWarning(x)).WithEffect("%s", effect).
				SawAmount(apiserver.PolicyErrors, "errors", checks.CountOf(g.Window), checks.CountOf(0), "").
				Saw(webhooks.Policies, "type checker", strings.Join(x.Warnings, "; "), "", "").
				With(condition.Policy, x.Name)
			if !x.Closed {
				v.OnlyRemedy(showPolicy, countPolicyErrors)
			} else {
				v.Flag(condition.Failure).Remedy(correctPolicy, skipPolicy(x))
			}
		case len(x.Warnings) > 0:
			p.Info(t, "type checking warns about %s", checks.Count(len(x.Warnings), "expression")).About(policyRef(x.Name)).
				Quote(typeWarning(x)).WithEffect("if an expression fails, %s", effect).
				Saw(webhooks.Policies, "type checker", strings.Join(x.Warnings, "; "), "", "")
		case errGap != nil:
			p.Unknown(t, errGap)
		default:
			p.OK(t, "evaluated without an error %s; %.0f before", since(elapsed), g.Lifetime-g.Window).
				SawAmount(apiserver.PolicyErrors, "errors", checks.CountOf(0), checks.CountOf(0), "")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(errs)) {
		if g := errs[name]; !judged[name] && g.Window > maybeDenials[name] {
			v := p.Warn(collectors.Target{Component: collectors.Webhooks, Name: name}, "CEL evaluation failed %s in %s", checks.Times(g.Window), checks.Span(elapsed)).
				SawAmount(apiserver.PolicyErrors, "errors", checks.CountOf(g.Window), checks.CountOf(0), "")
			if bare, ok := strings.CutPrefix(name, "policy "); ok {
				v.About(policyRef(bare)).With(condition.Policy, bare)
			}
			if apiserver.IsStaticPolicy(name) {
				v.OnlyRemedy(policy.FindFiles, countPolicyErrors, policy.CorrectFile)
			}
		}
	}
	switch {
	case gap != nil:
		p.Unknown(all, gap)
	case len(ps) == 0:
		p.Nothing(all, "there is no validating admission policy")
	}
}

const rejectsRequests = "matching requests are rejected (failurePolicy=Fail)"

// reportRejections reports a policy that rejects pods with an error. One that cannot be configured fails before it sees a request,
// so it rejects all that it matches.
func reportRejections(p *checks.Pass, t collectors.Target, x webhooks.Policy, quoted string) {
	enforced := policy.Find(p, x.Name)
	isMisconfigured := interpret.PolicyNotConfigured.In(quoted)
	v := p.Warn(t, "cannot be evaluated").SaidOf(policyRef(x.Name)).Quoting(quoted).WithEffect("%s", rejectsRequests).
		Saw(controllers.Refused, "error", quoted, "", "").With(condition.Policy, x.Name).Flag(condition.Failure)
	if isMisconfigured && enforced.Broad && enforced.Matches(functions.Write{Operation: admissionv1.Create, Resource: "pods"}) {
		v.Status = checks.Critical
		v.Flag(function.Admit.Stopped()).Flag(condition.ClusterWide)
	}
	if isMisconfigured {
		v.OnlyRemedy(restoreParameters, skipPolicy(x))
	} else {
		v.Remedy(correctPolicy, skipPolicy(x))
	}
}

// typeWarning quotes the first warning of the type checker, if there is one.
func typeWarning(x webhooks.Policy) checks.Quote {
	if len(x.Warnings) == 0 {
		return checks.Quote{}
	}
	return checks.Quote{Text: x.Warnings[0], Writer: "the type checker"}
}

func skipPolicy(x webhooks.Policy) checks.Remedy {
	return checks.Remedy{
		Title: "set failurePolicy=Ignore on the policy", If: cannotWait, Risk: checks.Disruptive,
		Action: &edit.Object{Resource: policyKind, Name: x.Name, Owner: x.Owner, Changes: []edit.Change{{Op: edit.Set, Name: "spec.failurePolicy", Value: "Ignore"}}},
		Cost:   effect.Cost{Undo: effect.Journal, GivesUp: "the policy's checks whenever an expression cannot be evaluated"},
	}
}

// quotedPolicyError returns the error with which a policy rejects a ReplicaSet's
// pods, or "" for none or an ordinary denial.
func quotedPolicyError(p *checks.Pass, name string) string {
	refused, _ := checks.One(p, controllers.Refused) // without it, the metrics decide
	for _, r := range refused.By {
		reason := interpret.DenialReason.Find(r.Message)["reason"]
		broken := interpret.ExpressionFailed.In(reason) || interpret.PolicyNotConfigured.In(reason)
		if r.By == controllers.ByPolicy && r.Name == name && broken {
			return reason
		}
	}
	return ""
}

func since(d time.Duration) string {
	if d > 0 {
		return "in " + checks.Span(d)
	}
	return "since the API server started"
}

// policyErrors adds up those of all API servers that say.
func policyErrors(p *checks.Pass) (map[string]metrics.Growth, *collectors.Gap, time.Duration) {
	return addTallies(p, apiserver.PolicyErrors)
}

// addTallies adds up what all API servers counted that were asked.
func addTallies(p *checks.Pass, f *collectors.Fact[apiserver.Tally]) (map[string]metrics.Growth, *collectors.Gap, time.Duration) {
	out := map[string]metrics.Growth{}
	as, gap := checks.All(p, f)
	var elapsed time.Duration
	n := 0
	for _, a := range as {
		if a.Gap != nil {
			gap = a.Gap
			continue
		}
		if n++; n == 1 || a.Value.Elapsed < elapsed {
			elapsed = a.Value.Elapsed
		}
		for k, g := range a.Value.By {
			s := out[k]
			s.Window, s.Lifetime = s.Window+g.Window, s.Lifetime+g.Lifetime
			out[k] = s
		}
	}
	switch {
	case n > 0:
		gap = nil
	case gap == nil:
		gap = collectors.Gapf(collectors.Absent, "no API server was queried")
	}
	return out, gap, elapsed
}
