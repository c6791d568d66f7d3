// Package build compiles or downloads the control plane's programs and
// keeps them in a cache folder keyed by version.
package build

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// target is one program: the package it is built from and the module (a folder
// below lab/) whose go.mod pins that package.
type target struct {
	out     string
	pkg     string
	module  string
	ldflags string
}

// Ensure builds what is missing of v, one of Sets, and returns where all of it is. lab is the
// folder of the lab module: it holds the go.mod files that pin the versions.
// The first build takes some minutes, later ones nothing. With k3s also what only a
// lab needs that looks like it, which takes as long again.
func Ensure(ctx context.Context, lab string, v Versions, k3s bool, progress io.Writer) (Binaries, error) {
	cache, err := CacheDir()
	if err != nil {
		return Binaries{}, err
	}
	bins := Paths(cache, v)
	if v == Prebuilt {
		if _, err := EnsurePrebuilt(ctx, v, progress); err != nil {
			return bins, err
		}
	}
	return bins, buildMissing(ctx, lab, targets(bins, v, k3s), progress)
}

// EnsureEtcd builds only the etcd servers, of every version that remediations are tested on.
func EnsureEtcd(ctx context.Context, lab string, progress io.Writer) error {
	cache, err := CacheDir()
	if err != nil {
		return err
	}
	var all []target
	for _, version := range []string{Default.Etcd, Prebuilt.Etcd, Prebuilt.OldEtcd} {
		all = append(all, target{Paths(cache, Versions{Etcd: version}).Etcd, "go.etcd.io/etcd/server/v3", etcdModule(version), strip})
	}
	return buildMissing(ctx, lab, all, progress)
}

func buildMissing(ctx context.Context, lab string, all []target, progress io.Writer) error {
	for _, t := range all {
		if !t.isMissing() {
			continue
		}
		start := time.Now()
		fmt.Fprintf(progress, "building %s\n", t.out)
		if err := t.build(ctx, lab, progress); err != nil {
			return fmt.Errorf("build %s: %w", t.out, err)
		}
		fmt.Fprintf(progress, "built %s in %s\n", filepath.Base(t.out), time.Since(start).Round(time.Second))
	}
	return nil
}

// buildMissingFromLab looks for the lab module only if there is something to build.
func buildMissingFromLab(ctx context.Context, all []target, progress io.Writer) error {
	if !slices.ContainsFunc(all, target.isMissing) {
		return nil
	}
	lab, err := ModuleDir(ctx)
	if err != nil {
		return err
	}
	return buildMissing(ctx, lab, all, progress)
}

func (t target) isMissing() bool {
	_, err := os.Stat(t.out)
	return err != nil
}

const strip = "-s -w"

func targets(b Binaries, v Versions, k3s bool) []target {
	all := []target{
		{b.Etcd, "go.etcd.io/etcd/server/v3", etcdModule(v.Etcd), strip},
		{b.Etcdctl, "go.etcd.io/etcd/etcdctl/v3", etcdModule(v.Etcd), strip},
		{b.Kwok, ".", "kwok", strip},
		{b.OldEtcd, "go.etcd.io/etcd/server/v3", etcdModule(v.OldEtcd), strip},
	}
	if v != Default { // the lab's own module requires the only Kubernetes that is compiled
		return all
	}
	all = append(all, kubernetesTarget(b.APIServer), kubernetesTarget(b.ControllerManager), kubernetesTarget(b.Scheduler))
	if k3s {
		all = append(all,
			target{b.Kine, "github.com/k3s-io/kine", "kine", strip},
			target{b.OneBinary, "cmd/onebinary/main.go", ".", strip + stampKubernetes(v.Kubernetes)}, // naming the file overrides its build constraint
		)
	}
	return all
}

// kubernetesTarget is the program of the default set that has the file's name.
func kubernetesTarget(out string) target {
	return target{out, "k8s.io/kubernetes/cmd/" + filepath.Base(out), ".", strip + stampKubernetes(Default.Kubernetes)}
}

// etcdModule is the folder of the module that requires that version. The lab's
// own is the default's; a module can require one version only.
func etcdModule(version string) string {
	switch version {
	case Default.Etcd:
		return "."
	case EarlyEtcd:
		return "etcd-" + strings.TrimPrefix(version, "v")
	}
	return "etcd-" + minor(version)
}

// stampKubernetes sets the version a Kubernetes program reports. Built from a
// module without it, each calls itself v0.0.0-master.
func stampKubernetes(version string) string {
	major, minor, _ := strings.Cut(strings.TrimPrefix(version, "v"), ".")
	minor, _, _ = strings.Cut(minor, ".")
	var flags strings.Builder
	for _, pkg := range []string{"k8s.io/component-base/version", "k8s.io/client-go/pkg/version"} {
		fmt.Fprintf(&flags, " -X %[1]s.gitVersion=%[2]s -X %[1]s.gitMajor=%[3]s -X %[1]s.gitMinor=%[4]s -X %[1]s.gitTreeState=clean",
			pkg, version, major, minor)
	}
	return flags.String()
}

// compiler holds additions to the flags and the environment of go build.
type compiler struct {
	flags []string
	env   []string
}

func (t target) build(ctx context.Context, lab string, progress io.Writer) error {
	return t.buildWith(ctx, compiler{}, lab, progress)
}

func (t target) buildWith(ctx context.Context, c compiler, lab string, progress io.Writer) error {
	return Once(t.out, func() error { return t.compile(ctx, c, lab, progress) })
}

// compile writes to a temporary name first: a build that was interrupted
// leaves no half of a program that a later run would take for a whole one.
func (t target) compile(ctx context.Context, c compiler, lab string, progress io.Writer) error {
	partial := t.out + ".partial"
	// go build keeps an output that has the right build ID, even if its end is missing.
	if err := os.RemoveAll(partial); err != nil {
		return err
	}
	args := slices.Concat([]string{"build"}, c.flags, []string{"-ldflags", t.ldflags, "-o", partial, t.pkg})
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = filepath.Join(lab, t.module)
	cmd.Env = append(cmd.Environ(), c.env...)
	cmd.Stdout, cmd.Stderr = progress, progress
	if err := cmd.Run(); err != nil {
		return err
	}
	return os.Rename(partial, t.out)
}
