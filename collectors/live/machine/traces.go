package machine

import (
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/journal"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

const (
	// podResourcesSocket is created by each kubelet that has accepted its configuration.
	podResourcesSocket = "/var/lib/kubelet/pod-resources/kubelet.sock"
	// bootTime is how long after a boot the start of a program counts as a part of it (a heuristic).
	bootTime = 5 * time.Minute
	// upgradeTime is how long kubeadm waits for a component after it has replaced the manifest.
	upgradeTime = 5 * time.Minute
	// writeTime bounds how long a tool takes to write a file and to rename the previous one.
	writeTime = time.Second
	// maxRestarts is how many of a program's starts are kept.
	maxRestarts = 8
)

// Traces returns the signs that a configuration file of the node was changed before its last modification or its deletion.
// It needs the role, type and path of the file, which must not be a manifest.
func Traces(c Config, v host.Version) host.Traces {
	s := newSource(c, nil)
	n := s.node()
	return s.searchTraces(n).of(v, s.configurationFiles(n, host.Files{Setups: s.setups(n)}))
}

// A traceSearch finds the traces of changes to a node's files. It reads each part of the journal once.
type traceSearch struct {
	*Source
	found   host.Node
	entries map[string][]journal.Entry // by the field that they match
}

func (s *Source) searchTraces(n host.Node) traceSearch {
	return traceSearch{s, n, map[string][]journal.Entry{}}
}

// of returns the traces of a file. inUse lists the node's configuration files.
func (s traceSearch) of(v host.Version, inUse []host.Version) host.Traces {
	damaged := s.lastWrite(v.Path)
	traces := s.rewrite(v.Path)
	if v.Type != host.NetworkFile { // the runtime reloads that without a restart
		traces = append(traces, s.restarts(s.startsBefore(v.Role, damaged), s.mainFileEdit(v, inUse))...)
	}
	if v.Type == host.KubeletFile || path.Dir(v.Path) == "/var/lib/kubelet" { // as kubeadm-flags.env
		for _, at := range s.upgrades(kubeadmKubeletConfig + "*") {
			traces = append(traces, host.Trace{Kind: host.UpgradeTrace, At: at.Add(writeTime)}) // it writes the file after the backup
		}
	}
	return sortedBefore(traces, damaged)
}

// ofManifests returns the traces of the manifests that are missing or invalid.
func (s traceSearch) ofManifests(lost []host.Role) (all []host.LostManifest) {
	for _, r := range lost {
		file := manifestPath(s.found, r)
		traces := append(s.rewrite(file), s.newPods(r)...)
		if s.hasOtherRuntime() { // a copy from the moment of the loss is the file itself
			traces = append(traces, host.Trace{Kind: host.UnknownTrace, At: s.lastWrite(file).Add(-writeTime)})
		}
		if traces = sortedBefore(traces, s.lastWrite(file)); len(traces) > 0 {
			all = append(all, host.LostManifest{Role: r, Traces: traces})
		}
	}
	return all
}

// hasOtherRuntime reports whether the kubelet uses a runtime whose starts of pods are not in runtimeLog.
func (s traceSearch) hasOtherRuntime() bool {
	unit := host.RuntimeUnits[strings.TrimPrefix(s.endpointOf(s.found), "/var")]
	return unit != "" && unit != "containerd"
}

// manifestPath returns where a component's manifest is, or where kubeadm puts it.
func manifestPath(n host.Node, r host.Role) string {
	if m, exists := n.Manifest(r); exists {
		return m.Path
	}
	return path.Join(n.Folder, string(r)+".yaml")
}

func sortedBefore(traces host.Traces, end time.Time) host.Traces {
	traces = slices.DeleteFunc(traces, func(t host.Trace) bool { return !t.At.Before(end) })
	slices.SortFunc(traces, func(a, b host.Trace) int { return a.At.Compare(b.At) })
	return traces
}

// lastWrite returns the mtime of a file. For a missing one it returns that of the nearest directory, which is no earlier than the deletion.
func (s *Source) lastWrite(file string) time.Time {
	for ; len(file) > 1; file = path.Dir(file) {
		if info, err := os.Stat(s.at(file)); err == nil {
			return info.ModTime().UTC()
		}
	}
	return time.Time{}
}

// rewrite returns the creation of a file, if the file was modified again later.
func (s traceSearch) rewrite(file string) host.Traces {
	created := birthTime(s.at(file))
	written := created.Add(writeTime)
	if created.IsZero() || !s.lastWrite(file).After(written) {
		return nil
	}
	return host.Traces{{Kind: host.RewriteTrace, At: written.UTC()}}
}

// mainFileEdit returns when the main configuration of a file's reader was modified. It is zero if that is the file itself.
func (s traceSearch) mainFileEdit(v host.Version, inUse []host.Version) time.Time {
	isMain := func(x host.Version) bool {
		return x.Role == v.Role && (x.Type == host.ManifestFile || x.Type == host.KubeletFile || x.Type == host.RuntimeFile)
	}
	i := slices.IndexFunc(inUse, isMain)
	if i < 0 || isMain(v) {
		return time.Time{}
	}
	info, err := os.Stat(s.at(inUse[i].Path))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime().UTC()
}

// restarts returns a trace for each start of a program. A boot accounts for the starts soon after it, and the edit of another
// file for the first start after that edit.
func (s traceSearch) restarts(starts []time.Time, otherEdit time.Time) (traces host.Traces) {
	booted := time.Now().Add(-time.Duration(s.found.Uptime * float64(time.Second))).UTC()
	for i, at := range starts {
		t := host.Trace{Kind: host.RestartTrace, At: at.UTC()}
		switch {
		case at.After(otherEdit) && (i == 0 || !starts[i-1].After(otherEdit)) && otherEdit.After(booted):
			t.OtherCause = otherEdit
		case at.After(booted) && at.Sub(booted) < bootTime:
			t.OtherCause = booted
		}
		traces = append(traces, t)
	}
	return traces[max(0, len(traces)-maxRestarts):]
}

// These match containerd's log, which has the CRI's metadata in Go syntax or, in later versions, as protobuf text.
// Source: sandbox_run.go and container_create.go in containerd's CRI plugin.
var (
	containerCreated = lazyregexp.New(`CreateContainer within sandbox \S+ for container (?:\S*Metadata\{)?[Nn]ame:\W*([\w-]+)`)
	staticPodCreated = lazyregexp.New(`RunPodSandbox for (?:\S*Metadata\{)?[Nn]ame:\W*([\w.-]+)\W+[Uu]id:\W*([0-9a-f]{32})\b`)
)

const runtimeLog = "_SYSTEMD_UNIT=containerd.service"

// startsBefore returns the starts of a program up to some time, the oldest first. The journal has them, unless a crash loop
// has displaced them.
func (s traceSearch) startsBefore(r host.Role, end time.Time) []time.Time {
	isLater := func(at time.Time) bool { return !at.Before(end) }
	starts := slices.DeleteFunc(s.loggedStarts(r), isLater)
	if len(starts) > 0 {
		return starts
	}
	if socket, err := os.Stat(s.at(podResourcesSocket)); err == nil && r == host.Kubelet {
		starts = append(starts, socket.ModTime())
	} else if processes := s.found.Of(r); len(processes) > 0 && !processes[0].Started.IsZero() {
		// It counts from the boot, whose time is rounded down to a second.
		if started := processes[0].Started; !isLater(started.Add(time.Second)) {
			starts = append(starts, started)
		}
	}
	return slices.DeleteFunc(starts, isLater)
}

func (s traceSearch) loggedStarts(r host.Role) (starts []time.Time) {
	if program.Of(s.found, r).Supervisor == host.AsStaticPod {
		for _, e := range s.logged(runtimeLog) {
			if m := containerCreated().FindStringSubmatch(e.Text); m != nil && m[1] == string(r) {
				starts = append(starts, e.At)
			}
		}
		return starts
	}
	for _, unit := range s.unitNames(s.found, r) {
		for _, e := range s.logged("UNIT=" + unit) { // systemd's own messages
			if strings.HasPrefix(e.Text, "Started ") {
				starts = append(starts, e.At)
			}
		}
	}
	slices.SortFunc(starts, time.Time.Compare)
	return starts
}

// newPods returns a trace for each time that a component's pod has got another UID. The first start in the journal is
// none, because it follows every manifest that was never changed.
func (s traceSearch) newPods(r host.Role) (traces host.Traces) {
	upgrades := s.upgrades(kubeadmManifests + "*/" + string(r) + ".yaml")
	var previous string
	for _, e := range s.logged(runtimeLog) {
		m := staticPodCreated().FindStringSubmatch(e.Text)
		if m == nil || !strings.EqualFold(m[1], string(r)+"-"+s.found.Name) {
			continue
		}
		if previous != "" && m[2] != previous {
			t := host.Trace{Kind: host.NewPodTrace, At: e.At.UTC()}
			isCause := func(upgrade time.Time) bool { return t.At.After(upgrade) && t.At.Sub(upgrade) < upgradeTime }
			if i := slices.IndexFunc(upgrades, isCause); i >= 0 {
				t.Kind = host.UpgradeTrace
				upgrades = slices.Delete(upgrades, i, i+1)
			}
			traces = append(traces, t)
		}
		previous = m[2]
	}
	return traces[max(0, len(traces)-maxRestarts):]
}

// upgrades returns when kubeadm upgrade made the backups that match a pattern.
func (s traceSearch) upgrades(pattern string) (times []time.Time) {
	for _, backup := range s.glob(path.Join(kubeadmTemp, pattern)) {
		times = append(times, s.savedAt(backup))
	}
	return times
}

// logged returns the last entries of the journal that match a field, the oldest first.
func (s traceSearch) logged(match string) []journal.Entry {
	entries, isRead := s.entries[match]
	if isRead {
		return entries
	}
	files, _ := s.journalFiles() // the programs' logs report an unreadable journal
	for _, f := range files {
		if missing := signatureLines - len(entries); missing > 0 {
			older, _ := s.lastOf(f.path, missing, match)
			entries = append(older, entries...)
		}
	}
	s.entries[match] = entries
	return entries
}
