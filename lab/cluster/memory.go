package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// KillForMemory ends a component and keeps it down, and lets the node's kernel
// log tell that it was for want of memory, in the kernel's words. A group with a
// limit would be the real thing, and is not to be had in every container.
func (l *Lab) KillForMemory(ctx context.Context, c Component) error {
	state, err := l.Supervisor.State(ctx, c.Name())
	if err != nil {
		return err
	}
	if !state.Running() {
		return fmt.Errorf("kill %s: it does not run", c.Name())
	}
	if err := l.Kill(ctx, c); err != nil {
		return err
	}
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		return err
	}
	pod := "/kubepods/burstable/pod" + c.podHash()
	name := string(c.Kind)[:min(len(c.Kind), 15)] // as long as the kernel keeps them
	text := fmt.Sprintf("6,1001,%[1]d,-;oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),cpuset=%[4]s,mems_allowed=0,oom_memcg=%[2]s,task_memcg=%[2]s/%[4]s,task=%[3]s,pid=%[5]d,uid=0\n"+
		"3,1002,%[1]d,-;Memory cgroup out of memory: Killed process %[5]d (%[3]s) total-vm:1507332kB, anon-rss:261120kB, file-rss:60416kB, shmem-rss:0kB, UID:0 pgtables:904kB oom_score_adj:-997\n",
		time.Duration(now.Nano()).Microseconds(), pod, name, c.podHash(), state.PID)
	path := filepath.Join(l.Options.NodeDir(c.Node), kernelLog)
	if err := os.Remove(path); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text), 0o644)
}

// restoreKernelLogs lets the kernel logs that KillForMemory replaced be this machine's again.
func (l *Lab) restoreKernelLogs() error {
	for node := range l.Options.ControlPlanes {
		path := filepath.Join(l.Options.NodeDir(node), kernelLog)
		if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
			continue
		}
		if err := errors.Join(os.Remove(path), os.Symlink("/"+kernelLog, path)); err != nil {
			return err
		}
	}
	return nil
}
