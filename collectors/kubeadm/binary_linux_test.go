package kubeadm

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

var update = flag.Bool("update", false, "run every packaged kubeadm, and rewrite table.txt")

// A release is a version of kubeadm.
type release struct{ minor, patch int }

func (r release) String() string { return fmt.Sprintf("1.%d.%d", r.minor, r.patch) }

// releases returns those that conda-forge has, from the oldest of the table on. Without -update it returns only the
// first and the last, since each is a download of 60 MB. With -update it adds the newest, which the lab compiles.
func releases(t *testing.T) []release {
	tier.Need(t, tier.Upstream)
	all := []release{{29, 4}, {30, 3}, {31, 4}, {32, 3}, {33, 4}, {34, 3}}
	if *update {
		return append(all, release{newest, 0})
	}
	return []release{all[0], all[len(all)-1]}
}

// binary returns the path of kubeadm, which it downloads once.
func (r release) binary(t *testing.T) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	must(t, err)
	if r.minor == newest {
		labCache := cmp.Or(os.Getenv("KTRIAGE_LAB_CACHE"), filepath.Join(cache, "ktriage-lab"))
		compiled, _ := filepath.Glob(filepath.Join(labCache, fmt.Sprintf("kubernetes-v1.%d.*", newest), "kubeadm"))
		if len(compiled) == 0 {
			t.Fatalf("kubeadm 1.%d is not compiled: run lab kubeadm install 1.%[1]d", newest)
		}
		return compiled[0]
	}
	cache = filepath.Join(cache, "ktriage-kubeadm")
	program := filepath.Join(cache, "kubeadm-"+r.String())
	if _, err := os.Stat(program); err == nil {
		return program
	}
	if _, err := exec.LookPath("micromamba"); err != nil && !*update {
		t.Skip("needs micromamba to download kubeadm")
	}
	env := fmt.Sprintf("%s.partial-%d", program, os.Getpid())
	must(t, os.MkdirAll(cache, 0o755))
	defer os.RemoveAll(env)
	install := exec.Command("micromamba", "create", "-qy", "--no-deps", "--prefix", env, "--override-channels", "-c", "conda-forge", "kubernetes-node="+r.String())
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("install kubeadm %s: %v: %s", r, err, out)
	}
	must(t, os.Rename(filepath.Join(env, "bin", "kubeadm"), program))
	return program
}

// run runs kubeadm confined to a directory, and without a network.
func (r release) run(t *testing.T, root, args string) []byte {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command(r.binary(t), append([]string{"--rootfs", root}, strings.Fields(args)...)...)
	cmd.Env, cmd.Stderr = []string{}, &stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("kubeadm %s %s: %v: %s", r, args, err, &stderr)
	}
	return out
}

// manifests returns, by program, what kubeadm writes for a ClusterConfiguration.
func (r release) manifests(t *testing.T, api, configuration string, n Node) map[string][]byte {
	t.Helper()
	root := t.TempDir()
	must(t, os.WriteFile(filepath.Join(root, "config.yaml"), fmt.Appendf(nil, `apiVersion: kubeadm.k8s.io/%s
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: %q, bindPort: %d}
nodeRegistration: {name: %s, criSocket: "unix:///run/none.sock"}
---
%s
kubernetesVersion: v%s
`, api, n.Address, n.Port, n.Name, clusterConfiguration(api, configuration), r), 0o600))
	r.run(t, root, "init phase control-plane all --config /config.yaml")
	r.run(t, root, "init phase etcd local --config /config.yaml")
	written := map[string][]byte{}
	for _, program := range programs {
		b, err := os.ReadFile(filepath.Join(root, "etc/kubernetes/manifests", program+".yaml"))
		if !os.IsNotExist(err) {
			must(t, err)
			written[program] = b
		}
	}
	return written
}

// oldestAPI returns the oldest version of kubeadm.k8s.io that the release reads.
func (r release) oldestAPI() string {
	if r.minor >= 37 {
		return "v1beta4"
	}
	return "v1beta3"
}
