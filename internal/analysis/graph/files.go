package graph

import (
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// Files resolves each setting to its file, through the mounts.
func (g *Graph) Files() (edges []*Edge) {
	for i := range g.Named.Named {
		f := &g.Named.Named[i]
		inImage := f.Missing && f.Unmounted && Stable(&g.Node, f.Role, g.now)
		if !inImage && (f.Role != host.Kubelet || g.seesKubelet() && f.Unread == nil) {
			edges = append(edges, g.file(f))
		}
	}
	return edges
}

// seesKubelet reports whether the kubelet's paths are the node's. Those of a kubelet in a container may not be.
func (g *Graph) seesKubelet() bool {
	for _, c := range g.Named.Configs {
		if c.Settings != nil || path.Base(c.Path) == "kubeadm-flags.env" {
			return true
		}
	}
	return false
}

func (g *Graph) file(f *host.File) *Edge {
	e, row, stable := edgeOf(f), rowOf(f), Stable(&g.Node, f.Role, g.now)
	m, _ := g.Node.Manifest(f.Role)
	switch e.State = Resolves; {
	case f.Unread != nil:
		e.State, e.Unread = Unknown, f.Unread
	case f.Missing && f.Similar != "":
		e.is(Missing, "%s does not exist", describe(f)).because("did you mean %s?", f.Similar)
	case f.Missing:
		e.is(Missing, "%s does not exist", describe(f))
	case f.Directory:
		e.is(WrongContent, "%s is a directory, not a file", describe(f))
	case stable && !g.newer(f): // it has started with this file, or with one in its image
	case f.Empty && setup.IsCredential(condition.Program(f.Role), f.Flag, f.Path):
		e.is(WrongContent, "%s is empty", describe(f))
	case f.Lacks != "" && row.To < setup.ServerPair: // Keys reports a pair
		e.is(WrongContent, "%s contains no %s", describe(f), f.Lacks)
	case f.Unmounted && !stable && g.cannotOpen(f):
		e.is(Unmounted, "%s exists on the node, but no volumeMount in %s covers it", describe(f), m.Path)
	}
	if !e.Broken() {
		return e
	}
	if row.Loads != setup.EachUse && e.State != Unmounted && (stable || g.newer(f)) {
		e.Stale = f
		e.Repointed = f.Missing && setup.KubeletFlags[f.Flag] != "" && slices.ContainsFunc(g.Named.Configs, func(c host.ServiceFile) bool {
			return c.Settings != nil && g.newer(&host.File{Role: c.Role, Modified: c.Modified})
		})
	}
	for _, x := range m.Mounts {
		if inside := g.Node.Flag(f.Role, f.Flag, ""); x.Host != x.Inside && kube.IsMounted([]string{x.Inside}, inside) && m.OnHost(inside) == f.Path {
			e.because("%s mounts the hostPath %s at %s", m.Path, x.Host, x.Inside)
			break
		}
	}
	return e
}

// cannotOpen reports whether a file outside the mounts is not in the image either. No image has a cluster's private keys.
func (g *Graph) cannotOpen(f *host.File) bool {
	tail, _ := g.Tails.Of(f.Role)
	line, _ := tail.Says(lastwords.FileMissing)
	return strings.Contains(line, f.Path) || len(g.Node.Of(f.Role)) == 0 && rowOf(f).IsKey(f.Flag)
}

// Keys resolves each private key to its certificate or public keys. It leaves out the pairs that were not read.
func (g *Graph) Keys() (edges []*Edge) {
	for i := range setup.Table() {
		if row := &setup.Table()[i]; row.To >= setup.ServerPair {
			public, keys := g.named(row.Program, row.Names()[0]), g.named(row.Program, row.Names()[1])
			if len(public) == 0 || len(keys) == 0 {
				continue
			}
			if e := g.pair(row, public, keys[0]); e != nil {
				edges = append(edges, e)
			}
		}
	}
	return edges
}

func (g *Graph) pair(row *setup.Row, public []*host.File, key *host.File) *Edge {
	e, files, matches := edgeOf(key), append(public, key), false
	for _, f := range files {
		ids := strings.Fields(f.Keys)
		if len(ids) == 0 {
			return nil
		}
		if row.To != setup.SigningPair {
			ids = ids[:1] // the rest is its chain
		}
		matches = matches || f != key && slices.ContainsFunc(ids, func(id string) bool { return strings.Contains(key.Keys, id) })
		if f.Modified.After(e.File.Modified) {
			e.File = f
		}
	}
	e.Stale = g.stale(setup.EachUse, files...)
	for _, f := range files {
		if f.Keys == host.NoKeys {
			return e.is(WrongContent, "%s contains no key or certificate", describe(f)).involves(f)
		} else if f.Lacks != "" {
			return e.is(WrongContent, "%s contains no %s", describe(f), f.Lacks).involves(f)
		}
	}
	switch {
	case matches:
		return e.is(Resolves, "%s matches %s", key.Path, Written(public[0]))
	case row.To == setup.SigningPair:
		return e.is(KeyMismatch, "new tokens are signed with %s, which %s does not verify", describe(key), describe(public[0])).involves(key, public[0])
	}
	return e.is(KeyMismatch, "%s is not the key of %s", describe(key), describe(public[0])).involves(key, public[0])
}
