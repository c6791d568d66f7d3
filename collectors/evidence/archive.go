package evidence

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// A packing is how a file is packed, which is told by how it begins.
type packing int

const (
	plainFile packing = iota
	gzipped
	zstandard
	bzipped
	xzipped
	utf16Text // as PowerShell writes what it is to put into a file
	tarFile
	zipFile
)

// unsupportedFormat names a format that would need another library, and the command that unpacks it.
func unsupportedFormat(head []byte) error {
	for _, f := range [...]struct{ magic, name, command string }{
		{"7z\xbc\xaf\x27\x1c", "7z", "7z x"}, {"Rar!\x1a\x07", "rar", "unrar x"},
		{"\x04\x22\x4d\x18", "lz4", "lz4 -d"}, {"\x5d\x00\x00", "lzma", "xz -d"},
	} {
		if bytes.HasPrefix(head, []byte(f.magic)) {
			return fmt.Errorf("%s is not supported: unpack it first with %s", f.name, f.command)
		}
	}
	return nil
}

func packed(head []byte) packing {
	for _, m := range [...]struct {
		magic string
		what  packing
	}{
		{"\x1f\x8b", gzipped}, {"\x28\xb5\x2f\xfd", zstandard}, {"BZh", bzipped}, {"\xff\xfe", utf16Text}, {"\xfe\xff", utf16Text},
		{"PK\x03\x04", zipFile}, {"PK\x05\x06", zipFile}, {"\xfd7zXZ\x00", xzipped},
		{"\x50\x2a\x4d\x18", zstandard}, // a skippable frame, with which pzstd starts
	} {
		if bytes.HasPrefix(head, []byte(m.magic)) {
			return m.what
		}
	}
	// The name of a tar's format stands at this place of its first block.
	if len(head) >= 262 && string(head[257:262]) == "ustar" {
		return tarFile
	}
	return plainFile
}

// maxWindow bounds what a stream may ask to be kept: what zstd --long and xz -9
// make is within it.
const maxWindow = 128 << 20

// unpack undoes what a stream is packed with.
func unpack(p packing, r io.Reader) (io.Reader, func(), error) {
	nothing := func() {}
	switch p {
	case gzipped:
		gz, err := gzip.NewReader(r)
		return gz, nothing, err
	case zstandard:
		z, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
		if err != nil {
			return nil, nothing, err
		}
		return z, z.Close, nil
	case bzipped:
		return bzip2.NewReader(r), nothing, nil
	case xzipped:
		x, err := xz.NewReader(r, maxWindow)
		return x, nothing, err
	case utf16Text:
		return transform.NewReader(r, unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder()), nothing, nil
	}
	return r, nothing, nil
}

// Decompress returns the content of a compressed stream, and a function that releases the reader.
// The reader is nil if the stream is not compressed, and nothing has been read then.
func Decompress(in *bufio.Reader) (io.Reader, func(), error) {
	head, _ := in.Peek(8) // less of a short stream; a read error comes again
	switch p := packed(head); p {
	case gzipped, zstandard, bzipped, xzipped:
		return unpack(p, in)
	}
	return nil, func() {}, nil
}

// First returns the beginning of what a stream holds, unpacked, and leaves the
// stream as it is.
func First(in *bufio.Reader) ([]byte, error) {
	head, err := in.Peek(in.Size())
	if err != nil && len(head) == 0 && !errors.Is(err, io.EOF) {
		return nil, err
	}
	p := packed(head)
	if p != gzipped && p != zstandard {
		return head, nil
	}
	r, done, err := unpack(p, bytes.NewReader(head))
	if err != nil {
		return nil, fmt.Errorf("unpack: %w", err)
	}
	defer done()
	b := make([]byte, 512)
	n, err := io.ReadFull(r, b)
	if n == 0 && err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("unpack: %w", err)
	}
	return b[:n], nil
}

// maxDepth bounds archives in archives: a ticket's zip with a bundle in it, with
// rotated logs in that.
const maxDepth = 4

// take looks into one input and puts what it holds into the index. The error
// says why nothing, or not all, of it is there.
func (e *Evidence) take(in *input) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("a bug in ktriage: %v", r)
		}
	}()
	if err := e.excluded[in.name]; err != nil {
		return err
	}
	if err = e.takeContent(in); in.unpacking != nil {
		return e.verify(in, err)
	}
	return err
}

func (e *Evidence) takeContent(in *input) error {
	head, err := in.head()
	if err != nil {
		return err
	}
	p := packed(head)
	if p != plainFile && in.depth == maxDepth {
		return fmt.Errorf("archives are nested more than %d deep", maxDepth)
	}
	switch p {
	case gzipped, zstandard, bzipped, xzipped, utf16Text:
		return e.takePacked(in, p)
	case tarFile:
		in.turn.wait()
		return e.takeTar(in)
	case zipFile:
		in.turn.wait()
		return e.takeZip(in)
	}
	if err := unsupportedFormat(head); err != nil {
		return err
	}
	switch etcdfile.RoleOf(in.name, head) {
	case etcdfile.Auxiliary:
		in.turn.wait()
		e.auxiliary = append(e.auxiliary, in.name)
		return nil
	case etcdfile.Database:
		in.turn.wait()
		err = e.database(in)
	default:
		err = e.readText(in, head)
	}
	if err != nil {
		return err
	}
	e.Read = append(e.Read, in.name) // it has waited for its turn
	if in.modified.After(e.newest) {
		e.newest = in.modified
	}
	return nil
}

func (e *Evidence) takePacked(in *input, p packing) error {
	r, done, err := unpack(p, in.in)
	if err != nil {
		return fmt.Errorf("unpack: %w", err)
	}
	defer done()
	if in.turn != nil && p != gzipped && p != utf16Text {
		in.turn.unpacking = true
	}
	inner := *in
	inner.depth++
	inner.unpacking = &unpacking{r: e.meter(r)}
	inner.in = bufio.NewReaderSize(inner.unpacking, headSize)
	if in.again != nil {
		inner.again = func() (io.ReadCloser, error) {
			c, err := in.again()
			if err != nil {
				return nil, err
			}
			r, done, err := unpack(p, c)
			if err != nil {
				c.Close()
				return nil, err
			}
			return closer{r, func() { done(); c.Close() }}, nil
		}
	}
	if err = e.take(&inner); errors.Is(err, zstd.ErrWindowSizeExceeded) || errors.Is(err, zstd.ErrDecoderSizeExceeded) {
		return fmt.Errorf("its zstd window is over %d MiB: unpack it first with zstd -d --long=31", maxWindow>>20)
	}
	return err
}

// within names what is in an archive. Names only serve to tell files apart:
// nothing of an archive is written anywhere.
func (in *input) within(name string) string {
	name = path.Clean("/" + strings.ReplaceAll(clip(name), `\`, "/"))[1:]
	if in.alone {
		return name
	}
	return in.name + "/" + name
}

var errRecording = errors.New("it is a ktriage capture: pass it to --from on its own")

// takeTar reads the files of an archive as they come by.
func (e *Evidence) takeTar(in *input) error {
	before := len(e.Read)
	switch err := e.takeTarMembers(in); {
	case errors.Is(err, errRecording):
		return err
	case err != nil:
		return e.broken(in, before, err)
	}
	return e.some(before)
}

func (e *Evidence) takeTarMembers(in *input) error {
	t, seq := tar.NewReader(in.in), newSequence()
	defer seq.wait()
	for n := 0; ; n++ {
		h, err := t.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case h.Typeflag != tar.TypeReg:
			continue
		case n == 0 && strings.HasPrefix(h.Name, "requests/"):
			return errRecording
		}
		if err := e.count(); err != nil {
			return err
		}
		x := &input{name: in.within(h.Name), modified: h.ModTime, depth: in.depth + 1, rank: in.rank}
		if h.Size > maxBuffered {
			x.in, x.turn = bufio.NewReaderSize(t, headSize), seq.next()
			e.takeInTurn(x, io.NopCloser(t))
			continue
		}
		copied := buffered(t, h.Size)
		x.in = bufio.NewReaderSize(copied, headSize)
		e.takeMember(seq, x, io.NopCloser(copied), int(h.Size))
	}
}

// buffered copies size bytes out of a stream. If that breaks off, so does the copy.
func buffered(r io.Reader, size int64) io.Reader {
	b := make([]byte, size)
	n, err := io.ReadFull(r, b)
	return io.MultiReader(bytes.NewReader(b[:n]), errorReader{cmp.Or(err, io.EOF)}) // which lets go of b at its end
}

type errorReader struct{ err error }

func (r errorReader) Read([]byte) (int, error) { return 0, r.err }

// takeMember reads a file of an archive beside the later ones, unless it may have files of its own: those are counted in order.
// held is how much of it is in memory.
func (e *Evidence) takeMember(seq *sequence, in *input, file io.Closer, held int) {
	head, _ := in.head() // take reports an error
	in.turn = seq.next()
	if in.turn.held = held; packed(head) == plainFile {
		go e.takeInTurn(in, file)
	} else {
		e.takeInTurn(in, file)
	}
}

// Compression methods of zip (APPNOTE.TXT, 4.4.5).
const zipBzip2 = 12

var zipMethods = map[uint16]string{9: "Deflate64", 14: "LZMA", 93: "zstd", 95: "xz", 98: "PPMd"}

// takeZip reads the files of an archive, which is held in memory packed.
func (e *Evidence) takeZip(in *input) error {
	again, err := e.reopened(in)
	if err != nil {
		return err
	}
	at, size, done, err := seekable(again)
	if err != nil {
		return err
	}
	keep := false
	defer func() {
		if !keep {
			done()
		}
	}()
	z, err := zip.NewReader(at, size)
	if errors.Is(err, zip.ErrFormat) {
		return e.takeCutZip(in, io.NewSectionReader(at, 0, size))
	}
	if err != nil {
		return fmt.Errorf("read archive: %w", err)
	}
	z.RegisterDecompressor(zipBzip2, func(r io.Reader) io.ReadCloser { return io.NopCloser(bzip2.NewReader(r)) })
	before := len(e.Read)
	if err := e.takeZipMembers(in, z); err != nil {
		return e.broken(in, before, err)
	}
	keep = true // bodies are read out of it later
	return e.some(before)
}

func (e *Evidence) takeZipMembers(in *input, z *zip.Reader) error {
	seq := newSequence()
	defer seq.wait()
	for _, f := range z.File {
		if !f.Mode().IsRegular() {
			continue
		}
		if err := errors.Join(e.ended(), e.count()); err != nil {
			return err
		}
		x := &input{name: in.within(f.Name), again: f.Open, depth: in.depth + 1, rank: in.rank}
		r, err := openZipped(f)
		if err != nil {
			e.endTurn(seq.next(), x.name, err)
			continue
		}
		x.unpacking = &unpacking{r: e.meter(r)}
		if x.in = bufio.NewReaderSize(x.unpacking, headSize); exactTime(f.Extra) {
			x.modified = f.Modified
		}
		e.takeMember(seq, x, r, 0)
	}
	return nil
}

func openZipped(f *zip.File) (io.ReadCloser, error) {
	if f.Flags&zipEncrypted != 0 {
		return nil, errors.New("it is encrypted: unpack it with its password first")
	}
	r, err := f.Open()
	if errors.Is(err, zip.ErrAlgorithm) {
		return nil, fmt.Errorf("zip compression %s is not supported: unpack it first with 7z x", cmp.Or(zipMethods[f.Method], fmt.Sprint("method ", f.Method)))
	}
	return r, err
}

// exactTime reports whether a zip's entry tells its time to the second and in
// UTC: without such a field it is told to two seconds, in a zone unknown.
func exactTime(extra []byte) bool {
	for len(extra) >= 4 {
		id, size := binary.LittleEndian.Uint16(extra), int(binary.LittleEndian.Uint16(extra[2:]))
		if id == 0x5455 || id == 0x000a || id == 0x000d {
			return true
		}
		if extra = extra[4:]; size > len(extra) {
			return false
		}
		extra = extra[size:]
	}
	return false
}

// seekable opens what a zip is read from: a file as it is, or else in memory.
func seekable(open func() (io.ReadCloser, error)) (io.ReaderAt, int64, func(), error) {
	c, err := open()
	if err != nil {
		return nil, 0, nil, err
	}
	done := func() { c.Close() }
	if f, ok := c.(interface {
		io.ReaderAt
		io.Seeker
	}); ok {
		if size, err := f.Seek(0, io.SeekEnd); err == nil {
			return f, size, done, nil
		}
	}
	defer done()
	b, err := io.ReadAll(io.LimitReader(c, maxStored+1))
	if err == nil && len(b) > maxStored {
		err = fmt.Errorf("it is over %d bytes", int64(maxStored))
	}
	return bytes.NewReader(b), int64(len(b)), func() {}, err
}

// count takes note of one more file.
func (e *Evidence) count() error {
	if e.files++; e.files > maxFiles {
		return fmt.Errorf("it holds more than %d files", maxFiles)
	}
	return nil
}

// broken says that an archive ends before its end: what came before counts.
func (e *Evidence) broken(in *input, before int, err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = errors.New("it is truncated")
	}
	if len(e.Read) == before {
		return fmt.Errorf("read archive: %w", err)
	}
	e.Incomplete = true
	e.partly(in.name, err.Error())
	return nil
}

// some is an error if an archive had nothing in it that is read.
func (e *Evidence) some(before int) error {
	if len(e.Read) == before {
		return errors.New("it contains no file in a supported format")
	}
	return nil
}
