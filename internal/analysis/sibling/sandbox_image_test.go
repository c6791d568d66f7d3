package sibling

import (
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/baseline"
)

func TestTheSandboxImageGoesBackToTheOneOfTheNode(t *testing.T) {
	for _, tt := range []struct{ key, flag, apiServer, want string }{
		{`plugins."io.containerd.grpc.v1.cri".sandbox_image`, "example.com/pause:3.9", "v1.30.1", "example.com/pause:3.9"},
		{`plugins."io.containerd.cri.v1.images".pinned_images.sandbox`, "", "v1.37.2", "example.com/k8s/pause:3.10.2"},
		{"crio.image.pause_image", "example.com/pause:3.9", "v1.30.1", "example.com/pause:3.9"},
		{"crio.image.pause_image", "", "v1.99.0", ""},
		{"crio.image.pause_command", "example.com/pause:3.9", "v1.30.1", ""},
	} {
		var f Fleet
		runtime, kubelet, api := f.add(condition.Runtime, "a"), f.add(condition.Kubelet, "a"), f.add(condition.APIServer, "a")
		kubelet.settings[drift.Flags] = map[string]setting{"--pod-infra-container-image": {value: tt.flag}}
		api.settings[drift.Container] = map[string]setting{healthy.Image: {value: "example.com/k8s/kube-apiserver:" + tt.apiServer}}
		api.byKubeadm = true
		ds := drift.List{runtime.newDrift(drift.RuntimeConfig, tt.key, "", "other", "")}
		ds[0].Source = baseline.UpstreamDefault
		if f.addSandboxImage(runtime, ds); ds[0].Good.Text != tt.want {
			t.Errorf("%+v: got %q", tt, ds[0].Good)
		}
	}
}
