package machine

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"net"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// defaultManifests is where kubeadm puts manifests.
const defaultManifests = "/etc/kubernetes/manifests"

// maxManifests bounds the files that are read of the folder.
const maxManifests = 50

func (s *Source) readNode() host.Node {
	n := host.Node{At: time.Now(), Root: s.config.Root, Name: s.name(), Service: s.service()}
	if p := s.profile(); p != nil {
		n.Distribution = cluster.Distribution(p.Name)
	}
	recovery := unfinished.Read(os.DirFS(s.at("/")))
	n.Recovery, n.Edits = &recovery, s.edits()
	_, err := os.Stat(s.at("/var/lib/kubelet/config.yaml"))
	n.Kubelet = err == nil
	for i, sign := range []string{"memory", "cgroup.controllers"} {
		if _, err := os.Stat(filepath.Join(s.config.Sys, "fs/cgroup", sign)); err == nil {
			n.CgroupVersion = i + 1
		}
	}
	s.processes(&n)
	s.manifests(&n)
	if addrs, err := net.InterfaceAddrs(); err == nil {
		for _, a := range addrs {
			if ip, ok := a.(*net.IPNet); ok {
				n.Addresses = append(n.Addresses, ip.IP.String())
				n.Subnets = append(n.Subnets, ip.String())
			}
		}
	}
	n.Uplink = s.uplink()
	s.configureEtcd(&n)
	s.units(&n)
	n = n.WithSeparateEtcds()
	if _, isUnit := n.Unit(host.APIServer); isUnit { // such a node needs no static pod directory
		n.Missed = slices.DeleteFunc(n.Missed, func(m host.Missed) bool { return m.What == "manifests" && m.Reason == collectors.Absent })
	}
	s.findManifestCopies(&n)
	hasReferences := slices.ContainsFunc(n.Manifests, func(m host.Manifest) bool { return m.References != "" })
	if s.config.Root == "" && (hasReferences || n.CopiesSearched) {
		n.KubeletVersion = kubeletVersion("/usr/bin/kubelet", "/usr/local/bin/kubelet") // not PATH: this runs as root
	}
	if _, isPod := n.Manifest(host.APIServer); isPod && n.Flag(host.APIServer, "encryption-provider-config", "") == "" {
		n.UnusedEncryption = s.encryptionFiles()
	}
	s.listeners(&n)
	return n
}

// name returns the Node's name, so that findings from the host and the API match. It
// can differ from the host name, which is the fallback.
func (s *Source) name() string {
	pem, _ := readSome(s.at("/var/lib/kubelet/pki/kubelet-client-current.pem"), smallFile)
	if cs, _ := certificates.Read(pem); len(cs) > 0 {
		if name, ok := strings.CutPrefix(cs[0].Subject.CommonName, "system:node:"); ok {
			return name
		}
	}
	b, err := readSome(s.at("/etc/hostname"), procFile)
	if name := strings.TrimSpace(string(b)); err == nil && name != "" {
		return name
	}
	if s.config.Root != "" {
		return filepath.Base(s.config.Root)
	}
	name, err := os.Hostname()
	if err != nil {
		return "this node"
	}
	return name
}

// manifests reads the folder that the kubelet makes static pods of.
func (s *Source) manifests(n *host.Node) {
	n.Folder = defaultManifests
	if n.Service != nil {
		if l, _ := host.LayoutOf(n.Service.Role); l.Manifests != "" {
			n.Folder = filepath.Join(n.Service.Home, l.Manifests)
		}
	}
	for _, p := range n.Of(host.Kubelet) {
		if v, ok := p.Flag("pod-manifest-path"); ok {
			n.Folder = v
			continue
		}
		if v, ok := p.Flag("config"); ok {
			if b, err := readSome(s.at(v), smallFile); err == nil {
				if dir := host.Setting(b, "staticPodPath"); dir != "" {
					n.Folder = dir
				}
			}
		}
	}
	entries, err := os.ReadDir(s.at(n.Folder))
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) && (!s.isNode() || n.Service != nil && n.Service.Role != host.RKE2) {
			return // this is no node of a cluster, or one without static pods
		}
		n.Missed = append(n.Missed, missed("manifests", err))
		return
	}
	variants := map[string]int{}
	for _, e := range entries[:min(len(entries), maxManifests)] {
		path := filepath.Join(n.Folder, e.Name())
		st, err := os.Stat(s.at(path))
		if err == nil && st.IsDir() || strings.HasPrefix(e.Name(), ".") {
			continue
		}
		b, err := readSome(s.at(path), smallFile)
		if err != nil {
			n.Missed = append(n.Missed, missed("manifest "+path, err))
			continue
		}
		m := parseManifest(path, b)
		if st != nil {
			m.Modified = st.ModTime().UTC()
		}
		if content, err := yaml.YAMLToJSON(b); err == nil {
			m.Variant = cmp.Or(variants[string(content)], len(variants)+1)
			variants[string(content)] = m.Variant
		}
		n.Manifests = append(n.Manifests, m)
	}
}

// parseManifest redacts the flags as those of a process, with which they are compared.
func parseManifest(path string, content []byte) host.Manifest {
	m := host.ParseManifest(path, content)
	m.Args = redact.Args(m.Args)
	return m
}

// isNode reports whether there are files of a kubelet.
func (s *Source) isNode() bool {
	for _, p := range [...]string{"/etc/kubernetes", "/var/lib/kubelet"} {
		if _, err := os.Stat(s.at(p)); !errors.Is(err, fs.ErrNotExist) {
			return true
		}
	}
	return false
}

// ticks is in what the kernel counts time for programs: USER_HZ, the same on
// all Linux machines that run Kubernetes.
const ticks = 100

// processes finds those of the roles.
func (s *Source) processes(n *host.Node) {
	pids := s.pids()
	if len(pids) == 0 {
		_, err := os.ReadDir(s.config.Proc)
		if err == nil {
			err = errors.New("there are none in " + s.config.Proc)
		}
		n.Missed = append(n.Missed, missed("processes", err))
		return
	}
	boot := s.booted()
	if !boot.IsZero() {
		n.Uptime = time.Since(boot).Seconds()
	}
	here, _ := os.Readlink("/proc/self/ns/net")
	first, err := os.Readlink(filepath.Join(s.config.Proc, "1/ns/net"))
	n.Inits = err == nil && first == here
	if len(pids) == 1 {
		n.Missed = append(n.Missed, host.Missed{What: "processes", Reason: collectors.Forbidden, Detail: "only ktriage's own process is visible in " + s.config.Proc})
	}
	for _, pid := range pids {
		dir := filepath.Join(s.config.Proc, strconv.Itoa(pid))
		b, err := readSome(filepath.Join(dir, "cmdline"), procFile)
		if err != nil || len(b) == 0 {
			continue
		}
		args := host.ParseCmdline(b)
		role := host.RoleOfCommand(args)
		if role == "" {
			continue
		}
		st, err := readSome(filepath.Join(dir, "stat"), procFile)
		if err != nil {
			continue
		}
		_, state, start, ok := host.ParseStat(st)
		if !ok {
			continue
		}
		p := host.Process{PID: pid, Role: role, Args: keptArgs(role, args), State: state}
		if !boot.IsZero() {
			p.Started = boot.Add(time.Duration(start) * time.Second / ticks).UTC()
		}
		if ns, err := os.Readlink(filepath.Join(dir, "ns/net")); err == nil && here != "" && role != host.Kubelet && role != host.Runtime {
			p.Away, p.Placed = ns != here, true
		}
		s.group(&p, dir)
		s.descriptors(&p, dir)
		n.Processes = append(n.Processes, p)
	}
}

func (s *Source) booted() time.Time {
	b, err := readSome(filepath.Join(s.config.Proc, "stat"), procFile)
	if err != nil {
		return time.Time{}
	}
	for line := range strings.Lines(string(b)) {
		if v, ok := strings.CutPrefix(line, "btime "); ok {
			if sec, err := strconv.ParseInt(strings.TrimSpace(v), 10, 64); err == nil {
				return time.Unix(sec, 0)
			}
		}
	}
	return time.Time{}
}

// group reads how often the kernel has ended processes of the process's group,
// and of no other.
func (s *Source) group(p *host.Process, dir string) {
	b, err := readSome(filepath.Join(dir, "cgroup"), procFile)
	if err != nil {
		return
	}
	if g, v2 := host.ParseCgroup(b, "cpu"); g != "/" {
		p.Shares = s.onHost(g, v2, "cpu")
	}
	group, v2 := host.ParseCgroup(b, "memory")
	if group == "" || group == "/" {
		return // the whole machine's
	}
	group = s.onHost(group, v2, "memory")
	p.Cgroup = group
	if own, err := readSome(filepath.Join(s.config.Proc, "self/cgroup"), procFile); err == nil {
		if g, _ := host.ParseCgroup(own, "memory"); g == group {
			return // as ktriage is in it, it holds more than that process and what it started
		}
	}
	file, key := filepath.Join(s.config.Sys, "fs/cgroup", group, "memory.events"), "oom_kill"
	if !v2 {
		file = filepath.Join(s.config.Sys, "fs/cgroup/memory", group, "memory.oom_control")
	}
	b, err = readSome(file, procFile)
	if err != nil {
		return
	}
	for line := range strings.Lines(string(b)) {
		f := strings.Fields(line)
		if len(f) == 2 && f[0] == key {
			if n, err := strconv.ParseUint(f[1], 10, 64); err == nil {
				p.Kills = &n
			}
		}
	}
}

// maxCgroupDepth is deeper than a container's cgroup on a node that is itself a container.
const maxCgroupDepth = 8

// onHost returns a cgroup's path on the node. In a cgroup namespace, which an unprivileged container has
// with cgroup v2, the kernel writes it relative to that container's own cgroup (cgroup_namespaces(7)). That
// leaves out the ancestors that both share, so it is looked for below those of each depth.
func (s *Source) onHost(group string, v2 bool, controller string) string {
	if !strings.HasPrefix(group, "/../") {
		return group
	}
	root := filepath.Join(s.config.Sys, "fs/cgroup")
	if !v2 {
		root = filepath.Join(root, controller)
	}
	rest, parents := path.Clean(group), []string{"/"}
	for range maxCgroupDepth {
		var children []string
		for _, parent := range parents {
			if _, err := os.Stat(filepath.Join(root, parent, rest)); err == nil && rest != "/" {
				return path.Join(parent, rest)
			}
			entries, _ := os.ReadDir(filepath.Join(root, parent))
			for _, e := range entries {
				if e.IsDir() {
					children = append(children, path.Join(parent, e.Name()))
				}
			}
		}
		parents = children
	}
	return group
}

// maxCounted bounds how many open files of a process are counted.
const maxCounted = 1 << 20

func (s *Source) descriptors(p *host.Process, dir string) {
	if d, err := os.Open(filepath.Join(dir, "fd")); err == nil {
		names, _ := d.Readdirnames(maxCounted)
		p.Open = len(names)
		d.Close()
	}
	b, err := readSome(filepath.Join(dir, "limits"), procFile)
	if err != nil {
		return
	}
	for line := range strings.Lines(string(b)) {
		if v, ok := strings.CutPrefix(line, "Max open files"); ok {
			if f := strings.Fields(v); len(f) > 0 {
				p.MaxOpen, _ = strconv.Atoi(f[0])
			}
		}
	}
}

// listeners finds the ports that are listened on in ktriage's network, and whose
// they are.
func (s *Source) listeners(n *host.Node) {
	byInode := map[string]host.Listener{}
	read := false
	var failed error
	for _, f := range [...]string{"tcp", "tcp6"} {
		// Of ktriage's own network: self is a link to the process that reads it.
		b, err := readListening(filepath.Join("/proc/self/net", f))
		if err != nil {
			failed = err
			continue
		}
		read = true
		for inode, l := range host.ParseListeners(b) {
			byInode[inode] = l
		}
	}
	if !read {
		n.Missed = append(n.Missed, missed("listeners", failed))
		return
	}
	s.owners(byInode)
	for _, l := range byInode {
		n.Listeners = append(n.Listeners, l)
	}
	slices.SortFunc(n.Listeners, func(a, b host.Listener) int {
		if a.Port != b.Port {
			return a.Port - b.Port
		}
		return strings.Compare(a.Addr, b.Addr)
	})
}

// readListening returns the listening sockets of /proc/net/tcp or tcp6. The kernel lists them first,
// and the connections after them are slow to read on a busy node.
func readListening(file string) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	const stateColumn, listen = 3, "0A"
	var table []byte
	lines := bufio.NewScanner(f)
	lines.Scan() // the heading
	for lines.Scan() {
		if columns := strings.Fields(lines.Text()); len(columns) <= stateColumn || columns[stateColumn] != listen {
			break
		}
		table = append(append(table, lines.Bytes()...), '\n')
	}
	return table, lines.Err()
}

// ownersWithin bounds a look at what all processes have open, which is a matter of
// ms unless the machine is very busy. The ports are known without it.
const ownersWithin = 3 * time.Second

// owners finds whose the sockets are, as far as it may.
func (s *Source) owners(byInode map[string]host.Listener) {
	left, until := len(byInode), time.Now().Add(ownersWithin)
	for _, pid := range s.pids() {
		if left == 0 || time.Now().After(until) {
			return
		}
		dir := filepath.Join(s.config.Proc, strconv.Itoa(pid))
		fds, err := os.ReadDir(filepath.Join(dir, "fd"))
		if err != nil {
			continue
		}
		for _, fd := range fds[:min(len(fds), maxFDs)] {
			to, err := os.Readlink(filepath.Join(dir, "fd", fd.Name()))
			if err != nil {
				continue
			}
			inode, ok := strings.CutPrefix(to, "socket:[")
			l, known := byInode[strings.TrimSuffix(inode, "]")]
			if !ok || !known || l.PID != 0 {
				continue
			}
			l.PID = pid
			if b, err := readSome(filepath.Join(dir, "comm"), procFile); err == nil {
				l.Name = string(bytes.TrimSpace(b))
			}
			if b, err := readSome(filepath.Join(dir, "cgroup"), procFile); err == nil {
				group, _ := host.ParseCgroup(b, "memory")
				// A unit that is not named after the process may only have started it, as docker.service and ssh.service do.
				if unit := (host.Process{Cgroup: group}).UnitName(); l.Name != "" && strings.HasPrefix(unit, l.Name) {
					l.Unit = unit
				}
			}
			byInode[strings.TrimSuffix(inode, "]")] = l
			left--
		}
	}
}

// maxFDs is how many open files of a process are looked at for a listener, which
// are among the first that it opens.
const maxFDs = 2000
