package topology

import (
	_ "embed"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/routes"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/subject"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

//go:embed kube_proxy.md
var kubeProxyDoc string

// KubeProxy checks what programs the cluster IPs that the API servers call.
var KubeProxy = &checks.Check{
	ID:        "kube-proxy-failing",
	Component: collectors.Topology,
	Title:     "kube-proxy programs Services on the API servers' nodes",
	Doc:       kubeProxyDoc,
	Observes:  condition.ServiceProxyFailing,
	Needs:     []collectors.Any{routes.Proxies, routes.ProxyLogs, cluster.Clock},
	Remedies: []checks.Remedy{
		{
			Title:   "show kube-proxy's pods, and the API server address that they use",
			Command: "kubectl -n kube-system get pods -l k8s-app=kube-proxy -o wide; kubectl -n kube-system get configmap kube-proxy -o yaml | grep server:",
			Risk:    checks.ReadOnly,
		},
		{
			Title: "correct the setting that the error names in kube-proxy's ConfigMap, DaemonSet or RBAC",
			Risk:  checks.Disruptive,
		},
		{
			Title:  "restart kube-proxy",
			Cost:   effect.Cost{Restarts: "the kube-proxy pod on every node"},
			Then:   true,
			Action: &edit.Rollout{Resource: "daemonset", Namespace: "kube-system", Name: "kube-proxy"},
			Risk:   checks.Disruptive,
		},
	},
	Run: kubeProxy,
}

// proxyRetry is the longest pause between two errors: client-go backs off for up to a minute, and a dial takes 30 s to time out.
const proxyRetry = 90 * time.Second

func kubeProxy(p *checks.Pass) {
	all, gap := checks.All(p, routes.Proxies)
	if gap == nil && !slices.ContainsFunc(all, func(a collectors.Answer[routes.Proxy]) bool { return a.Gap != nil || a.Value.Pod != "" }) {
		p.Nothing(target("kube-proxy"), "no kube-proxy pod runs on an API server's node")
		return
	}
	if gap != nil {
		p.Unknown(target("kube-proxy"), gap)
		return
	}
	for t, proxy := range checks.Each(p, routes.Proxies) {
		tail, logGap := checks.Of(p, routes.ProxyLogs, t)
		failure, count := proxyFailure(tail)
		process := subject.Process(condition.KubeProxy, t.Node)
		var v *checks.Verdict
		switch {
		case proxy.Pod == "":
			v = p.Warn(t, "no kube-proxy pod runs on %s, unlike on other nodes", t.Node).About(subject.Node(t.Node)).Flag(condition.Inferred)
		case !proxy.Running:
			why := proxy.Warning
			if n := len(tail.Lines); n > 0 {
				why = lastMessage(tail.Lines[n-1])
			}
			v = p.Warn(t, "is not running (%s)", proxy.Waiting).SaidOf(process).Quoting(why)
		case logGap != nil:
			p.Unknown(t, logGap)
			continue
		case count > 1 && clock.Server(p).Sub(tail.Last) < proxyRetry:
			v = p.Warn(t, "cannot sync Services").SaidOf(process).Quoting(failure).
				Flag(condition.Inferred) // it does not log that a watch works again
		default:
			p.OK(t, "running, and its log ends with no sync error")
			continue
		}
		v.WithEffect("cluster IPs on that node lead to old endpoints or nowhere")
		v.On(condition.KubeProxy, t.Node).Saw(routes.Proxies, "pod", proxy.Pod, "", "")
		if proxy.Warning != "" {
			v.Saw(routes.Proxies, "Event", proxy.Warning, "", "")
		}
		if command.Usable(proxy.Pod) {
			v.Remedy(checks.Remedy{Title: "read kube-proxy's log", Command: "kubectl -n kube-system logs " + command.Quote(proxy.Pod) + " --tail=30", Risk: checks.ReadOnly})
		}
	}
}

// proxyFailure returns the last of the sync errors that end a log, and their number.
func proxyFailure(tail lastwords.Tail) (last string, count int) {
	for _, line := range slices.Backward(tail.Lines) {
		switch l := logline.Parse(line); {
		case routes.IsSyncError(line):
			if count++; last == "" {
				last = lastMessage(line)
			}
		case l.Format == logline.Klog && interpret.CachesSynced.In(line):
			return last, count
		}
	}
	return last, count
}

func lastMessage(line string) string {
	l := logline.Parse(line)
	message := l.Message()
	return collectors.Quotation(strings.TrimSuffix(message, interpret.LoggerKey.Find(message)["suffix"]))
}
