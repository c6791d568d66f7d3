package sibling

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/topology"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/program"
)

// A setting is a value, and the file on the node that has it. That is empty if it is known from the API only.
type setting struct{ value, file string }

// An Instance is a program on a node.
type Instance struct {
	Program condition.Program
	Node    string

	own      []string // its names and addresses
	settings map[drift.Aspect]map[string]setting
	// changes holds when each file was edited, if that was after the node was set up. The key "" is its mirror pod.
	changes map[string]time.Time
	// modified holds the mtime of each of its files.
	modified map[string]time.Time
	readBy   map[string]string // the flag that names each file
	fromEnv  bool              // its flags include etcd's variables
	started  time.Time         // of its process; zero if unknown
	// byKubeadm is set if its node has kubeadm's files.
	byKubeadm bool
	exit      exit
	// unit is its systemd service, and fragment the unit file. They are empty unless that was read.
	unit, fragment string
	// backups are those of its manifest or configuration file, the newest first.
	backups []backup
	// versions describe its configuration files as a whole.
	versions []host.Version
}

// A Fleet is every instance that any viewpoint knows.
type Fleet []*Instance

// Read gathers the settings of the instances, the first of each program on a node. A node's own files are more recent than its
// mirror pods.
func Read(l *entity.List) (f Fleet) {
	for _, e := range l.Instances {
		node := e.Node
		pods := slices.DeleteFunc(slices.Clone(e.Listed), func(p entity.Listed) bool { return p.MadeUp || p.Store != "" || p.Node == "" || p.Name() != p.Node })
		role := host.Role(e.Program)
		local := e.Host != nil && (e.Manifest != nil || !slices.Contains(host.Components, role) || len(e.Host.Of(role)) > 0 || hasSetup(e.Host, role))
		if len(pods) > 0 {
			node = pods[0].Node
		}
		if len(pods) == 0 && !local || f.Find(e.Program, node) != nil {
			continue
		}
		i := f.add(e.Program, node)
		for _, p := range pods {
			i.addPod(p)
		}
		if local {
			i.addHost(program.Read(e.Host.View))
		}
	}
	slices.SortStableFunc(f, func(a, b *Instance) int { return strings.Compare(a.Node, b.Node) })
	return f
}

// Find returns an instance, or nil.
func (f Fleet) Find(p condition.Program, node string) *Instance {
	if i := slices.IndexFunc(f, func(i *Instance) bool { return i.Program == p && i.Node == node }); i >= 0 {
		return f[i]
	}
	return nil
}

func (f *Fleet) add(p condition.Program, node string) *Instance {
	i := &Instance{Program: p, Node: node, own: []string{node}, settings: map[drift.Aspect]map[string]setting{}, changes: map[string]time.Time{}, modified: map[string]time.Time{}, readBy: map[string]string{}}
	*f = append(*f, i)
	return i
}

// set replaces an aspect. Empty values are not set.
func (i *Instance) set(a drift.Aspect, file, prefix string, values map[string]string) {
	i.settings[a] = map[string]setting{}
	for name, v := range values {
		if v != "" {
			i.settings[a][prefix+name] = setting{v, file}
		}
	}
}

func (i *Instance) setContainer(file, image, cpu, memory string, mounts []string) {
	i.set(drift.Container, file, "", map[string]string{healthy.Image: image, "CPU limit": cpu, "memory limit": memory})
	mounted := map[string]string{}
	for _, path := range mounts {
		mounted[i.anyNode(path)] = "mounted"
	}
	i.set(drift.MountPaths, file, "", mounted)
}

// anyNode replaces a directory that is named after the node.
func (i *Instance) anyNode(path string) string {
	return strings.ReplaceAll(path, "/"+i.Node+"/", "/…/")
}

// setUp is how long the installation of a node takes to write its files.
const setUp = time.Minute

// installedBy returns the time after which a file counts as edited: well after most others were written. It is zero without files.
func installedBy(times map[string]time.Time) time.Time {
	sorted := slices.DeleteFunc(slices.SortedFunc(maps.Values(times), time.Time.Compare), time.Time.IsZero)
	if len(sorted) == 0 {
		return time.Time{}
	}
	return sorted[(len(sorted)-1)/2].Add(setUp)
}

// edited keeps the times that lie well after most others.
func edited(times map[string]time.Time) map[string]time.Time {
	installed := installedBy(times)
	maps.DeleteFunc(times, func(_ string, t time.Time) bool { return !t.After(installed) })
	return times
}

// rewritten reports whether a manifest is newer than one that an installer writes along with it. A joining node gets etcd's later.
func rewritten(all []host.Manifest, m host.Manifest) bool {
	const together = 10 * time.Second
	kube := func(x host.Manifest) bool { return x.Role != "" && x.Role != host.Etcd && !x.Modified.IsZero() }
	return kube(m) && slices.ContainsFunc(all, func(x host.Manifest) bool { return kube(x) && m.Modified.Sub(x.Modified) > together })
}

func (i *Instance) addPod(p entity.Listed) {
	i.own = append(i.own, p.HostIP)
	if len(p.Flags) > 0 && p.Image != "" {
		i.set(drift.Flags, "", "--", p.Flags)
		i.fromEnv = p.FlagsFromEnv
		i.setContainer("", p.Image, p.CPULimit, p.MemLimit, p.MountPaths)
	}
	pods, _ := cluster.Instances.One(p.View)
	created := map[string]time.Time{}
	for _, other := range pods {
		if other.Node == p.Node {
			created[other.Pod] = other.Created
		}
	}
	if t, ok := edited(created)[p.Pod]; ok && p.Static { // the kubelet replaces the mirror pod when the manifest changes
		i.changes[""] = t
	}
	events, _ := topology.Probes.One(p.View)
	i.exit.fromPod(p.Instance, events)
}

func (i *Instance) addHost(facts program.Facts) {
	role, n, named := host.Role(i.Program), facts.Node, facts.Files
	own := facts.Program(role)
	m, isPod := own.Manifest, own.Supervisor == host.AsStaticPod
	i.versions = named.Versions
	times := map[string]time.Time{}
	for _, m := range n.Manifests {
		times[m.Path] = m.Modified
	}
	for _, x := range named.Named {
		times[x.Path] = x.Modified
	}
	for _, x := range named.Configs {
		times[x.Path], i.byKubeadm = x.Modified, i.byKubeadm || strings.HasSuffix(x.Path, "/kubeadm-flags.env")
	}
	if own.Runs() {
		i.started = own.Processes[0].Started
	}
	mtimes := maps.Clone(times)
	installed := installedBy(times)
	times = edited(times)
	if rewritten(n.Manifests, m) {
		times[m.Path] = m.Modified
	}
	uses := func(path string) {
		if t := mtimes[path]; !t.IsZero() {
			i.modified[path] = t
		}
		if t, ok := times[path]; ok {
			i.changes[path] = t
		}
	}
	i.own = append(i.own, slices.DeleteFunc(slices.Clone(n.Addresses), func(a string) bool { return a == "127.0.0.1" || a == "::1" })...)
	switch {
	case m.Broken == "" && m.Image != "":
		delete(i.changes, "")
		uses(m.Path)
		i.addManifest(m, len(named.Configs)+len(named.Backups) > 0)
		i.addBackups(named.BackupsOf(m.Path))
	case !isPod && role != host.Runtime:
		i.addFlags(own)
	}
	contents := map[string]setting{}
	for _, x := range named.Named {
		if x.Role == role {
			uses(x.Path)
			i.readBy[x.Path] = x.Flag
			describe(x, contents)
		}
	}
	if len(contents) > 0 {
		i.settings[drift.Files] = contents
	}
	for _, x := range named.Configs {
		if x.Role == role {
			uses(x.Path)
			if x.Settings != nil {
				i.set(drift.KubeletConfig, x.Path, "", x.Settings)
				i.addBackups(named.BackupsOf(x.Path))
			}
		}
	}
	if service, ok := named.SetupOf(role); ok && !isPod {
		i.addService(service, installed)
	}
	i.exit.fromNode(own)
}

// addManifest takes the settings of a static pod. An older capture has neither its CPU limit nor its probes.
func (i *Instance) addManifest(m host.Manifest, complete bool) {
	i.set(drift.Flags, m.Path, "--", cluster.ParseFlags(m.Args))
	i.fromEnv = false
	cpu := i.settings[drift.Container]["CPU limit"].value
	if complete {
		cpu = m.CPULimit
		i.set(drift.Probes, m.Path, "", m.Probes)
	}
	if m.Fields != nil {
		i.set(drift.PodFields, m.Path, "", m.Fields)
	}
	i.setContainer(m.Path, m.Image, cpu, m.MemoryLimit, m.MountPaths)
	paths := map[string]string{}
	for _, x := range m.Mounts {
		paths[i.anyNode(x.Inside)] = x.Host
	}
	i.set(drift.HostPaths, m.Path, "the hostPath of ", paths)
}

// describe adds what a file should have in common with its siblings' copies.
func describe(x host.File, to map[string]setting) {
	if x.Server != "" {
		to[drift.ServerOf+x.Flag] = setting{x.Server, x.Path}
	}
	certs, _ := certificates.Read([]byte(x.Certs))
	switch {
	case len(certs) == 0:
	case certs[0].IsCA:
		to["the CA in --"+x.Flag] = setting{fmt.Sprintf("%s (sha256 %.4x)", certs[0].Subject.CommonName, sha256.Sum256([]byte(x.Certs))), x.Path}
	default:
		to["the issuer of --"+x.Flag] = setting{strings.TrimSpace(fmt.Sprintf("%s %.4x", certs[0].Issuer.CommonName, certs[0].AuthorityKeyId)), x.Path}
	}
}
