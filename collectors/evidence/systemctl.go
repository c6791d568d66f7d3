package evidence

import (
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// An activeState is systemd's ActiveState, or one of two cases of "activating".
type activeState string

const (
	unitActive     activeState = "active"
	unitInactive   activeState = "inactive"
	unitFailed     activeState = "failed"
	unitActivating activeState = "activating"
	unitRestarting activeState = "auto-restart"
	unitStuck      activeState = "stuck" // it has been starting for longer than slowStart
)

// slowStart is longer than a first start of k3s or RKE2 takes with its images (experience).
const slowStart = 10 * time.Minute

// A unitState is what systemctl shows of a service.
type unitState struct {
	name    string
	role    *unitRole     // nil if it is no part of a cluster
	active  activeState   // empty if the output does not say
	missing bool          // it is not installed
	wanted  bool          // it is enabled, or has run since the boot
	exit    string        // how its process last failed: "status=1/FAILURE"
	uptime  time.Duration // at least; 0 if it is not known, or if the operator started it
}

// The formats are those of systemd's src/systemctl/systemctl-show.c and systemctl-list-units.c.
var (
	statusHeader = lazyregexp.New(`^(?:\S{1,6} +)?([\w@:.\\-]+)\.(service|socket|slice|scope|mount|timer|target|path)(?: - .*)?$`)
	unitRow      = lazyregexp.New(`^(?:\S{1,6} +)?([\w@:.\\-]+)\.service +(loaded|not-found|masked|bad-setting|error) +([a-z]+) +([a-z-]+)`)
	unitNotFound = lazyregexp.New(`^Unit ([\w@.-]+)\.service could not be found`)
	unitFile     = lazyregexp.New(`/([\w@.-]+)\.service;`)
	activeField  = lazyregexp.New(`^(active|reloading|inactive|failed|activating|deactivating)\b(?: \(([a-z-]+)\))?`)
	activeSince  = lazyregexp.New(`; (\d+) ?(ms|s|min|h|day|week|month|year).* ago$`)
	failedExit   = lazyregexp.New(`\(code=\w+, ((?:status=[1-9]\d*|signal=)[\w/]*)\)$`)
	setupExit    = lazyregexp.New(`^status=2[0-4]\d/[A-Z]`) // systemd's own codes, which the catalogue explains
	// The failure of these is left to the catalogue.
	relatedUnit = lazyregexp.New(`kube|etcd|microk8s|haproxy|keepalived|flannel|calico|cilium`)
)

// readUnit reads a line of systemctl status, is-active, is-failed or list-units.
func (h *hostReader) readUnit(l *logline.Line, text string) bool {
	if field, value, ok := strings.Cut(text[:min(len(text), 2000)], ": "); ok && len(field) <= len("Main PID") {
		return h.readStatusField(l, field, strings.TrimSpace(value))
	}
	if len(text) <= len("deactivating") && len(h.command) > 0 {
		return h.readAnswer(l, text)
	}
	if strings.IndexByte(text[:min(len(text), 80)], '.') < 0 || !strings.Contains(text, ".service") && h.status == nil && text[0] < utf8.RuneSelf {
		return false
	}
	if m := unitRow().FindStringSubmatch(text); m != nil {
		u := h.addUnit(l, m[1], text).unit
		u.active, u.missing = stateOf(m[3], m[4]), m[2] == "not-found"
		return true
	}
	if m := unitNotFound().FindStringSubmatch(text); m != nil {
		u := h.addUnit(l, m[1], text).unit
		u.active, u.missing, h.status = unitInactive, true, nil
		return true
	}
	if m := statusHeader().FindStringSubmatch(text); m != nil && !strings.ContainsAny(text, "├└│|`") && !strings.Contains(text, ": ") ||
		m != nil && strings.IndexAny(text, "●○×*↻") == 0 { // not a line of the CGroup tree, or another field
		name := m[1]
		if m[2] != "service" {
			name += "." + m[2]
		}
		h.status = h.addUnit(l, name, text)
		return true
	}
	return false
}

func (h *hostReader) addUnit(l *logline.Line, name, quote string) *hostState {
	s := h.add(l, interpret.Systemctl, name+".service", quote)
	name = strings.TrimSuffix(s.subject, ".service")
	s.unit = &unitState{name: name, role: roleOfUnit(name)}
	return s
}

func stateOf(active, sub string) activeState {
	switch {
	case strings.HasPrefix(sub, "auto-restart"):
		return unitRestarting
	case active == "reloading":
		return unitActive
	case active == "deactivating":
		return unitActivating
	}
	return activeState(strings.Clone(active))
}

// readStatusField reads a "Field: value" line of systemctl status.
func (h *hostReader) readStatusField(l *logline.Line, field, value string) bool {
	if field == "Loaded" || field == "Active" {
		h.findUnit(l, field, value)
	}
	if h.status == nil {
		return false
	}
	u := h.status.unit
	if field == "Active" && strings.HasPrefix(value, "active (running)") && !h.started && (u.role != nil || relatedUnit().MatchString(u.name)) {
		u.active, u.uptime = unitActive, activeFor(value)
	}
	if u.role == nil {
		return !relatedUnit().MatchString(u.name) && slices.Contains([]string{"Loaded", "Active", "Process", "Main PID"}, field)
	}
	switch field {
	case "Loaded":
		u.missing, u.wanted = strings.HasPrefix(value, "not-found"), strings.Contains(value, "; enabled")
		return !strings.HasPrefix(value, "bad-setting") && (!strings.HasPrefix(value, "masked") || u.name != "kubelet")
	case "Active":
		m := activeField().FindStringSubmatch(value)
		if m == nil {
			return false
		}
		u.active, u.wanted = stateOf(m[1], m[2]), u.wanted || strings.Contains(value, " since ")
		if u.active == unitActivating && m[1] == "activating" && activeFor(value) >= slowStart {
			u.active = unitStuck
		}
		h.status.line, h.status.quote = l.Number, strings.Clone(clipMessage("Active: "+value))
		return true
	case "Process", "Main PID":
		m := failedExit().FindStringSubmatch(strings.TrimSpace(l.Text))
		if m != nil && (u.exit == "" || field == "Main PID") {
			u.exit = strings.Clone(clip(m[1]))
		}
		return m == nil || u.active == unitActive || !setupExit().MatchString(m[1])
	}
	return false
}

// activeFor returns for how long a unit has at least been in the state of its Active field, or 0.
func activeFor(value string) time.Duration {
	m := activeSince().FindStringSubmatch(value)
	if m == nil {
		return 0
	}
	if d, err := time.ParseDuration(m[1] + strings.TrimSuffix(m[2], "in")); err == nil {
		return d
	}
	return 24 * time.Hour
}

// findUnit starts a status whose header was not pasted, if its unit file or the command names the unit.
func (h *hostReader) findUnit(l *logline.Line, field, value string) {
	if h.status != nil && h.status.unit.active == "" {
		return
	}
	h.status = nil
	if m := unitFile().FindStringSubmatch(value); m != nil && field == "Loaded" {
		h.status = h.addUnit(l, m[1], "")
	} else if verb, units := h.systemctl(); verb == "status" && len(units) == 1 {
		h.status = h.addUnit(l, units[0], "")
	}
}

// readAnswer reads a line of systemctl is-active, which answers for its units in order.
func (h *hostReader) readAnswer(l *logline.Line, text string) bool {
	verb, units := h.systemctl()
	if verb != "is-active" && verb != "is-failed" || h.answers >= len(units) || text != "unknown" && activeField().FindString(text) != text {
		return false
	}
	u := h.addUnit(l, units[h.answers], "systemctl "+verb+" "+units[h.answers]+": "+text).unit
	u.active, u.missing = stateOf(text, ""), text == "unknown"
	h.answers++
	return true
}

// systemctl returns the verb and the units of the command at the last prompt.
func (h *hostReader) systemctl() (verb string, units []string) {
	if args, ok := h.arguments("service"); ok && len(args) == 2 {
		return args[1], args[:1]
	}
	args, _ := h.arguments("systemctl")
	for i, w := range args {
		switch {
		case strings.HasPrefix(w, "-"), i > 0 && slices.Contains([]string{"-H", "--host", "-n", "--lines", "-o"}, args[i-1]):
		case verb == "":
			verb = w
		default:
			units = append(units, strings.TrimSuffix(w, ".service"))
		}
	}
	return verb, units
}

// forgetRestarted drops the state of a stopped unit that the command starts. A failed one may well fail again.
func (h *hostReader) forgetRestarted() {
	verb, units := h.systemctl()
	if verb != "start" && verb != "restart" && (verb != "enable" || !slices.Contains(h.command, "--now")) {
		return
	}
	for _, s := range h.states {
		if u := s.unit; u != nil && u.active == unitInactive && slices.Contains(units, u.name) &&
			(h.machine == "" || s.node == "" || strings.EqualFold(s.node, h.machine)) {
			u.active = unitActivating
		}
	}
}
