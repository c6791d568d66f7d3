package fix

import (
	"context"
	"os"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/session"
)

// NewSession logs in to the cluster. An empty stateDir selects the default.
func NewSession(ctx context.Context, env *run.Env, opts run.Options, stateDir string) (*session.Session, error) {
	dir, err := env.StateDir(stateDir)
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(opts.HostRoot); opts.HostRoot != "" && (err != nil || !info.IsDir()) {
		return nil, usererr.Usagef("--host-root %s: not a directory", opts.HostRoot)
	}
	o, err := env.Login(ctx, opts)
	if err != nil {
		return nil, err
	}
	o.Close()
	open := func(fallback []string) (*live.Source, error) {
		opts.Etcd.Fallback = fallback
		o, err := env.Connect(opts)
		if err != nil {
			return nil, err
		}
		return o.Live, nil
	}
	return &session.Session{
		Open: open, Kube: &opts.Kube, ViaExec: opts.Etcd.ViaExec, ViaSSH: opts.Etcd.Relay != nil,
		StateDir: dir, HostRoot: opts.HostRoot, Version: env.Version, Now: env.Now, Note: env.Note,
	}, nil
}
