package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/segment"
)

// maxHostStates bounds what is kept of one file, and of all.
const maxHostStates = 100_000

// A hostState is what a supervisor, df or free shows of one unit, one file system or a machine's memory, or what several of a node's pods show together.
type hostState struct {
	tool    interpret.Emitter
	subject string // a later state of the same subject and node replaces this one
	file    string
	line    int
	quote   string
	node    string // empty if nothing tells
	visit   int    // differs between states that may be of two machines without a name

	object   objectRef             // if it is not the node
	unit     *unitState            // of systemctl; it is judged when all files are read
	entry    interpret.Measurement // of the others; empty within the limits
	entities map[string]string
}

// A hostReader finds the output of host commands among the lines that belong to no document.
type hostReader struct {
	signs   *sharedSigns
	states  []*hostState
	command []string // the words at the last prompt
	machine string   // where that command ran
	visit   int
	started bool // a command has started or restarted something

	status  *hostState // of the systemctl status that is being read
	answers int        // lines of systemctl is-active so far
	service serviceStatus
	df      dfLayout
	memory  memoryReport

	inLog  bool // a program's own dated line came since the last prompt
	logged int  // how many of the last states came after such a line
}

var (
	// remoteCommand matches the commands that run on another machine than the prompt's.
	remoteCommand = lazyregexp.New(`\b(?:ssh(?: -[ilopFJ] ?\S+| -\w+)* (?:\S+@)?|systemctl .*(?:-H|--host)[ =](?:\S+@)?|` +
		`talosctl .*?(?:-n|--nodes)[ =]|minikube ssh .*?(?:-n|--node)[ =]|debug .*?nodes?/|node-shell |` +
		`(?:docker|podman|multipass|lxc) exec(?: -\w+)* )(\w[\w.-]*)`)
	ansibleHost = lazyregexp.New(`^(\w[\w.-]*) \| (?:CHANGED|SUCCESS|FAILED) \| rc=\d+ >>$`)
)

// prompt starts the output of a command.
func (h *hostReader) prompt(c segment.Command) {
	h.begin(strings.Clone(c.Host))
	h.command = strings.Fields(strings.Map(func(r rune) rune {
		if r == '"' || r == '\'' {
			return ' '
		}
		return r
	}, strings.Clone(c.Text)))
	if i := slices.Index(h.command, "minikube"); i >= 0 && slices.Contains(h.command[i:], "ssh") {
		h.machine = "minikube"
	}
	if m := remoteCommand().FindStringSubmatch(c.Text); m != nil && (h.machine != "minikube" || strings.HasPrefix(m[0], "minikube")) {
		h.machine = strings.Clone(m[1])
	}
	if h.machine == c.Host && h.elsewhere() {
		h.machine = ""
	}
	if h.elsewhere() {
		h.visit++
	}
	h.signs.count(func(t *distro.Tally) { t.Command(h.command) })
	h.started = h.started || slices.ContainsFunc(h.command, func(w string) bool { return strings.HasSuffix(w, "start") || w == "--now" })
	h.forgetRestarted()
}

// elsewhere reports whether the last command runs on another machine or in a container.
func (h *hostReader) elsewhere() bool {
	return slices.ContainsFunc(h.command, func(w string) bool { return w == "ssh" || w == "exec" })
}

func (h *hostReader) begin(machine string) {
	*h = hostReader{signs: h.signs, states: h.states, command: h.command, machine: machine, visit: h.visit, started: h.started}
}

// arguments returns the words after a program at the last prompt, up to the end of its command.
func (h *hostReader) arguments(program string) (words []string, ok bool) {
	i := slices.IndexFunc(h.command, func(w string) bool { return w == program || strings.HasSuffix(w, "/"+program) })
	if i < 0 {
		return nil, false
	}
	for _, w := range h.command[i+1:] {
		if strings.ContainsAny(w[:1], "|&;>") || strings.HasPrefix(w, "2>") {
			break
		}
		if words = append(words, strings.TrimSuffix(w, ";")); strings.HasSuffix(w, ";") {
			break
		}
	}
	return words, true
}

// read reports whether a line is the output of a host command, and so no message.
func (h *hostReader) read(l *logline.Line) bool {
	if l.Format != logline.Text || !l.At.IsZero() {
		h.logLine(l)
		return false
	}
	text := strings.TrimSpace(l.Text)
	if text == "" || len(h.states) == maxHostStates {
		return false
	}
	if strings.HasSuffix(text, ">>") {
		if m := ansibleHost().FindStringSubmatch(text); m != nil {
			h.begin(strings.Clone(m[1]))
		}
	}
	h.noteService(l, text)
	return h.readUnit(l, text) || h.readDF(l, text) || h.readMemory(l, text)
}

// logLine takes the node from the journal lines under a unit's status. It drops what a
// program printed in the middle of its log, as that is not the present state.
func (h *hostReader) logLine(l *logline.Line) {
	switch {
	case l.Instance == "":
		h.states, h.inLog, h.logged = h.states[:len(h.states)-h.logged], true, 0
	case h.status != nil && l.Instance != "localhost":
		h.status.node = strings.Clone(l.Instance)
	}
	h.status = nil
}

func (h *hostReader) add(l *logline.Line, tool interpret.Emitter, subject, quote string) *hostState {
	if h.elsewhere() && (slices.Contains(h.command, "for") || slices.Contains(h.command, "xargs")) {
		h.visit++
	}
	s := &hostState{
		visit: h.visit, tool: tool, subject: strings.Clone(subject), line: l.Number, quote: strings.Clone(clipMessage(quote)),
		node: cmp.Or(strings.Clone(l.Instance), h.machine),
	}
	if h.states = append(h.states, s); h.inLog && !slices.Contains(h.command, string(tool)) {
		h.logged++
	}
	return s
}

// keepHostStates takes over the states of a file, and reports whether it has any.
func (e *Evidence) keepHostStates(f *textFile) bool {
	h := &f.host
	for _, s := range h.states[:min(len(h.states), maxHostStates-len(e.hostStates))] {
		s.file = f.name
		e.hostStates = append(e.hostStates, s)
	}
	return len(h.states) > 0
}

// resolveHosts passes the states that are trouble to the error interpreter.
func (e *Evidence) resolveHosts() {
	read := map[[2]string]int{} // by file and tool
	for _, s := range e.hostStates {
		if s.unit == nil || s.unit.role != nil && s.unit.active != "" { // other units say nothing about the cluster
			read[[2]string{s.file, string(s.tool)}]++
		}
	}
	states := e.latestHostStates()
	if len(states) > 0 {
		e.judgeUnits(states)
	}
	for _, s := range slices.Concat(e.judgeLogRequests(), e.judgeRestarts()) {
		read[[2]string{s.file, string(s.tool)}]++
		states = append(states, s)
	}
	readers := map[[2]string]*logs.Reader{}
	for _, s := range states {
		if s.entry == "" {
			continue
		}
		key := [2]string{s.file, string(s.tool)}
		if readers[key] == nil {
			readers[key] = e.newLog(s.file)
		}
		l := logline.Line{Format: logline.Status, Level: logline.Warning, Number: s.line, Text: s.quote, Holds: true}
		if l.Entry, l.Entities = string(s.entry), &s.entities; s.node != "" {
			l.Object, s.entities["node"] = objectRef{kind: nodeKind, name: s.node}.String(), s.node
		}
		l.Object = cmp.Or(s.object.String(), l.Object)
		readers[key].AddLine(l)
	}
	for _, key := range slices.SortedFunc(maps.Keys(read), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		l := logs.Log{Name: key[0], Lines: read[key], Emitters: key[1:], Excerpt: true}
		if r := readers[key]; r != nil {
			l.Hits = r.Log().Hits
		}
		e.logs = append(e.logs, l)
	}
	e.hostStates = nil
}

// latestHostStates names the node of each state as the cluster does, and keeps the last state of each subject.
func (e *Evidence) latestHostStates() (states []*hostState) {
	nodes := e.nodeNames()
	seen := map[[3]string]bool{}
	for _, s := range slices.Backward(e.hostStates) {
		s.node = nodes.resolve(s.node, s.file)
		key := [3]string{s.subject, s.node}
		if s.node == "" { // two files may be of two machines
			key[2] = s.file + "#" + strconv.Itoa(s.visit)
		}
		if !seen[key] && (s.unit == nil || s.unit.active != "") {
			seen[key], states = true, append(states, s)
		}
	}
	slices.Reverse(states)
	return states
}

// nodeNames maps the names and addresses of machines to the names of their Nodes.
type nodeNames map[string]string

func (e *Evidence) nodeNames() nodeNames {
	names := nodeNames{}
	for _, n := range e.nodes() {
		short, _, _ := strings.Cut(n.Name, ".")
		names[short] = n.Name
		for _, a := range n.Status.Addresses {
			if a.Address != "" {
				names[strings.ToLower(a.Address)] = n.Name
			}
		}
	}
	for _, n := range e.nodes() {
		names[n.Name] = n.Name
	}
	return names
}

// resolve returns the node of a machine or, if that has no name, the one that the file's path names.
func (names nodeNames) resolve(machine, file string) string {
	if machine = strings.ToLower(machine); machine != "" && machine != "localhost" {
		short, _, _ := strings.Cut(machine, ".")
		if strings.Trim(short, "0123456789") == "" { // an address
			short = ""
		}
		return cmp.Or(names[machine], names[short], clip(machine))
	}
	for part := range strings.FieldsFuncSeq(strings.ToLower(file), func(r rune) bool { return r == '/' || r == '_' }) {
		for end := len(part); end > 0; end = strings.LastIndexAny(part[:end], "-.") { // worker-1, worker-1-df.txt
			if name := names[part[:end]]; name != "" {
				return name
			}
		}
	}
	return ""
}
