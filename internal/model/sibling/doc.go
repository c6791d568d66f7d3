// Package sibling compares an instance with the others of its component, with what kubeadm would write, and with the last
// healthy run: what differs, what changed last, and who ended its process.
//
// The API shows the following:
//
//   - what differs from the healthy instances: flags, image, limits, mount paths; with the nodes' views: also hostPaths,
//     HTTP probes, CAs and issuers, kubeconfig servers, the kubelet's flags and configuration.
//   - what changed last, only with the nodes' views: the newest file that it uses, if that was edited after the node was
//     set up.
//   - who ended its process: the OOM killer, the kubelet after a failed probe, a signal; with the nodes' views: also the
//     kubelet after a manifest change, and systemctl stop.
//
// Names and addresses of the instance itself are ignored, and the healthy instances must agree.
//
// While the API server is down, kubeadm's defaults stand in for the ClusterConfiguration. They confirm no changed value,
// and say nothing of CIDRs, an external etcd or a mounted data directory. With more than four deliberate differences,
// kubeadm's values are not used.
package sibling
