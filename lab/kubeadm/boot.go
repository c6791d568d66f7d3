package kubeadm

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"text/template"
	"time"
)

//go:embed boot.sh
var bootScript string

// rootfs holds templates of the machines' files: common, node and workstation, and what production and the layouts add.
//
//go:embed rootfs
var rootfs embed.FS

// boot starts the machine's systemd, which outlives the caller.
func (l *Lab) boot(ctx context.Context, m Machine, s Software) error {
	role, programs := "node", []string{s.program("kubectl"), s.program("kubeadm"), s.program("kubelet"), s.built.Crictl}
	programs = append(programs, s.containerd...)
	isControlPlane := slices.Contains(l.Nodes, m)
	if isControlPlane {
		programs = append(programs, l.Options.Layout.programs(s)...)
	}
	if m == l.Workstation {
		role, programs = "workstation", []string{s.program("kubectl")}
	}
	if err := errors.Join(l.render(m, "common"), l.render(m, role)); err != nil {
		return err
	}
	if l.Options.Production {
		if err := l.render(m, "production/"+role); err != nil {
			return err
		}
	}
	if l.Options.Layout != Stacked && isControlPlane {
		if err := errors.Join(l.render(m, "layouts/common"), l.render(m, "layouts/"+l.Options.Layout.String())); err != nil {
			return err
		}
	}
	if err := createCgroups(m.path("cgroups")); err != nil {
		return fmt.Errorf("create the cgroups of %s: %w", m.Name, err)
	}
	log, err := os.Create(m.path("boot.log"))
	if err != nil {
		return err
	}
	defer log.Close()

	// The cgroup namespace is rooted at the cgroups that the process is in, so it is made after joining them.
	cmd := exec.Command("sh", append([]string{
		"-ec", joinCgroups, m.path("cgroups"),
		"unshare", "--cgroup", "--uts", "--ipc", "--net", "--mount", "--propagation=private",
		"bash", "-c", bootScript, "boot.sh",
	}, programs...)...)
	cmd.Env = []string{searchPath, "MACHINE=" + m.dir, "PACKAGES=" + s.debianDir, "SHARED=" + l.Shared("")}
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Cloneflags: syscall.CLONE_NEWPID}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("boot %s: %w", m.Name, err)
	}
	ctx, exited := context.WithCancelCause(ctx)
	go func() { exited(cmd.Wait()) }()
	if err := os.WriteFile(m.path("pid"), []byte(strconv.Itoa(cmd.Process.Pid)), 0o644); err != nil {
		return errors.Join(err, cmd.Process.Kill())
	}
	err = poll(ctx, 2*time.Minute, func(ctx context.Context) error { return m.Run(ctx, "journalctl --flush") })
	if err != nil {
		printed, _ := os.ReadFile(log.Name())
		return fmt.Errorf("boot %s: %w\n%s", m.Name, err, printed)
	}
	return nil
}

// render writes one tree of rootfs to the machine's files directory.
func (l *Lab) render(m Machine, tree string) error {
	var files syscall.Rlimit // raising the hard limit would need CAP_SYS_RESOURCE
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		return err
	}
	data := map[string]any{
		"Name": m.Name, "IP": m.IP, "Layout": l.Options.Layout.String(), "PodCIDR": m.PodCIDR, "Nodes": l.Nodes, "Gateway": l.Workstation.IP,
		"Kubernetes": l.release.Kubernetes, "ConfigAPI": l.release.configAPI, "EtcdTag": l.release.etcdTag(),
		"AllNodes": l.AllNodes(), "Compiled": l.release.isCompiled(), "NetworkImage": networkImage,
		"PauseImage": l.release.pause, "MaxOpenFiles": files.Max,
		"Production": l.Options.Production, "VirtualIP": VirtualIP, "Issuer": issuer, "KeepalivedImage": keepalivedImage,
	}
	root := "rootfs/" + tree
	return fs.WalkDir(rootfs, root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(m.path("files"), strings.TrimPrefix(name, root))
		if entry.IsDir() {
			return os.MkdirAll(target, 0o755)
		}
		t, err := template.ParseFS(rootfs, name)
		if err != nil {
			return err
		}
		var text bytes.Buffer
		if err := t.Option("missingkey=error").Execute(&text, data); err != nil {
			return err
		}
		return os.WriteFile(target, text.Bytes(), 0o644)
	})
}
