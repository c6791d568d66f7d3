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
	if len(p.Workers) < len(p.Nodes) {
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

// ofEachNode matches the files of which each node has its own.
var ofEachNode = lazyregexp.New(`/var/lib/(kubelet|cni|containerd)\b|/kubelet\.conf|/etc/(cni|containerd|crio)\b`)

// offControlPlane moves a step to the worker that its finding is about, if it needs only that worker's files and its place
// is the control plane. It reports false for an edit, which would change a node that has no fault.
func offControlPlane(at command.Place, r checks.Remedy, line command.Line, p Place) (Place, bool) {
	isAboutWorker := at.IsWorker != nil && at.IsWorker(at.Value("node"))
	if !isAboutWorker || (p.Kind != effect.ControlPlaneNode && p.Kind != effect.EachControlPlaneNode) {
		return p, true
	}
	switch file, isFile := r.Action.(*edit.File); {
	case isFile:
		isOfEachNode := file.Kind == edit.KubeletConfig || file.Kind == edit.CNI || (file.Kind == edit.Kubeconfig && file.Name == "kubelet")
		return p, !isOfEachNode
	case ofEachNode().MatchString(line.Text) && !ofControlPlane().MatchString(line.Text):
		r.Where = effect.Node
		return placeOf(at, r, line), true
	}
	return p, true
}

// placeByRole keeps the steps for the control plane and those for a worker on their own kind of node.
func placeByRole(at command.Place, r checks.Remedy, line command.Line) (Place, bool) {
	p := placeOf(at, r, line)
	if len(p.Workers) == 0 {
		return offControlPlane(at, r, line, p)
	}
	return offWorkers(at, r, line, p)
}

func editsControlPlane(file *edit.File) bool {
	isOfComponent := file.Kind == edit.Kubeconfig && file.Name != "kubelet"
	return file.Kind == edit.Manifest || file.Kind == edit.ComponentConfig || isOfComponent || file.IsRenewal()
}
