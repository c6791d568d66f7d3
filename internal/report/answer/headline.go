package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
)

// A wording says what users notice of a function.
type wording struct {
	fails, impaired string
	// place is the preposition for the nodes on which it is bad. Without one, they do not matter to users.
	place string
}

// requests stands for reads and writes that are in the same state.
var requests = wording{"the Kubernetes API is unavailable", "some API requests are slow or fail", "through"}

var wordings = map[function.Function]wording{
	function.Read:          {"API reads fail", "some API reads are slow or fail", "through"},
	function.Write:         {"the cluster accepts no changes", "some API writes are slow or fail", "through"},
	function.Authenticate:  {"the API server rejects valid credentials", "some clients cannot authenticate", "through"},
	function.Admit:         {"an admission webhook or policy blocks changes", "some changes are delayed or rejected at admission", ""},
	function.Schedule:      {"new pods are not scheduled", "some pods are scheduled late or not at all", ""},
	function.Reconcile:     {"controllers do not act on changes", "some controllers are late or stuck", ""},
	function.StartPods:     {"new pods do not start", "some new pods do not start", "on"},
	function.Services:      {"Services are unreachable or not updated", "some Services are unreachable or not updated", "on"},
	function.DNS:           {"cluster DNS lookups fail", "some cluster DNS lookups fail", "on"},
	function.ReachKubelets: {"kubectl logs and exec fail", "kubectl logs and exec fail for at least some pods", "on"},
	function.Redundancy:    {"the control plane has lost its redundancy", "the control plane has less redundancy than it should", ""},
}

// timedFunctions are those whose delay a budget measures.
var timedFunctions = map[budget.Work]function.Function{budget.Write: function.Write, budget.Read: function.Read, budget.Schedule: function.Schedule}

// experiences says what users notice of a problem, the worst first. It leaves out what follows from a function that fails.
func experiences(r *report.Report, p report.Problem) (clauses []string) {
	bad := slices.DeleteFunc(slices.Clone(r.Functions), func(f function.Status) bool { return !f.State.Bad() || !p.Impairs(f) })
	weight := func(f function.Status) function.State {
		if f.Name == function.Redundancy { // nobody notices that
			return function.Works
		}
		return f.State
	}
	slices.SortStableFunc(bad, func(a, b function.Status) int { return weight(b).Compare(weight(a)) })
	stateOf := map[function.Function]function.State{}
	for _, f := range bad {
		stateOf[f.Name] = f.State
	}
	var told []function.Status
	for _, f := range bad {
		isRequest := f.Name == function.Read || f.Name == function.Write
		isImplied := slices.ContainsFunc(told, func(worse function.Status) bool {
			return worse.State == function.Fails && (f.Name.Needs(worse.Name) || worse.Name == function.Read)
		})
		if f.Name == function.Write && stateOf[function.Admit] == function.Fails { // it may reject only some resources
			continue
		}
		words, isBoth := wordings[f.Name], isRequest && stateOf[function.Read] == stateOf[function.Write]
		if isBoth {
			if words = requests; slowedFunction(p) != "" { // some requests complete, or there would be no budget
				words.fails = "the Kubernetes API is so slow that requests time out"
			}
		} else if f.Name == function.Write && p.Condition == condition.AdmissionDenied { // other resources may still be writable
			words.fails = "an admission webhook or policy rejects API writes"
		} else if f.Name == function.Services && p.Condition == condition.AdmissionDenied { // the existing ones may still work
			words.fails, words.impaired = "Services cannot be created or updated", "some Services cannot be created or updated"
		}
		switch timed := slowedFunction(p); {
		case isImplied, isBoth && f.Name == function.Write, words.fails == "":
		case f.State == function.Impaired && (timed == f.Name || (isBoth && timed == function.Write)):
			clauses = append(clauses, delay(*p.Budget))
		case f.Name == function.Admit && f.State == function.Impaired && skipsWebhook(p):
			clauses = append(clauses, "changes are admitted without the checks of a failing webhook")
		default:
			clauses = append(clauses, words.describe(f))
		}
		told = append(told, f)
	}
	return clauses
}

func skipsWebhook(p report.Problem) bool {
	return p.FailsOpen || p.HasCondition(condition.WebhookSkipped)
}

// describe names the nodes on which a function fails, if it works elsewhere.
func (w wording) describe(f function.Status) string {
	var failing []string
	for _, n := range f.Nodes {
		if n.State == function.Fails {
			failing = append(failing, n.Node)
		}
	}
	slices.Sort(failing)
	switch {
	case len(f.SeparateEtcds) > 0:
		return "API requests for " + checks.List(f.SeparateEtcds, 3) + " are slow or fail"
	case f.State == function.Fails:
		return w.fails
	case len(failing) > 0 && w.place != "":
		return w.fails + " " + w.place + " " + checks.List(failing, 3)
	}
	return w.impaired
}

// slowedFunction returns the function that the problem's budget shows to take at least twice as long as usual, or "".
func slowedFunction(p report.Problem) function.Function {
	if p.Budget == nil || p.Budget.Seconds < 2*p.Budget.UsualSeconds {
		return ""
	}
	return timedFunctions[p.Budget.Work]
}

func delay(b budget.Budget) string {
	subject := map[budget.Work]string{
		budget.Write: "API writes take ", budget.Read: "API reads take ", budget.Schedule: "scheduling a pod takes ", budget.Sync: "so far, an item of the " + b.Queue + " workqueue has taken ",
	}[b.Work]
	clause := subject + checks.Seconds(b.Seconds) + " on average"
	if b.UsualSeconds > 0 {
		clause += " instead of the usual " + checks.Seconds(b.UsualSeconds)
	}
	return clause
}

// podTroubles complete "3 pods in namespace shop".
var podTroubles = map[condition.Kind]string{
	condition.PodsUnschedulable: "cannot be scheduled", condition.PodsRejected: "cannot be created", condition.QuotaExceeded: "cannot be created",
	condition.PodsNotStarting: "cannot start", condition.SandboxFailing: "cannot start", condition.ImageUnavailable: "cannot start",
	condition.ClaimPending: "cannot start", condition.StorageClassMissing: "cannot start",
}

// victims counts the pods that suffer, or returns "".
func victims(p report.Problem) string {
	a := p.Affected
	if a.Pods == 0 {
		return ""
	}
	pods, trouble := checks.Count(a.Pods, "pod"), "are affected"
	if a.Namespace != "" {
		pods += " in namespace " + a.Namespace
	} else if a.Namespaces > 1 && a.Namespaces <= a.Pods { // more namespaces are not only those of the pods
		pods += " in " + checks.Count(a.Namespaces, "namespace")
	}
	if a.Pods == 1 {
		trouble = "is affected"
	}
	for _, s := range p.Symptoms {
		trouble = cmp.Or(podTroubles[s.Condition], trouble)
	}
	trouble = cmp.Or(podTroubles[p.Condition], trouble)
	if trouble == "is affected" && p.Subject.Kind == condition.RefPod && p.Subject.Name != "" { // the cause names that pod
		return ""
	}
	return pods + " " + trouble
}

// consequences says what a problem means for users, the worst first. It is empty if the run cannot tell.
func consequences(r *report.Report, p report.Problem) (clauses []string) {
	if r.IsOfDatabases() { // a backup does not show the state of its cluster
		return nil
	}
	if p.Impact == impact.Inconsistent {
		clauses = append(clauses, "etcd is inconsistent")
		if len(r.Problems) > 1 {
			clauses[0] += ", so repair it before the other problems"
		}
	}
	clauses = append(clauses, experiences(r, p)...)
	if len(clauses) == 0 && slowedFunction(p) != "" {
		clauses = append(clauses, delay(*p.Budget))
	}
	count := checks.Count(p.Affected.Pods, "pod")
	isCounted := strings.Contains(p.Cause, count) || slices.ContainsFunc(p.Symptoms, func(s report.Symptom) bool { return strings.HasPrefix(s.Cause, count) })
	spansNamespaces := p.Affected.Namespaces > 1 && p.Affected.Namespaces <= p.Affected.Pods
	addsToCause := len(clauses) > 0 && (!isCounted || spansNamespaces)
	if pods := victims(p); pods != "" && p.Confidence != diagnose.Risk && (addsToCause || (len(clauses) == 0 && podTroubles[p.Condition] != "")) {
		clauses = append(clauses, pods)
	}
	return clauses
}

// duration says for how long a present problem has been seen, as " (for at least 5m)", or returns "".
func duration(r *report.Report, p report.Problem) string {
	age := r.StartedAt.Sub(p.FirstSeen).Truncate(time.Minute)
	isSteady := p.State == condition.PhaseOngoing && !p.CauseEnded && p.Episodes <= 1
	if !isSteady || r.FromFiles() || r.Remembered || p.FirstSeen.IsZero() || age <= 0 {
		return ""
	}
	return " (for at least " + checks.Span(age) + ")"
}

// quietHeadline is that of a report without a problem. It never claims more than was checked.
func quietHeadline(r *report.Report) string {
	n, headline := r.Totals, "No problems found"
	if len(r.Accepted) > 0 {
		headline = "No new problems found"
	}
	unrecognised, _ := r.Unclassified()
	isWaiting := len(r.Young)+len(r.Waiting) > 0
	hasPast := len(r.Ended) > 0 || (r.FromFiles() && r.HasPast())
	switch {
	case r.Input != nil && r.Input.Incomplete:
		return headline + ", but the input was not read to its end"
	case foreignResponse(r) != nil:
		return "The cluster was not checked, because something other than its API server answered"
	case brokenPath(r) != "":
		return "The API server was not checked, because " + brokenPath(r) + " failed"
	case isLoginRejected(r):
		return "The cluster was not checked, because the kubeconfig's credentials were rejected"
	case r.ReachedNothing() && n.OK+n.Info > 0:
		return "The cluster was not checked, because no component gave any data"
	case n.OK+n.Info == 0 && n.Suppressed > 0:
		return "Nothing was checked, apart from what is suppressed"
	case n.OK+n.Info == 0:
		return "Nothing could be checked"
	case r.IsOfDatabases() && r.Status == checks.OK && n.Suppressed == 0 && len(r.Accepted) == 0 && slices.ContainsFunc(r.Findings, isOfIntegrity):
		return describeIntact(r.Input.Databases)
	case r.FromFiles() && hasPast:
		return "No current problem in this input, only earlier ones"
	case r.FromFiles() && len(unrecognised) > 0:
		return "No known problem in this input, but it has errors that ktriage does not recognize"
	case r.FromFiles():
		return "No known problem in this input"
	case hasPast && !isWaiting && len(r.Accepted) == 0:
		headline = "No problem now; the last one ended " + r.Ago(r.Ended[0])
	}
	var buts []string
	if isWaiting {
		buts = append(buts, whatWaits(r))
	} else if i := slices.IndexFunc(r.Findings, isNotable); i >= 0 {
		buts = append(buts, whatIsNoticed(r.Findings[i]))
	}
	if n.Unknown > 0 {
		buts = append(buts, "some checks could not run")
	}
	return headline + phrase.Prefixed(", but ", strings.Join(buts, ", and "))
}

func isOfIntegrity(f report.Finding) bool { return f.Check == "etcd-file-integrity" }

// describeIntact is the headline for etcd's files in which no check has found a defect.
func describeIntact(files []report.Database) string {
	subject, contents := "All "+checks.Count(len(files), "snapshot")+" are", ""
	if len(files) == 1 {
		subject, contents = "The snapshot is", fmt.Sprintf(": revision %d, %s", files[0].Revision, checks.Count(files[0].Keys, "key"))
	}
	if i := slices.IndexFunc(files, func(db report.Database) bool { return !db.HasChecksum }); i >= 0 {
		return "No defect was found, but " + files[i].Name + " has no checksum to verify" + contents
	}
	return subject + " intact" + contents
}
