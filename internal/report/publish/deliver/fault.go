package deliver

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
)

// A fault is all that a message may say about a problem or a finding. Nobody reviews a message before it is sent.
//
// Summaries, causes, notes, leads and steps are formatted from log lines, errors and flag values, so no part of them is here.
// Each field is a constant of ktriage or its configuration, a number, or the name of an object.
type fault struct {
	check     checks.ID
	title     string // of the check: the healthy state
	target    collectors.Target
	where     string
	condition condition.Kind
	obstacle  string // that keeps pods off the nodes
	measured  string
	functions []string // such as "scheduling fails"
	impact    string
}

// builtInTitles has the title of each check.
var builtInTitles = sync.OnceValue(func() map[checks.ID]string {
	titles := map[checks.ID]string{}
	for _, c := range suite.All() {
		titles[c.ID] = c.Title
	}
	return titles
})

func newFault(r *report.Report, check checks.ID, target collectors.Target, subject condition.Ref, measured []checks.Measurement) fault {
	f := fault{check: check, title: builtInTitles()[check], target: targetNames(target, subject)}
	if i := slices.IndexFunc(r.OwnRules, func(own report.OwnRule) bool { return own.ID == check }); i >= 0 {
		f.title = r.OwnRules[i].Title
	}
	names := refNames(subject)
	namesNoObject := names.Name == "" && names.Node == "" && names.Namespace == ""
	if f.where = names.String(); f.where == "" || (namesNoObject && (f.target.Name != "" || names.Program == "")) {
		f.where = f.target.String()
	}
	if i := slices.IndexFunc(measured, checks.Measurement.Crossed); i >= 0 {
		f.measured = amount(measured[i].Value) + " (threshold " + amount(measured[i].Limit) + ")"
	}
	return f
}

func faultOfFinding(r *report.Report, f report.Finding) fault {
	return newFault(r, f.Check, f.Target, f.Subject, f.Measurements)
}

func faultOf(r *report.Report, p report.Problem) fault {
	f := newFault(r, p.Check, p.Target, p.Subject, p.Measurements)
	f.condition = cmp.Or(p.Condition, p.Identity.Cause.Condition())
	f.obstacle = obstacleOf(p.Identity)
	if parts := p.AllParts(); p.Subject.Name == "" && len(parts) > 0 && parts[0].Owner.Kind == identity.KindWorkload {
		f.where = ownerNames(parts) // one finding stands for all Pending pods
	}
	if p.State == condition.PhaseEnded {
		return f
	}
	for _, s := range r.Functions {
		if s.State.Bad() && p.Impairs(s) {
			verb := map[function.State]string{function.Fails: "failing", function.Impaired: "impaired"}[s.State]
			f.functions = append(f.functions, s.Name.Noun()+" "+verb)
		}
	}
	p.Affected.Namespace = objectName(p.Affected.Namespace)
	f.impact = p.Suffering()
	return f
}

// obstacles word the scheduler's kinds of reasons.
var obstacles = map[pods.Kind]string{
	pods.Resources: "insufficient resources", pods.Taint: "a taint", pods.NodeDown: "nodes that are not ready", pods.Cordoned: "cordoned nodes",
	pods.Placement: "a selector, an affinity or a spread constraint", pods.Binding: "a refused binding", pods.Volume: "a volume",
	pods.Port: "a host port", pods.Claim: "a resource claim", pods.NoNodes: "a lack of nodes", pods.Uninitiated: "uninitialized nodes",
}

// obstacleOf says why pods are unschedulable, or returns "".
func obstacleOf(id report.Identity) string {
	details := strings.Split(string(id.Cause), "/")[1:]
	if id.Cause.Condition() != condition.PodsUnschedulable || len(details) == 0 {
		return ""
	}
	return obstacles[pods.Kind(details[0])]
}

// amount prints the number, because an amount's own text can be any.
func amount(a checks.Amount) string {
	switch a.Unit {
	case checks.InSeconds:
		if a.Number >= 60 {
			return checks.Span(time.Duration(a.Number * float64(time.Second)))
		}
		return checks.Seconds(a.Number)
	case checks.InRatio:
		return checks.Percent(a.Number)
	case checks.InBytes:
		return checks.Bytes(int64(a.Number))
	case checks.InRate:
		return checks.RateOf(a.Number).Text
	}
	return fmt.Sprintf("%.6g", a.Number)
}

// headline says where the fault is, and what it is: "etcd on cp-1: WAL fsync slow".
func (f fault) headline() string {
	if f.condition == "" || f.condition == condition.Hazard || f.condition == condition.Anomaly { // only the check says what is wrong
		return f.where + ": fails the check " + string(f.check)
	}
	words := strings.Split(string(f.condition), "-")
	for i, word := range words {
		words[i] = cmp.Or(spellings[word], word)
	}
	return f.where + ": " + strings.Join(words, " ") + phrase.Prefixed(" because of ", f.obstacle)
}

// spellings are those of the words in conditions that are not in lower case.
var spellings = map[string]string{
	"api": "API", "apf": "APF", "cert": "certificate", "cni": "CNI", "cpu": "CPU", "csi": "CSI", "csr": "CSR", "db": "database", "dns": "DNS",
	"io": "I/O", "ips": "IPs", "mtu": "MTU", "oom": "OOM", "rbac": "RBAC", "tls": "TLS", "wal": "WAL",
}

// A detail is one labelled line below a headline.
type detail struct{ label, text string }

func (f fault) details() []detail {
	all := []detail{{"Failed check", f.title}, {"Measured", f.measured}, {"Functions", strings.Join(f.functions, ", ")}, {"Impact", f.impact}}
	return slices.DeleteFunc(all, func(d detail) bool { return d.text == "" })
}

// summary is the headline with its details, on one line.
func (f fault) summary() string {
	line := f.headline()
	for _, d := range f.details() {
		line += "; " + strings.ToLower(d.label) + ": " + d.text
	}
	return line
}

// whyUnread says why a request failed, without the server's or the transport's own words.
func whyUnread(gap *collectors.Gap) string {
	why := string(gap.Reason) + phrase.Prefixed(", ", string(gap.Kind))
	if gap.HTTPStatus != 0 {
		why += fmt.Sprintf(" (HTTP %d)", gap.HTTPStatus)
	}
	return why
}
