//go:build unix

package live

import "golang.org/x/sys/unix"

// room returns how many bytes are free in the file system of a folder, for us.
func room(dir string) (int64, error) {
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return 0, err
	}
	return int64(st.Bavail) * int64(st.Bsize), nil
}
