package live

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/live/etcdnode"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/remediate"
)

// A Node is the machine of the member that is replaced.
type Node interface {
	// MemberStarting is called once the manifest of the new member is in place.
	MemberStarting(context.Context)
}

// A staticPod changes the local member's files. Every change is a rename that
// replaces nothing, and all paths come from the node, not from the plan.
type staticPod struct {
	root  etcdnode.Root
	node  staticetcd.Node
	stamp string
}

func (a *Actuator) changeStaticPod(x remediate.Action) (remediate.Outcome, error) {
	root, s := etcdnode.Root(a.config.HostRoot), a.config.Subject
	node, err := root.Inspect()
	if err != nil {
		return nil, &remediate.NotDone{Err: err}
	}
	if s == nil || !s.Is(node.URLs) {
		return nil, notDone("the plan is not for this node's member %s", node.Name)
	}
	if _, err := time.Parse(staticetcd.StampLayout, s.Stamp); err != nil {
		return nil, notDone("the plan's stamp: %w", err)
	}
	switch pod := (staticPod{root, node, s.Stamp}); x.Kind {
	case remediate.StopMember:
		return nil, pod.stop()
	case remediate.MoveData:
		return pod.moveData()
	default:
		startup, _ := time.ParseDuration(x.Args[remediate.ArgStartupTime]) // without it, the probe stays as it is
		return nil, pod.start(x.Args[remediate.ArgInitialCluster], startup)
	}
}

func (p staticPod) stop() error {
	if p.node.Stopped {
		return nil
	}
	// One is left if an earlier run was killed within start, or the operator copied it back.
	if err := p.move(staticetcd.StoppedManifest, staticetcd.Aside(staticetcd.StoppedManifest, p.stamp)); err != nil {
		return err
	}
	return p.move(staticetcd.Manifest, staticetcd.StoppedManifest)
}

func (p staticPod) moveData() (remediate.Outcome, error) {
	if !p.node.Stopped || p.node.Running {
		return nil, notDone("etcd has been started again: its data was not moved")
	}
	var kept []string
	for _, dir := range p.node.StateDirs() {
		aside := staticetcd.Aside(dir, p.stamp)
		if err := p.move(dir, aside); err != nil {
			return nil, err
		}
		if p.root.Exists(aside) {
			kept = append(kept, aside)
		}
	}
	if kept == nil {
		return nil, nil
	}
	return remediate.Outcome{"backup": strings.Join(kept, " ")}, nil
}

func (p staticPod) start(initialCluster string, startup time.Duration) error {
	if p.node.Stopped {
		original, err := p.root.ReadFile(staticetcd.StoppedManifest)
		if err != nil {
			return err
		}
		manifest, err := staticetcd.Rejoin(original, initialCluster, p.stamp, startup)
		if err != nil {
			return err
		}
		const draft = staticetcd.ConfigDir + "/.ktriage-etcd.yaml"
		if err := writeSynced(p.root.Path(draft), manifest); err != nil {
			return err
		}
		if err := p.move(draft, staticetcd.Manifest); err != nil {
			return err
		}
	} else if p.node.Stamp != p.stamp {
		return notDone("%s was put back by someone else", staticetcd.Manifest)
	}
	if err := p.move(unfinished.SeparatedFile, staticetcd.Aside(unfinished.SeparatedFile, p.stamp)); err != nil {
		return err
	}
	return p.move(staticetcd.StoppedManifest, staticetcd.ManifestBackup(p.stamp))
}

// move renames durably. It does nothing if from does not exist.
func (p staticPod) move(from, to string) error {
	if !p.root.Exists(from) {
		return nil
	}
	if p.root.Exists(to) {
		return fmt.Errorf("%s already exists and will not be overwritten", to)
	}
	from, to = p.root.Path(from), p.root.Path(to)
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return errors.Join(journal.SyncDir(filepath.Dir(to)), journal.SyncDir(filepath.Dir(from)))
}

func writeSynced(path string, content []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	return errors.Join(err, f.Sync(), f.Close())
}
