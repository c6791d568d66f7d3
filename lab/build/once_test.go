package build

import (
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
)

func TestLabsThatStartTogetherFillTheCacheOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keepalived", "bin")
	var fills atomic.Int32
	var labs sync.WaitGroup
	for range 8 {
		labs.Go(func() {
			err := Once(path, func() error {
				fills.Add(1)
				return os.Mkdir(path, 0o755)
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	labs.Wait()
	if got := fills.Load(); got != 1 {
		t.Errorf("filled %d times", got)
	}
}
