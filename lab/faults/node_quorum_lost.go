package faults

var nodeQuorumLost = Fault{
	Name:   "node-quorum-lost",
	Doc:    "The etcd members on the other two nodes are down. The local member runs, but can neither write nor read.",
	Want:   Problem{Check: "host-etcd-no-leader", Target: "host/etcd"},
	OnNode: true,
	Inject: etcdQuorumLost.Inject,
	Wait:   etcdQuorumLost.Wait,
	Heal:   etcdQuorumLost.Heal,
}
