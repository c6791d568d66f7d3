package functions

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/model/principal"
)

// deniesAdministrator reports whether a request with the certificate of kubeadm's admin.conf was forbidden. That user is bound
// to cluster-admin, so unlike anybody else's denial, this one shows that the API server has lost the binding or ignores it.
func deniesAdministrator(p *checks.Pass, gap *collectors.Gap) bool {
	access, _ := checks.One(p, cluster.HowReached)
	isForbidden := gap.HTTPStatus == 403 && gap.Hop == ""
	return isForbidden && principal.DeniedIn(gap.Message) == "kubernetes-admin" && validClient(access, p)
}

var administratorRemedies = []checks.Remedy{
	{
		Title:   "check on the first control-plane node whether only the ClusterRoleBinding is missing, or the cluster's other objects too",
		Command: "kubectl --kubeconfig {etc super-admin.conf} get namespaces,clusterrolebindings",
		Risk:    checks.ReadOnly,
		Where:   effect.Described,
	},
	{
		Title:   "show where the API server stores objects, and how it authorizes requests",
		Command: "grep -E 'etcd-servers|etcd-prefix|authorization-' {etc manifests/kube-apiserver.yaml}",
		Risk:    checks.ReadOnly,
		Where:   effect.ControlPlaneNode,
	},
	{
		Title:   "recreate the ClusterRoleBinding kubeadm:cluster-admins; only the first control-plane node has super-admin.conf",
		If:      "nothing else is missing",
		Unless:  "the binding was deleted to revoke a leaked admin.conf, which would be valid again",
		Command: "kubectl --kubeconfig {etc super-admin.conf} create clusterrolebinding kubeadm:cluster-admins --clusterrole=cluster-admin --group=kubeadm:cluster-admins",
		Risk:    checks.Disruptive,
		Where:   effect.ControlPlaneNode,
	},
}
