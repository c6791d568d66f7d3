package fileedit

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/live/cri"
)

// An API server that is told to stop closes its port and finishes the requests that are under way. Then it waits for its
// clients' watches, which do not end, or for an etcd that is down. So it is killed after the whole grace period.
// Source: RunWithContext in k8s.io/apiserver/pkg/server/genericapiserver.go.

const (
	// usualGraceSeconds is how long a container gets to stop.
	usualGraceSeconds = 30
	// drainSeconds is how long an API server gets to finish its requests.
	drainSeconds = 3
)

// slowShutdownFlags ask for a slower shutdown, or make the API server hold audit events in memory.
var slowShutdownFlags = []string{"--shutdown-", "--audit-webhook-", "--audit-log-mode"}

// graceSeconds returns how long a static pod's container gets to stop.
func (p part) graceSeconds() uint64 {
	commandLine := strings.Join(p.args, " ") // a shell may start it
	isSet := func(flag string) bool { return strings.Contains(commandLine, flag) }
	if p.pod == nil || p.pod.Role() != host.APIServer || commandLine == "" || slices.ContainsFunc(slowShutdownFlags, isSet) {
		return usualGraceSeconds
	}
	return drainSeconds
}

// endShutdown kills the API server that ran before the edit, once its port has been closed for the time that its requests get.
// The kubelet starts the new one only after that.
func (w *healthWatch) endShutdown(ctx context.Context, name string) {
	in, before := w.view[name], w.before[name]
	if !in.running || in.process != before.process || in.ok() || in.graceSeconds() != drainSeconds {
		return
	}
	address, _ := addressesOf(before.pod)
	switch {
	case !w.view[kubelet].ok(), listens(ctx, []string{"https://" + address}):
		w.closedSince = time.Time{}
	case w.closedSince.IsZero():
		w.closedSince = time.Now()
	case time.Since(w.closedSince) >= drainSeconds*time.Second:
		// If this fails, the kubelet kills it after the grace period.
		_ = w.node.runtime(func(conn cri.Conn) error { return conn.Stop(ctx, in.process, 0) })
	}
}
