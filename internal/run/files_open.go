package run

import (
	"bufio"
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

var (
	//go:embed demo.tar.gz
	slowDisksDemo []byte
	//go:embed demo-full-etcd.tar.gz
	fullEtcdDemo []byte
)

// demos are recordings of sick clusters, by the name that stands for each wherever a capture can be named.
var demos = map[string][]byte{"demo": slowDisksDemo, "demo-full-etcd": fullEtcdDemo}

// IsDemo reports whether a name is that of a built-in capture.
func IsDemo(name string) bool { return demos[name] != nil }

// OpenSaved opens one report or capture: a file, "-" for standard input, or a demo unless a file has its name.
func (env *Env) OpenSaved(name string) (io.ReadCloser, error) {
	if name == "-" {
		return io.NopCloser(env.Stdin), nil
	}
	if IsDemo(name) && !isFile(name) {
		return io.NopCloser(bytes.NewReader(demos[name])), nil
	}
	return os.Open(name)
}

func isFile(name string) bool {
	st, err := os.Stat(name)
	return err == nil && !st.IsDir()
}

// A piece is what one --from names: a recording of ktriage, or loose evidence.
type piece struct {
	name  string
	rec   *capture.Capture // nil if it is loose
	files []evidence.File
	close func()

	dir     bool
	emptied bool // it is a directory of nothing but captures
}

// takeCaptures moves the captures out of a directory's files.
func (p *piece) takeCaptures() (out []*piece, err error) {
	if !p.dir {
		return nil, nil
	}
	var loose []evidence.File
	for _, f := range p.files {
		c, err := captureIn(filepath.Join(p.name, f.Name), f)
		switch {
		case err != nil:
			return nil, err
		case c != nil:
			out = append(out, c)
		default:
			loose = append(loose, f)
		}
	}
	p.files, p.emptied = loose, len(loose) == 0 && len(out) > 0
	return out, nil
}

// captureIn returns nil for a file that is no capture. One that cannot be opened is reported with the loose files.
func captureIn(name string, f evidence.File) (*piece, error) {
	if !strings.HasSuffix(name, ".tar.gz") && !strings.HasSuffix(name, ".tgz") {
		return nil, nil
	}
	r, err := f.Open()
	if err != nil {
		return nil, nil
	}
	defer r.Close()
	p, err := stream(name, f, r)
	if err != nil || p.rec == nil {
		return nil, err
	}
	return p, nil
}

// ended is when a recording ends.
func (p *piece) ended() time.Time {
	return p.rec.Meta.StartedAt.Add(seconds(p.rec.Meta.WindowSeconds))
}

// piece opens what one --from names.
func (env *Env) piece(ctx context.Context, name string) (*piece, error) {
	switch {
	case IsDemo(name):
		return recorded(name, bytes.NewReader(demos[name]))
	case name == "-":
		in := interruptible(ctx, env.Stdin)
		return stream(name, evidence.Stream("stdin", env.Now(), in), in)
	}
	st, err := os.Stat(name)
	switch {
	case err != nil && strings.Contains(name, "://"):
		return nil, usererr.Hint(usererr.Usagef("%s: it is an address, not a file", name),
			"fetch it first, or pipe it in: curl -L URL | "+env.Name+" doctor --from -")
	case errors.Is(err, fs.ErrNotExist):
		return nil, usererr.Usagef("%s: no such file or directory", name)
	case err != nil:
		return nil, err
	case st.IsDir():
		root, err := os.OpenRoot(name)
		if err != nil {
			return nil, err
		}
		files, err := evidence.Dir(root.FS())
		if err != nil {
			root.Close()
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		return &piece{name: name, files: files, dir: true, close: func() { root.Close() }}, nil
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	if !st.Mode().IsRegular() { // a pipe, as of <(kubectl …): it can be read once
		context.AfterFunc(ctx, func() { file.Close() })
		in := interruptible(ctx, file)
		return stream(name, evidence.Stream(filepath.Base(name), env.Now(), in), in)
	}
	defer file.Close()
	f := evidence.File{Name: filepath.Base(name), Modified: st.ModTime(), Open: func() (io.ReadCloser, error) { return os.Open(name) }}
	return stream(name, f, file)
}

// interruptible ends a reader with a context: who writes to a pipe, or was to
// type, may never end.
func interruptible(ctx context.Context, r io.Reader) io.Reader {
	out, in := io.Pipe()
	context.AfterFunc(ctx, func() { in.CloseWithError(context.Cause(ctx)) })
	go func() { // ends with the input, or the program
		_, err := io.Copy(in, r)
		in.CloseWithError(err)
	}()
	return out
}

// headBytes is what is looked at to tell a recording from another archive: more
// than a block of gzip.
const headBytes = 64 << 10

// stream tells by its content what one file is: a recording, or a piece of
// evidence, archives among them.
func stream(name string, f evidence.File, r io.Reader) (*piece, error) {
	in := bufio.NewReaderSize(r, headBytes)
	head, err := evidence.First(in)
	if err == nil && isRecording(head) {
		return recorded(name, in)
	}
	if f.Once { // what was looked at is still to be read
		f = evidence.Stream(f.Name, f.Modified, in)
	}
	return &piece{name: name, files: []evidence.File{f}, close: func() {}}, nil
}

// isRecording looks at the first block of an archive.
func isRecording(head []byte) bool {
	return bytes.HasPrefix(head, []byte("requests/")) || bytes.HasPrefix(head, []byte("ktriage.json\x00"))
}

func recorded(name string, r io.Reader) (*piece, error) {
	rec, err := capture.Open(r)
	if err != nil {
		return nil, usererr.Hint(fmt.Errorf("%s: %w", name, err),
			"nothing was checked; take a capture with: ktriage capture -o FILE.tar.gz")
	}
	return &piece{name: name, rec: rec, close: func() {}}, nil
}
