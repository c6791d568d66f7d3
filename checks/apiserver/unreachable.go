package apiserver

import (
	"cmp"
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed unreachable.md
var unreachableDoc string

// Unreachable looks for API servers that do not answer. That an address cannot
// be reached from where ktriage runs is not enough for that.
var Unreachable = &checks.Check{
	ID:        "apiserver-unreachable",
	Component: collectors.APIServer,
	Title:     "every API server is reachable",
	Doc:       unreachableDoc,
	Observes:  condition.ProcessDown,
	Needs:     []collectors.Any{apiserver.Attempts, apiserver.Instances, access.Via, cluster.Clock, cluster.Version, etcd.Members, etcd.Status},
	Remedies: []checks.Remedy{
		{
			Title:   "check whether kube-apiserver is running and read its last log lines",
			Command: "{containers kube-apiserver}; {container-log kube-apiserver 50}",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "check whether the kubelet can start kube-apiserver",
			Command: "{kubelet-log}; ls -l {etc manifests}",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "query an API server directly, bypassing any load balancer",
			Command: "curl -k --max-time 5 https://{endpoint}/readyz",
			Risk:    checks.ReadOnly,
		},
	},
	Run: unreachable,
}

func unreachable(p *checks.Pass) {
	attempts, gap := checks.One(p, apiserver.Attempts)
	if gap != nil {
		p.Unknown(apiserver.Front, gap)
		return
	}
	fleet, _ := checks.One(p, apiserver.Instances)
	front, instances := attempts[0], attempts[1:]
	at := apiserver.Front
	var answering, elsewhere, unseen []string // names: all that answer, those past the front, those that tell nothing
	for _, a := range instances {
		switch {
		case a.Instance.Own:
			at = target(a.Instance)
		case a.By != "":
			elsewhere = append(elsewhere, a.Instance.Name)
		}
		if a.By != "" && a.Outcome.Reached() || a.By == "port-forward" {
			answering = append(answering, a.Instance.Name)
		}
	}
	for _, a := range instances {
		if !a.Instance.Own && !judgeInstance(p, a, instances, front, answering) {
			unseen = append(unseen, a.Instance.Name)
		}
	}
	judgeFront(p, at, front, fleet, elsewhere, unseen)
}

// judgeInstance judges one instance at its own address. It is false, and gives
// no verdict, if nothing that was seen says anything about it.
func judgeInstance(p *checks.Pass, a apiserver.Attempt, all []apiserver.Attempt, front apiserver.Attempt, answering []string) bool {
	t := target(a.Instance)
	status, others := checks.Critical, "no other instance responds"
	if len(answering) > 0 {
		status, others = checks.Warning, checks.List(answering, 3)+" "+phrase.Agree(len(answering), "answers", "answer")
	} else if front.Outcome.Reached() {
		status, others = checks.Warning, "the load balancer still responds"
	}
	switch {
	case a.By == "port-forward":
		p.OK(t, "responds through a port-forward").Saw(apiserver.Attempts, "outcome", a.Outcome.String(), "", "")
	case a.Outcome.Reached():
		p.OK(t, "responds at %s%s", a.Instance.Address(), after(a.Took)).Number("took", a.Took).With(condition.Address, a.Instance.Address())
	case a.Outcome.Down():
		v := p.Judge(t, status, "unreachable at %s: %s", a.Instance.Address(), a.Outcome).Note(checks.NoteCaveat, "%s", others)
		recordFailure(v, a).Mark("outcome="+a.Outcome.String()).
			Blames(blamed[a.Outcome]).
			With(condition.Address, a.Instance.Address())
		timeline.Since(v, a.Instance.Pod.Unready)
		if a.Outcome == apiserver.Refused {
			v.Flag(condition.Refused)
		}
	case a.Outcome == apiserver.NoWay && neighbours(a, all) != "":
		listed := ""
		if a.Instance.Listed {
			listed = a.Instance.Address() + " is still an endpoint of the kubernetes Service"
		}
		v := p.Judge(t, status, "unreachable at %s: %s, unlike %s in the same network", a.Instance.Address(), a.Outcome, neighbours(a, all)).
			WithEffect("%s", listed)
		recordFailure(v, a).Mark("outcome="+a.Outcome.String()).
			Blames(blamed[a.Outcome]).
			With(condition.Address, a.Instance.Address())
	case a.Instance.Pod.ReportedUnready():
		p.Judge(t, status, "pod is not ready%s, and is unreachable from here", why(a.Instance.Pod)).Note(checks.NoteCaveat, "%s", others).
			Saw(apiserver.Attempts, "pod", cmp.Or(a.Instance.Pod.Waiting, "not ready"), "ready", "").Mark("pod-not-ready")
	default:
		return false
	}
	return true
}

// judgeFront judges the address that the kubeconfig names.
func judgeFront(p *checks.Pass, t collectors.Target, a apiserver.Attempt, fleet apiserver.Fleet, elsewhere, unseen []string) {
	_, versionGap := checks.One(p, cluster.Version)
	etcdMember := etcdBeside(p, fleet.Server)
	server := cmp.Or(fleet.Server, "the kubeconfig's address")
	switch {
	case a.Outcome == apiserver.Answered:
		v := p.OK(t, "responds at %s%s", server, after(a.Took)).
			Note(checks.NoteCaveat, "%s", reservation(fleet, elsewhere, unseen)).Number("took", a.Took).
			With(condition.Address, fleet.Address())
		recordClock(p, v)
	case a.Outcome == apiserver.Denied:
		p.Unknown(t, &collectors.Gap{Reason: a.Gap.Reason, Detail: "responds at " + server + ", but rejects the credentials: " + a.Detail, Remedy: cmp.Or(a.Gap.Remedy, "renew the credentials; to see which are in use: kubectl auth whoami")})
	case a.Outcome.Down() && versionGap == nil:
		recordFailure(p.Warn(t, "unreachable at %s some of the time (%s)", server, a.Outcome), a)
	case len(elsewhere) > 0 && (a.Outcome.Down() || a.Outcome == apiserver.NoWay):
		v := p.Warn(t, "unreachable at %s: %s, while %s %s directly", server, a.Outcome, checks.List(elsewhere, 3), phrase.Agree(len(elsewhere), "answers", "answer"))
		recordFailure(v, a).Mark("load-balancer")
	case a.Outcome.Down() || a.Outcome == apiserver.NoWay && etcdMember != "":
		v := p.Critical(t, "unreachable at %s: %s", server, a.Outcome)
		recordFailure(v, a).Mark("outcome=" + a.Outcome.String()).
			Blames(blamed[a.Outcome])
		if etcdMember != "" {
			v.Note(checks.NoteDetail, "etcd member %s in the same network responds", etcdMember).Mark("etcd-answers")
		}
		suspectPath(p, v)
	default:
		p.Unknown(t, notSeen(a, server))
	}
}

// suspectPath names a proxy or tunnel that would give the same failure as a stopped API server.
func suspectPath(p *checks.Pass, v *checks.Verdict) {
	path, _ := checks.One(p, access.Via)
	switch via := path.Intermediary(); {
	case via != "":
		v.Note(checks.NoteCaveat, "requests go through %s, which may be at fault instead", via).
			Remedy(checks.Remedy{Title: "check " + via + ", or repeat the run without it", Risk: checks.ReadOnly})
	case path.LocalPort:
		v.Note(checks.NoteCaveat, "this is a local port, so its tunnel, container or VM may have stopped").
			Remedy(checks.Remedy{Title: "check that the tunnel, container or VM behind this local port is running", Risk: checks.ReadOnly})
	}
}

// notableClockOffset is more than the delay of a response.
const notableClockOffset = time.Minute

// recordClock adds the offset of this machine's clock, which is no fault of the cluster.
func recordClock(p *checks.Pass, v *checks.Verdict) {
	skew, _ := checks.One(p, cluster.Clock) // zero if it is unknown
	direction := " ahead of"
	if skew > 0 {
		direction = " behind"
	}
	if skew.Abs() >= notableClockOffset {
		v.Saw(cluster.Clock, "this machine's clock, against the server's", checks.Span(skew.Abs())+direction, "", "")
	}
}

// recordFailure adds the error of a failed attempt to a verdict whose cause states the outcome.
func recordFailure(v *checks.Verdict, a apiserver.Attempt) *checks.Verdict {
	if a.Outcome == apiserver.Silent {
		v.Flag(condition.TimedOut)
	}
	return v.Quote(checks.Quote{Text: a.Detail, Paraphrased: true}).Saw(apiserver.Attempts, "attempt", a.Detail, "an answer", "")
}

// notSeen says why an attempt says nothing about the API server.
func notSeen(a apiserver.Attempt, server string) *collectors.Gap {
	g := *a.Gap
	switch a.Outcome {
	case apiserver.NoWay:
		g.Detail = "cannot connect to " + server + " from here, which may be a network problem: " + a.Detail
		g.Remedy = cmp.Or(g.Remedy, "run ktriage inside the cluster's network, or on a control-plane node with --kubeconfig /etc/kubernetes/admin.conf")
	case apiserver.NoName:
		g.Remedy = cmp.Or(g.Remedy, "check that this machine can resolve the kubeconfig's server name")
	case apiserver.Distrusted:
		g.Remedy = cmp.Or(g.Remedy, "check the kubeconfig's CA and server name, and this machine's clock")
	}
	return &g
}

// after says how long an answer took, where that is known.
func after(seconds float64) string {
	if seconds == 0 {
		return ""
	}
	return " after " + checks.Seconds(seconds)
}

// reservation says what the answer at the front does not show.
func reservation(f apiserver.Fleet, elsewhere, unseen []string) string {
	switch {
	case f.Hidden != nil && f.Hidden.Reason == collectors.OutOfScope:
		return f.Hidden.Detail
	case f.Hidden != nil:
		return "the instances could not be listed: " + string(f.Hidden.Reason)
	case len(unseen) > 0 && len(elsewhere) == 0:
		return "the API servers on " + checks.List(unseen, 4) + " are behind that address, and cannot be queried individually from here"
	case len(unseen) > 0:
		return checks.List(unseen, 4) + " cannot be reached from here"
	}
	return ""
}

// blamed has the outcomes that name their own cause.
var blamed = map[apiserver.Outcome]condition.Kind{apiserver.Expired: condition.CertExpired}
