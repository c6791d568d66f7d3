package sibling

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/baseline"
)

// sandboxImageKeys end the keys of the sandbox image in containerd 1.x, containerd 2.x and CRI-O.
var sandboxImageKeys = []string{".sandbox_image", ".pinned_images.sandbox", ".pause_image"}

// pauseTags has kubeadm's PauseVersion (cmd/kubeadm/app/constants) by minor version, for the releases in which kubeadm no longer
// passes the image to the kubelet.
var pauseTags = map[int]string{35: "3.10.1", 36: "3.10.2", 37: "3.10.2", 38: "3.10.2"}

// addSandboxImage gives a runtime's sandbox image a good value, if no other source has one. Removing the setting would select
// the runtime's default, which a node without a registry lacks too.
func (f Fleet) addSandboxImage(i *Instance, ds drift.List) {
	for n, d := range ds {
		isImage := slices.ContainsFunc(sandboxImageKeys, func(key string) bool { return strings.HasSuffix(d.Setting, key) })
		if d.Aspect != drift.RuntimeConfig || !isImage || d.Source != baseline.UpstreamDefault || !d.Healthy.IsZero() {
			continue
		}
		if image, source := f.pauseImage(i); image != "" && image != d.Present.Text {
			ds[n].Good, ds[n].Source, ds[n].GoodFrom = drift.ValueOf(image), baseline.NodeSetup, []string{source}
		}
	}
}

// pauseImage returns the pause image that kubeadm pulled when it set up a runtime's node, and where that is known from.
func (f Fleet) pauseImage(runtime *Instance) (image, source string) {
	kubelet, api := f.Find(condition.Kubelet, runtime.Node), f.Find(condition.APIServer, runtime.Node)
	if kubelet == nil {
		return "", ""
	}
	if image := kubelet.settings[drift.Flags]["--pod-infra-container-image"].value; image != "" {
		return image, "the kubelet's --pod-infra-container-image"
	}
	if api == nil || !(api.byKubeadm || kubelet.byKubeadm) {
		return "", ""
	}
	repository, _, isUsual := strings.Cut(api.settings[drift.Container][healthy.Image].value, "/kube-apiserver:")
	if tag := pauseTags[f.minor(api)]; isUsual && tag != "" {
		return repository + "/pause:" + tag, "kubeadm's image list"
	}
	return "", ""
}
