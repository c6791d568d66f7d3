package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"go/ast"
	"go/build"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"iter"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// A source resolves names and constants in the few packages that declare flags, feature gates and admission plugins.
// Every other import fails, and the type errors that follow are ignored.
type source struct {
	modules  map[string]string // directories, by import path
	fset     *token.FileSet
	info     types.Info
	packages map[string]*types.Package
	files    map[string][]*ast.File
	funcs    map[types.Object]*ast.FuncDecl
}

func newSource(modules map[string]string) *source {
	info := types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	return &source{modules, token.NewFileSet(), info, map[string]*types.Package{}, map[string][]*ast.File{}, map[types.Object]*ast.FuncDecl{}}
}

// download returns the directory of a module.
func download(module, version string) string {
	cmd := exec.Command("go", "mod", "download", "-json", module+"@"+version)
	cmd.Dir, cmd.Stderr = os.TempDir(), os.Stderr // outside any module, so that it changes no go.sum
	out, err := cmd.Output()
	var m struct{ Dir string }
	if err := errors.Join(err, json.Unmarshal(out, &m)); err != nil {
		log.Fatalf("go mod download: %v: %s", err, out)
	}
	return m.Dir
}

// Import loads a package if it is one of those few.
func (s *source) Import(path string) (*types.Package, error) {
	if _, tried := s.packages[path]; !tried {
		s.packages[path] = nil
		for _, text := range s.read(path) {
			has := func(word string) bool { return bytes.Contains(text, []byte(word)) }
			if slices.ContainsFunc([]string{"FlagSet", "MutableFeatureGate", "FeatureSpec", "VersionedSpecs"}, has) ||
				strings.Contains(path, "/plugin/") && has("PluginName") || strings.HasSuffix(path, "flags") || strings.HasSuffix(path, "features") {
				s.load(path)
				break
			}
		}
	}
	if s.packages[path] == nil {
		return nil, errors.ErrUnsupported
	}
	return s.packages[path], nil
}

// read yields the files of a package, without tests and generated code.
func (s *source) read(path string) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for module, dir := range s.modules {
			rest, ok := strings.CutPrefix(path+"/", module+"/")
			if !ok {
				continue
			}
			for _, name := range must(filepath.Glob(filepath.Join(dir, rest, "*.go"))) {
				if base := filepath.Base(name); !strings.Contains(base, "_test") && !strings.Contains(base, "generated") && !yield(name, must(os.ReadFile(name))) {
					return
				}
			}
		}
	}
}

// load returns the files that a package has on Linux.
func (s *source) load(path string) []*ast.File {
	if s.files[path] != nil {
		return s.files[path]
	}
	linux := build.Context{GOOS: "linux", GOARCH: "amd64", Compiler: "gc", ReleaseTags: build.Default.ReleaseTags}
	var files []*ast.File
	for name, text := range s.read(path) {
		if must(linux.MatchFile(filepath.Split(name))) {
			files = append(files, must(parser.ParseFile(s.fset, name, text, parser.SkipObjectResolution)))
		}
	}
	config := types.Config{Importer: s, Error: func(error) {}}
	s.packages[path], _ = config.Check(path, s.fset, files, &s.info)
	s.files[path] = files
	for f := range nodes[*ast.FuncDecl](files...) {
		s.funcs[s.info.Defs[f.Name]] = f
	}
	return files
}

// nodes yields the nodes of one type under some roots.
func nodes[T, R ast.Node](roots ...R) iter.Seq[T] {
	return func(yield func(T) bool) {
		for _, root := range roots {
			for n := range ast.Preorder(root) {
				if t, ok := n.(T); ok && !yield(t) {
					return
				}
			}
		}
	}
}

// text returns the value of a constant string, or "".
func (s *source) text(e ast.Expr) string {
	v := s.info.Types[e].Value
	if literal, ok := e.(*ast.BasicLit); ok {
		v = constant.MakeFromLiteral(literal.Value, literal.Kind, 0)
	}
	if c, ok := s.info.Uses[lastName(e)].(*types.Const); ok {
		v = c.Val()
	}
	if v == nil || v.Kind() != constant.String {
		return ""
	}
	return constant.StringVal(v)
}

// name is text for a constant that must resolve, because a name that is missed would look removed.
func (s *source) name(e ast.Expr) string {
	if s.text(e) == "" {
		log.Fatalf("%s: cannot resolve %s", s.fset.Position(e.Pos()), types.ExprString(e))
	}
	return s.text(e)
}

// lastName returns the b of b or a.b, or nil.
func lastName(e ast.Expr) *ast.Ident {
	if selector, ok := e.(*ast.SelectorExpr); ok {
		return selector.Sel
	}
	id, _ := e.(*ast.Ident)
	return id
}

// value returns what a variable or constant of a package is first set to.
func (s *source) value(path, name string) ast.Expr {
	for n := range nodes[ast.Node](s.load(path)...) {
		if v, ok := n.(*ast.ValueSpec); ok && v.Names[0].Name == name {
			return v.Values[0]
		}
		if a, ok := n.(*ast.AssignStmt); ok && lastName(a.Lhs[0]).String() == name {
			return a.Rhs[0]
		}
	}
	log.Fatalf("%s has no %s", path, name)
	return nil
}

// elements returns the strings of a slice literal, or the keys of a map literal.
func (s *source) elements(path, name string) section {
	all := section{}
	for _, e := range s.value(path, name).(*ast.CompositeLit).Elts {
		if pair, ok := e.(*ast.KeyValueExpr); ok {
			e = pair.Key
		}
		all[s.name(e)] = entry{}
	}
	return all
}
