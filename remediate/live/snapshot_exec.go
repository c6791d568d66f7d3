package live

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/live/etcdexec"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// saveOnNode has etcdctl write the snapshot inside the member's container. If it can be read there, it is copied out and
// deleted. Otherwise it stays until the plan's last step, or for good with ArgKeep.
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
	_, isHere := a.onThisNode(x.Target.Name, path.Dir(file))
	switch {
	case x.Args[remediate.ArgFile] != "" && (isHere || exec.CanRead(ctx)):
		return a.saveAndCopy(ctx, exec, x, c.status.DbSize)
	case x.Args[remediate.ArgMustCopy] != "":
		refusal := errors.New("nothing in the etcd container can copy a snapshot out, so none was saved")
		return nil, &remediate.NotDone{Err: usererr.Hint(refusal,
			"replace --etcd-via exec with --ssh, which brings the snapshot to this machine")}
	}
	return a.saveAndVerify(ctx, exec, x)
}

// saveAndCopy leaves no snapshot on the node, whether or not the copy succeeds.
func (a *Actuator) saveAndCopy(ctx context.Context, exec *etcdexec.Conn, x remediate.Action, size int64) (remediate.Outcome, error) {
	file, local := x.Args[remediate.ArgNodeFile], x.Args[remediate.ArgFile]
	out, err := savedEarlier(x)
	if out == nil && err == nil {
		err = checkRoom(local, size)
	}
	if err != nil {
		return nil, &remediate.NotDone{Err: err}
	}
	if out == nil {
		out, err = a.copyOut(ctx, exec, x)
	}
	if removal := exec.Remove(ctx, file); removal != nil {
		return out, errors.Join(err, fmt.Errorf("delete the snapshot on the node of %s: %w", x.Target.Name, removal))
	}
	return out, err
}

func (a *Actuator) copyOut(ctx context.Context, exec *etcdexec.Conn, x remediate.Action) (remediate.Outcome, error) {
	file, local := x.Args[remediate.ArgNodeFile], x.Args[remediate.ArgFile]
	status, err := exec.SaveSnapshot(ctx, file)
	if err != nil {
		return nil, fmt.Errorf("snapshot of %s: %w", x.Target.Name, err)
	}
	next := exec.Chunks(ctx, file)
	if here, ok := a.onThisNode(x.Target.Name, file); ok {
		f, err := os.Open(here)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		buffer := make([]byte, 1<<20)
		next = func() ([]byte, error) {
			n, err := f.Read(buffer)
			return buffer[:n], err
		}
	}
	v, err := saveStream(local, os.Link, next)
	if err != nil {
		return nil, fmt.Errorf("copy the snapshot of %s: %w", x.Target.Name, err)
	}
	out := v.outcome(local)
	if status != nil {
		out["revision"], out["keys"] = fmt.Sprint(status.Revision), fmt.Sprint(status.Keys)
	}
	return out, nil
}

// deleteOnNode deletes a snapshot that could not be copied out.
func (a *Actuator) deleteOnNode(ctx context.Context, x remediate.Action) error {
	c, err := a.member(ctx, x.Target.Name)
	if err != nil {
		return &remediate.NotDone{Err: err}
	}
	defer c.Close()
	exec, ok := c.ClientConnInterface.(*etcdexec.Conn)
	if !ok {
		return notDone("a snapshot must be planned and applied with the same --etcd-via")
	}
	return exec.Remove(ctx, x.Args[remediate.ArgNodeFile])
}

// saveAndVerify leaves the snapshot on the node, and compares its hash there.
func (a *Actuator) saveAndVerify(ctx context.Context, exec *etcdexec.Conn, x remediate.Action) (remediate.Outcome, error) {
	file := x.Args[remediate.ArgNodeFile]
	status, err := exec.SaveSnapshot(ctx, file)
	if err != nil {
		return nil, fmt.Errorf("snapshot of %s: %w", x.Target.Name, err)
	}
	out := remediate.Outcome{remediate.OutFile: x.Target.Name + ":" + file}
	if x.Args[remediate.ArgKeep] != "" {
		out[remediate.OutRemoval] = "rm " + command.Quote(file)
	}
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
