package advice

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// ofControlPlane matches the programs, files and kubeadm commands that a worker does not have.
var ofControlPlane = lazyregexp.New(`\b(kube-apiserver|kube-controller-manager|kube-scheduler|etcdctl|etcdutl)\b` +
	`|/(admin|super-admin|scheduler|controller-manager)\.conf|/pki/(ca\.key|sa\.|apiserver|front-proxy)|/etcd\b` +
	`|\bkubeadm (certs|token|kubeconfig|init phase (certs|kubeconfig|control-plane|etcd|upload-))`)

// offWorkers moves a step to the control plane if it needs that, and its place is a worker. For example, a worker's kubelet
// logs that the API server's certificate has expired. It reports false for an edit, which needs evidence from the edited node.
func offWorkers(at command.Place, r checks.Remedy, line command.Line, p Place) (Place, bool) {
	if len(p.Workers) == 0 || len(p.Workers) < len(p.Nodes) {
		return p, true
	}
	switch file, isFile := r.Action.(*edit.File); {
	case isFile:
		return p, !editsControlPlane(file)
	case ofControlPlane().MatchString(line.Text):
		r.Where, r.On = effect.ControlPlaneNode, ""
		return placeOf(at, r, line), true
	}
	return p, true
}

func editsControlPlane(file *edit.File) bool {
	isOfComponent := file.Kind == edit.Kubeconfig && file.Name != "kubelet"
	return file.Kind == edit.Manifest || file.Kind == edit.ComponentConfig || isOfComponent || file.IsRenewal()
}
