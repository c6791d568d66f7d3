// Package arch holds the directions of the code: what judges cannot dial, run a
// program or write to a cluster, and only the live packages know a clock.
package arch

import (
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/ktriage/ktriage"

// orchestrates reports whether a package may import a live package. The helpers below internal/cli may not.
func orchestrates(path string) bool {
	dir := strings.TrimPrefix(path, module+"/")
	isEngine := strings.HasPrefix(dir, "remediate/") // remediate itself only plans
	return dir == "internal/cli" || isEngine || under(path, []string{"internal/run", "internal/fix"})
}

// local lists the other packages that may touch files or serve HTTP.
var local = []string{
	"cmd", "internal/atomicfile", "internal/cli/docgen", "internal/config/settings", "internal/dev", "internal/parse/lazyregexp",
	"internal/report/publish/exporter", "internal/report/publish/runs",
}

func under(path string, dirs []string) bool {
	path = strings.TrimPrefix(path, module+"/")
	return slices.ContainsFunc(dirs, func(d string) bool { return strings.HasPrefix(path+"/", d+"/") })
}

// isPure reports whether a package must not do I/O. That is the default.
func isPure(path string) bool {
	return !orchestrates(path) && !under(path, local) && !strings.Contains(path+"/", "/live/") && !strings.HasSuffix(path, "test")
}

// forbidden are the ways to the world, none of which a pure package may reach,
// however indirectly. The API types of Kubernetes bring in net/http for a few
// constants, so that what dials is named here rather than net.
var forbidden = []string{"os/exec", "k8s.io/client-go/", "google.golang.org/grpc", "go.etcd.io/etcd/", "github.com/shirou/gopsutil",
	module + "/collectors/live", module + "/remediate/live"}

// parsers are the packages below a forbidden path that a pure package may reach for their types and parsers.
// None of them dials. A pure package must not call those of their functions that take a file's name.
var parsers = []string{
	"k8s.io/client-go/tools/clientcmd/api",
	"k8s.io/client-go/tools/clientcmd/api/v1",
	"k8s.io/client-go/util/keyutil",
}

// direct are packages that a pure package may not import itself.
var direct = []string{"net/http", "os", "crypto/tls", "syscall", "log"}

type pkg struct {
	ImportPath string
	Doc        string
	GoFiles    []string
	Export     string // with -export
	Imports    []string
	Deps       []string
	Module     *struct{ Path string }
}

// listed holds the answers of go list by its arguments. No test here runs in parallel.
var listed = map[string][]pkg{}

func list(t *testing.T, patterns ...string) []pkg {
	t.Helper()
	key := strings.Join(patterns, " ")
	if listed[key] == nil {
		listed[key] = goList(t, patterns)
	}
	return listed[key]
}

func goList(t *testing.T, patterns []string) []pkg {
	t.Helper()
	cmd := exec.Command("go", append([]string{"list", "-json=ImportPath,Doc,GoFiles,Export,Imports,Deps,Module"}, patterns...)...)
	cmd.Dir = root(t)
	out, err := cmd.Output()
	if err != nil {
		var exit *exec.ExitError
		if errors.As(err, &exit) {
			t.Fatalf("go list: %v\n%s", err, exit.Stderr)
		}
		t.Fatal(err)
	}
	var pkgs []pkg
	d := json.NewDecoder(strings.NewReader(string(out)))
	for {
		var p pkg
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return pkgs
		} else if err != nil {
			t.Fatal(err)
		}
		pkgs = append(pkgs, p)
	}
}

func root(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestWhatJudgesCannotReachTheWorld(t *testing.T) {
	for _, p := range list(t, "./...") {
		if !isPure(p.ImportPath) {
			continue
		}
		for _, dep := range p.Deps {
			if slices.Contains(parsers, dep) {
				continue
			}
			for _, f := range forbidden {
				if dep == strings.TrimSuffix(f, "/") || strings.HasPrefix(dep, f) {
					t.Errorf("%s reaches %s", p.ImportPath, dep)
				}
			}
		}
		for _, imp := range p.Imports {
			for _, d := range direct {
				if imp == d {
					t.Errorf("%s imports %s", p.ImportPath, imp)
				}
			}
		}
	}
}

func TestOnlyTheCommandLineKnowsTheLivePackages(t *testing.T) {
	for _, p := range list(t, "./...") {
		for _, imp := range p.Imports {
			live := (strings.HasSuffix(imp, "/live") || strings.Contains(imp, "/live/")) && strings.HasPrefix(imp, module)
			// internal/live holds transports that the reading and the writing package share.
			shared := under(imp, []string{"internal/live"}) && strings.Contains(p.ImportPath+"/", "/live/")
			if live && !shared && !orchestrates(p.ImportPath) {
				t.Errorf("%s imports %s", p.ImportPath, imp)
			}
		}
	}
}

// outside are calls that belong to the edges of the program.
var outside = map[string][]string{
	"time": {"Now", "Sleep", "After", "Tick", "NewTicker", "NewTimer", "Since", "Until"},
	"os":   {"Exit"},
	"fmt":  {"Print", "Println", "Printf"},
}

func TestClockExitAndPrintStayAtTheEdges(t *testing.T) {
	dir := root(t)
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		rel, _ := filepath.Rel(dir, path)
		switch {
		case err != nil:
			return err
		case d.IsDir():
			if rel == "lab" || rel == "cmd" || strings.HasSuffix(rel, "/live") || strings.HasPrefix(d.Name(), ".") && rel != "." {
				return filepath.SkipDir
			}
			return nil
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || orchestrates(filepath.Dir(rel)):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			return err
		}
		check(t, rel, file)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func check(t *testing.T, rel string, file *ast.File) {
	imported := map[string]string{} // local name → path
	for _, imp := range file.Imports {
		p, _ := strconv.Unquote(imp.Path.Value)
		name := filepath.Base(p)
		if imp.Name != nil {
			name = imp.Name.Name
		}
		imported[name] = p
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if fn, ok := n.(*ast.FuncDecl); ok && fn.Name.Name == "init" && fn.Recv == nil {
			t.Errorf("%s has an init function", rel)
		}
		sel, ok := n.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		x, ok := sel.X.(*ast.Ident)
		if !ok {
			return true
		}
		for _, name := range outside[imported[x.Name]] {
			if sel.Sel.Name == name {
				t.Errorf("%s calls %s.%s", rel, x.Name, name)
			}
		}
		return true
	})
}

func TestTheModuleInstallsWithGoInstall(t *testing.T) {
	b, err := os.ReadFile(filepath.Join(root(t), "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(b), "\nreplace ") {
		t.Error("go.mod has a replace line, with which go install refuses the module")
	}
}
