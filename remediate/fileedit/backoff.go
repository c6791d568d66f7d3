package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A BackOffEnd is the [txn.Action] that starts a node's exited components at once. It stops nothing that runs.
type BackOffEnd struct{ Node *Node }

// dependencyWait is how long an exited component waits for the one that it needs, such as an API server that is starting.
const dependencyWait = 15 * time.Second

// Preview does not name the components, because one in a crash loop exits and starts all the time.
func (a BackOffEnd) Preview(context.Context) ([]string, error) {
	if a.Node.Brief {
		return nil, nil
	}
	return []string{"start each API server, controller manager and scheduler that has exited, after saving the logs of its earlier runs in " + a.Node.root.Path(logsDir)}, nil
}

// Do implements [txn.Action].
func (a BackOffEnd) Do(ctx context.Context) (string, error) {
	n := a.Node
	if err := n.probeKubelet(ctx, new(part)); err != nil {
		return "nothing was started, because the kubelet is not healthy: " + err.Error(), nil
	}
	var started, waiting []string
	var unsaved string
	deadline := time.Now().Add(cmp.Or(n.maxWait, dependencyWait))
	err := n.pollUntil(ctx, func(ctx context.Context) (bool, error) {
		v, err := n.observeComponents(ctx)
		if err != nil {
			return false, fmt.Errorf("list the containers: %w", err)
		}
		waiting = nil
		for _, name := range without(v.names(), started) {
			switch {
			case dependencies[v.role(name)] == "", !v[name].hasExited():
			case !v.hasWhatItNeeds(name):
				waiting = append(waiting, name)
			default:
				switch err := n.removeRuns(ctx, name, v[name]); {
				case errors.Is(err, errLogsNotSaved):
					unsaved = fmt.Sprintf("the back-off of %s goes on: %v", name, err)
					return true, nil
				case err != nil:
					return false, fmt.Errorf("start %s: %w", name, err)
				}
				started = append(started, name)
			}
		}
		return len(waiting) == 0 || !time.Now().Before(deadline), nil
	})
	switch {
	case err != nil:
		return "", err
	case unsaved != "":
		return unsaved, nil
	case len(waiting) > 0:
		return "the back-off of " + phrase.And(waiting) + " goes on, because the API server or etcd is not ready", nil
	case len(started) > 0:
		return "started " + phrase.And(started), nil
	}
	return "no component has exited", nil
}

// observeComponents returns the static pods of the control plane.
func (n *Node) observeComponents(ctx context.Context) (view, error) {
	manifests, _ := n.readManifests(n.manifests) // an unreadable one has no pod to start
	var pods []*content.Pod
	for _, m := range manifests {
		if m.pod != nil && slices.Contains(host.Components, m.pod.Role()) {
			pods = append(pods, m.pod)
		}
	}
	instances, err := n.instances(ctx, pods...)
	if err != nil {
		return nil, err
	}
	v := view{}
	for _, in := range instances {
		in.seen = true
		if err := in.probe(ctx); err != nil {
			in.problem = err.Error()
		}
		v[in.pod.Name] = in
	}
	return v, nil
}
