package machine

import (
	"os"
	"path/filepath"
	"testing"
)

func TestKubeletVersion(t *testing.T) {
	kubelet := filepath.Join(t.TempDir(), "kubelet")
	if got := kubeletVersion(kubelet); got != "" {
		t.Errorf("got %q without a kubelet", got)
	}
	if err := os.WriteFile(kubelet, []byte("#!/bin/sh\n[ \"$*\" = --version ] && echo Kubernetes v1.34.3\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	if got := kubeletVersion(kubelet+"-missing", kubelet); got != "v1.34.3" {
		t.Errorf("got %q, want v1.34.3", got)
	}
}
