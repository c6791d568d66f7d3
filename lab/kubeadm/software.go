package kubeadm

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/ktriage/ktriage/lab/build"
)

const (
	// The second line is what an operator has on a node, for the commands that ktriage suggests.
	debianPackages = "systemd libsystemd-shared containerd runc containernetworking-plugins iptables conntrack busybox-static " +
		"haproxy curl openssl jq procps sysstat iputils-ping openssh-server openssh-client sudo"
)

// unpackDebian unpacks packages, and the dependencies that the host lacks, into the current directory.
// It keeps its own package lists and installs nothing on the host.
const unpackDebian = `mkdir -p apt/lists/partial
apt=(apt-get -q -o Dir::State::lists="$PWD/apt/lists" -o Dir::Cache="$PWD/apt" -o Acquire::Retries=3)
"${apt[@]}" update
cd apt
packages=$("${apt[@]}" install --simulate --reinstall --no-install-recommends "$@" | awk '$1 == "Inst" {print $2}')
"${apt[@]}" download $packages
for deb in *.deb; do dpkg -x "$deb" ..; done
cd ..
for d in bin lib sbin; do [ ! -d $d ] || cp -an $d usr/; done
rm -rf apt bin lib sbin`

// Software locates what the machines run, in the lab cache.
type Software struct {
	release                            Release
	kubernetesDir, debianDir, imageDir string
	coreDNS                            string
	// containerd lists the programs that replace Debian's.
	containerd []string
	built      build.NodeBinaries
}

func (s Software) program(name string) string { return filepath.Join(s.kubernetesDir, name) }
func (s Software) debian(path string) string  { return filepath.Join(s.debianDir, path) }

// Install downloads, builds and assembles whatever the lab cache lacks of a release.
func Install(ctx context.Context, r Release, progress io.Writer) (s Software, err error) {
	s.release = r
	if err := s.installKubernetes(ctx, progress); err != nil {
		return s, err
	}
	s.debianDir, err = cached("debian", debianPackages, progress, func(dir string) error {
		return unpack(ctx, dir, strings.Fields(debianPackages)...)
	})
	if err != nil {
		return s, err
	}
	if s.built, err = build.EnsureNode(ctx, r.Etcd, progress); err != nil {
		return s, err
	}
	s.imageDir, err = cached("images", fmt.Sprint(s.images()), progress, func(dir string) error {
		for _, image := range s.images() {
			s.addLibraries(ctx, image)
			if err := image.save(filepath.Join(dir, image.fileName())); err != nil {
				return err
			}
		}
		return nil
	})
	return s, err
}

func (s *Software) installKubernetes(ctx context.Context, progress io.Writer) (err error) {
	if !s.release.isCompiled() {
		s.kubernetesDir, err = build.EnsurePrebuilt(ctx, s.release.Versions, progress)
		s.coreDNS = s.program("coredns")
		return err
	}
	node, err := build.EnsureCompiledNode(ctx, progress)
	s.kubernetesDir, s.coreDNS, s.containerd = node.KubernetesDir, node.CoreDNS, node.Containerd
	return err
}

func unpack(ctx context.Context, dir string, packages ...string) error {
	cmd := exec.CommandContext(ctx, "bash", append([]string{"-eo", "pipefail", "-c", unpackDebian, "unpack"}, packages...)...)
	cmd.Dir = dir
	_, err := output(cmd)
	return err
}

// cached returns the cache directory for these inputs, filling it first if needed. It appears complete or not at all.
func cached(name, inputs string, progress io.Writer, fill func(dir string) error) (string, error) {
	cache, err := build.CacheDir()
	if err != nil {
		return "", err
	}
	dir, err := filepath.Abs(filepath.Join(cache, fmt.Sprintf("kubeadm-%s-%.4x", name, sha256.Sum256([]byte(inputs)))))
	if err != nil {
		return "", err
	}
	return dir, build.Once(dir, func() error {
		fmt.Fprintf(progress, "installing %s\n", dir)
		partial := fmt.Sprintf("%s.partial-%d", dir, os.Getpid())
		if err := os.MkdirAll(partial, 0o755); err != nil {
			return err
		}
		defer os.RemoveAll(partial)
		if err := fill(partial); err != nil {
			return fmt.Errorf("install %s: %w", dir, err)
		}
		return os.Rename(partial, dir)
	})
}
