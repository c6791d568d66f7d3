package machine

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/kube/etcdconf"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/systemd"
)

// setups reads the unit and the configuration of each program that has a systemd service of its own.
func (s *Source) setups(n host.Node) (out []host.ProgramSetup) {
	if n.Service != nil { // the distribution generates its children's configuration
		return nil
	}
	for _, r := range append(slices.Clone(host.Components), host.Kubelet, host.Runtime) {
		for _, name := range s.unitNames(n, r) {
			if x, ok := s.readSetup(r, name); ok {
				out = append(out, x)
				break
			}
		}
	}
	return out
}

// unitNames lists the services that may run a role, the likeliest first.
func (s *Source) unitNames(n host.Node, r host.Role) (names []string) {
	facts := program.Facts{Node: n}
	if r == host.Runtime {
		facts.Runtime.Socket = s.endpoint()
	}
	switch x := facts.Program(r); {
	case x.HasOwnUnit():
		return []string{x.Unit.Name}
	case r == host.Runtime:
		return []string{"containerd.service", "crio.service"}
	}
	return nil
}

func (s *Source) readSetup(r host.Role, name string) (host.ProgramSetup, bool) {
	unit, files, complete := s.loadUnit(name)
	if !complete { // a setting of an unread drop-in would look removed
		return host.ProgramSetup{}, false
	}
	service := s.resolveUnit(unit)
	x := host.ProgramSetup{Role: r, Unit: name, Fragment: files[0], Directives: directivesOf(unit, service), Modified: map[string]time.Time{}}
	files = append(files, service.EnvironmentFiles...)
	if name == "containerd.service" || name == "crio.service" {
		x.Config, x.MayImport = s.runtimeConfig(name, service.Args())
		files = append(files, x.MayImport...)
		x.Network = s.networkConfig(x)
	} else if host.RoleOf(unit.Program()) == r && !service.Incomplete {
		x.Flags = flagsOf(r, service)
	}
	for _, a := range slices.Concat(x.Config, x.Network) {
		files = append(files, a.File)
	}
	slices.Sort(files)
	for _, file := range slices.Compact(files) {
		if st, err := os.Stat(s.at(file)); err == nil && st.Mode().IsRegular() {
			x.Modified[file] = st.ModTime().UTC()
		}
	}
	return x, true
}

// flagsOf returns the flags of a service, each with the file that gives it last.
func flagsOf(r host.Role, service systemd.Service) []host.Assignment {
	files, args := map[string]string{}, keptArgs(r, service.Args())
	if r == host.Etcd {
		args = withDefaults(args, etcdconf.Args(service.Environment()))
		for _, v := range service.Variables {
			if flag, ok := etcdconf.FlagOf(v.Name); ok {
				files[flag] = v.File
			}
		}
	}
	for _, word := range service.Command {
		if name, _, _ := strings.Cut(word.Value, "="); strings.HasPrefix(name, "-") {
			files[strings.TrimLeft(name, "-")] = word.File
		}
	}
	flags := map[string]host.Assignment{}
	for name, value := range cmdline.Values(args) {
		flags["--"+name] = host.Assignment{Name: "--" + name, Value: value, File: files[name]}
	}
	return sorted(flags)
}

var (
	// unkeptDirective matches those that can hold a credential, or that are read as flags and variables.
	unkeptDirective = lazyregexp.New(`^(Exec|Environment|SetCredential|StandardInput)`)
	// keptVariable matches the variables that change how any Go program runs. The others can hold credentials, or are flags.
	keptVariable = lazyregexp.New(`^((?i:(https?|no)_proxy)|GO(MAXPROCS|MEMLIMIT|GC|DEBUG)|SSL_CERT_(FILE|DIR)|PATH|TMPDIR)$`)
	// proxyUser matches the credentials of a proxy's address, which Go accepts without a scheme.
	proxyUser = lazyregexp.New(`^(\w+://)?.*@`)
)

func directivesOf(unit systemd.Unit, service systemd.Service) []host.Assignment {
	all := map[string]host.Assignment{}
	keep := func(s systemd.Setting) {
		if s.Value != "" {
			all[s.Name] = host.Assignment{Name: s.Name, Value: setup.RedactValue(s.Name, s.Value), File: s.File}
		}
	}
	for _, d := range unit.Directives() {
		if !unkeptDirective().MatchString(d.Name) {
			keep(d)
		}
	}
	for _, v := range service.Variables {
		if keptVariable().MatchString(v.Name) {
			v.Value = proxyUser().ReplaceAllString(v.Value, "$1")
			keep(v)
		}
	}
	return sorted(all)
}

func sorted(byName map[string]host.Assignment) []host.Assignment {
	return slices.SortedFunc(maps.Values(byName), func(a, b host.Assignment) int { return cmp.Compare(a.Name, b.Name) })
}
