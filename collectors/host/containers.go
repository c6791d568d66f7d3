package host

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/protomsg"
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

func text(b []byte) string {
	s := redact.Quote(string(b))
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
	reply := protomsg.Message(b)
	r.Name, r.Version = text(reply.One(2)), text(reply.One(3))
	return reply.Check()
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
	const id, metadata, containerState, createdAt, labels = 1, 3, 6, 7, 8
	const attempt = 2 // in the metadata
	reply := protomsg.Message(b)
	for _, m := range reply.All(1) {
		role := Role(m.Entry(labels, labelContainer))
		if m.Check() != nil || m.Entry(labels, labelNamespace) != "kube-system" || !slices.Contains(Components, role) {
			continue
		}
		r.Containers = append(r.Containers, Container{
			ID:      text(m.One(id)),
			Role:    role,
			Pod:     text([]byte(m.Entry(labels, labelPod))),
			Attempt: int(uint32(m.One(metadata).Number(attempt))),
			State:   cmp.Or(state(m.Number(containerState)), Created),
			Created: moment(m.Number(createdAt)),
		})
	}
	return reply.Check()
}

// StatusRequest is the request of runtime.v1.RuntimeService/ContainerStatus.
func StatusRequest(id string) []byte {
	return protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), id)
}

// ReadStatus reads its answer.
func (c *Container) ReadStatus(b []byte) error {
	const containerState, startedAt, finishedAt, exitCode, reason, message, logPath = 3, 5, 6, 7, 10, 11, 15
	reply := protomsg.Message(b)
	status := reply.One(1)
	if status.One(containerState) != nil {
		c.State = state(status.Number(containerState))
	}
	c.Started, c.Finished = moment(status.Number(startedAt)), moment(status.Number(finishedAt))
	c.Exit = int(int32(status.Number(exitCode)))
	c.Reason, c.Message, c.Log = text(status.One(reason)), text(status.One(message)), text(status.One(logPath))
	return cmp.Or(reply.Check(), status.Check())
}
