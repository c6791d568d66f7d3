//go:build !noslow

package upstream

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

// TestMetrics requires that the newest Kubernetes or etcd has each metric, label and label value that ktriage reads.
// testdata/former.txt lists those that only older releases have.
func TestMetrics(t *testing.T) {
	tier.Need(t, tier.Upstream)
	source := newestSource(t)
	var missing []string
	for _, family := range wantedFamilies(t) {
		if ofLibrary.MatchString(family.Name) {
			continue
		}
		name := ofHistogram.ReplaceAllString(family.Name, "$1")
		declaring := slices.DeleteFunc(slices.Clone(source), func(p literals) bool { return !p.spells(name, 3) })
		if len(declaring) == 0 {
			missing = append(missing, "metric "+family.Name)
			continue
		}
		for _, label := range family.By {
			if label != metrics.All && !anyHas(declaring, label) {
				missing = append(missing, "label "+family.Name+" "+label)
			}
		}
	}
	for _, value := range labelValues(t) {
		if _, err := strconv.Atoi(value); err != nil && value != "" && !anyHas(source, value) {
			missing = append(missing, "value "+value)
		}
	}

	text, err := os.ReadFile("testdata/former.txt")
	if err != nil {
		t.Fatal(err)
	}
	var former []string
	for line := range strings.Lines(string(text)) {
		entry, _, _ := strings.Cut(line, "#")
		if entry = strings.TrimSpace(entry); entry != "" {
			former = append(former, entry)
		}
	}
	for _, entry := range missing {
		if !slices.Contains(former, entry) {
			t.Errorf("%s: not in the source of 1.%d; read its successor too, and then add it to testdata/former.txt", entry, lifecycle.Newest)
		}
	}
	for _, entry := range former {
		if !slices.Contains(missing, entry) {
			t.Errorf("%s: upstream has it, or ktriage does not read it; remove it from testdata/former.txt", entry)
		}
	}
}

// ofLibrary matches the families of Prometheus' and gRPC's libraries.
var ofLibrary = regexp.MustCompile(`^(process|go|grpc)_`)

// ofHistogram matches the end of a histogram's sum or count.
var ofHistogram = regexp.MustCompile(`(_seconds|_bytes|_sizes)_(?:sum|count)$`)

// literals are the strings of one package, without its tests.
type literals map[string]bool

func anyHas(packages []literals, s string) bool {
	return slices.ContainsFunc(packages, func(p literals) bool { return p[s] })
}

// spells reports whether at most n of the strings make a name, as a namespace, a subsystem and a name do.
func (p literals) spells(name string, n int) bool {
	for i := range name {
		if name[i] == '_' && n > 1 && p[name[:i]] && p.spells(name[i+1:], n-1) {
			return true
		}
	}
	return p[name]
}

// newestSource reads the modules that make up the control plane.
func newestSource(t *testing.T) (packages []literals) {
	modules := []string{fmt.Sprintf("k8s.io/kubernetes@v1.%d.0", lifecycle.Newest)}
	const staged = "apiextensions-apiserver apiserver client-go component-base controller-manager kube-aggregator pod-security-admission"
	for name := range strings.FieldsSeq(staged) {
		modules = append(modules, fmt.Sprintf("k8s.io/%s@v0.%d.0", name, lifecycle.Newest))
	}
	var own struct {
		Require []struct{ Path, Version string }
	}
	goMod, err := filepath.Abs("../../../go.mod")
	if err == nil {
		err = goJSON(&own, "mod", "edit", "-json", goMod)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range own.Require {
		if strings.HasPrefix(m.Path, "go.etcd.io/etcd/") || m.Path == "google.golang.org/grpc" {
			modules = append(modules, m.Path+"@"+m.Version)
		}
	}
	byDir := map[string]literals{}
	for _, module := range modules {
		var m struct{ Dir string }
		if err := goJSON(&m, "mod", "download", "-json", module); err != nil {
			t.Fatal(err)
		}
		eachGoFile(t, m.Dir, func(path string, src []byte) {
			dir := filepath.Dir(path)
			if byDir[dir] == nil {
				byDir[dir] = literals{}
				packages = append(packages, byDir[dir])
			}
			var s scanner.Scanner
			s.Init(token.NewFileSet().AddFile(path, -1, len(src)), src, nil, 0)
			for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
				if kind == token.STRING {
					byDir[dir][text[1:len(text)-1]] = true
				}
			}
		})
	}
	return packages
}

func eachGoFile(t *testing.T, root string, visit func(path string, src []byte)) {
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{"test", "testing", "testdata"}, d.Name()):
			return filepath.SkipDir
		case strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go"):
			src, err := os.ReadFile(path)
			visit(path, src)
			return err
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// A spy notes the families that a run asks of a source.
type spy struct {
	collectors.Source
	mu   sync.Mutex
	want []metrics.Select
}

func (s *spy) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	s.mu.Lock()
	s.want = metrics.Merge(s.want, r.Want)
	s.mu.Unlock()
	return s.Source.Fetch(ctx, r)
}

// wantedFamilies returns what all checks and the look-back read from a cluster whose components all answer.
func wantedFamilies(t *testing.T) []metrics.Select {
	f, err := os.Open("../../integration/testdata/recordings/busy.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	recording, err := capture.Open(f)
	if err != nil {
		t.Fatal(err)
	}
	s := &spy{Source: recording}
	collectors.Collect(t.Context(), s, recording.Meta.StartedAt, 10*time.Second, collectors.Options{}, checks.Facts(suite.All())...)
	for _, prefix := range []string{"apiserver_", "etcd_server_", "scheduler_", "workqueue_"} {
		if !slices.ContainsFunc(s.want, func(x metrics.Select) bool { return strings.HasPrefix(x.Name, prefix) }) {
			t.Fatalf("no family begins with %s", prefix)
		}
	}
	for _, signal := range lookback.Signals {
		for _, name := range signal.Names() {
			s.want = metrics.Merge(s.want, []metrics.Select{{Name: name, By: signal.Labels}})
		}
	}
	return s.want
}

// labelValues returns the strings that ktriage's source passes to metrics.Eq or metrics.Not, or compares with a label.
// It also takes the lists whose names end in Ops or Reasons, in the files that read metrics.
func labelValues(t *testing.T) (values []string) {
	add := func(expressions ...ast.Expr) {
		for _, e := range expressions {
			if literal, ok := e.(*ast.BasicLit); ok && literal.Kind == token.STRING {
				values = append(values, literal.Value[1:len(literal.Value)-1])
			}
		}
	}
	calls := func(e ast.Node, names ...string) bool {
		call, isCall := e.(*ast.CallExpr)
		if !isCall || len(call.Args) == 0 {
			return false
		}
		function, ok := call.Fun.(*ast.SelectorExpr)
		return ok && slices.Contains(names, function.Sel.Name)
	}
	for _, dir := range []string{"checks", "collectors", "internal", "remediate"} {
		eachGoFile(t, "../../../"+dir, func(path string, src []byte) {
			if !strings.Contains(string(src), `/collectors/metrics"`) {
				return
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, src, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for n := range ast.Preorder(file) {
				switch n := n.(type) {
				case *ast.CallExpr:
					if calls(n, "Eq", "Not") {
						add(n.Args[1:]...)
					}
				case *ast.BinaryExpr:
					if calls(n.X, "Get") && (n.Op == token.EQL || n.Op == token.NEQ) {
						add(n.Y)
					}
				case *ast.ValueSpec:
					name := n.Names[0].Name
					if len(n.Values) != 1 || !(strings.HasSuffix(name, "Ops") || strings.HasSuffix(name, "Reasons")) {
						continue
					}
					if list, ok := n.Values[0].(*ast.CompositeLit); ok {
						add(list.Elts...)
					}
				}
			}
		})
	}
	slices.Sort(values)
	return slices.Compact(values)
}
