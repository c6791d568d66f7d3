package faults

import "github.com/ktriage/ktriage/lab/cluster"

var etcdEvenMembers = Fault{
	Name:      "etcd-even-members",
	Doc:       "etcd has two members, so the failure of either loses quorum.",
	Want:      Problem{Check: "etcd-even-or-single", Target: "etcd"},
	Lab:       func(o *cluster.Options) { o.EtcdMembers = 2 },
	Inject:    nothing,
	Wait:      healthy,
	Heal:      nothing,
	Permanent: true,
}
