package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// reachable returns the functions that a function refers to, directly or not. The method of an
// interface stands for those of the same name in its package.
func (s *source) reachable(path, function string) (found []*ast.FuncDecl) {
	seen := map[types.Object]bool{}
	var visit func(types.Object)
	visit = func(o types.Object) {
		if _, ok := o.(*types.Func); !ok || seen[o] {
			return
		}
		seen[o] = true
		if f := s.funcs[o]; f != nil {
			found = append(found, f)
			for id := range nodes[*ast.Ident](f) {
				visit(s.info.Uses[id])
			}
			return
		}
		for method, f := range s.funcs {
			if method != nil && f.Recv != nil && method.Pkg() == o.Pkg() && method.Name() == o.Name() {
				visit(method)
			}
		}
	}
	s.load(path)
	visit(s.packages[path].Scope().Lookup(function))
	return found
}

// definitions are the calls that define a flag, with their least number of arguments and the one that is the name.
var definitions = []struct {
	call       *regexp.Regexp
	args, name int
}{
	{regexp.MustCompile(`\.\w*Var(P|PF)?$`), 3, 1},
	{regexp.MustCompile(`\.(Bool|String|Duration|Int|Uint|Float)\d*(Slice|Array)?P?$`), 3, 0},
	{regexp.MustCompile(`^globalflag\.Register$|\.AddFlag$`), 2, 1},
	{regexp.MustCompile(`^(register|registerDeprecated|pflagRegister)$`), 3, 2}, // the kubelet's, for flags of its libraries
}

// flags returns the flags that a function defines, directly or not, with their deprecation messages.
func (s *source) flags(path, function string) section {
	flags, notes := section{}, map[string]string{}
	calls := slices.Collect(nodes[*ast.CallExpr](s.reachable(path, function)...))
	for _, call := range calls {
		called := types.ExprString(call.Fun)
		if strings.HasSuffix(called, ".MarkDeprecated") {
			notes[s.text(call.Args[0])] = s.text(call.Args[1])
		}
		// kube-proxy takes over the global flags, to which cAdvisor adds two if it is linked.
		if strings.HasSuffix(called, ".AddGoFlagSet") && s.links(path, cadvisorMachine, map[string]bool{}) {
			flags["boot-id-file"], flags["machine-id-file"] = entry{}, entry{}
		}
		for _, d := range definitions {
			if len(call.Args) < d.args || !d.call.MatchString(called) {
				continue
			}
			for _, name := range s.flagNames(call.Args[d.name], calls) {
				flags[strings.ReplaceAll(name, "_", "-")] = entry{}
			}
		}
	}
	for name := range flags {
		flags[name] = entry{note: strings.Join(strings.Fields(notes[name]), " ")}
	}
	return flags
}

// flagNames evaluates the name in a definition: a constant, or a format with a parameter that the callers set to constants.
func (s *source) flagNames(e ast.Expr, calls []*ast.CallExpr) (names []string) {
	if format, ok := e.(*ast.CallExpr); ok && types.ExprString(format.Fun) == "fmt.Sprintf" && len(format.Args) == 2 {
		for _, call := range calls {
			f, ok := s.info.Uses[lastName(call.Fun)].(*types.Func)
			for i := 0; ok && i < f.Signature().Params().Len(); i++ {
				if f.Signature().Params().At(i) == s.info.Uses[lastName(format.Args[1])] {
					names = append(names, fmt.Sprintf(s.name(format.Args[0]), s.name(call.Args[i])))
				}
			}
		}
	} else {
		for id := range nodes[*ast.Ident](e) {
			if _, ok := s.info.Uses[id].(*types.Var); ok {
				return nil // it passes on or copies a flag that is defined elsewhere
			}
		}
	}
	if names == nil {
		return []string{s.name(e)}
	}
	return names
}

var cadvisorMachine = regexp.MustCompile(`^github.com/google/cadvisor(/lib)?/(machine|manager)$`)

// links reports whether a package imports another, itself or through packages of k8s.io/kubernetes.
func (s *source) links(path string, other *regexp.Regexp, seen map[string]bool) bool {
	if seen[path] || !strings.HasPrefix(path, kubernetes) {
		return other.MatchString(path)
	}
	seen[path] = true
	for name, text := range s.read(path) {
		for _, i := range must(parser.ParseFile(s.fset, name, text, parser.ImportsOnly)).Imports {
			if s.links(s.name(i.Path), other, seen) {
				return true
			}
		}
	}
	return false
}
