package session

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/advise/restore"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/internal/live/etcdnode"
)

// Runbook verifies a snapshot against this node's cluster and plans its restore.
// It changes nothing, and needs neither quorum nor an API server.
func (s *Session) Runbook(ctx context.Context, snapshot string, o restore.Options) (_ *restore.Runbook, err error) {
	root := etcdnode.Root(s.HostRoot)
	e := restore.Evidence{Runtime: restore.DetectRuntime(root.Exists)}
	if e.Node, err = s.inspectNode(); err != nil {
		return nil, err
	}
	e.HasAPIServer = root.Exists(staticetcd.ManifestDir+"/kube-apiserver.yaml") || root.Exists(staticetcd.ConfigDir+"/pki/apiserver.crt") ||
		e.Node.Unfinished.Holds("kube-apiserver.yaml") != ""
	if e.Path, err = filepath.Abs(snapshot); err != nil {
		return nil, err
	}
	if e.Snapshot, err = boltfile.Identify(ctx, root.Path(e.Path)); err != nil {
		return nil, fmt.Errorf("read snapshot: %w", err)
	}
	if err := e.CheckFile(); err != nil {
		return nil, err
	}
	if e.SHA256, err = fileSHA256(root.Path(e.Path)); err != nil {
		return nil, fmt.Errorf("read snapshot: %w", err)
	}
	e.ClusterCA, _ = root.ReadFile(staticetcd.ConfigDir + "/pki/ca.crt") // without it, the UID must match

	// The node's files say which cluster is meant; a kubeconfig may select another.
	s.recovery = &recoverySource{session: s, noAPI: true}
	if e.Survey, err = s.survey(ctx, e.Node, recovery.SurveyedFor(e.Snapshot)); err != nil {
		return nil, err
	}
	if local := e.Files.Store; local.Keys > 0 {
		if e.Files.InSnapshot, err = boltfile.Trace(ctx, root.Path(e.Path), local.Witnesses()); err != nil {
			return nil, fmt.Errorf("compare the snapshot with %s: %w", local.Name, err)
		}
	}
	return restore.New(e, o)
}

func fileSHA256(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	h := sha256.New()
	_, err = io.Copy(h, f)
	return hex.EncodeToString(h.Sum(nil)), err
}
