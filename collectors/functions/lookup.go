package functions

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/kubeadm"
)

// A Response is the body of a reply to a DNS query.
type Response struct {
	Code    int      `json:"code"` // RCODE
	Answers []string `json:"answers,omitempty"`
}

// A Lookup is what a server says of the Service kubernetes.
type Lookup struct {
	Name  string
	Error string // empty if the server knows the Service by that name
	// Denied is the name in the kubelets' clusterDomain, if the server knows the Service by another one only.
	Denied string
	// Doubt says why the responses show neither that pods can resolve the Service nor that they cannot.
	Doubt string
}

// Works reports whether the name that pods search for has resolved.
func (l Lookup) Works() bool { return l.Error == "" && l.Denied == "" && l.Doubt == "" }

var codes = map[int]string{0: "no record", 2: "SERVFAIL", 3: "NXDOMAIN", 5: "REFUSED"}

// AtService queries the DNS Service's address, from inside the cluster.
var AtService = lookups("functions.dns-service", "the DNS Service's address", From, func(s *collectors.Snapshot, r Resolver) []collectors.Target {
	if v, _ := From.One(s); v == (Vantage{}) || r.IP == "" {
		return nil
	}
	return []collectors.Target{{Component: collectors.Cluster, Addr: "dns://" + net.JoinHostPort(r.IP, strconv.Itoa(dnsPort))}}
})

// AtPods queries two DNS pods by port-forward, unless the Service has resolved the name.
var AtPods = lookups("functions.dns-pods", "DNS pods", AtService, func(s *collectors.Snapshot, r Resolver) (out []collectors.Target) {
	if l, gap := AtService.One(s); gap == nil && l.Error == "" {
		return nil
	}
	for _, e := range r.Ready[:min(len(r.Ready), 2)] {
		if e.Pod != "" { // without its node, as the node's own port 53 is another server's
			addr := fmt.Sprintf("pod+dns://%s/%s:%d", r.Namespace, url.PathEscape(e.Pod), e.Port)
			out = append(out, collectors.Target{Component: collectors.Pods, Name: r.Namespace + "/" + e.Pod, Addr: addr})
		}
	}
	return out
})

// lookups asks for the Service's address by name, and for its name by address, which shows the domain that the server has.
func lookups(id, whom string, needs collectors.Any, servers func(*collectors.Snapshot, Resolver) []collectors.Target) *collectors.Fact[Lookup] {
	return &collectors.Fact[Lookup]{
		ID:    id,
		Doc:   "whether the Service kubernetes resolves at " + whom,
		Needs: []collectors.Any{directory, DNS, kubeadm.StoredKubelet, needs},
		Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
			d, _ := directory.One(s)
			if r, _ := DNS.One(s); d.API.IsValid() && len(r.Ready) > 0 {
				return servers(s, r), nil
			}
			return nil, nil
		},
		Ask: func(s *collectors.Snapshot, t collectors.Target) (rs []collectors.Request) {
			q := questionOf(s)
			for _, name := range q.names {
				rs = append(rs, query(t.Addr, name, q.address))
			}
			return append(rs, collectors.Request{Verb: collectors.Get, URL: t.Addr + "/" + reverse(q.address) + "?type=PTR"})
		},
		Partial: true,
		Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Lookup] {
			return collectors.Folder[Lookup]{Done: questionOf(s).read}
		},
	}
}

// A question is what a lookup asks.
type question struct {
	names   []string // of the Service kubernetes; the first is the one that pods search for
	isKnown bool     // the first name has the kubelets' clusterDomain, and is no guess
	address netip.Addr
}

func questionOf(s *collectors.Snapshot) question {
	d, _ := directory.One(s)
	q := question{address: d.API}
	kubelet, _ := kubeadm.StoredKubelet.One(s) // only kubeadm stores it
	if domain := strings.TrimSuffix(kubelet["clusterDomain"], "."); domain != "" {
		q.names, q.isKnown = []string{apiName + domain}, true
	}
	for _, name := range []string{d.name, defaultName} {
		if !slices.Contains(q.names, name) {
			q.names = append(q.names, name)
		}
	}
	return q
}

// read takes the replies to the names, and then that to the reverse lookup.
func (q question) read(rs []collectors.Answered) (Lookup, error) {
	responses := make([]Response, len(rs))
	for i, a := range rs {
		if a.Gap != nil {
			continue
		}
		if err := json.Unmarshal(a.Body, &responses[i]); err != nil {
			return Lookup{}, err
		}
	}
	want, gap, served := q.names[0], rs[0].Gap, q.servedName(responses)
	isElsewhere := served != "" && served != want
	switch {
	case slices.Contains(responses[0].Answers, q.address.String()):
		return Lookup{Name: want}, nil
	case isElsewhere && !q.isKnown:
		return Lookup{Name: served, Doubt: fmt.Sprintf("the Service kubernetes is %s, and the kubelets' clusterDomain is not known", served)}, nil
	case isElsewhere && (gap == nil || gap.TargetFailed()): // a name outside the server's zones goes upstream, which may never respond
		return Lookup{Name: served, Denied: want}, nil
	case gap == nil:
		return Lookup{Name: want, Error: responses[0].insteadOf(q.address)}, nil
	case served != "":
		return Lookup{Name: served, Doubt: fmt.Sprintf("the query for %s has no result: %s", want, gap.Detail)}, nil
	}
	return Lookup{}, gap
}

// servedName returns a name that the server has for the Service kubernetes, or "".
func (q question) servedName(responses []Response) string {
	for i, name := range q.names {
		if slices.Contains(responses[i].Answers, q.address.String()) {
			return name
		}
	}
	if names := responses[len(q.names)].Answers; len(names) > 0 && strings.HasPrefix(names[0], apiName) {
		return strings.TrimSuffix(names[0], ".")
	}
	return ""
}

// insteadOf describes a response that lacks the address.
func (r Response) insteadOf(want netip.Addr) string {
	if len(r.Answers) > 0 {
		return fmt.Sprintf("%s instead of %s", r.Answers[0], want)
	}
	return cmp.Or(codes[r.Code], "RCODE "+strconv.Itoa(r.Code))
}

// reverse is the name of an address's PTR record.
func reverse(ip netip.Addr) (name string) {
	for _, b := range slices.Backward(ip.AsSlice()) {
		if ip.Is4() {
			name += fmt.Sprintf("%d.", b)
		} else {
			name += fmt.Sprintf("%x.%x.", b&15, b>>4)
		}
	}
	if ip.Is4() {
		return name + "in-addr.arpa"
	}
	return name + "ip6.arpa"
}
