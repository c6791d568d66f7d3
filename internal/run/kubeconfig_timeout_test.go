package run

import (
	"path/filepath"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"
)

func TestRequestTimeout(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	k := Kubeconfig{Overrides: clientcmd.ConfigOverrides{ClusterDefaults: clientcmd.ClusterDefaults, Timeout: "1m"}}
	if conf, err := k.ToRESTConfig(); err != nil || conf.Timeout != time.Minute {
		t.Errorf("ToRESTConfig: %v, %v", conf, err)
	}
	if conf, _, err := k.Load(); err != nil || conf.Timeout != time.Minute {
		t.Errorf("Load: %v, %v", conf, err)
	}
	// client-go tries a pod's service account only in the place of the default configuration.
	loader := k.ToRawKubeConfigLoader()
	conf, err := loader.ClientConfig()
	if err != nil || !loader.ConfigAccess().(clientcmd.ClientConfigLoader).IsDefaultConfig(conf) {
		t.Errorf("the flag hides a pod's service account: %v, %v", conf, err)
	}
}
