package fileedit

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const selinux = "security.selinux"

func attributesOf(file string) (attributes, error) {
	var st unix.Stat_t
	if err := unix.Stat(file, &st); err != nil {
		return attributes{}, &fs.PathError{Op: "stat", Path: file, Err: err}
	}
	return attributes{Mode: fs.FileMode(st.Mode).Perm(), UID: int(st.Uid), GID: int(st.Gid), Label: label(file)}, nil
}

func label(file string) []byte {
	b := make([]byte, 4096)
	n, err := unix.Getxattr(file, selinux, b)
	if err != nil {
		return nil
	}
	return b[:n]
}

func (a attributes) apply(f *os.File) error {
	err := errors.Join(f.Chown(a.UID, a.GID), f.Chmod(a.Mode))
	if a.Label != nil && !bytes.Equal(a.Label, label(f.Name())) {
		labelErr := unix.Fsetxattr(int(f.Fd()), selinux, a.Label, 0)
		err = errors.Join(err, os.NewSyscallError("set the SELinux label", labelErr))
	}
	return err
}

// changeTime returns the ctime of a file. Unlike the mtime, it is not kept by mv or cp -p.
func changeTime(info fs.FileInfo) time.Time {
	return time.Unix(info.Sys().(*syscall.Stat_t).Ctim.Unix())
}
