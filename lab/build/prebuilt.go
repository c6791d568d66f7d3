package build

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// EnsurePrebuilt downloads the Kubernetes of v from conda-forge, unless it is cached, and returns
// the directory of its programs. That also has kubeadm, the kubelet, kubectl and CoreDNS, for the kubeadm lab.
func EnsurePrebuilt(ctx context.Context, v Versions, progress io.Writer) (string, error) {
	cache, err := CacheDir()
	if err != nil {
		return "", err
	}
	dir, err := filepath.Abs(filepath.Dir(Paths(cache, v).APIServer))
	if err != nil {
		return "", err
	}
	return dir, Once(dir, func() error { return download(ctx, v, dir, progress) })
}

func download(ctx context.Context, v Versions, dir string, progress io.Writer) error {
	if _, err := exec.LookPath("micromamba"); err != nil {
		return fmt.Errorf("micromamba is needed to download Kubernetes from conda-forge: %w", err)
	}
	fmt.Fprintf(progress, "installing %s\n", dir)
	env := fmt.Sprintf("%s.partial-%d", dir, os.Getpid())
	defer os.RemoveAll(env)
	version := strings.TrimPrefix(v.Kubernetes, "v")
	cmd := exec.CommandContext(ctx, "micromamba", "create", "-qy", "--prefix", env, "--override-channels", "-c", "conda-forge",
		"kubernetes-server="+version, "kubernetes-client="+version, "coredns")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("install Kubernetes %s: %w: %s", version, err, out)
	}
	return os.Rename(filepath.Join(env, "bin"), dir)
}
