package faults

import "time"

const teamQuota = shopCore + "/resourcequotas/team"

var quotaLowered = Fault{
	Name: "quota-lowered",
	Doc:  "One field manager creates a quota, a second lowers it, and a third labels it. New pods are rejected.",
	Want: Problem{
		Check: "replicaset-failedcreate", Target: "controllers/shop/checkout.*",
		Origin: "ResourceQuota shop/team was changed by cost-control .the manager of spec.hard.pods. .* before the first",
	},
	Inject: inOrder(
		applies("helm", teamQuota, `{apiVersion: v1, kind: ResourceQuota, spec: {hard: {pods: "500", services: "50"}}}`),
		persists(time.Second), // managedFields has whole seconds
		applies("cost-control", teamQuota, `{apiVersion: v1, kind: ResourceQuota, spec: {hard: {pods: "2"}}}`),
		eventually("a quota that is enforced", refusesPods),
		persists(time.Second),
		applies("labeller", teamQuota, `{apiVersion: v1, kind: ResourceQuota, metadata: {labels: {team: shop}}}`),
		deploysCheckout()),
	Wait: rejected("checkout"),
	Heal: inOrder(deletes(teamQuota), undeployCheckout),
}
