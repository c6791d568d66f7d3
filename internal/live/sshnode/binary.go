package sshnode

import (
	"bytes"
	"io"
	"os"
	"runtime"
	"sync"

	"github.com/klauspost/compress/gzip"
)

// A Binary is the program to copy to nodes that have no ktriage.
type Binary struct {
	platform string
	size     int64
	packed   func() ([]byte, error)
}

// Self describes the running program.
func Self() *Binary { return self() }

var self = sync.OnceValue(func() *Binary {
	path, _ := os.Executable() // a node that needs it reports the error
	return BinaryAt(path, runtime.GOOS+"/"+runtime.GOARCH)
})

// BinaryAt describes the program in a file, built for a platform such as "linux/amd64". It is compressed once, and
// only if a node needs it.
func BinaryAt(path, platform string) *Binary {
	b := &Binary{platform: platform}
	if st, err := os.Stat(path); err == nil {
		b.size = st.Size()
	}
	b.packed = sync.OnceValues(func() ([]byte, error) {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		var out bytes.Buffer
		gz, _ := gzip.NewWriterLevel(&out, gzip.BestSpeed) // the level is valid
		if _, err := io.Copy(gz, file); err != nil {
			return nil, err
		}
		err = gz.Close()
		return out.Bytes(), err
	})
	return b
}
