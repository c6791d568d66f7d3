package evidence

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"
)

// maxUnread bounds what is unpacked only to reach a checksum. A tar archive ends a few blocks before its checksum.
const maxUnread = 64 << 20

// An unpacking is the content of a compressed file. It keeps the error that ended it, which a parser may not pass on.
type unpacking struct {
	r   io.Reader
	err error
}

func (u *unpacking) Read(p []byte) (n int, err error) {
	if u.err == nil {
		n, u.err = u.r.Read(p)
	}
	return n, u.err
}

// notDamage are the errors of a decompressor that leave intact what it has returned.
var notDamage = []error{
	io.EOF, io.ErrUnexpectedEOF, xz.ErrBuf, // the end, or a truncation
	gzip.ErrHeader, zstd.ErrMagicMismatch, xz.ErrFormat, // other data after the end
	errTooMuch, zstd.ErrWindowSizeExceeded, zstd.ErrDecoderSizeExceeded, xz.ErrMemlimit, xz.ErrOptions, xz.ErrUnsupportedCheck,
}

// IsDamage reports whether an error from reading a compressed stream means that its content is wrong.
func IsDamage(err error) bool {
	isOfSource := errors.As(err, new(endedError)) || errors.As(err, new(*fs.PathError))
	return err != nil && !isOfSource && !slices.ContainsFunc(notDamage, func(other error) bool { return errors.Is(err, other) })
}

// verify reads a compressed file up to its checksum, after its content was read with the result err.
// It lists a damaged file in e.damaged.
func (e *Evidence) verify(in *input, err error) error {
	if err == nil || in.alone { // damage may be why nothing was recognised
		io.CopyN(io.Discard, in.unpacking, maxUnread) // it keeps the error
	}
	if !IsDamage(in.unpacking.err) || e.ended() != nil {
		return err
	}
	err = fmt.Errorf("it is damaged (%w): get another copy", in.unpacking.err)
	in.turn.wait()
	e.damaged[in.name] = err
	return err
}
