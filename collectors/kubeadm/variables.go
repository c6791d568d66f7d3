package kubeadm

import (
	"cmp"
	"net/netip"
	"net/url"
	"path"
	"strconv"
	"strings"
)

const defaultCertificatesDir = "/etc/kubernetes/pki"

// variables returns a function that fills in the values of a program's rows. A value is Any if a part of it is unknown.
func variables(program string, cfg Config, n Node) func(string) string {
	chosen := func(value, byDefault string) string {
		if !cfg.Known {
			byDefault = Any
		}
		return cmp.Or(value, byDefault)
	}
	services := chosen(cfg.Networking.ServiceSubnet, "10.96.0.0/12")
	primary, _, _ := strings.Cut(services, ",")
	address := cmp.Or(n.Address, Any)
	inURL, loopback := address, "127.0.0.1"
	// The API server requires its address to be of the primary Service range's family.
	if strings.Contains(cmp.Or(n.Address, primary), ":") {
		inURL, loopback = "["+address+"]", "[::1]"
	}
	probeHost, metricsPort := probed(program, cfg, address, strings.Trim(loopback, "[]"))
	replacer := strings.NewReplacer(
		"{certs}", path.Clean(cmp.Or(cfg.CertificatesDir, defaultCertificatesDir)),
		"{data}", cmp.Or(cfg.Etcd.Local.DataDir, "/var/lib/etcd"),
		"{cluster}", chosen(cfg.ClusterName, "kubernetes"),
		"{domain}", chosen(cfg.Networking.DNSDomain, "cluster.local"),
		"{services}", services,
		"{dns}", dnsAddress(primary),
		"{pods}", cfg.Networking.PodSubnet,
		"{node}", cmp.Or(n.Name, Any),
		"{address}", address,
		"{host}", inURL,
		"{loopback}", loopback,
		"{port}", strconv.Itoa(cmp.Or(n.Port, 6443)),
		"{probed}", probeHost,
		"{metrics-port}", metricsPort,
	)
	return func(value string) string {
		if value = replacer.Replace(value); strings.Contains(value, Any) {
			return Any
		}
		return value
	}
}

// probed returns the host of a program's probes, and etcd's metrics port.
func probed(program string, cfg Config, address, loopback string) (host, metricsPort string) {
	extra := cfg.component(program).ExtraArgs
	switch program {
	case apiServer:
		return address, ""
	case etcd:
		urls, _ := extra.Last("listen-metrics-urls")
		first, _, _ := strings.Cut(urls, ",")
		u, err := url.Parse(first)
		if err != nil {
			u = &url.URL{}
		}
		return cmp.Or(u.Hostname(), loopback), cmp.Or(u.Port(), "2381")
	}
	switch bound, set := extra.Last("bind-address"); {
	case !set:
		return "127.0.0.1", ""
	case bound == "0.0.0.0" || bound == "::":
		return "", "" // the pod's IP
	default:
		return bound, ""
	}
}

// dnsAddress returns the tenth address of a Service range.
func dnsAddress(services string) string {
	prefix, err := netip.ParsePrefix(strings.TrimSpace(services))
	if err != nil {
		return Any
	}
	a := prefix.Masked().Addr()
	for range 10 {
		a = a.Next()
	}
	return a.String()
}
