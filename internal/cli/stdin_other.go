//go:build !linux

package cli

import "os"

// hasData reports whether a pipe has unread bytes, which macOS and the BSDs give as its size.
func hasData(pipe *os.File) bool {
	st, err := pipe.Stat()
	return err == nil && st.Size() > 0
}
