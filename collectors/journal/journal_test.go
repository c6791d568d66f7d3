package journal

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

// stored are journals that systemd 252 wrote, with lines of several units: one
// with the offsets and hashes of before 2022, and one as it is since.
func stored(t testing.TB) map[string][]byte {
	files, err := filepath.Glob("testdata/*.journal.gz")
	if err != nil || len(files) != 2 {
		t.Fatal(files, err)
	}
	out := map[string][]byte{}
	for _, name := range files {
		f, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		z, err := gzip.NewReader(f)
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(z)
		if err != nil {
			t.Fatal(err)
		}
		out[filepath.Base(name)] = b
	}
	return out
}

const unit = "kubelet.service"

// counted tells how much was read.
type counted struct {
	io.ReaderAt
	n int
}

func (c *counted) ReadAt(b []byte, at int64) (int, error) {
	c.n += len(b)
	return c.ReaderAt.ReadAt(b, at)
}

func TestLast(t *testing.T) {
	for name, b := range stored(t) {
		r := &counted{ReaderAt: bytes.NewReader(b)}
		got, err := Last(r, int64(len(b)), 5, "_SYSTEMD_UNIT="+unit, "UNIT="+unit)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		want := []string{`I0102 03:00:52.000000    1234 kubelet.go:100] "syncing" n=112`, `I0102 03:00:56.000000    1234 kubelet.go:100] "syncing" n=116`,
			`E0102 03:06:41.000000    1234 run.go:74] "command failed" err="failed to load kubelet config file,`,
			"kubelet.service: Main process exited, code=exited, status=1/FAILURE", "kubelet.service: Failed with result 'exit-code'."}
		if len(got) != len(want) {
			t.Fatalf("%s: %d lines, want %d: %v", name, len(got), len(want), got)
		}
		for i, w := range want {
			if !strings.HasPrefix(got[i].Text, w) {
				t.Errorf("%s: line %d is %q, want %q", name, i, got[i].Text, w)
			}
		}
		if !strings.HasSuffix(got[2].Text, `no such file or directory"`) || len(got[2].Text) < 1000 {
			t.Errorf("%s: a long line, which is compressed, ends with %q", name, got[2].Text[max(0, len(got[2].Text)-40):])
		}
		if at := time.Date(2026, 1, 2, 3, 6, 43, 0, time.UTC); !got[4].At.Equal(at) {
			t.Errorf("%s: the last is of %s, want %s", name, got[4].At, at)
		}
		if r.n > 256<<10 {
			t.Errorf("%s: %d bytes were read for 5 lines", name, r.n)
		}
		if all, err := Last(bytes.NewReader(b), int64(len(b)), 1000, "_SYSTEMD_UNIT="+unit); err != nil || len(all) != 31 {
			t.Errorf("%s: %d lines in all (%v), want 31", name, len(all), err)
		}
		if none, err := Last(bytes.NewReader(b), int64(len(b)), 5, "_SYSTEMD_UNIT=none.service"); err != nil || len(none) != 0 {
			t.Errorf("%s: of a unit that is not there: %v, %v", name, none, err)
		}
	}
}

func TestWhatIsNoJournalIsAnError(t *testing.T) {
	whole := stored(t)["compact.journal.gz"]
	for name, b := range map[string][]byte{"empty": nil, "text": []byte(strings.Repeat("no journal\n", 100)), "cut": whole[:len(whole)/64]} {
		if got, err := Last(bytes.NewReader(b), int64(len(b)), 5, "_SYSTEMD_UNIT="+unit); err == nil {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestLZ4(t *testing.T) {
	// "abcd" as it is, 12 bytes from 4 back, then "!" as it is.
	b := []byte{0x48, 'a', 'b', 'c', 'd', 4, 0, 0x10, '!'}
	if got, err := unlz4(b, 17); err != nil || string(got) != "abcdabcdabcdabcd!" {
		t.Errorf("%q, %v", got, err)
	}
	for _, bad := range [][]byte{{0x48, 'a'}, {0x48, 'a', 'b', 'c', 'd', 9, 0}, {0xff, 0xff}, {0x48, 'a', 'b', 'c', 'd', 0, 0}} {
		if got, err := unlz4(bad, 17); err == nil {
			t.Errorf("%x: %q", bad, got)
		}
	}
}

// FuzzLast damages journals: whatever they hold, they are read in bounds.
func FuzzLast(f *testing.F) {
	fuzzseed.Add(f)
	files := stored(f)
	f.Add(uint32(0), []byte("LPKSHHRH"))
	f.Add(uint32(120), []byte{0xff, 0xff, 0xff, 0xff})
	f.Add(uint32(208), bytes.Repeat([]byte{1, 0, 0}, 40))
	f.Add(uint32(3<<20), bytes.Repeat([]byte{8}, 64))
	f.Fuzz(func(t *testing.T, at uint32, patch []byte) {
		for name, whole := range files {
			r := &counted{ReaderAt: patched{whole, int64(at) % int64(len(whole)), patch}}
			got, _ := Last(r, int64(len(whole)), 10, "_SYSTEMD_UNIT="+unit, "UNIT="+unit)
			if len(got) > 10 || r.n > 64<<20 {
				t.Errorf("%s: %d lines of %d bytes", name, len(got), r.n)
			}
		}
	})
}

// A patched file has some of its bytes replaced.
type patched struct {
	b     []byte
	at    int64
	patch []byte
}

func (p patched) ReadAt(b []byte, at int64) (int, error) {
	n, err := bytes.NewReader(p.b).ReadAt(b, at)
	for i := range n {
		if k := at + int64(i) - p.at; k >= 0 && k < int64(len(p.patch)) {
			b[i] = p.patch[k]
		}
	}
	return n, err
}
