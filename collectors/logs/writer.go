package logs

import (
	"cmp"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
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
