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
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/kubeadm"
)

const (
	dnsPort = 53
	apiName = "kubernetes.default.svc."
)

// A Resolver is a Service of cluster DNS.
type Resolver struct {
	Namespace, Name, IP string
	Created             time.Time
	Ready, Unready      []Endpoint
	portName            string
	match               dnsMatch
}

// ID is "namespace/name".
func (r Resolver) ID() string { return r.Namespace + "/" + r.Name }

// An Endpoint is a DNS pod.
type Endpoint struct {
	Pod, Node string
	Port      int32
}

// A Directory is the Services that every pod depends on.
type Directory struct {
	API       netip.Addr // of the Service kubernetes; not in old captures
	apiPort   int32
	names     []string // that it may have
	resolvers []Resolver
	port53    []string // the addresses of all Services with that port
}

// servesDNS reports whether a namespace is one that distributions run cluster DNS in.
func servesDNS(namespace string) bool {
	return namespace == "kube-system" || namespace == "openshift-dns"
}

var directory = &collectors.Fact[Directory]{
	ID:      "functions.services",
	Doc:     "the addresses of the Service kubernetes and of the DNS Services, and the cluster domain",
	Needs:   []collectors.Any{cluster.Clock}, // ready with the other reader of the list
	Targets: whole,
	Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return append(cluster.Version.Ask(s, t), list("/api/v1/services"))
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[Directory] {
		var d Directory
		return collectors.Folder[Directory]{
			Add: func(_ int, o objects.Object) { d.add(o.(*corev1.Service)) },
			Done: func(rs []collectors.Answered) (Directory, error) {
				d.names = []string{apiName + "cluster.local"}
				if c := rs[0].Cert; c != nil { // installers put the cluster domain into the API server's certificate
					if i := slices.IndexFunc(c.DNSNames, func(n string) bool { return strings.HasPrefix(n, apiName) && n != d.names[0] }); i >= 0 {
						d.names = []string{c.DNSNames[i], d.names[0]}
					}
				}
				return d, nil
			},
		}
	},
}

func (d *Directory) add(o *corev1.Service) {
	if o.Namespace == "default" && o.Name == "kubernetes" && len(o.Spec.Ports) > 0 {
		d.API, _ = netip.ParseAddr(strings.Clone(o.Spec.ClusterIP)) // invalid if it is missing
		d.apiPort = o.Spec.Ports[0].Port
	}
	i := slices.IndexFunc(o.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == dnsPort })
	if i >= 0 {
		d.port53 = append(d.port53, strings.Clone(o.Spec.ClusterIP))
		for _, ip := range o.Spec.ClusterIPs {
			d.port53 = append(d.port53, strings.Clone(ip))
		}
	}
	match := matchOf(o)
	if i >= 0 && (match != unrelated || strings.Contains(o.Name, "dns")) && servesDNS(o.Namespace) && o.Spec.ClusterIP != corev1.ClusterIPNone {
		d.resolvers = append(d.resolvers, Resolver{
			Namespace: strings.Clone(o.Namespace), Name: strings.Clone(o.Name), IP: strings.Clone(o.Spec.ClusterIP),
			Created: o.CreationTimestamp.Time, portName: strings.Clone(o.Spec.Ports[i].Name), match: match,
		})
	}
}

// sliceList is private, so that own rules cannot read fields that captures drop.
type sliceList struct{ items []*discoveryv1.EndpointSlice }

var dnsSlices = &collectors.Fact[sliceList]{
	ID:      "functions.slices",
	Doc:     "the EndpointSlices of the namespaces that cluster DNS runs in",
	Needs:   []collectors.Any{cluster.NodeSummary, cluster.Clock}, // ready with controllers.Endpoints, to share its list
	Targets: whole,
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{firstList("/apis/discovery.k8s.io/v1/endpointslices")}
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[sliceList] {
		var out []*discoveryv1.EndpointSlice
		return collectors.Folder[sliceList]{
			Add: func(_ int, o objects.Object) {
				if servesDNS(o.GetNamespace()) && strings.Contains(o.GetLabels()[discoveryv1.LabelServiceName], "dns") {
					out = append(out, o.(*discoveryv1.EndpointSlice).DeepCopy())
				}
			},
			Done: func([]collectors.Answered) (sliceList, error) { return sliceList{out}, nil },
		}
	},
}

// DNS is the DNS Service, or the zero value if there is none.
var DNS = &collectors.Fact[Resolver]{
	ID:      "functions.dns",
	Doc:     "the Service of cluster DNS and its endpoints",
	Needs:   []collectors.Any{directory, dnsSlices, kubeadm.StoredKubelet},
	Targets: whole,
	Derive: func(s *collectors.Snapshot, _ collectors.Target) (Resolver, error) {
		d, servicesGap := directory.One(s)
		all, slicesGap := dnsSlices.One(s)
		if gap := cmp.Or(servicesGap, slicesGap); gap != nil {
			return Resolver{}, gap
		}
		candidates := slices.Clone(d.resolvers)
		for i := range candidates {
			for _, slice := range all.items {
				candidates[i].add(slice)
			}
		}
		kubelet, _ := kubeadm.StoredKubelet.One(s) // only kubeadm stores it
		return chooseResolver(candidates, strings.Fields(strings.Trim(kubelet["clusterDNS"], "[]"))), nil
	},
}

func (r *Resolver) add(s *discoveryv1.EndpointSlice) {
	if s.Namespace != r.Namespace || s.Labels[discoveryv1.LabelServiceName] != r.Name {
		return
	}
	for _, e := range s.Endpoints {
		x := Endpoint{Port: dnsPort}
		for _, p := range s.Ports {
			if p.Name != nil && *p.Name == r.portName && p.Port != nil {
				x.Port = *p.Port
			}
		}
		if e.TargetRef != nil {
			x.Pod = e.TargetRef.Name
		}
		if e.NodeName != nil {
			x.Node = *e.NodeName
		}
		if e.Conditions.Ready == nil || *e.Conditions.Ready {
			r.Ready = append(r.Ready, x)
		} else {
			r.Unready = append(r.Unready, x)
		}
	}
}

// A Response is the body of a reply to a DNS query.
type Response struct {
	Code    int      `json:"code"` // RCODE
	Answers []string `json:"answers,omitempty"`
}

// A Lookup is what a server says of the Service kubernetes.
type Lookup struct {
	Name  string
	Error string // empty if it resolves
	// Denied is the expected name, if the server denied it and resolved another.
	Denied string
}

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

// lookups asks for the Service's address by name, and for its name by address, which works in any cluster domain.
func lookups(id, whom string, needs collectors.Any, servers func(*collectors.Snapshot, Resolver) []collectors.Target) *collectors.Fact[Lookup] {
	return &collectors.Fact[Lookup]{
		ID:    id,
		Doc:   "whether the Service kubernetes resolves at " + whom,
		Needs: []collectors.Any{directory, DNS, needs},
		Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
			d, _ := directory.One(s)
			if r, _ := DNS.One(s); d.API.IsValid() && len(r.Ready) > 0 {
				return servers(s, r), nil
			}
			return nil, nil
		},
		Ask: func(s *collectors.Snapshot, t collectors.Target) (rs []collectors.Request) {
			d, _ := directory.One(s)
			for _, name := range d.names {
				rs = append(rs, query(t.Addr, name, d.API))
			}
			return append(rs, collectors.Request{Verb: collectors.Get, URL: t.Addr + "/" + reverse(d.API) + "?type=PTR"})
		},
		Partial: true,
		Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Lookup] {
			d, _ := directory.One(s)
			return collectors.Folder[Lookup]{Done: d.readLookup}
		},
	}
}

func (d Directory) readLookup(rs []collectors.Answered) (Lookup, error) {
	var first Response
	var denied string
	for i, a := range rs {
		var r Response
		if a.Gap != nil {
			continue
		}
		if err := json.Unmarshal(a.Body, &r); err != nil {
			return Lookup{}, err
		}
		switch {
		case i < len(d.names) && slices.Contains(r.Answers, d.API.String()):
			return Lookup{Name: d.names[i], Denied: denied}, nil
		case len(r.Answers) > 0 && strings.HasPrefix(r.Answers[0], apiName):
			return Lookup{Name: strings.TrimSuffix(r.Answers[0], "."), Denied: denied}, nil
		case i == 0:
			first, denied = r, d.names[0]
		}
	}
	if rs[0].Gap != nil {
		return Lookup{}, rs[0].Gap
	}
	return Lookup{Name: d.names[0], Error: first.insteadOf(d.API)}, nil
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
