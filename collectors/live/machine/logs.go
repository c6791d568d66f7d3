package machine

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/lastwords"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/audit"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	podLogs       = "/var/log/pods"
	containerLogs = "/var/log/containers"
	// tailBytes is read of the end of a log for its last words, logBytes for
	// the lines that tell of trouble.
	tailBytes = 128 << 10
	logBytes  = 2 << 20
	// kubeletLines covers several minutes of a failing kubelet.
	kubeletLines = 2000
)

// A logFile is the log of one run of a component's container.
type logFile struct {
	role host.Role
	path string // on the node
	runs int    // which run it is of, from 1
	at   time.Time
}

// owner returns the role and, if the path names it, the pod.
func (f logFile) owner() (host.Role, string) {
	for _, prefix := range []string{podLogs + "/kube-system_", containerLogs + "/"} {
		if rest, ok := strings.CutPrefix(f.path, prefix); ok {
			pod, _, _ := strings.Cut(rest, "_")
			return f.role, pod
		}
	}
	return f.role, ""
}

// logFiles finds the logs of the components, of the newest pod of each, the
// latest run last. The runtime names them by the run: 0.log, 1.log.
func (s *Source) logFiles() ([]logFile, []host.Missed) {
	var out []logFile
	var miss []host.Missed
	entries, err := os.ReadDir(s.at(podLogs))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		miss = append(miss, host.Missed{What: podLogs, Reason: collectors.Absent, Detail: "no such directory"})
	case err != nil:
		miss = append(miss, missed(podLogs, err))
	}
	for _, e := range entries[:min(len(entries), maxEntries)] {
		if !strings.HasPrefix(e.Name(), "kube-system_") {
			continue
		}
		for _, r := range host.Components {
			if !strings.HasPrefix(e.Name(), "kube-system_"+string(r)+"-") {
				continue
			}
			dir := filepath.Join(podLogs, e.Name(), string(r))
			files, err := os.ReadDir(s.at(dir))
			if err != nil {
				if !errors.Is(err, fs.ErrNotExist) {
					miss = append(miss, missed(dir, err))
				}
				continue
			}
			for _, f := range files {
				run, ok := strings.CutSuffix(f.Name(), ".log")
				k, err := strconv.Atoi(run)
				if !ok || err != nil {
					continue
				}
				st, err := os.Stat(s.at(filepath.Join(dir, f.Name())))
				if err != nil {
					miss = append(miss, missed(filepath.Join(dir, f.Name()), err))
					continue
				}
				out = append(out, logFile{r, filepath.Join(dir, f.Name()), k + 1, st.ModTime()})
			}
		}
	}
	out = withoutOtherEtcds(s.node(), out, logFile.owner)
	if more := withoutOtherEtcds(s.node(), s.otherLogs(out), logFile.owner); len(more) > 0 {
		out, miss = append(out, more...), nil
	}
	slices.SortFunc(out, func(a, b logFile) int { return a.at.Compare(b.at) })
	// A changed manifest makes another pod. What the one before said is over.
	newest := map[host.Role]string{}
	for _, f := range out {
		newest[f.role] = filepath.Dir(f.path)
	}
	return slices.DeleteFunc(out, func(f logFile) bool { return filepath.Dir(f.path) != newest[f.role] }), miss
}

// otherLogs finds the logs of components that have none in the folder of their
// pods: by the links to the containers', and where components log to a file that
// is mounted into them, as kops does.
func (s *Source) otherLogs(found []logFile) []logFile {
	var out []logFile
	links, _ := os.ReadDir(s.at(containerLogs))
	for _, r := range host.Components {
		if slices.ContainsFunc(found, func(f logFile) bool { return f.role == r }) {
			continue
		}
		paths := []string{"/var/log/" + string(r) + ".log"}
		for _, l := range links[:min(len(links), maxEntries)] {
			if strings.HasPrefix(l.Name(), string(r)+"-") && strings.Contains(l.Name(), "_kube-system_"+string(r)+"-") {
				paths = append(paths, filepath.Join(containerLogs, l.Name()))
			}
		}
		for _, p := range paths {
			if st, err := os.Stat(s.at(p)); err == nil && st.Mode().IsRegular() && st.Size() > 0 {
				out = append(out, logFile{role: r, path: p, at: st.ModTime()})
			}
		}
	}
	return out
}

// end reads the end of a log, without its audit events.
func (s *Source) end(path string, most int64) ([]byte, error) {
	f, err := os.Open(s.at(path))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if !st.Mode().IsRegular() {
		return nil, &fs.PathError{Op: "read", Path: path, Err: errors.New("not a regular file")}
	}
	cut := st.Size() > most
	if cut {
		if _, err := f.Seek(-most, io.SeekEnd); err != nil {
			return nil, err
		}
	}
	b, err := io.ReadAll(io.LimitReader(f, most))
	audit.Blank(b)
	if i := bytes.IndexByte(b, '\n'); cut && i >= 0 {
		b = b[i+1:]
	}
	return rejoin(b), err
}

// rejoin joins the pieces of the lines that a CRI runtime split, perhaps within a secret.
func rejoin(log []byte) []byte {
	if !bytes.Contains(log, []byte(" stderr P ")) && !bytes.Contains(log, []byte(" stdout P ")) {
		return log
	}
	var out []byte
	begun := map[string][]byte{} // by stream
	for line := range bytes.Lines(log) {
		f := bytes.SplitN(line, []byte(" "), 4) // time, stream, P or F, text
		if len(f) < 4 || string(f[1]) != "stderr" && string(f[1]) != "stdout" {
			out = append(out, line...)
			continue
		}
		stream := string(f[1])
		if begun[stream] == nil {
			begun[stream] = slices.Concat(f[0], []byte(" "+stream+" F "))
		}
		begun[stream] = append(begun[stream], bytes.TrimSuffix(f[3], []byte("\n"))...)
		if string(f[2]) != "P" {
			out, begun[stream] = append(append(out, begun[stream]...), '\n'), nil
		}
	}
	return slices.Concat(out, bytes.Join([][]byte{begun["stdout"], begun["stderr"]}, []byte("\n")))
}

// LastLines returns the end of the log of a static pod's latest run; it is empty if there is none.
func LastLines(c Config, r host.Role) lastwords.Tail {
	s := newSource(c, nil)
	files, _ := s.logFiles()
	for _, f := range slices.Backward(files) {
		if f.role != r {
			continue
		}
		if b, err := s.end(f.path, tailBytes); err == nil && len(b) > 0 {
			return lastwords.Read(f.path, b)
		}
	}
	return lastwords.Tail{}
}

// tails reads the last lines of each component. The latest run may have begun
// only now: then the end of the one before is part of it.
func (s *Source) tails() host.Tails {
	files, miss := s.logFiles()
	t := host.Tails{Missed: miss}
	n := s.node()
	var service host.Tail
	if n.Service != nil {
		most := unitLines
		if !n.Service.Role.Whole() { // the lines of one child are among those of all others
			most = signatureLines
		}
		var err error
		if service, err = s.unit(n.Service.Role, most); len(service.Lines) > 0 {
			t.Logs = append(t.Logs, lastLines(service))
		} else if err != nil {
			t.Missed = append(t.Missed, missed("the log of "+string(n.Service.Role), err))
		}
	}
	for _, r := range host.Components {
		var mine []logFile
		for _, f := range files {
			if f.role == r {
				mine = append(mine, f)
			}
		}
		if len(mine) == 0 {
			// It may be a service of the machine's own, or be heard through the one that starts it.
			if x, _ := s.unit(r, unitLines); len(x.Lines) > 0 {
				t.Logs = append(t.Logs, x)
			} else if x := service.Of(string(r)); len(x.Lines) > 0 {
				t.Logs = append(t.Logs, lastLines(host.Tail{Role: r, Tail: x}))
			}
			continue
		}
		var all []byte
		for _, f := range mine[max(0, len(mine)-2):] {
			b, err := s.end(f.path, tailBytes)
			if err != nil {
				t.Missed = append(t.Missed, missed(f.path, err))
				continue
			}
			all = append(all, b...)
		}
		last := mine[len(mine)-1]
		tail := host.Tail{Role: r, Runs: last.runs, Tail: lastwords.Read(last.path, all)}
		if len(tail.Lines) > 0 {
			t.Logs = append(t.Logs, tail)
		}
	}
	if s.isNode() {
		x, err := s.unit(host.Kubelet, unitLines)
		if len(x.Lines) > 0 {
			if n.Service == nil && len(n.Of(host.Kubelet)) == 0 {
				x.Unit = new(s.readUnit(host.Kubelet, "kubelet.service"))
			}
			t.Logs = append(t.Logs, x)
		} else if err != nil {
			t.Missed = append(t.Missed, missed(host.KubeletLog, err))
		}
		if x, ok := s.runtimeJournal(); ok {
			t.Logs = append(t.Logs, x)
		}
	}
	return t
}

// lastLines returns as much of a tail as is kept of a service's log.
func lastLines(t host.Tail) host.Tail {
	t.Lines, t.Times = t.Lines[max(0, len(t.Lines)-unitLines):], t.Times[max(0, len(t.Times)-unitLines):]
	return t
}

// runtimeJournal returns the end of the container runtime's journal. Of several, it is the one that logged last.
// A runtime that runs may still have failed to load its CRI plugin.
func (s *Source) runtimeJournal() (latest host.Tail, ok bool) {
	for _, stem := range slices.Sorted(maps.Values(host.RuntimeUnits)) {
		name := stem + ".service"
		// An unreadable journal is reported for the kubelet.
		if t, _ := s.journal(host.Runtime, unitLines, "_SYSTEMD_UNIT="+name, "UNIT="+name); len(t.Lines) > 0 && t.Last.After(latest.Last) {
			unit := s.readUnit(host.Runtime, name)
			t.Unit = &unit
			latest, ok = t, true
		}
	}
	return latest, ok
}

// roles are those of logs, by those of the node.
var roles = map[host.Role]cluster.Role{
	host.Etcd: cluster.RoleEtcd, host.APIServer: cluster.RoleAPIServer, host.Controllers: cluster.RoleControllers, host.Scheduler: cluster.RoleScheduler,
}

// signatures looks for lines that tell of trouble, in the newest log of each
// component, and in that of a service that holds or starts them.
func (s *Source) signatures() logs.Tally {
	n := s.node()
	files, miss := s.logFiles()
	var t logs.Tally
	add := func(name string, role cluster.Role, lines []string, times []time.Time) {
		in := logs.NewReader(name)
		for i, text := range lines {
			line := logline.Parse(strings.TrimRight(text, "\r\n"))
			if line.Number = i + 1; len(times) == len(lines) { // systemd's lines have no time, and klog's no zone
				line.At = times[i].UTC()
			}
			if text != "" {
				in.AddLine(line)
			}
		}
		l := in.Log()
		l.Name, l.Node, l.Role, l.At = name, n.Name, role, time.Now().UTC()
		l.Of, l.Local = n.ProcessName(host.Role(role)), true
		l.Date(l.At)
		t.Logs = append(t.Logs, l)
	}
	var service host.Tail
	if n.Service != nil {
		name := string(n.Service.Role)
		var err error
		if service, err = s.unit(n.Service.Role, signatureLines); len(service.Lines) > 0 {
			add(name, "", service.Lines, service.Times)
		} else if err != nil {
			m := missed("the log of "+name, err)
			t.Missed = append(t.Missed, logs.Missed{Of: name, Gap: m.Gap()})
		}
		if n.Service.Role.Whole() {
			return t
		}
	}
	for _, r := range host.Components {
		var last *logFile
		for i := range files {
			if files[i].role == r {
				last = &files[i]
			}
		}
		if last == nil && !n.IsControlPlane() && n.Kubelet {
			continue // a worker has none
		}
		if last == nil && len(service.Of(string(r)).Lines) > 0 {
			continue // it was read with the service's
		}
		if _, isUnit := n.Unit(r); last == nil && (isUnit || (r == host.Etcd && n.HasEtcd())) { // a host service
			if journal, _ := s.unit(r, signatureLines); len(journal.Lines) > 0 {
				add(string(r), roles[r], journal.Lines, journal.Times)
				continue
			}
		}
		if _, planned := n.Planned(r); last == nil && !planned && !n.Kubelet && n.HasEtcd() && len(n.Of(r)) == 0 && len(n.Missed) == 0 {
			continue // a host that runs only etcd has no pod logs
		}
		if last == nil {
			for _, m := range miss {
				t.Missed = append(t.Missed, logs.Missed{Of: string(r), Role: roles[r], Gap: m.Gap()})
			}
			continue
		}
		b, err := s.end(last.path, logBytes)
		if err != nil {
			m := missed(last.path, err)
			t.Missed = append(t.Missed, logs.Missed{Of: string(r), Role: roles[r], Gap: m.Gap()})
			continue
		}
		add(string(r), roles[r], strings.Split(string(b), "\n"), nil)
	}
	// host.logs reports an unreadable journal.
	if kubelet, _ := s.unit(host.Kubelet, kubeletLines); len(kubelet.Lines) > 0 {
		add(string(host.Kubelet), "", kubelet.Lines, kubelet.Times)
	}
	return t
}
