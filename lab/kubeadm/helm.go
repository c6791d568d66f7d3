package kubeadm

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

const helmPackage = "kubernetes-helm=4"

// InstallHelm puts conda-forge's Helm 4 on every machine, as /shared/helm.
func (l *Lab) InstallHelm(ctx context.Context, progress io.Writer) error {
	dir, err := cached("helm", helmPackage, progress, func(dir string) error {
		_, err := output(exec.CommandContext(ctx, "micromamba", "create", "-qy", "--prefix", filepath.Join(dir, "env"),
			"--override-channels", "-c", "conda-forge", helmPackage))
		return err
	})
	if err != nil {
		return err
	}
	program, err := os.ReadFile(filepath.Join(dir, "env", "bin", "helm"))
	if err != nil {
		return err
	}
	return os.WriteFile(l.Shared("helm"), program, 0o755)
}
