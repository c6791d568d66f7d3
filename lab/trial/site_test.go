package trial

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

func TestASiteLeavesOtherLabsAlone(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "lab")
	options := filepath.Join(dir, "kubeadm-lab.json")
	must(t, WriteFile(options, []byte(`{"nodes": 1}`), 0o644))
	site := &Site{Dir: dir, Log: io.Discard}
	if _, err := site.Up(t.Context(), kubeadm.Options{Nodes: 1}); !errors.Is(err, ErrNoLab) {
		t.Errorf("somebody's own lab gives %v, want %v", err, ErrNoLab)
	}
	lockedOut := &Site{Dir: dir, Log: io.Discard, Reserved: true}
	if _, err := lockedOut.Up(t.Context(), kubeadm.Options{Nodes: 1}); !errors.Is(err, ErrNoLab) {
		t.Errorf("a site that another run holds gives %v, want %v", err, ErrNoLab)
	}
	must(t, errors.Join(lockedOut.Close(t.Context()), site.Close(t.Context())))
	if _, err := os.Stat(options); err != nil {
		t.Errorf("the lab is gone: %v", err)
	}
}
