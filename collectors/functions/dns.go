package functions

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/collectors/objects"
)

const (
	dnsPort = 53
	apiName = "kubernetes.default.svc."
	// defaultName is that of the Service kubernetes in the cluster domain that nearly every cluster has.
	defaultName = apiName + "cluster.local"
)

// A Resolver is a Service of cluster DNS.
type Resolver struct {
	Namespace, Name, IP string
	Created             time.Time
	Ready, Unready      []Endpoint
	// Left is the address that kubelet-config gives pods, if no Service has it and this one was recently created without a fixed address.
	Left string

	portName string
	match    dnsMatch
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
	name      string // of that Service, in the cluster domain that the API server's certificate suggests
	resolvers []Resolver
	port53    []string // the addresses of all Services with that port
	addresses []netip.Addr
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
		return append(cluster.Version.Ask(s, t), collectors.ListOf("/api/v1/services"))
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[Directory] {
		var d Directory
		return collectors.Folder[Directory]{
			Add: func(_ int, o objects.Object) { d.add(o.(*corev1.Service)) },
			Done: func(rs []collectors.Answered) (Directory, error) {
				d.name = certifiedName(rs[0].Cert)
				return d, nil
			},
		}
	},
}

// certifiedName relies on installers, which put the cluster domain into the API server's certificate. Some add the
// default domain too, and its first label.
func certifiedName(c *collectors.Cert) string {
	if c != nil {
		for _, name := range c.DNSNames {
			if strings.HasPrefix(name, apiName) && !strings.HasPrefix(defaultName+".", name+".") {
				return name
			}
		}
	}
	return defaultName
}

func (d *Directory) add(o *corev1.Service) {
	if o.Namespace == "default" && o.Name == "kubernetes" && len(o.Spec.Ports) > 0 {
		d.API, _ = netip.ParseAddr(strings.Clone(o.Spec.ClusterIP)) // invalid if it is missing
		d.apiPort = o.Spec.Ports[0].Port
	}
	if ip, err := netip.ParseAddr(o.Spec.ClusterIP); err == nil {
		d.addresses = append(d.addresses, ip)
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
		return []collectors.Request{collectors.FirstListOf("/apis/discovery.k8s.io/v1/endpointslices")}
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
	Needs:   []collectors.Any{directory, dnsSlices, kubeadm.StoredKubelet, kubeadm.Stored},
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
		config, _ := kubeadm.Stored.One(s)
		servers := strings.Fields(strings.Trim(kubelet["clusterDNS"], "[]"))
		r := chooseResolver(candidates, servers)
		first, _, _ := strings.Cut(config.Networking.ServiceSubnet, ",")
		services, _ := netip.ParsePrefix(first) // an invalid prefix contains nothing
		if s.At.Sub(r.Created) < movedWithin && len(servers) == 1 && d.isVacant(servers[0], services) && isAllocated(r.IP, services) {
			r.Left = servers[0]
		}
		return r, nil
	},
}

// movedWithin is how long a cluster can have been without DNS. After that, it is kubelet-config that is out of date (heuristic).
const movedWithin = 24 * time.Hour

// isVacant reports whether an address is in the Service range that is in use, and no Service has it.
func (d Directory) isVacant(address string, services netip.Prefix) bool {
	ip, _ := netip.ParseAddr(address)
	return services.Contains(d.API) && services.Contains(ip) && !slices.Contains(d.addresses, ip)
}

// isAllocated reports whether the API server has probably picked an address. It leaves the first sixteenth of the range, from 16 to
// 256 addresses, to those that people choose. Source: Kubernetes documentation, "Service ClusterIP allocation".
func isAllocated(address string, services netip.Prefix) bool {
	ip, _ := netip.ParseAddr(address)
	bits := ip.BitLen()
	chosen := netip.PrefixFrom(services.Masked().Addr(), max(bits-8, min(services.Bits()+4, bits-4)))
	return services.Contains(ip) && !chosen.Contains(ip)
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
