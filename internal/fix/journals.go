package fix

import (
	"context"
	"path/filepath"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/remediate/objectedit"
)

// FileJournal returns the journal of the edits of a node's files.
func FileJournal(hostRoot string) journal.Dir {
	return journal.Dir(filepath.Join(hostRoot, journal.NodeDir))
}

// ObjectJournal returns the journal of the user's edits of API objects. An empty stateDir selects the default.
func ObjectJournal(env *run.Env, stateDir string) (journal.Dir, error) {
	dir, err := env.StateDir(stateDir)
	return journal.Dir(filepath.Join(dir, "object-edits")), err
}

// A loadedKubeconfig keeps to the cluster that was selected first. The file may be a pipe, or its context may change during an edit.
type loadedKubeconfig struct {
	*run.Kubeconfig
	conf *rest.Config
}

func (k loadedKubeconfig) ToRESTConfig() (*rest.Config, error) { return rest.CopyConfig(k.conf), nil }

// OpenCluster connects for edits of API objects. It also returns the namespace that the flags select.
func OpenCluster(ctx context.Context, env *run.Env, kube *run.Kubeconfig, stateDir string) (*objectedit.Cluster, string, error) {
	dir, err := ObjectJournal(env, stateDir)
	if err != nil {
		return nil, "", err
	}
	conf, namespace, err := kube.Load()
	if err != nil {
		return nil, "", err
	}
	source := live.Config{
		Kubeconfig: loadedKubeconfig{kube, conf}, Version: env.Version, Getenv: env.Getenv, Access: env.Access,
		Context: kube.Overrides.CurrentContext, Server: kube.Overrides.ClusterInfo.Server,
	}
	if run.IsFallback(conf) {
		if err := objectedit.CheckAccess(ctx, source); err != nil {
			return nil, "", err
		}
	}
	c, err := objectedit.Connect(ctx, conf, source, dir, env.Note)
	return c, namespace, err
}
