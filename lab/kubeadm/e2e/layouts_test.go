//go:build kubeadm

package e2e

import (
	"os"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// TestLayouts gives each fault of a layout a new cluster, and first wants that of its first fault to be found healthy.
// The short form has one fault, on plain systemd units.
func TestLayouts(t *testing.T) {
	seen := map[kubeadm.Layout]bool{}
	for i, f := range kubeadm.LayoutFaults() {
		isFirst := !seen[f.Layout]
		seen[f.Layout] = true
		if i > 0 && testing.Short() {
			return
		}
		t.Run(f.Name, func(t *testing.T) {
			if f.Layout == kubeadm.K0s && os.Getenv(kubeadm.K0sEnv) == "" {
				t.Skipf("%s does not name a k0s binary", kubeadm.K0sEnv)
			}
			lab := up(t, kubeadm.Options{Nodes: 1, Layout: f.Layout})
			if isFirst {
				t.Run("healthy", func(t *testing.T) {
					testViews(t, lab, f.Layout.String()+"-healthy", "A new cluster with the layout "+f.Layout.String()+".", node, overSSH)
				})
			}
			testFault(t, lab, f, node)
		})
	}
}
