package evidence

import (
	"cmp"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A supervisor restarts the services of a node that systemd does not run.
type supervisor string

const (
	talos  supervisor = "Talos"
	docker supervisor = "Docker" // as in RKE
)

// loopWithin is the time in which two exits of a service are a loop. Talos restarts one after five seconds.
const loopWithin = 5 * time.Minute

// Talos's formats are those of siderolabs/talos, cmd/talosctl/cmd/talos/service.go and
// internal/app/machined/pkg/system/runner/restart/restart.go.
var (
	serviceField = lazyregexp.New(`^(NODE|ID|STATE|HEALTH) +(\S+)$`)
	serviceExit  = lazyregexp.New(`\[Waiting\]: [^\[]*, going to restart .*?\((\S+) ago\)`)
	serviceRow   = lazyregexp.New(`^(?:(\S+) +)?([\w-]+) +Waiting +(?:Fail|\?) +\S+ ago +(.*, going to restart .*)$`)
	dockerRow    = lazyregexp.New(`^[0-9a-f]{12} .* (Restarting \(\d+\) .* ago) +([\w-]+)$`)
)

// A serviceStatus is what has been read of talosctl service ID.
type serviceStatus struct {
	node, id string
	state    *hostState // nil until its health is known, or if it is no part of a cluster
	healthy  bool
	exits    int
}

// noteService reads a line of a supervisor's status. The line stays a message, because it can quote a known error.
func (h *hostReader) noteService(l *logline.Line, text string) {
	s := &h.service
	switch {
	case len(text) < 80 && text[0] >= 'H' && text[0] <= 'S' && serviceField().MatchString(text):
		h.readServiceField(l, serviceField().FindStringSubmatch(text))
	case !strings.Contains(text, " ago"):
	case s.state != nil && serviceExit().MatchString(text):
		for _, m := range serviceExit().FindAllStringSubmatch(text, -1) { // indented events may have been joined as one wrapped error
			s.noteExit(l.Number, m[0], ageOf(m[1]))
		}
	default: // a list shows only the last event, and is unlikely to catch a single restart
		var state *hostState
		if m := serviceRow().FindStringSubmatch(text); m != nil {
			state = h.addService(l, talos, m[1], m[2], m[3])
		} else if m := dockerRow().FindStringSubmatch(text); m != nil {
			state = h.addService(l, docker, "", m[2], m[1])
		}
		if state != nil {
			state.entry = interpret.ServiceExits
		}
	}
}

func (s *serviceStatus) noteExit(line int, event string, age time.Duration) {
	if s.healthy || age < 0 || age > loopWithin {
		return
	}
	if s.exits++; s.exits == 1 {
		s.state.line, s.state.quote = line, strings.Clone(clipMessage(event))
	} else {
		s.state.entry = interpret.ServiceExits
	}
}

func (h *hostReader) readServiceField(l *logline.Line, field []string) {
	switch s, value := &h.service, strings.Clone(field[2]); field[1] {
	case "NODE":
		*s = serviceStatus{node: value}
	case "ID":
		*s = serviceStatus{node: s.node, id: value}
	case "HEALTH":
		s.state, s.healthy = h.addService(l, talos, s.node, s.id, ""), value == "OK"
	}
}

// addService returns the new state of a service, or nil if the cluster does not need that service.
func (h *hostReader) addService(l *logline.Line, by supervisor, node, name, quote string) *hostState {
	role := roleOfUnit(name)
	if name == "cri" && by == talos {
		role = roleOfUnit("containerd")
	}
	if role == nil {
		return nil
	}
	if by == talos {
		h.signs.count(func(t *distro.Tally) { t.Command([]string{"talosctl"}) })
	}
	s := h.add(l, interpret.Systemctl, name, quote)
	s.node = cmp.Or(strings.Clone(node), s.node) // one command can ask several nodes
	s.entities = map[string]string{"unit": s.subject, "process": role.process, "supervisor": string(by)}
	return s
}
