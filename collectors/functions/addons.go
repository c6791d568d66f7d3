package functions

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/routes"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// Routed is the address of the Service kubernetes, if a TLS handshake with it succeeded.
var Routed = &collectors.Fact[string]{
	ID:    "functions.routed",
	Doc:   "whether the address of the Service kubernetes can be reached from inside the cluster",
	Needs: []collectors.Any{From, directory},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		v, _ := From.One(s)
		d, _ := directory.One(s)
		if v == (Vantage{}) || !d.API.IsValid() {
			return nil, collectors.Gapf(collectors.OutOfScope, "ktriage runs outside the cluster")
		}
		return []collectors.Target{{Component: collectors.Cluster, Addr: "tls://" + netip.AddrPortFrom(d.API, uint16(d.apiPort)).String()}}, nil
	},
	Ask:  atAddr(collectors.Greet),
	Read: func(rs []collectors.Answered) (string, error) { return strings.TrimPrefix(rs[0].From, "tls://"), nil },
}

// ProxyInstalled tells a cluster that lost its kube-proxy from one that never had it.
var ProxyInstalled = &collectors.Fact[bool]{
	ID:    "functions.proxy-installed",
	Doc:   "whether kube-proxy has a ServiceAccount; asked only if no pod implements Services",
	Needs: []collectors.Any{Pods, BuiltIn},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		a, gap := Pods.One(s)
		builtIn, _ := BuiltIn.One(s)
		sawNodeThatNeedsProxy := slices.ContainsFunc(a.Nodes, builtIn.needsProxyPod) || (a.Whole && len(a.Nodes) > 0 && !builtIn.Proxy)
		if gap != nil || a.Proxied || !sawNodeThatNeedsProxy {
			return nil, nil
		}
		return whole(s)
	},
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{collectors.ListOf("/api/v1/namespaces/kube-system/serviceaccounts?fieldSelector=metadata.name%3Dkube-proxy")}
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[bool] {
		found := false
		return collectors.Folder[bool]{
			Add:  func(int, objects.Object) { found = true },
			Done: func([]collectors.Answered) (bool, error) { return found, nil },
		}
	},
}

// Errors are the sync errors that end a log.
type Errors struct {
	Count       int // of the last few minutes
	First, Last time.Time
	Message     string // of the last; without one, the log's last line
	Unread      bool   // the kubelet sent no line of the log
}

// errorsWithin covers two of client-go's retries, which come up to a minute apart.
const errorsWithin = 3 * time.Minute

const logTail = "limitBytes=65536&tailLines=30&timestamps=true"

// ProxyErrors reads the log of kube-proxy, which has no readiness probe to say that it is out of date.
var ProxyErrors = &collectors.Fact[Errors]{
	ID:    "functions.proxy-errors",
	Doc:   "the sync errors at the end of kube-proxy's log on a sample of nodes",
	Needs: []collectors.Any{Pods},
	Targets: func(s *collectors.Snapshot) (out []collectors.Target, _ error) {
		a, _ := Pods.One(s)
		for node, c := range a.Proxies {
			t := routes.ProxyTarget(node)
			t.Addr = "kube:" + c.logPath(logTail)
			out = append(out, t)
		}
		return out, nil
	},
	Ask:  atAddr(collectors.Call),
	Read: readErrors,
}

// DNSErrors is read only in an outage, because a DNS server may log its clients' queries.
var DNSErrors = &collectors.Fact[Errors]{
	ID:    "functions.dns-errors",
	Doc:   "the last error in the log of a DNS pod, if none is ready",
	Needs: []collectors.Any{DNS},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		r, _ := DNS.One(s)
		if len(r.Ready) > 0 || len(r.Unready) == 0 || r.Unready[0].Pod == "" {
			return nil, nil
		}
		addr := "kube:/api/v1/namespaces/" + r.Namespace + "/pods/" + url.PathEscape(r.Unready[0].Pod) + "/log?" + logTail
		return []collectors.Target{{Component: collectors.Cluster, Addr: addr}}, nil
	},
	Ask:  atAddr(collectors.Call),
	Read: readErrors,
}

func readErrors(rs []collectors.Answered) (e Errors, _ error) {
	e.Unread = true
	for line := range strings.Lines(string(rs[0].Body)) {
		stamp, text, _ := strings.Cut(strings.TrimSpace(line), " ")
		at, err := time.Parse(time.RFC3339Nano, stamp)
		e.Unread = e.Unread && err != nil
		switch {
		case err != nil, text == "": // the kubelet's own error has no time
		case routes.IsSyncError(text) && rs[0].Date.Sub(at) < errorsWithin:
			if e.Count++; e.Count == 1 {
				e.First = at
			}
			e.Last, e.Message = at, text
		case strings.Contains(text, "Caches are synced"):
			e = Errors{}
		case e.Count == 0:
			e.Message = text
		}
	}
	message, _, _ := strings.Cut(logline.Parse(lastwords.CutLine(e.Message)).Message(), " logger=")
	if _, at, old := strings.Cut(message, "/reflector.go:"); old { // an old client-go starts with its own path and line
		_, message, _ = strings.Cut(at, " ")
	}
	e.Message = collectors.Quotation(message)
	return e, nil
}
