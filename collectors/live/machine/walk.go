package machine

import (
	"context"
	"io/fs"
	"os"
	"path"
	"slices"
	"time"
)

// searchTime bounds a walk through the node's directories.
const searchTime = 3 * time.Second

// managedDirs belong to the kernel, the packages, the container runtime or the kubelet. An operator neither keeps
// backups in them nor deletes their files by hand.
var managedDirs = []string{
	"/proc", "/sys", "/dev", "/run", "/boot", "/bin", "/sbin", "/lib", "/lib64", "/snap",
	"/usr/bin", "/usr/sbin", "/usr/lib", "/usr/lib64", "/usr/libexec", "/usr/include", "/usr/share", "/usr/src",
	"/var/lib/containerd", "/var/lib/containers", "/var/lib/docker", "/var/lib/kubelet", "/var/lib/dpkg", "/var/lib/rpm",
	"/var/lib/rancher/k3s/agent", "/var/lib/rancher/rke2/agent", "/var/lib/k0s/containerd", "/var/lib/k0s/kubelet",
}

// walk visits the regular files in and below some directories of the node, the shallow ones first, until ctx ends.
// It follows no link below them. enter decides about each subdirectory.
func (s *Source) walk(ctx context.Context, dirs []string, enter func(dir string, e fs.DirEntry) bool, visit func(file string, e fs.DirEntry)) {
	queue := slices.Clone(dirs)
	seen := map[string]bool{}
	for len(queue) > 0 && ctx.Err() == nil {
		dir := queue[0]
		queue = queue[1:]
		if seen[dir] {
			continue
		}
		seen[dir] = true
		entries, _ := os.ReadDir(s.at(dir)) // the others are still worth searching
		for _, e := range entries {
			name := path.Join(dir, e.Name())
			switch {
			case ctx.Err() != nil:
				return
			case e.Type().IsRegular():
				visit(name, e)
			case e.IsDir() && !slices.Contains(managedDirs, name) && enter(name, e):
				queue = append(queue, name)
			}
		}
	}
}

// inBackground runs a search that ends with its context. It returns the zero value if the search hangs, as on a dead NFS mount.
func inBackground[T any](ctx context.Context, limit time.Duration, search func(context.Context) T) (result T) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	done := make(chan T, 1)
	go func() { done <- search(ctx) }()
	select {
	case result = <-done:
	case <-time.After(limit + time.Second):
	}
	return result
}
