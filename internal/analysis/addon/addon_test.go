package addon

import "testing"

var directory = Directory{
	"cert-manager/cert-manager", "cert-manager/cert-manager-cainjector", "kube-system/ebs-csi-controller",
	"storage/local-path-provisioner", "a/nfs-provisioner", "b/nfs-provisioner",
}

func TestAProvisionerLeadsToItsOnlyDeployment(t *testing.T) {
	for provisioner, want := range map[string]string{
		"rancher.io/local-path": "storage/local-path-provisioner",
		"ebs.csi.aws.com":       "kube-system/ebs-csi-controller",
		"efs.csi.aws.com":       "",
		"example.com/nfs":       "",
		"":                      "",
	} {
		if got := directory.OfProvisioner(provisioner); got != want {
			t.Errorf("%q: got %q, want %q", provisioner, got, want)
		}
	}
}

func TestAFieldManagerLeadsToItsDeployment(t *testing.T) {
	for manager, want := range map[string]string{
		"cainjector":              "cert-manager/cert-manager-cainjector",
		"cert-manager-cainjector": "cert-manager/cert-manager-cainjector",
		"manager":                 "",
		"kubectl-patch":           "",
	} {
		if got := directory.OfManager(manager); got != want {
			t.Errorf("%q: got %q, want %q", manager, got, want)
		}
	}
}

func TestSignsThatTheControllerOfAFinalizerIsAlive(t *testing.T) {
	running := Running{
		Leases: []string{"shop/80807133.example.com"},
		Pods: []string{
			"acme/web-1", "ack-system/ack-rds-controller-1", "argocd/argocd-application-controller-0", "flux-system/source-controller-1",
			"kube-system/kube-controller-manager-cp-1",
		},
	}
	for finalizer, want := range map[string]string{
		"db.example.com/cleanup":                 "Lease shop/80807133.example.com is being renewed",
		"finalizers.rds.services.k8s.aws":        "pod ack-system/ack-rds-controller-1 is ready",
		"resources-finalizer.argocd.argoproj.io": "pod argocd/argocd-application-controller-0 is ready",
		"finalizers.fluxcd.io":                   "pod flux-system/source-controller-1 is ready",
		"acme.io/cleanup":                        "",
		"controller.cattle.io/namespace-auth":    "",
		"retired.example.org/archive":            "",
	} {
		if got := running.SignOfLife(finalizer); got != want {
			t.Errorf("%s: got %q, want %q", finalizer, got, want)
		}
	}
}
