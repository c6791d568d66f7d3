package edit

// CNI is the kind of an edit of the directory from which the container runtime loads its CNI configuration.
const CNI Kind = "cni"

// RemoveLeftover moves out the file Name, which cannot work and keeps the runtime from loading the next file.
const RemoveLeftover Op = "remove-leftover"

// ReleaseLeaked frees the addresses that the host-local IPAM plugin reserves in the directory Name for pods that are gone.
const ReleaseLeaked Op = "release-leaked"

// Unit is the kind of an edit that holds back a systemd service which competes with the control plane. It changes no file.
const Unit Kind = "unit"

// MemberReplacement is the recipe that rebuilds the etcd member of a node. Like an edit, it reaches that node with --ssh.
const MemberReplacement = Kind(ReplaceMember)

// The changes of a [Unit].
const (
	Stop           Op = "stop"
	Pause          Op = "pause"
	LowerCPUWeight Op = "lower-cpu-weight"
	LimitCPU       Op = "limit-cpu" // Name, a percentage of one core
)
