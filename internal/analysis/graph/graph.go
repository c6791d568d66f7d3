// Package graph resolves the references of a control plane's setup. On a node, setup.Table describes them: setting → file → mount,
// key → certificate → CA, and address → listener. [Objects] has those between API objects.
//
// A reference that does not resolve is a problem by itself, and names the setting and the file. On a node, ktriage follows
// each setting to its file and mount, each key to its certificate, each certificate to the CA at the other end, each local
// address to its listener, each probe to its listener and handler, and a kubelet's changed clusterDNS and clusterDomain to the cluster's DNS. If the
// process still runs on what it loaded earlier, the problem is a risk: it "would not survive a restart", and the repair
// restores the file without restarting anything. Through the API, it follows CoreDNS and kube-proxy to their
// ServiceAccounts and ConfigMaps, and their identities and the core controllers' to a binding and its role. A DNS Service
// that selects no DNS pod, and an unusable CNI configuration file, become the cause once their function fails.
package graph

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A Graph is the setup of one node. Each of its methods resolves one kind of edge.
type Graph struct {
	Node  host.Node
	Named host.Files
	Tails host.Tails
	now   time.Time
}

// Of returns the graph of a node.
func Of(n host.Node, files host.Files, now time.Time) *Graph {
	files.Named = append(append([]host.File{}, files.Named...), files.Kubelet...)
	files.Named = slices.DeleteFunc(files.Named, func(f host.File) bool {
		return setup.Ignored(condition.Program(f.Role), f.Flag, func(flag string) string { return n.Flag(f.Role, flag, "") })
	})
	return &Graph{Node: n, Named: files, now: now}
}

// A State says whether a reference resolves, or why not.
type State int

// The states. Those after Resolves are faults.
const (
	Unknown State = iota
	Resolves
	Missing
	WrongContent // a directory, an empty file, or another kind of file
	Unmounted
	KeyMismatch
	Untrusted
	NoListener
)

// An Edge is a reference from a setting.
type Edge struct {
	Program host.Role
	Setting string
	State   State
	Detail  string       // what holds, or what is wrong
	Unread  *host.Missed // why it is Unknown
	// Reasons add to the Detail of a fault. Each is a clause of its own.
	Reasons []string
	// Flags, without dashes, and Paths are what a fault involves besides Setting and File.
	Flags, Paths []string
	// Partial is set if the program has more references of this kind than were seen, so that a success rules out no fault.
	Partial bool

	// File is the one that the setting names; of a pair, the half that was changed last. Other is the CA that verifies it.
	File, Other *host.File
	// Stale is set if a process still runs on what it loaded before this file broke.
	Stale *host.File
	// Repointed is set if the setting was changed after the process had started, so that it never loaded this file.
	Repointed bool

	Server host.Role // that Addrs should lead to
	Addrs  []string  // host:port
	Port   int       // the server's, if only the port is wrong
}

// Broken reports whether the reference is known not to resolve.
func (e *Edge) Broken() bool { return e.State > Resolves }

// Held reports whether the process may hold the only copy of the stale file's content. Correcting an address or a path loses nothing.
func (e *Edge) Held() bool { return e.Stale != nil && e.State != NoListener && !e.Repointed }

func (e *Edge) is(s State, format string, args ...any) *Edge {
	e.State, e.Detail = s, fmt.Sprintf(format, args...)
	return e
}

func (e *Edge) because(format string, args ...any) *Edge {
	e.Reasons = append(e.Reasons, fmt.Sprintf(format, args...))
	return e
}

func (e *Edge) involves(files ...*host.File) *Edge {
	for _, f := range files {
		e.Flags, e.Paths = append(e.Flags, f.Flag), append(e.Paths, f.Path)
	}
	return e
}

func edgeOf(f *host.File) *Edge { return &Edge{Program: f.Role, Setting: f.Flag, File: f} }

// StartSlack covers the error of a process's start time, which is derived from the boot time in whole seconds.
const StartSlack = 5 * time.Second

// Stable reports whether a program has run for longer than a failing start takes.
func Stable(n *host.Node, r host.Role, now time.Time) bool {
	ps := n.Of(r)
	return len(ps) > 0 && (ps[0].Started.IsZero() || now.Sub(ps[0].Started) >= time.Minute)
}

// newer reports whether a file was written after its program had started.
func (g *Graph) newer(f *host.File) bool {
	ps := g.Node.Of(f.Role)
	return len(ps) > 0 && !ps[0].Started.IsZero() && f.Modified.Sub(ps[0].Started) > StartSlack
}

// stale returns one of the files that were written after their programs had started, unless a program has loaded one since.
// reloads is the least eager loading that takes up content with this fault.
func (g *Graph) stale(reloads setup.Loading, files ...*host.File) (found *host.File) {
	for _, f := range files {
		if len(g.Node.Of(f.Role)) == 0 || g.newer(f) && rowOf(f).Loads >= reloads {
			return nil
		} else if g.newer(f) && (found == nil || f.Modified.After(found.Modified)) {
			found = f
		}
	}
	return found
}

// named returns the files that a setting names.
func (g *Graph) named(p condition.Program, setting string) (files []*host.File) {
	for i := range g.Named.Named {
		if f := &g.Named.Named[i]; f.Role == host.Role(p) && f.Flag == setting {
			files = append(files, f)
		}
	}
	return files
}

func rowOf(f *host.File) *setup.Row {
	r, _ := setup.Lookup(condition.Program(f.Role), f.Flag)
	return r
}

// Written returns the setting that names a file as an operator writes it: a flag with its dashes, or a field.
func Written(f *host.File) string {
	if setup.KubeletFlags[f.Flag] != "" {
		return f.Flag
	}
	return "--" + f.Flag
}

func describe(f *host.File) string { return f.Path + " (" + Written(f) + ")" }
