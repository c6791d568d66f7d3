package maintain

import (
	"context"
	"os"
	"path/filepath"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/cli/usererr"
	"github.com/ktriage/ktriage/internal/run"
)

// NewSession logs in to the cluster. An empty stateDir selects the default.
func NewSession(ctx context.Context, env *run.Env, opts run.Options, stateDir string) (*Session, error) {
	dir, err := resolveStateDir(env, stateDir)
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
	return &Session{
		Open: open, Kube: &opts.Kube, ViaExec: opts.Etcd.ViaExec,
		StateDir: dir, HostRoot: opts.HostRoot, Version: env.Version, Now: env.Now, Note: env.Note,
	}, nil
}

func resolveStateDir(env *run.Env, given string) (string, error) {
	switch home, state := env.Getenv("HOME"), env.Getenv("XDG_STATE_HOME"); {
	case given != "":
		return filepath.Abs(given)
	case state != "":
		return filepath.Join(state, "ktriage"), nil
	case os.Geteuid() == 0 && (home == "" || home == "/root"):
		return "/var/lib/ktriage", nil
	case home != "":
		return filepath.Join(home, ".local", "state", "ktriage"), nil
	}
	return "", usererr.Usagef("there is no HOME to keep a journal in; name a directory with --state-dir")
}
