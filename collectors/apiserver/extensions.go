package apiserver

import (
	"time"

	"github.com/ktriage/ktriage/collectors/metrics"
)

// A Tally is how often things happened to named ones at an instance.
type Tally struct {
	By      map[string]metrics.Growth
	Elapsed time.Duration // of the window; zero if there is none
	Uptime  time.Duration
}

func tally(w metrics.Window, name string, key metrics.Key[string]) Tally {
	return Tally{By: metrics.Growths(w, name, key), Elapsed: w.Elapsed(), Uptime: w.Uptime()}
}

const (
	vapChecks   = "apiserver_validating_admission_policy_check_total"
	mapChecks   = "apiserver_mutating_admission_policy_check_total"
	matchErrors = "apiserver_admission_match_condition_evaluation_errors_total"
	unavailable = "aggregator_unavailable_apiservice_total"
	openapiV2   = "apiextensions_openapi_v2_regeneration_count"
	podSecurity = "pod_security_evaluations_total"
)

// PolicyErrors is how often each admission policy, or a webhook's match
// conditions, could not be evaluated: "policy NAME", "match conditions of NAME". A
// policy that was never checked is in none of the families, and without one the
// families are not served.
var PolicyErrors = windowFact("apiserver.policy-errors", "how often expressions of admission policies and match conditions could not be evaluated at each instance",
	func(w metrics.Window) (Tally, error) {
		failed := func(x metrics.Series) (string, bool) {
			e := x.Get("error_type")
			return "policy " + x.Get("policy"), e != "" && e != "no_error"
		}
		t := tally(w, vapChecks, failed)
		for k, g := range metrics.Growths(w, mapChecks, failed) {
			o := t.By[k]
			o.Window, o.Lifetime = o.Window+g.Window, o.Lifetime+g.Lifetime
			t.By[k] = o
		}
		for k, g := range metrics.Growths(w, matchErrors, func(x metrics.Series) (string, bool) { return "match conditions of " + x.Get("name"), true }) {
			t.By[k] = g
		}
		return t, nil
	},
	metrics.Select{Name: vapChecks, By: []string{"policy", "error_type"}},
	metrics.Select{Name: mapChecks, By: []string{"policy", "error_type"}},
	metrics.Select{Name: matchErrors, By: []string{"name"}})

// FailedValidations is the part of PolicyErrors that may be no errors, by policy
// name: the API server labels an expression that is simply false invalid_error too.
var FailedValidations = windowFact("apiserver.failed-validations",
	"how often each admission policy denied, audited or warned about a request at each instance",
	func(w metrics.Window) (Tally, error) {
		return tally(w, vapChecks, func(x metrics.Series) (string, bool) {
			return x.Get("policy"), x.Get("error_type") == "invalid_error" && x.Get("enforcement_action") != "allow"
		}), nil
	},
	metrics.Select{Name: vapChecks, By: []string{"policy", "error_type", "enforcement_action"}})

// PolicyDenials is how many requests each ValidatingAdmissionPolicy denied, by its name.
var PolicyDenials = windowFact("apiserver.policy-denials", "how many requests each admission policy denied at each instance",
	func(w metrics.Window) (Tally, error) {
		return tally(w, vapChecks, func(x metrics.Series) (string, bool) {
			return x.Get("policy"), x.Get("enforcement_action") == "deny"
		}), nil
	},
	metrics.Select{Name: vapChecks, By: []string{"policy", "enforcement_action"}})

// Unavailables is how often each instance found an APIService unavailable. One
// that never was is not in the family.
var Unavailables = windowFact("apiserver.unavailable-apiservices", "how often each instance found an APIService unavailable",
	func(w metrics.Window) (Tally, error) {
		return tally(w, unavailable, func(x metrics.Series) (string, bool) { return x.Get("name"), true }), nil
	},
	metrics.Select{Name: unavailable, By: []string{"name"}})

// Republished is how often each instance made its OpenAPI document anew for a
// CustomResourceDefinition.
var Republished = windowFact("apiserver.openapi-updates", "how often each instance rebuilt its OpenAPI document for a CustomResourceDefinition",
	func(w metrics.Window) (Tally, error) {
		return tally(w, openapiV2, func(x metrics.Series) (string, bool) { return x.Get("crd"), x.Get("reason") == "update" }), nil
	},
	metrics.Select{Name: openapiV2, By: []string{"crd", "reason"}})

// SecurityDenials is how many pods, or objects that make pods, pod security
// refused at each instance.
var SecurityDenials = windowFact("apiserver.pod-security", "how many objects pod security refused at each instance",
	func(w metrics.Window) (Tally, error) {
		return tally(w, podSecurity, func(x metrics.Series) (string, bool) {
			return "denied", x.Get("decision") == "deny" && x.Get("mode") == "enforce"
		}), nil
	},
	metrics.Select{Name: podSecurity, By: []string{"decision", "mode"}})
