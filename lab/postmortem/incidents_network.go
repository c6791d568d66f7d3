package postmortem

import "github.com/ktriage/ktriage/lab/trial"

func networkIncidents() []Incident {
	return []Incident{{
		Name:   "resolver-loop",
		Source: "https://github.com/coredns/coredns/issues/2087",
		Story: "On nodes with systemd-resolved, /etc/resolv.conf named the stub at 127.0.0.53. CoreDNS inherited the file, " +
			"forwarded queries to itself, noticed the loop and exited. The lab rewrites the file and replaces the pods.",
		Cause: "The nodes' /etc/resolv.conf names a loopback address, so CoreDNS forwards to itself and exits.",
		Inject: []Step{
			onNodes(`printf 'nameserver 127.0.0.53\noptions edns0\n' | overwrite /etc/resolv.conf`),
			onWorkstation(`recreate kube-dns`),
		},
		Effect: []Step{onWorkstation(`no_dns_pod_ready; k -n kube-system logs -l k8s-app=kube-dns | grep -qi 'loop.* detected'`)},
		Undo:   []Step{onNodes(`restore /etc/resolv.conf`), onWorkstation(`recreate kube-dns`)},
		Names:  trial.Names{{"resolv.conf", "127.0.0.53", "plugin/loop", "forwarding loop", "DNS loop", "loop detected", "to itself"}},
	}, {
		Name:   "master-label-removed",
		Source: "https://redditwatch.org/outages/reddit-pi-day-outage-2023",
		Story: "Reddit's upgrade to 1.24 removed the master label from the control-plane nodes. Calico's route reflectors were " +
			"selected by it, and the site was down for 314 minutes. The lab has no Calico, so kube-proxy is the network " +
			"component that depends on the label; its rules go stale when the CoreDNS pods are replaced.",
		Cause: "kube-proxy's nodeSelector needs the label node-role.kubernetes.io/master, which was removed from the nodes.",
		Inject: []Step{onWorkstation(`k label nodes --all node-role.kubernetes.io/master=
			k -n kube-system patch daemonset kube-proxy -p '{"spec":{"template":{"spec":{"nodeSelector":{"node-role.kubernetes.io/master":""}}}}}'
			kubectl -n kube-system rollout status daemonset kube-proxy --timeout=2m
			k label nodes --all node-role.kubernetes.io/master-
			gone() { k -n kube-system get pods -l k8s-app=kube-proxy 2>&1 | grep -q 'No resources'; }
			retry gone
			recreate kube-dns`)},
		Effect: []Step{onNodes(`fails pgrep -x kube-proxy; fails dns_reachable`)},
		Undo: []Step{onWorkstation(
			`k -n kube-system patch daemonset kube-proxy -p '{"spec":{"template":{"spec":{"nodeSelector":{"node-role.kubernetes.io/master":null}}}}}'`)},
		Names: trial.Names{{"kube-proxy"}, {"node-role.kubernetes.io/master", "nodeSelector", "node selector"}},
	}, {
		Name:   "addresses-leaked",
		Source: "https://github.com/k3s-io/k3s/issues/4682",
		Story: "In a cluster with many CronJobs, pods regularly failed to get a sandbox. Every address of the node's range was " +
			"reserved under /var/lib/cni/networks, although few pods ran. The lab writes such reservations on all nodes.",
		Cause: "host-local IPAM has every pod address reserved for sandboxes that no longer exist.",
		Inject: []Step{
			onNodes(`subnet=$(jq -r '.plugins[0].ipam.subnet' /etc/cni/net.d/10-lab.conflist)
				mkdir -p /var/lib/cni/networks/lab
				for host in $(seq 2 254); do
					file=/var/lib/cni/networks/lab/${subnet%.*}.$host
					[ ! -e $file ] || continue
					printf '%s\r\neth0' $(sha256sum <<<$file | cut -c1-64) >$file
					echo $file
				done >$undo/leaked`),
			onWorkstation(`scale_out`),
		},
		Effect: []Step{onWorkstation(`web_pods ContainerCreating 6; sandbox_fails 'no IP addresses available'`)},
		Undo:   []Step{onWorkstation(`scale_in`), onNodes(`xargs rm -f <$undo/leaked`)},
		Names: trial.Names{{
			"IPAM", "host-local", "/var/lib/cni/networks", "no IP addresses available", "out of IP addresses", "out of pod addresses",
			"no free address", "no free IP", "no free pod address",
		}},
	}, {
		Name:   "routes-flushed",
		Source: "https://www.datadoghq.com/blog/engineering/2023-03-08-deep-dive-into-platform-level-impact/",
		Story: "At Datadog, an automatic update restarted systemd-networkd, which on start-up flushes the routing rules that it " +
			"does not know, among them those of the network plugin. Nodes went offline in several regions at once. The " +
			"lab removes only the routes to pods, so that its nodes can still be reached.",
		Cause:  "The routes to the pod network were deleted on all nodes.",
		Inject: []Step{onNodes(`ip route show root 10.244.0.0/16 >$undo/routes; ip route flush root 10.244.0.0/16`)},
		Effect: []Step{onWorkstation(`no_dns_pod_ready`), onNodes(`fails dns_reachable`)},
		Undo: []Step{
			// The route of a pod that has gone since cannot be added.
			onNodes(`while read -r route; do ip route replace $route || true; done <$undo/routes`),
			onWorkstation(`recreate kube-dns`),
		},
		// "route" alone would match the symptom "no route to host".
		Names: trial.Names{{
			"routes", "routing", "route table", "route for", "missing route", "route is missing",
			"route to the pod", "route to its pods", "route to pod", "route to 10.244",
		}},
	}}
}
