package logs

import (
	"cmp"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// Writer returns the process that wrote the log's lines of an emitter. It is false
// for a file that does not say which instance it is from.
func (l *Log) Writer(emitter string) (collectors.Target, bool) {
	name, role := cmp.Or(l.Of, l.Node), l.Role
	if name == "" && !l.namedAfterProgram() {
		return collectors.Target{}, false
	}
	if role == "" { // a journal, which is named after its service
		role = cluster.Role(l.Name)
		if relayed := cluster.Role(emitter); role != cluster.RoleKubelet && relayed.Component() != "" {
			role = relayed
		}
	}
	return cluster.Process(role, name, l.Node), true
}

// namedAfterProgram reports whether the name is no file's. Older captures of a node
// have such logs without the node's name.
func (l *Log) namedAfterProgram() bool {
	return l.Name == string(cmp.Or(l.Role, cluster.RoleKubelet))
}

// Subject names what wrote a hit in a file that does not identify the process: its pod, its program with or
// without its host, or its host. It is false if nothing is known.
func (l *Log) Subject(emitter string) (collectors.Target, bool) {
	by := interpret.Emitter(emitter)
	role := cmp.Or(l.Role, roleOfEmitter(by))
	switch {
	case by.Command(), by == interpret.Events:
		return collectors.Target{}, false
	case l.Container.Known() && l.Role == "":
		return collectors.Target{Component: collectors.Pods, Name: l.Container.label(), Node: l.Host}, true
	case role == "" && by == interpret.Kubelet:
		return cluster.Process(cluster.RoleKubelet, cmp.Or(l.Host, emitter), l.Host), true
	case role == cluster.RoleEtcd:
		return cluster.Process(role, cmp.Or(l.Host, l.Container.Pod), l.Host), true
	case role != "":
		return cluster.Process(role, cmp.Or(l.Host, l.Container.Pod, string(role)), l.Host), true
	}
	return collectors.Target{Component: collectors.Nodes, Name: l.Host, Node: l.Host}, l.Host != ""
}

// Root is the directory, archive or file of several logs that a log was collected in.
func (l *Log) Root() string {
	first, _, _ := strings.Cut(l.Path(), "/")
	return first
}

// Source names the log in a report: by its writer, or else by its file.
func (l *Log) Source(emitter string) string {
	if t, ok := l.Writer(emitter); ok {
		return t.String()
	}
	return l.Name
}

// FormerName is the name that earlier releases gave to the targets of the log's findings.
func (l *Log) FormerName() string {
	switch {
	case l.Local:
		return l.Name
	case l.Previous && l.Of != "":
		return l.Of + before
	}
	return cmp.Or(l.Of, l.Name)
}

// roleOfEmitter returns the control-plane role of an emitter, if it has one.
func roleOfEmitter(e interpret.Emitter) cluster.Role {
	if cluster.Role(e).Component() != "" || e == interpret.CloudController {
		return cluster.Role(e)
	}
	return ""
}
