package capture

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
)

// Bodies from keepPlain on are packed while a recording is held: what was made to
// unpack to gigabytes stays as small as it came. maxBody is far above a page of a
// list and the metrics of a large cluster, and bounds what reading one takes.
const (
	keepPlain = 1 << 20
	maxBody   = 256 << 20
)

// A body is what was answered, as it is held in memory.
type body struct {
	b      []byte
	packed bool
}

// hold reads a body of a size that the archive tells.
func hold(r io.Reader, size int64) (body, error) {
	switch {
	case size > maxBody:
		return body{}, fmt.Errorf("a reply in it has %d bytes, over %d", size, int64(maxBody))
	case size < keepPlain:
		b := make([]byte, size)
		_, err := io.ReadFull(r, b)
		return body{b: b}, err
	}
	var b bytes.Buffer
	w, err := zstd.NewWriter(&b, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(keepPlain))
	if err != nil {
		return body{}, err
	}
	_, err = io.Copy(w, r)
	err = errors.Join(err, w.Close()) // which writes the rest
	return body{b.Bytes(), true}, err
}

func (b body) open() (io.ReadCloser, error) {
	if !b.packed {
		return io.NopCloser(bytes.NewReader(b.b)), nil
	}
	r, err := zstd.NewReader(bytes.NewReader(b.b), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	return r.IOReadCloser(), nil
}

// bytes is the whole body. One that we packed ourselves unpacks.
func (b body) bytes() []byte {
	if !b.packed {
		return b.b
	}
	r, err := b.open()
	if err != nil {
		return nil
	}
	defer r.Close()
	out, _ := io.ReadAll(r)
	return out
}
