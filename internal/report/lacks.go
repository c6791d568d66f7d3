package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/rights"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/model/quotation"
)

// A Lack is what is not known, and nothing that was seen explains: verdicts that
// one thing would mend.
type Lack struct {
	Reason   collectors.Reason
	Detail   string // of the first of them
	Right    string // that is missing; empty if it is none, or several
	Remedy   string
	Findings []Finding
}

// Lacks groups what is not known by what would mend it: ten checks that lack one
// credential are one lack.
func (r *Report) Lacks() []Lack {
	type key struct {
		reason         collectors.Reason
		remedy, detail string
	}
	var out []Lack
	at := map[key]int{}
	for _, f := range r.Findings {
		if f.Status != checks.Unknown || f.Explained || f.Gap == nil {
			continue
		}
		f.Gap = principal.Reclassify(f.Gap) // for the saved reports of earlier releases
		k, detail := key{reason: f.Gap.Reason, remedy: r.hintFor(f)}, detailOf(f.Gap)
		if k.remedy == "" && !isRejection(f.Gap) {
			k.detail = detail
		}
		// A run that ends too soon leaves many unasked, for one reason. Whom does not
		// matter.
		if k.reason == collectors.Canceled {
			k.detail = whyCanceled(f.Gap)
		}
		i, ok := at[k]
		if !ok {
			i = len(out)
			at[k] = i
			out = append(out, Lack{Reason: f.Gap.Reason, Detail: detail, Right: f.Gap.Right, Remedy: k.remedy})
		}
		if k.reason == collectors.Canceled && (f.Gap.Detail != out[i].Detail || f.Gap.Kind == collectors.QueueTimeout) {
			out[i].Detail = k.detail
		}
		out[i].Findings = append(out[i].Findings, f)
	}
	return whole(whole(r.rights(out), noAnswer, silent), isAbsentMetric, absentMetrics)
}

// hintFor returns a gap's remedy. Collectors, and so stored captures, take every 401 for a rejection of the user. The API
// server names the resource only in one that it relays from a kubelet.
func (r *Report) hintFor(unknown Finding) string {
	g := unknown.Gap
	if g.Reason == collectors.Unauthorized && strings.Contains(g.Message, " pods/log ") {
		return "the kubelet did not accept the API server's client certificate"
	}
	rejectsEveryone := func(f function.Status) bool { return f.Name == function.Authenticate && f.State == function.Fails }
	isRejected := isRejection(g) || (g.Reason == collectors.Unauthorized && g.Hop == "" && unknown.Target.Component == collectors.APIServer)
	if isRejected && slices.ContainsFunc(r.Functions, rejectsEveryone) {
		return "" // a problem says why, and it is not the user's credentials
	}
	return g.Remedy
}

// isRejection reports whether the target of a request responded with 401.
func isRejection(g *collectors.Gap) bool { return g.HTTPStatus == 401 && g.Hop == "" && g.Path() != "" }

// portForwardFailures are the ways in which a port-forward fails without an error message.
var portForwardFailures = map[collectors.Kind]string{
	collectors.ResponseTimeout: "timed out",
	collectors.TLSTimeout:      "timed out in the TLS handshake",
	collectors.NoReaction:      "timed out while connecting",
	collectors.ConnClosed:      "was closed without a response",
}

// detailOf says what failed. Where the gap's fields suffice it leaves out the rest, which the finding's summary has.
func detailOf(g *collectors.Gap) string {
	how := portForwardFailures[g.Kind]
	switch {
	case g.Reason == collectors.NoPath && strings.HasPrefix(g.Scheme(), "pod+") && g.Message == "" && how != "":
		return "the port-forward through the API server " + how
	case !isRejection(g):
		return g.Detail
	case g.Message == "" || g.Message == "Unauthorized":
		return g.Path() + " returns HTTP 401 Unauthorized"
	}
	return g.Path() + " returns HTTP 401 Unauthorized: " + quotation.Mark(g.Message)
}

func whyCanceled(g *collectors.Gap) string {
	if g.Kind == collectors.QueueTimeout {
		return "not sent within the window, because earlier requests were too slow"
	}
	return "the run was stopped or timed out before the requests finished"
}

// few is up to how many lacks of a kind are told one by one.
const few = 2

// whole makes one of the lacks of a kind, in the place of the first of them. tell
// says what it is called.
func whole(ls []Lack, of func(Lack) bool, tell func([]Lack) Lack) []Lack {
	var those, out []Lack
	at := -1
	for _, l := range ls {
		if !of(l) {
			out = append(out, l)
			continue
		}
		if those = append(those, l); at < 0 {
			at = len(out)
		}
	}
	if len(those) <= few {
		return ls
	}
	one := tell(those)
	one.Findings = nil
	for _, l := range those {
		one.Findings = append(one.Findings, l.Findings...)
	}
	return slices.Insert(out, at, one)
}

// noAnswer is what the API was to be asked, and nothing came back at all.
func noAnswer(l Lack) bool {
	request := cmp.Or(l.Findings[0].Gap.URL, l.Detail) // old saved reports have no URL
	return (l.Reason == collectors.Unreachable || l.Reason == collectors.Timeout) && (strings.HasPrefix(request, "kube:/") || ofTheWay(l))
}

// ofTheWay reports whether a lack is that of the API server as a whole.
func ofTheWay(l Lack) bool {
	return slices.ContainsFunc(l.Findings, func(f Finding) bool { return f.Check == "apiserver-unreachable" })
}

// silent tells why nothing came back once, in the words of who looked into it.
func silent(ls []Lack) Lack { return ls[max(0, slices.IndexFunc(ls, ofTheWay))] }

func isAbsentMetric(l Lack) bool { return l.Findings[0].Gap.Kind == collectors.MetricAbsent }

func absentMetrics(ls []Lack) Lack {
	return Lack{Reason: collectors.Absent, Detail: "the endpoints answer, but " + checks.Count(len(ls), "metric") + " are missing; -v names them"}
}

// rights tells of all rights that somebody lacks at once, and how to get them.
func (r *Report) rights(ls []Lack) []Lack {
	return whole(ls, func(l Lack) bool { return l.Right != "" }, func(ls []Lack) Lack {
		who, subject := "the user", "user:NAME"
		user := principal.DeniedIn(cmp.Or(ls[0].Findings[0].Gap.Message, ls[0].Detail)) // old saved reports have no Message
		if principal.IsEverybody(user) {
			return Lack{Reason: collectors.Unauthorized, Detail: principal.Describe(user), Remedy: principal.LoginHint}
		}
		if user != "" {
			who, subject = user, "user:"+command.Quote(user)
			if account, ok := strings.CutPrefix(user, "system:serviceaccount:"); ok {
				subject = "serviceaccount:" + command.Quote(strings.Replace(account, ":", "/", 1))
			}
		}
		permissions := "ktriage permissions"
		if slices.ContainsFunc(ls, func(l Lack) bool { return strings.Contains(l.Right, "eks.amazonaws.com") }) {
			permissions += " --eks"
		}
		if namespaces := forwardedNamespaces(ls); len(namespaces) > 0 {
			permissions += " --webhook-namespaces " + command.Quote(strings.Join(namespaces, ","))
		}
		permissions += " --name " + roleName(user)
		var wants []string
		for _, l := range ls {
			wants = append(wants, l.Right)
		}
		if who == "kubernetes-admin" {
			return Lack{
				Reason: collectors.Forbidden, Detail: who + " may not " + checks.List(wants, 6),
				Remedy: "admin.conf needs the ClusterRoleBinding kubeadm:cluster-admins, which may have been deleted or lost with " +
					"etcd's data; on the first control-plane node, use /etc/kubernetes/super-admin.conf",
			}
		}
		return Lack{Reason: collectors.Forbidden, Detail: who + " may not " + checks.List(wants, 6), Remedy: "ask an administrator for read permissions: " + permissions + " --for " + subject + " | kubectl apply -f -"}
	})
}

// roleName returns a name for one user's roles. Under the default name they would replace those of another user, or of the chart.
func roleName(user string) string {
	words := strings.FieldsFunc(strings.ToLower(strings.TrimPrefix(user, "system:serviceaccount:")), func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < '0' || r > '9')
	})
	return "ktriage-" + cmp.Or(strings.Join(words, "-"), "user")
}

// forwardedNamespaces returns the namespaces besides kube-system in which a port-forward was denied.
func forwardedNamespaces(ls []Lack) (namespaces []string) {
	for _, l := range ls {
		for _, f := range l.Findings {
			for _, right := range rights.Of(collectors.Request{URL: f.Gap.URL}) {
				if right.Resource == rights.PortForward && right.Namespace != "kube-system" {
					namespaces = append(namespaces, right.Namespace)
				}
			}
		}
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}
