package controllers

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	judge "github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed client_errors.md
var clientErrorsDoc string

// ClientErrors looks for requests of controller managers and schedulers that
// the API server refuses or does not answer.
var ClientErrors = &checks.Check{
	ID:        "kcm-client-errors",
	Component: collectors.Controllers,
	Title:     "the controller managers' and schedulers' API requests succeed",
	Doc:       clientErrorsDoc,
	Observes:  condition.RequestsRejected,
	Needs: []collectors.Any{
		controllers.Elected.Client, scheduler.Elected.Client, controllers.Elected.Instances, scheduler.Elected.Instances,
		controllers.Elected.Rights, scheduler.Elected.Rights, apiserver.ClientCertificates,
	},
	Remedies: []checks.Remedy{
		{
			Title:   "find the failing requests in the logs",
			Command: "{logs {component}} | grep -iE 'unauthorized|forbidden|refused|timeout|x509'",
			Risk:    checks.ReadOnly,
		},
		{
			Title: "check the default ClusterRoleBindings",
			When:  effect.Forbidden,
			Command: "kubectl get clusterrolebinding system:kube-scheduler system:volume-scheduler system:kube-controller-manager " +
				"-o wide --ignore-not-found",
			Risk: checks.ReadOnly,
		},
		{Title: "look for an expired client certificate", Command: "{ktriage certs}", Risk: checks.ReadOnly, When: effect.Unauthorized},
		{
			Title: "restore the default roles and bindings", Action: new(edit.RBACDefaults), Risk: checks.Disruptive, When: effect.Forbidden,
			Unless: "a default role or binding was removed on purpose", Cost: effect.Cost{Undo: effect.Journal},
		},
	},
	Run: func(p *checks.Pass) {
		clientErrors(p, controllers.Elected)
		clientErrors(p, scheduler.Elected)
	},
}

const (
	// failWarn is the share of requests that may fail. Source:
	// kubernetes-mixin, KubeClientErrors, which waits for 15 minutes.
	failWarn   = 0.01
	failSource = "kubernetes-mixin KubeClientErrors"
	// allBarred creations of a scheduler, and none that succeeds, are no chance:
	// in a namespace that is being deleted, a single one is refused too.
	allBarred = 3
)

func clientErrors(p *checks.Pass, e *leases.Elected) {
	refused := false
	itself := func(t collectors.Target, gap *collectors.Gap) bool {
		is := refusedItself(p, e, t, gap)
		refused = refused || is
		return is
	}
	rights, _ := checks.One(p, e.Rights) // only adds to what is said
	for t, c := range judge.EachRunningOr(p, e, e.Client, itself) {
		if c.Total == 0 {
			p.Nothing(t, "sent no request in the window")
			continue
		}
		failed := c.Server + c.NoAnswer
		var why, marks []string
		if c.Unauth > 0 {
			why, marks = append(why, fmt.Sprintf("%.0f got 401 Unauthorized", c.Unauth)), append(marks, "401")
		}
		if c.Forbidden > 0 {
			why, marks = append(why, checks.Count(c.Forbidden, "read")+" got 403 Forbidden"), append(marks, "403")
		}
		if e == scheduler.Elected && c.Barred >= allBarred && c.Barred == c.Creations {
			// Quotas and policies refuse no bindings and no events.
			why, marks = append(why, fmt.Sprintf("all %.0f creates (bindings and events) got 403 Forbidden", c.Barred)), append(marks, "403", "may-not-bind")
		}
		if c.Refused > 0 && len(rights.Denied) > 0 && !slices.Contains(marks, "403") {
			// With its rights denied, it is not, or not only, for reasons of policy.
			why, marks = append(why, checks.Count(c.Refused, "write")+" got 403 Forbidden"), append(marks, "403")
		}
		if c.WasDenied && lacksAccounts(rights) && !slices.Contains(marks, "403") {
			// Retries back off, so a window can pass without one.
			why, marks = append(why, noRecentDenial), append(marks, "403")
		}
		if metrics.Exceeds(c.Total, failed, failWarn) {
			why, marks = append(why, failures(c)), append(marks, "5xx")
		}
		if metrics.Exceeds(c.Total, c.TooMany, failWarn) {
			why, marks = append(why, fmt.Sprintf("%.0f were throttled (429)", c.TooMany)), append(marks, "429")
		}
		var v *checks.Verdict
		switch {
		case 2*c.Unauth >= c.Total && 2*expiredCertificates(p) >= c.Unauth:
			v = certificateExpired(p, t)
		case slices.Contains(marks, "403") && lacksAccounts(rights):
			refused = true
			denials := fmt.Sprintf("of %s, %s", checks.Count(c.Total, "request"), phrase.And(why))
			if slices.Equal(why, []string{noRecentDenial}) {
				denials = "its requests got 403 Forbidden before this run, and the controllers are waiting to retry"
			}
			v = withRights(p, e, p.Warn(t, "%s", mayNot(p, e))).Note(checks.NoteDetail, "%s", denials).Flag(condition.Denied)
		case slices.Contains(marks, "403"):
			refused = true
			v = withRights(p, e, p.Warn(t, "API calls fail (of %s, %s)", checks.Count(c.Total, "request"), phrase.And(why))).
				Note(checks.NoteReason, "%s", mayNot(p, e)).Flag(condition.Denied)
		case len(why) > 0 && c.NoAnswer == c.Total && len(c.Unanswered) > 0:
			v = p.Warn(t, "cannot reach the API server at %s, the server in its kubeconfig", checks.List(c.Unanswered, 2)).
				Note(checks.NoteDetail, "%s got no response", checks.Count(c.Total, "request")).
				With(condition.Address, c.Unanswered...).
				OnlyRemedy(checks.Remedy{Title: "compare the kubeconfig's address with those of the API servers", Risk: checks.ReadOnly,
					Command: "kubectl -n default get endpointslice kubernetes"})
		case len(why) > 0:
			v = p.Warn(t, "API calls fail (of %s, %s)", checks.Count(c.Total, "request"), phrase.And(why))
		default:
			v = p.OK(t, "%.0f of %s failed", failed, checks.Count(c.Total, "request")).Note(checks.NoteDetail, "%s", writesRefused(c))
			v.Sampled(c.Total, max(failed, c.TooMany), failWarn)
		}
		v.SawAmount(e.Client, "failed", checks.RatioOf(failed/c.Total), checks.RatioOf(failWarn), failSource).
			Number("failed", failed/c.Total).Number("unwelcome", (c.Unauth+c.Forbidden)/c.Total).Mark(marks...)
		if len(marks) > 0 {
			rejectedWith(v, marks[0])
		}
		if 2*(c.Unauth+c.Forbidden+failed) >= c.Total {
			v.Flag(condition.Most)
		}
		if c.NoAnswer == c.Total {
			v.Observes(condition.APIUnreachable)
		}
		if slices.Contains(marks, "may-not-bind") {
			v.With(condition.Resource, "pods/binding")
		}
		for _, code := range slices.Sorted(maps.Keys(c.Codes)) {
			v.SawAmount(e.Client, "code "+code, checks.CountOf(c.Codes[code]), checks.NoLimit, "")
		}
	}
	r, gap := checks.One(p, e.Rights)
	switch {
	case gap != nil || len(r.Denied) == 0 || refused:
	case len(r.Barred) > 0:
		// Its flags say that the controllers come as these, and the API server what they may.
		v := withRights(p, e, p.Warn(e.Self(), "lacks RBAC permission to %s", deniedActions(r))).
			Note(checks.NoteCaveat, "an access review shows the missing permission; no request got 403 during the run, probably because retries are backing off").
			Mark("403")
		rejectedWith(v, "403")
		for _, account := range r.Barred {
			v.Mark("queue=" + strings.ReplaceAll(strings.TrimSuffix(account, "-controller"), "endpointslice", "endpoint_slice"))
		}
	default:
		// As whom a process comes is not known, only as whom it does by default.
		withRights(p, e, p.Info(e.Self(), "%s lacks RBAC permission to %s", r.User, deniedActions(r))).
			Note(checks.NoteCaveat, "no denied request was seen, so the component uses another identity or has not tried")
	}
}

// mayNot says which of the rights that a component cannot do without it lacks.
// That they could not be asked about costs only this.
func mayNot(p *checks.Pass, e *leases.Elected) string {
	r, gap := checks.One(p, e.Rights)
	switch {
	case gap != nil, len(r.Denied) == 0:
		return ""
	case lacksAccounts(r):
		return fmt.Sprintf("--%s is not set, so all controllers act as %s, which is not allowed to %s", accountsFlag, r.User, deniedActions(r))
	case len(r.Denied) == r.Asked:
		return fmt.Sprintf("%s has none of its %d essential RBAC permissions", r.User, r.Asked)
	}
	return fmt.Sprintf("%s lacks RBAC permission to %s", r.User, deniedActions(r))
}

// deniedActions lists the first few things that an identity may not do.
func deniedActions(r leases.Rights) string {
	const most = 4
	if len(r.Denied) <= most {
		return phrase.Or(r.Denied)
	}
	return phrase.Or(r.Denied[:most-1]) + ", among " + checks.Count(len(r.Denied), "denied action")
}

const noRecentDenial = "none got 403 Forbidden during the run, although earlier requests did"

const accountsFlag = "use-service-account-credentials"

// lacksAccounts reports whether the controllers share an identity that has its default role and no more:
// it may hold the Lease and list pods, and none of the controllers' writes.
func lacksAccounts(r leases.Rights) bool {
	return r.Shared && len(r.Denied) == r.Asked-2 && !slices.Contains(r.Denied, "list pods") && !slices.Contains(r.Denied, "update leases")
}

// restoreBindings returns the remedy for default identities that have lost their ClusterRoleBinding, as one has if most
// of its permissions are gone. It grants only what a new cluster grants.
func restoreBindings(r leases.Rights) []checks.Remedy {
	var names []string
	for _, account := range r.Barred {
		names = append(names, edit.RBACName("ClusterRoleBinding", defaults.ControllerPrefix+account))
	}
	// Of a controller manager whose controllers have their own accounts, only these two come from its binding.
	own := slices.Contains(r.Denied, "list pods") && slices.Contains(r.Denied, "create serviceaccounts/token")
	if own || len(r.Barred) == 0 && 2*len(r.Denied) > r.Asked {
		names = append(names, edit.RBACName("ClusterRoleBinding", r.User))
	}
	if len(names) == 0 || r.Why != "" { // the role itself is missing
		return nil
	}
	return []checks.Remedy{{
		Title: "restore the default ClusterRoleBinding", Action: &edit.RBACDefaults{Names: names}, Risk: checks.Disruptive,
		Cost: effect.Cost{Confined: true, Undo: effect.Journal}, // an API server does the same at each start
	}}
}

func withRights(p *checks.Pass, e *leases.Elected, v *checks.Verdict) *checks.Verdict {
	r, gap := checks.One(p, e.Rights)
	if gap != nil {
		return v
	}
	if lacksAccounts(r) {
		v.With(condition.FlagName, accountsFlag).OnlyRemedy(checks.Remedy{
			Title: "add --" + accountsFlag + "=true",
			Action: &edit.File{Kind: edit.Manifest, Name: string(cluster.RoleControllers), Changes: []edit.Change{
				{Op: edit.SetFlag, Name: accountsFlag, Value: "true"},
			}},
			Where: effect.EachControlPlaneNode, Risk: checks.Disruptive, Effect: effect.EditManifest,
			Cost: effect.Cost{Confined: true, Undo: effect.Journal},
		})
	} else {
		v.Remedy(restoreBindings(r)...)
	}
	v.SawAmount(e.Rights, "rights that are denied", checks.CountOf(len(r.Denied)), checks.CountOf(0).As("0 of %d", r.Asked), "SubjectAccessReview")
	if len(r.Denied) == 0 {
		v.Flag(condition.Inferred) // only its log names the user and the permission
	}
	for _, d := range r.Denied {
		v.Saw(e.Rights, "may not", d, "", "").With(setup.RefersTo, r.User, d)
		if d == "create pods/binding" {
			v.Mark("may-not-bind").With(condition.Resource, "pods/binding")
		}
		if strings.Contains(d, " leases") {
			v.With(condition.Resource, "leases")
		}
	}
	if r.Why != "" {
		v.Saw(e.Rights, "why", r.Why, "", "").Quote(checks.Quote{Text: r.Why, Writer: string(condition.APIServer)})
	}
	return v
}

// refusedItself reports an instance that cannot even tell its numbers, because
// the API server refuses to answer its question whether it may.
func refusedItself(p *checks.Pass, e *leases.Elected, t collectors.Target, gap *collectors.Gap) bool {
	what, code := "", ""
	switch leases.RefusalOf(gap) {
	case leases.Unknown:
		what, code = "rejects its credentials (401 Unauthorized)", "401"
	case leases.Forbidden:
		what, code = "denies its requests (403 Forbidden)", "403"
	default:
		return false
	}
	var v *checks.Verdict
	switch {
	case code == "403":
		v = withRights(p, e, p.Warn(t, "the API server %s", what)).Note(checks.NoteReason, "%s", mayNot(p, e)).Flag(condition.Denied)
	case expiredCertificates(p) > 0:
		v = certificateExpired(p, t)
	default:
		v = p.Warn(t, "the API server %s", what)
	}
	v.Saw(e.Client, "answer", gap.Detail, "", "").Number("unwelcome", 1).Mark(code).Flag(condition.Most)
	rejectedWith(v, code)
	return true
}

// expiredCertificates counts the requests in the window that presented an expired client certificate.
func expiredCertificates(p *checks.Pass) (n float64) {
	servers, _ := checks.All(p, apiserver.ClientCertificates) // without them, a 401 has no known reason
	for _, a := range servers {
		if valid, edge := a.Value.Window.Above(0); a.Gap == nil && edge == 0 {
			n += a.Value.Window.Count - valid
		}
	}
	return n
}

// certificateExpired attributes those requests to a client that gets 401s. The
// API server's metric does not say whose they are.
func certificateExpired(p *checks.Pass, t collectors.Target) *checks.Verdict {
	n := expiredCertificates(p)
	return p.Warn(t, "its client certificate has probably expired: it gets 401 Unauthorized").
		Note(checks.NoteDetail, "the API server saw %s with an expired certificate", checks.Count(n, "request")).
		SawAmount(apiserver.ClientCertificates, "expired", checks.CountOf(n), checks.NoLimit, "").
		Blames(condition.CertExpired).Flag(condition.Inferred).
		OnlyRemedy(checks.Remedy{
			Title: "list the certificates by expiry date", Command: "{ktriage certs}", Risk: checks.ReadOnly, Where: effect.Node,
		}, checks.Remedy{
			Title: "renew the certificates", Command: "{renew-certs}", Risk: checks.Disruptive, Where: effect.Node,
			Cost: effect.Cost{Undo: effect.Needless, Restarts: "the node's API server too"},
		})
}

// rejectedWith records the status code. The check counts a 403 only where
// authorization, and not admission, is the reason.
func rejectedWith(v *checks.Verdict, code string) {
	v.With(condition.Code, code)
	if code == "403" {
		v.Observes(condition.RBACDenied)
	}
}

func failures(c leases.Client) string {
	var parts []string
	if c.Server > 0 {
		parts = append(parts, fmt.Sprintf("%.0f got 5xx", c.Server))
	}
	if c.NoAnswer > 0 {
		parts = append(parts, fmt.Sprintf("%.0f got no response", c.NoAnswer))
	}
	return strings.Join(parts, " and ")
}

// writesRefused mentions writes that were refused. Quotas and policies do that to
// controllers every day, and they say so on the objects concerned.
func writesRefused(c leases.Client) string {
	if c.Refused == 0 {
		return ""
	}
	return fmt.Sprintf("%.0f writes got 403, as from quotas and policies", c.Refused)
}
