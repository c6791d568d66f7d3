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
//
// # Sources of good values
//
// The record of the last healthy run comes first, then the replicas, then the newest backup of the file on the same node, and
// then kubeadm's output. A backup is not used for an aspect that the record covers. A setting that the backup has too is older
// than the last edit, so it is a suspect only if an error mentions it, or if it is needed and missing.
//
// # Services on a node
//
// The systemd units of the kubelet, the container runtime and the components are read too. Without a healthy run or a
// replica to compare with, an edit is a likely cause in these cases:
//
//   - A drop-in or environment file was edited before the failure. It sets at most three things, or one that the error
//     points at.
//   - The error points at a limit or sandboxing directive of the unit file, as "too many open files" does at LimitNOFILE.
//   - The error quotes a value in containerd's or CRI-O's TOML files that is not the default, such as a snapshotter.
//   - The error names a plugin, path, version or subnet of the CNI configuration in use.
//
// Of a unit's Exec directives, only the flags of ExecStart are recorded. Of its variables, only those for proxies, CAs,
// paths and Go's runtime are. Registry credentials are not recorded, and the files that k0s, k3s and RKE2 generate are not
// read.
package sibling
