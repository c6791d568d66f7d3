package host

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ktriage/ktriage/collectors/redact"
)

// A ContainerRuntime is what runs the node's containers, and what it knows of
// those of the control plane, also of those that have ended.
type ContainerRuntime struct {
	Socket     string      `json:"socket"`
	Name       string      `json:"name,omitempty"`
	Version    string      `json:"version,omitempty"`
	Failed     string      `json:"failed,omitempty"` // why it does not answer, though there is a socket
	Containers []Container `json:"containers,omitempty"`
}

// A Container is one run of a component.
type Container struct {
	Role     Role           `json:"role"`
	ID       string         `json:"id"`
	Attempt  int            `json:"attempt"` // how often it was started before, in the same pod
	State    ContainerState `json:"state"`
	Created  time.Time      `json:"created,omitzero"`
	Started  time.Time      `json:"started,omitzero"`
	Finished time.Time      `json:"finished,omitzero"`
	Exit     int            `json:"exit"`
	Reason   string         `json:"reason,omitempty"` // Error, OOMKilled, Completed
	Message  string         `json:"message,omitempty"`
	Log      string         `json:"log,omitempty"` // a path
	Pod      string         `json:"pod,omitempty"` // empty in older captures
}

// A ContainerState is as crictl writes it.
type ContainerState string

// The states.
const (
	Created ContainerState = "created"
	Running ContainerState = "running"
	Exited  ContainerState = "exited"
)

// Of returns the containers of a role, the newest first.
func (r ContainerRuntime) Of(role Role) []Container {
	var out []Container
	for _, c := range r.Containers {
		if c.Role == role {
			out = append(out, c)
		}
	}
	slices.SortStableFunc(out, func(a, b Container) int { return b.Created.Compare(a.Created) })
	return out
}

// Runs reports whether a container of a role runs, as far as the runtime knows.
func (r ContainerRuntime) Runs(role Role) bool {
	return slices.ContainsFunc(r.Containers, func(c Container) bool { return c.Role == role && c.State == Running })
}

// Ended returns the run of a role that ended last.
func (r ContainerRuntime) Ended(role Role) (Container, bool) {
	var last Container
	for _, c := range r.Containers {
		if c.Role == role && c.State == Exited && c.Finished.After(last.Finished) {
			last = c
		}
	}
	return last, last.ID != ""
}

// Containers is what the runtime knows.
var Containers = fact[ContainerRuntime]("host.containers", "control-plane containers in the node's container "+
	"runtime, with restart counts and exit statuses", ContainersURL)

// What follows reads and writes the few messages of the Container Runtime
// Interface, v1, that are needed. Its generated code would be linked as a whole,
// with hundreds of messages; these have kept their numbers since v1.

// maxText is what is kept of a runtime's word on an exit.
const maxText = 512

// fields calls f for each field of a message: v is set for numbers, and b for
// texts and messages.
func fields(msg []byte, f func(n protowire.Number, v uint64, b []byte)) error {
	for len(msg) > 0 {
		num, typ, n := protowire.ConsumeTag(msg)
		if n < 0 {
			return protowire.ParseError(n)
		}
		msg = msg[n:]
		switch typ {
		case protowire.VarintType:
			v, n := protowire.ConsumeVarint(msg)
			if n < 0 {
				return protowire.ParseError(n)
			}
			f(num, v, nil)
			msg = msg[n:]
		case protowire.BytesType:
			b, n := protowire.ConsumeBytes(msg)
			if n < 0 {
				return protowire.ParseError(n)
			}
			f(num, 0, b)
			msg = msg[n:]
		default:
			n := protowire.ConsumeFieldValue(num, typ, msg)
			if n < 0 {
				return protowire.ParseError(n)
			}
			msg = msg[n:]
		}
	}
	return nil
}

func text(b []byte) string {
	s := redact.Prose(string(b))
	return strings.ToValidUTF8(s[:min(len(s), maxText)], "?")
}

func moment(ns uint64) time.Time {
	if int64(ns) <= 0 {
		return time.Time{}
	}
	return time.Unix(0, int64(ns)).UTC()
}

func state(v uint64) ContainerState {
	return map[uint64]ContainerState{0: Created, 1: Running, 2: Exited}[v]
}

// VersionRequest is the request of runtime.v1.RuntimeService/Version.
func VersionRequest() []byte {
	return protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), "v1")
}

// ReadVersion reads its answer.
func (r *ContainerRuntime) ReadVersion(b []byte) error {
	return fields(b, func(n protowire.Number, _ uint64, b []byte) {
		switch n {
		case 2:
			r.Name = text(b)
		case 3:
			r.Version = text(b)
		}
	})
}

// labels of a container that the kubelet made.
const (
	labelNamespace = "io.kubernetes.pod.namespace"
	labelPod       = "io.kubernetes.pod.name"
	labelContainer = "io.kubernetes.container.name"
)

// ListRequest is the request of runtime.v1.RuntimeService/ListContainers: for
// those of kube-system.
func ListRequest() []byte {
	pair := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), labelNamespace)
	pair = protowire.AppendString(protowire.AppendTag(pair, 2, protowire.BytesType), "kube-system")
	filter := protowire.AppendBytes(protowire.AppendTag(nil, 4, protowire.BytesType), pair)
	return protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), filter)
}

// ReadList reads its answer: the containers that run a component.
func (r *ContainerRuntime) ReadList(b []byte) error {
	return fields(b, func(n protowire.Number, _ uint64, b []byte) {
		if n != 1 {
			return
		}
		var c Container
		ns := ""
		err := fields(b, func(n protowire.Number, v uint64, b []byte) {
			switch n {
			case 1:
				c.ID = text(b)
			case 3:
				c.Attempt = attempt(b)
			case 6:
				c.State = state(v)
			case 7:
				c.Created = moment(v)
			case 8:
				k, v := pair(b)
				switch k {
				case labelContainer:
					c.Role = Role(v)
				case labelPod:
					c.Pod = v
				case labelNamespace:
					ns = v
				}
			}
		})
		if err == nil && ns == "kube-system" && slices.Contains(Components, c.Role) {
			if c.State == "" {
				c.State = Created // zero is not written
			}
			r.Containers = append(r.Containers, c)
		}
	})
}

func attempt(b []byte) (n int) {
	_ = fields(b, func(f protowire.Number, v uint64, _ []byte) {
		if f == 2 {
			n = int(uint32(v))
		}
	})
	return n
}

// pair reads an entry of a map of texts.
func pair(b []byte) (k, v string) {
	_ = fields(b, func(n protowire.Number, _ uint64, b []byte) {
		switch n {
		case 1:
			k = text(b)
		case 2:
			v = text(b)
		}
	})
	return k, v
}

// StatusRequest is the request of runtime.v1.RuntimeService/ContainerStatus.
func StatusRequest(id string) []byte {
	return protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), id)
}

// ReadStatus reads its answer.
func (c *Container) ReadStatus(b []byte) error {
	var inner error
	err := fields(b, func(n protowire.Number, _ uint64, b []byte) {
		if n != 1 {
			return
		}
		inner = fields(b, func(n protowire.Number, v uint64, b []byte) {
			switch n {
			case 3:
				c.State = state(v)
			case 5:
				c.Started = moment(v)
			case 6:
				c.Finished = moment(v)
			case 7:
				c.Exit = int(int32(v))
			case 10:
				c.Reason = text(b)
			case 11:
				c.Message = text(b)
			case 15:
				c.Log = text(b)
			}
		})
	})
	return cmp.Or(err, inner)
}
