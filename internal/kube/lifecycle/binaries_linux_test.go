package lifecycle

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

var everything = flag.Bool("all", false, "test every packaged Kubernetes and every etcd of the lab, and every gate")

// TestKubernetesBinaries checks the table both ways on the releases that conda-forge has, or a part of it on the last.
func TestKubernetesBinaries(t *testing.T) {
	tier.Need(t, tier.Upstream)
	releases := [][2]int{{29, 4}, {30, 3}, {31, 4}, {32, 3}, {33, 4}, {34, 3}}
	if !*everything {
		releases = releases[len(releases)-1:]
	}
	for _, r := range releases {
		version := fmt.Sprintf("1.%d.%d", r[0], r[1])
		t.Run(version, func(t *testing.T) {
			dir := install(t, version)
			of := func(p Program) binary { return binary{t, p, r[0], filepath.Join(dir, "bin", string(p))} }
			for _, p := range []Program{APIServer, ControllerManager, Scheduler, Kubelet, Proxy} {
				if *everything || p == APIServer || p == Kubelet {
					of(p).checkFlags("--help", "unknown flag: --")
				}
			}
			of(ControllerManager).checkGates()
			of(APIServer).checkPlugins()
			of(Kubeadm).checkKubeadm()
		})
	}
}

// TestEtcdBinaries compiles etcd, of which no release of the table is packaged.
func TestEtcdBinaries(t *testing.T) {
	tier.Need(t, tier.Upstream)
	if !*everything {
		t.Skip("run with make lifecycle-table")
	}
	for minor := OldestEtcd; minor <= NewestEtcd; minor++ {
		t.Run(Etcd.Release(minor), func(t *testing.T) {
			b, module := binary{t, Etcd, minor, filepath.Join(t.TempDir(), "etcd")}, "../../../lab"
			if minor < NewestEtcd {
				module += "/etcd-" + Etcd.Release(minor)
			}
			if out, err := exec.Command("go", "build", "-C", module, "-ldflags=-s -w", "-o", b.path, "go.etcd.io/etcd/server/v3").CombinedOutput(); err != nil {
				t.Fatalf("build etcd: %v: %s", err, out)
			}
			b.checkFlags("--version", "flag provided but not defined: -")
			if f, _ := LookupFlag(Etcd, "feature-gates"); f.In(minor) {
				b.checkGates()
			}
		})
	}
}

// install returns the directory of a release, which it downloads once.
func install(t *testing.T, version string) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(cache, "ktriage-lifecycle", version)
	if _, err := os.Stat(dir); err == nil {
		return dir
	}
	if _, err := exec.LookPath("micromamba"); err != nil && !*everything {
		t.Skip("needs micromamba to download Kubernetes")
	}
	partial := fmt.Sprintf("%s.partial-%d", dir, os.Getpid())
	defer os.RemoveAll(partial)
	if out, err := exec.Command("micromamba", "create", "-qy", "--no-deps", "--prefix", partial, "--override-channels", "-c", "conda-forge",
		"kubernetes-node="+version, "kubernetes-server="+version).CombinedOutput(); err != nil {
		t.Fatalf("install Kubernetes: %v: %s", err, out)
	}
	if err := os.Rename(partial, dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

type binary struct {
	*testing.T
	program Program
	minor   int
	path    string
}

// run runs the program without a network. The arguments must make it exit before it starts its work.
func (b binary) run(args ...string) (output string, ok bool) {
	ctx, cancel := context.WithTimeout(b.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, b.path, args...)
	cmd.Env, cmd.Dir = []string{}, b.TempDir()
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() < 0 {
		b.Fatalf("%s %q: %v: %s", b.program, args, err, out)
	}
	return string(out), err == nil
}

// expect runs the program, and wants it to succeed or else to fail with a message.
func (b binary) expect(accepted bool, refusal string, args ...string) {
	b.Helper()
	if out, ok := b.run(args...); ok != accepted || !ok && !strings.Contains(out, refusal) {
		b.Errorf("%s %.80q: want accepted %t or else %q, got %t: %s", b.program, args, accepted, refusal, ok, out[max(0, len(out)-300):])
	}
}

var (
	invalidValue = regexp.MustCompile(`invalid (?:argument|value) \\?"1\\?" for (?:\\?"--|flag -)([\w-]+)`)
	listedFlag   = regexp.MustCompile(`(?m)^(?:      |  -\w, )--([\w-]+)`)
)

// checkFlags tries every flag. With the flag exit, the program only parses the others.
func (b binary) checkFlags(exit, unknown string) {
	var accepted []string
	for _, f := range Flags(b.program) {
		if arg := "--" + f.Name + "=1"; !f.In(b.minor) {
			b.expect(false, unknown+f.Name, exit, arg)
		} else {
			accepted = append(accepted, arg)
		}
	}
	b.Logf("%s: %d flags accepted, %d refused", b.program, len(accepted), len(Flags(b.program))-len(accepted))
	// Parsing stops at the first error, so a complaint about a value proves all flags up to that one.
	for len(accepted) > 0 {
		out, ok := b.run(append([]string{exit}, accepted...)...)
		if ok {
			break
		}
		m := invalidValue.FindStringSubmatch(out)
		if m == nil || !slices.Contains(accepted, "--"+m[1]+"=1") {
			b.Errorf("%s refuses a flag of the table: %.200s ... %s", b.program, out, out[max(0, len(out)-200):])
			break
		}
		accepted = accepted[slices.Index(accepted, "--"+m[1]+"=1")+1:]
	}
	help, _ := b.run(exit)
	for _, m := range listedFlag.FindAllStringSubmatch(help, -1) {
		if _, ok := LookupFlag(b.program, m[1]); !ok {
			b.Errorf("the table lacks %s --%s", b.program, m[1])
		}
	}
}

// checkGates tries the settings that the table refuses (without -all, those that this release began to), and all others at once.
// A gate that does not exist yet is tried only on the release before its first.
func (b binary) checkGates() {
	var on, off []string
	refused := 0
	for _, g := range gatesOf(b.program) {
		if g.Name == "OrderedNamespaceDeletion" {
			g.Added = 32 // it was backported to later patches of 1.30 and 1.31 than the packaged ones
		}
		set := func(value bool) string { return fmt.Sprintf("%s=%t", g.Name, value) }
		refusal := "unrecognized feature gate: " + g.Name
		if g.LockedIn(b.minor) {
			on, off, refusal = append(on, set(g.Value)), append(off, set(g.Value)), fmt.Sprintf("feature is locked to %t", g.Value)
		} else if g.In(b.minor) {
			on, off = append(on, set(true)), append(off, set(false))
		}
		if g.Refuses(b.minor, !g.Value) && (*everything && g.Added <= b.minor+1 || g.Removed == b.minor || g.Locked == b.minor) {
			b.expect(false, refusal, "--version", "--feature-gates="+set(!g.Value))
			refused++
		}
	}
	b.expect(true, "", "--version", "--feature-gates="+strings.Join(on, ","))
	b.expect(true, "", "--version", "--feature-gates="+strings.Join(off, ","))
	b.Logf("%s: %d gates accepted, %d settings refused", b.program, len(on), refused)
}

// checkPlugins reads the errors of an API server whose options are invalid, since it has no --etcd-servers.
func (b binary) checkPlugins() {
	names := all("plugins", func(r row) string { return r.name })
	out, _ := b.run("--cert-dir=.", "--advertise-address=192.0.2.1", "--enable-admission-plugins="+strings.Join(names, ","))
	for _, name := range names {
		span, _ := LookupPlugin(name)
		if unknown := strings.Contains(strings.ReplaceAll(out, `\`, ""), `plugin "`+name+`" is unknown`); unknown == span.In(b.minor) {
			b.Errorf("admission plugin %s: %+v, but: %s", name, span, out)
		}
	}
}

func (b binary) checkKubeadm() {
	config := func(api, rest string) string {
		name := filepath.Join(b.TempDir(), "config.yaml")
		if err := os.WriteFile(name, fmt.Appendf(nil, `apiVersion: %s
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1}
nodeRegistration: {name: cp-1, criSocket: "unix:///run/none.sock"}
---
apiVersion: %[1]s
kind: ClusterConfiguration
kubernetesVersion: v1.%d.0
%s`, api, b.minor, rest), 0o600); err != nil {
			b.Fatal(err)
		}
		return "--config=" + name
	}
	for _, r := range table()["configs kubeadm"] {
		span, _ := LookupConfig(Kubeadm, r.name)
		b.expect(span.In(b.minor), "API spec", "config", "validate", config(r.name, ""))
	}
	api := ConfigVersions(Kubeadm, b.minor)[0]
	for _, g := range gatesOf(Kubeadm) {
		for _, value := range []bool{false, true} {
			b.expect(!g.Refuses(b.minor, value), g.Name+" is not a valid feature name", "config", "validate", config(api, fmt.Sprintf("featureGates: {%s: %t}", g.Name, value)))
		}
	}
	want, _ := KubeadmEtcd(b.minor)
	if out, _ := b.run("config", "images", "list", config(api, "")); !strings.Contains(out, "/etcd:"+Etcd.Release(want.Minor)+".") {
		b.Errorf("kubeadm installs no etcd of the minor version of %s: %s", want, out)
	}
}

// gatesOf returns the feature gates that a program has in any release, by name.
func gatesOf(p Program) []Gate { return all(p.gates(), row.gate) }
