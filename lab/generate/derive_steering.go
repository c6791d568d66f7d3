package generate

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// steeringChanges edits or creates the objects that decide where pods go and whether they are admitted.
func steeringChanges(inv Inventory) []Change {
	const core, groups = "/api/v1/", "/apis/"
	var out []Change
	add := func(id, doc string, names []string, edits ...ObjectEdit) *Change {
		out = append(out, Change{Label: label(Steering, id, doc, names), Objects: edits, Redeploy: true})
		return &out[len(out)-1]
	}
	patch := func(collection, name, before, after string) ObjectEdit {
		return ObjectEdit{Collection: collection, Name: name, Before: json.RawMessage(before), After: json.RawMessage(after), Patch: true}
	}
	create := func(collection, name, fields string) ObjectEdit {
		return ObjectEdit{Collection: collection, Name: name, After: json.RawMessage(fmt.Sprintf(`{"metadata": {"name": %q}, %s}`, name, fields))}
	}
	everyNode := func(before, after string) (edits []ObjectEdit) {
		for _, n := range inv.Nodes {
			edits = append(edits, patch(core+"nodes", n.Name, before, after))
		}
		return edits
	}

	var ownTaints []string
	if slices.ContainsFunc(inv.Nodes[0].Pods, func(p StaticPod) bool { return p.program() == "kube-apiserver" }) {
		ownTaints = []string{`{"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}`}
	}
	taints := func(list ...string) string { return `{"spec": {"taints": [` + strings.Join(list, ",") + `]}}` }
	for _, effect := range []string{"NoSchedule", "NoExecute"} {
		add("taint/"+effect, "every node has the taint dedicated=batch:"+effect, []string{"dedicated"},
			everyNode(taints(ownTaints...), taints(append(ownTaints, `{"key": "dedicated", "value": "batch", "effect": "`+effect+`"}`)...))...)
	}
	add("cordon", "every node is cordoned", []string{"cordoned", "cordon", "uncordon"},
		everyNode(`{"spec": {"unschedulable": null}}`, `{"spec": {"unschedulable": true}}`)...)

	for _, ns := range []string{namespace, "kube-system"} {
		const enforce = "pod-security.kubernetes.io/enforce"
		first, in := len(out), core+"namespaces/"+ns+"/"
		add(ns+"/pod-security", "namespace "+ns+" enforces the restricted Pod Security level", []string{enforce, "restricted"},
			patch(core+"namespaces", ns, `{"metadata": {"labels": {"`+enforce+`": null}}}`, `{"metadata": {"labels": {"`+enforce+`": "restricted"}}}`))
		add(ns+"/quota-pods", "a ResourceQuota allows no pods in "+ns, []string{"budget"},
			create(in+"resourcequotas", "budget", `"spec": {"hard": {"pods": "0"}}`))
		add(ns+"/quota-limits", "a ResourceQuota in "+ns+" requires CPU limits", []string{"budget"},
			create(in+"resourcequotas", "budget", `"spec": {"hard": {"limits.cpu": "10"}}`))
		add(ns+"/limit-default", "a LimitRange in "+ns+" has a default CPU limit below the pods' requests", []string{"defaults"},
			create(in+"limitranges", "defaults", `"spec": {"limits": [{"type": "Container", "default": {"cpu": "10m"}}]}`))
		add(ns+"/limit-storage", "a LimitRange in "+ns+" has a default request that fits no node", []string{"defaults"},
			create(in+"limitranges", "defaults", `"spec": {"limits": [{"type": "Container", "defaultRequest": {"ephemeral-storage": "900Ti"}}]}`))
		for i := first; ns != namespace && i < len(out); i++ {
			out[i].Recreate = []string{"k8s-app=kube-dns"}
		}
	}

	for _, user := range []string{"kube-scheduler", "kube-controller-manager"} {
		add("flow-schema/"+user, "a FlowSchema sends "+user+" to a priority level without seats", []string{"throttled", "noisy-clients"},
			create(groups+"flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations", "throttled",
				`"spec": {"type": "Limited", "limited": {"nominalConcurrencyShares": 0, "borrowingLimitPercent": 0, "limitResponse": {"type": "Reject"}}}`),
			create(groups+"flowcontrol.apiserver.k8s.io/v1/flowschemas", "noisy-clients", `"spec": {"matchingPrecedence": 50,
				"priorityLevelConfiguration": {"name": "throttled"}, "rules": [{"subjects": [{"kind": "User", "user": {"name": "system:`+user+`"}}],
				"resourceRules": [{"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"], "namespaces": ["*"], "clusterScope": true}]}]}`))
		add("lease/"+user, "another program holds the Lease of "+user+" for a day", []string{"restore-job"},
			patch(groups+"coordination.k8s.io/v1/namespaces/kube-system/leases", user,
				`{"spec": {"holderIdentity": "", "leaseDurationSeconds": 15}}`, `{"spec": {"holderIdentity": "restore-job", "leaseDurationSeconds": 86400}}`))
	}
	return out
}
