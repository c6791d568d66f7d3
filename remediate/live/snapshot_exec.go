package live

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"

	"github.com/ktriage/ktriage/internal/live/etcdexec"
	"github.com/ktriage/ktriage/remediate"
)

// saveOnNode has etcdctl write the snapshot inside the member's container.
func (a *Actuator) saveOnNode(ctx context.Context, x remediate.Action) (remediate.Outcome, error) {
	c, err := a.member(ctx, x.Target.Name)
	if err != nil {
		return nil, &remediate.NotDone{Err: err}
	}
	defer c.Close()
	file := x.Args[remediate.ArgNodeFile]
	exec, ok := c.ClientConnInterface.(*etcdexec.Conn)
	if !ok || file == "" {
		return nil, notDone("a snapshot must be planned and applied with the same --etcd-via")
	}
	status, err := exec.SaveSnapshot(ctx, file)
	if err != nil {
		return nil, fmt.Errorf("snapshot of %s: %w", x.Target.Name, err)
	}
	out := remediate.Outcome{remediate.OutFile: x.Target.Name + ":" + file}
	checked := "only its length was checked"
	if status != nil {
		checked = "its pages and keys are readable, but its SHA-256 was not compared"
		out["revision"], out["keys"], out["bytes"] = fmt.Sprint(status.Revision), fmt.Sprint(status.Keys), fmt.Sprint(status.Bytes)
	}
	var v verified
	if local, ok := a.onThisNode(x.Target.Name, file); ok {
		v, err = verifyFile(local)
	} else {
		v.fileHash, v.database, err = exec.Hashes(ctx, file)
	}
	if errors.Is(err, etcdexec.ErrCannotHash) && status != nil && x.Args[remediate.ArgNoRestore] == "" {
		var leftover string
		if leftover, err = exec.VerifyByRestore(ctx, file); leftover != "" {
			out["leftover"] = x.Target.Name + ":" + leftover
		}
		if err != nil && leftover != "" {
			err = fmt.Errorf("%w; a copy may be left at %s", err, out["leftover"])
		}
		if err != nil {
			checked += ": " + err.Error()
		}
	}
	switch {
	case errors.Is(err, etcdexec.ErrCannotHash):
		out[remediate.OutVerified] = "no: " + checked
	case err != nil:
		return nil, fmt.Errorf("verify %s, which must not be used: %w", out[remediate.OutFile], err)
	default:
		out[remediate.OutVerified] = remediate.Yes
		if v.fileHash != "" { // a restore does not print it
			out[remediate.OutFileSHA256], out[remediate.OutDatabaseSHA256] = v.fileHash, v.database
		}
	}
	return out, nil
}

// onThisNode returns where this process can read a file of a member's data directory. The
// member must have an address of this machine: elsewhere, a file of that name is another one.
func (a *Actuator) onThisNode(member, file string) (path string, ok bool) {
	m, _ := a.config.State.Member(member)
	host, _, _ := net.SplitHostPort(m.Client)
	addrs, _ := net.InterfaceAddrs()
	if !slices.ContainsFunc(addrs, func(addr net.Addr) bool {
		n, ok := addr.(*net.IPNet)
		return ok && n.IP.Equal(net.ParseIP(host))
	}) {
		return "", false
	}
	path = filepath.Join(a.config.HostRoot, file)
	f, err := os.Open(path)
	if err != nil {
		return "", false
	}
	f.Close()
	return path, true
}
