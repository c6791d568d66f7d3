package build

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// An AddOn is a program that the kubeadm lab can run in its cluster.
type AddOn struct {
	// Name is also the directory, below lab/, of the module that pins the add-on.
	Name string

	module          string
	mainPackage     string
	versionVariable string
}

// The add-ons. The pins of the first two require the same version of every library that both use, so that it is
// compiled once. Kueue needs newer Kubernetes libraries than metrics-server is written for.
var (
	MetricsServer = AddOn{
		Name:            "metrics-server",
		module:          "sigs.k8s.io/metrics-server",
		mainPackage:     "sigs.k8s.io/metrics-server/cmd/metrics-server",
		versionVariable: "k8s.io/client-go/pkg/version.gitVersion",
	}
	LocalPathProvisioner = AddOn{
		Name:            "local-path-provisioner",
		module:          "github.com/rancher/local-path-provisioner",
		mainPackage:     "github.com/rancher/local-path-provisioner",
		versionVariable: "main.VERSION",
	}
	Kueue = AddOn{
		Name:            "kueue",
		module:          "sigs.k8s.io/kueue",
		mainPackage:     "sigs.k8s.io/kueue/cmd/kueue",
		versionVariable: "sigs.k8s.io/kueue/pkg/version.GitVersion",
	}
)

// BuiltAddOn locates an add-on's program and source.
type BuiltAddOn struct {
	Version string
	Program string
	// SourceDir is the add-on's module in Go's module cache. It is read-only.
	SourceDir string
}

// addOnCompiler makes static programs. It saves CPU time by leaving out inlining and debugging information.
var addOnCompiler = compiler{
	flags: []string{"-trimpath", "-gcflags=all=-l -dwarf=false"},
	env:   []string{"CGO_ENABLED=0"},
}

// Ensure downloads and builds the add-on, unless it is cached. It works only from within the lab module.
func (a AddOn) Ensure(ctx context.Context, progress io.Writer) (BuiltAddOn, error) {
	cache, err := CacheDir()
	if err != nil {
		return BuiltAddOn{}, err
	}
	lab, err := ModuleDir(ctx)
	if err != nil {
		return BuiltAddOn{}, err
	}
	pinDir := filepath.Join(lab, a.Name)
	digest, err := pinDigest(pinDir)
	if err != nil {
		return BuiltAddOn{}, err
	}
	source, err := downloadModule(ctx, pinDir, a.module)
	if err != nil {
		return BuiltAddOn{}, err
	}
	program, err := filepath.Abs(filepath.Join(cache, a.Name+"-"+source.Version+"-"+digest, a.Name))
	if err != nil {
		return BuiltAddOn{}, err
	}
	built := BuiltAddOn{Version: source.Version, Program: program, SourceDir: source.Dir}
	if _, err := os.Stat(program); err == nil {
		return built, nil
	}
	start := time.Now()
	fmt.Fprintf(progress, "building %s\n", program)
	t := target{
		out:     program,
		pkg:     a.mainPackage,
		module:  a.Name,
		ldflags: strip + " -X " + a.versionVariable + "=" + source.Version,
	}
	if err := t.buildWith(ctx, addOnCompiler, lab, progress); err != nil {
		return BuiltAddOn{}, fmt.Errorf("build %s: %w", a.Name, err)
	}
	fmt.Fprintf(progress, "built %s in %s\n", a.Name, time.Since(start).Round(time.Second))
	return built, nil
}

// pinDigest changes with the version of any module that the one in dir requires.
func pinDigest(dir string) (string, error) {
	hash := sha256.New()
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return "", err
		}
		hash.Write(text)
	}
	return fmt.Sprintf("%.4x", hash.Sum(nil)), nil
}

// moduleSource is a part of what "go mod download -json" prints.
type moduleSource struct {
	Version string
	Dir     string
}

// downloadModule finds the version of a module that pinDir requires. It needs no network if Go has cached it.
func downloadModule(ctx context.Context, pinDir, module string) (moduleSource, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", "mod", "download", "-json", module)
	cmd.Dir = pinDir
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return moduleSource{}, fmt.Errorf("download %s: %w\n%s%s", module, err, out, &stderr)
	}
	var source moduleSource
	if err := json.Unmarshal(out, &source); err != nil {
		return moduleSource{}, fmt.Errorf("read where %s was downloaded: %w", module, err)
	}
	return source, nil
}
