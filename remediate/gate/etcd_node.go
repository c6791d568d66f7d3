package gate

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/boltfile"
)

// StoredCluster returns the cluster that the node's etcd holds. Of several, it prefers the wanted one.
// It is zero if the data cannot be compared with that, as when it is empty, damaged, encrypted or only Events.
func (n Node) StoredCluster(ctx context.Context, wanted clusterid.Identity) clusterid.Identity {
	all, isAnswered := n.askMember(ctx)
	if !isAnswered {
		all = n.readDatabase(ctx)
	}
	if i := slices.IndexFunc(all, wanted.Is); i >= 0 {
		return all[i]
	}
	if len(all) == 0 || slices.ContainsFunc(all, func(id clusterid.Identity) bool { return !id.IsComparable(wanted) }) {
		return clusterid.Identity{}
	}
	return all[0]
}

// askMember asks the node's running member for its own copy, which needs no quorum.
func (n Node) askMember(ctx context.Context) (all []clusterid.Identity, isAnswered bool) {
	flags := cmdline.Values(n.found.Args(host.Etcd))
	first, _, _ := strings.Cut(flags["listen-client-urls"], ",")
	address, err := url.Parse(first)
	if err != nil || address.Host == "" || len(n.found.Of(host.Etcd)) == 0 {
		return nil, false
	}
	pod, _ := n.found.Manifest(host.Etcd)
	file := func(flag string) string {
		if flags[flag] == "" {
			return ""
		}
		return filepath.Join(n.root, pod.OnHost(flags[flag]))
	}
	for _, kind := range []string{"peer-", ""} { // peers may have a CA of their own
		// The serving certificate is not verified, because it may be the fault.
		tenants, err := askTenants(ctx, address.Host, live.EtcdFlags{
			Endpoints: []string{first}, Cert: file(kind + "cert-file"), Key: file(kind + "key-file"), InsecureSkipVerify: true,
		})
		for _, t := range tenants {
			cas, _ := x509.ParseCertificates(t.CA) // the source has parsed them
			all = append(all, identityOf(cas).With(clusterid.New(t.UID)))
		}
		if err == nil {
			return all, true
		}
	}
	return nil, false
}

func askTenants(ctx context.Context, address string, flags live.EtcdFlags) (tenants []etcd.Tenant, _ error) {
	ctx, cancel := context.WithTimeout(ctx, shortWait)
	defer cancel()
	source, err := live.New(live.Config{Etcd: flags, Getenv: func(string) string { return "" }})
	if err != nil {
		return nil, err
	}
	defer source.Close()
	reply, err := source.Fetch(ctx, collectors.Request{Verb: collectors.Call, URL: "etcd://" + address + "/kv/tenants?prefix=/registry"})
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	err = json.NewDecoder(reply.Body).Decode(&tenants)
	return tenants, err
}

func (n Node) readDatabase(ctx context.Context) (all []clusterid.Identity) {
	dir := n.found.EtcdDataDir().Hint()
	if !filepath.IsAbs(dir) {
		return nil
	}
	tenants, _ := boltfile.Tenants(ctx, filepath.Join(n.root, dir, "member/snap/db")) // an unreadable one may be the fault
	for _, prefix := range slices.Sorted(maps.Keys(tenants)) {
		cas, _ := cert.ParseCertsPEM(tenants[prefix].CA)
		all = append(all, identityOf(cas).With(clusterid.New(tenants[prefix].UID)))
	}
	return all
}
