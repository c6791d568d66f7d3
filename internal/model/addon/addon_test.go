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
