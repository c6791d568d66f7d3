package certs

import (
	"cmp"
	"strings"

	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

var (
	ownerNames = map[string]string{
		kubeconfigCA: "cluster CA in the kubeconfig", etcdCA: "etcd CA", clientCA: "client CA of the API server", frontProxyCA: "front-proxy CA",
		etcdClient: "etcd client certificate that ktriage uses", unseenEtcdClient: "etcd client certificate that ktriage uses",
		workerKubelets: "kubelet certificates of the worker nodes", nodeFiles: "certificate files of the control-plane nodes",
	}
	kindNames   = map[string]string{Serving: "serving certificate", Client: "client certificate", CA: "CA", "key": "signing keys", "request": "list"}
	serverNames = map[string]string{
		inventory.APIServer: "API server", inventory.Scheduler: "scheduler", inventory.Controllers: "controller manager",
		inventory.Cloud: "cloud controller manager", inventory.EtcdClient: "etcd", inventory.Kubelet: "kubelet",
	}
)

// describe names a certificate so that it can follow "the".
func describe(kind, of string) string {
	noun := cmp.Or(kindNames[kind], kind)
	server, instances, _ := strings.Cut(of, "/")
	if instances != "" {
		instances = " on " + phrase.And(strings.Split(instances, ", "))
	}
	switch {
	case ownerNames[of] != "":
		return ownerNames[of]
	case of == self || strings.HasPrefix(of, "/"):
		return noun + " in " + of
	case kind == Serving && server == inventory.EtcdPeer:
		return "etcd peer certificate" + instances
	case kind == Serving && serverNames[server] != "":
		return serverNames[server] + " " + noun + instances
	}
	return noun + " of " + of
}

// apiServers names the targets of API servers, such as "apiserver/cp-1".
func apiServers(targets []string) string {
	var names []string
	for _, target := range targets {
		if _, name, ok := strings.Cut(target, "/"); ok {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return "API server"
	}
	return "API server on " + phrase.And(names)
}
