package kubeadm

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	// pauseImage is the image of the lab's workloads, on every release.
	pauseImage = "registry.k8s.io/pause:3.10.1"

	libDir = "/usr/lib/x86_64-linux-gnu"
	loader = "/lib64/ld-linux-x86-64.so.2"
)

// images lists what kubeadm would pull. As upstream, the control-plane images have no shell.
func (s Software) images() []image {
	component := func(name string) image {
		return image{
			name:  "registry.k8s.io/" + name + ":" + s.release.Kubernetes,
			files: map[string]string{"/usr/local/bin/" + name: s.program(name)},
		}
	}
	proxy := component("kube-proxy")
	for _, family := range []string{"iptables", "ip6tables"} {
		for _, suffix := range []string{"", "-save", "-restore"} {
			proxy.files["/usr/sbin/"+family+suffix] = s.debian("/usr/sbin/xtables-nft-multi")
		}
	}
	proxy.files[libDir+"/xtables"] = s.debian(libDir + "/xtables")
	proxy.files[libDir+"/libm.so.6"] = libDir + "/libm.so.6" // for the statistic extension
	all := []image{
		component("kube-apiserver"), component("kube-controller-manager"), component("kube-scheduler"), proxy,
		{
			name: "registry.k8s.io/etcd:" + s.release.etcdTag(),
			files: map[string]string{
				"/usr/local/bin/etcd": s.built.Etcd, "/usr/local/bin/etcdctl": s.built.Etcdctl, "/usr/local/bin/etcdutl": s.built.Etcdutl,
			},
		},
		{name: s.release.coreDNS, entrypoint: []string{"/coredns"}, files: map[string]string{"/coredns": s.coreDNS}},
	}
	// The health check of kubeadm upgrade runs it with -v, which must exit.
	pause := []string{"/busybox", "sh", "-c", `[ "$1" = -v ] || exec /busybox sleep 2147483647`, "pause"}
	for _, name := range slices.Compact([]string{s.release.pause, pauseImage}) {
		all = append(all, image{
			name: name, entrypoint: pause, user: "65535",
			files: map[string]string{"/busybox": s.debian("/usr/bin/busybox")},
		})
	}
	return all
}

var lddPath = regexp.MustCompile(`(/\S+) \(0x`)

// addLibraries adds the shared libraries that the image's programs load.
func (s Software) addLibraries(ctx context.Context, i image) {
	for _, source := range maps.Clone(i.files) {
		ldd := exec.CommandContext(ctx, "ldd", source)
		ldd.Env = []string{searchPath, "LD_LIBRARY_PATH=" + s.debian(libDir)}
		out, _ := ldd.Output() // it fails on static binaries and directories, which need none
		for _, match := range lddPath.FindAllStringSubmatch(string(out), -1) {
			i.files[strings.TrimPrefix(match[1], s.debianDir)] = match[1]
		}
	}
	i.files[loader] = loader // position-independent binaries need it even if ldd calls them static
}

// importImages gives a worker the scheduler's image too, which faults run as a second scheduler.
func (m Machine) importImages(ctx context.Context, s Software) error {
	images := slices.DeleteFunc(s.images(), func(i image) bool {
		return m.isWorker && slices.ContainsFunc([]string{"/etcd:", "/kube-apiserver:", "/kube-controller-manager:"}, func(name string) bool {
			return strings.Contains(i.name, name)
		})
	})
	return m.importArchives(ctx, archivePaths(s.imageDir, images))
}

func archivePaths(dir string, images []image) []string {
	var paths []string
	for _, i := range images {
		paths = append(paths, filepath.Join(dir, i.fileName()))
	}
	return paths
}

func (m Machine) importArchives(ctx context.Context, paths []string) error {
	for _, path := range paths {
		if err := m.importImage(ctx, path); err != nil {
			return err
		}
	}
	// Writing the unpacked images back later would slow etcd's fsyncs.
	return m.Run(ctx, "find /var/lib -path '*/containerd/*' -type f -size +1M -exec sync {} +")
}

func (m Machine) importImage(ctx context.Context, path string) error {
	archive, err := os.Open(path)
	if err != nil {
		return err
	}
	defer archive.Close()
	cmd := m.Command(ctx, "sh", "-c", `ctr --address "$(sed -n 's|^runtime-endpoint: unix://||p' /etc/crictl.yaml)" --namespace=k8s.io images import -`)
	cmd.Stdin = archive
	if _, err := output(cmd); err != nil {
		return fmt.Errorf("import %s on %s: %w", path, m.Name, err)
	}
	return nil
}
