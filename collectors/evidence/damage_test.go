package evidence

import (
	"bytes"
	"encoding/base64"
	"slices"
	"strings"
	"testing"
	"time"
)

// flipped changes one bit of a byte, which is counted from the end.
func flipped(b []byte, fromEnd int) []byte {
	b = bytes.Clone(b)
	b[len(b)-fromEnd] ^= 1
	return b
}

func TestADamagedFileIsNamedAndLeftOut(t *testing.T) {
	decoded := func(s string) []byte {
		b, err := base64.StdEncoding.DecodeString(s)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	log := strings.Repeat("E0815 10:00:28.523612       1 run.go:74] etcdserver: mvcc: database space exceeded\n", 900)
	bundle, zipped := tarOf(t, entry{name: "log", text: log}), zipOf(t, entry{name: "log", text: log})
	const checksumInDirectory = 16
	for name, test := range map[string]struct {
		intact   []byte
		checksum int // from the end
	}{
		"log.gz":      {gzOf(t, []byte(log)), 8},
		"log.zst":     {zstOf(t, []byte(log)), 1},
		"a.tar.gz":    {gzOf(t, bundle), 8},
		"a.tar.zst":   {zstOf(t, bundle), 1},
		"a.zip":       {zipped, len(zipped) - bytes.LastIndex(zipped, []byte("PK\x01\x02")) - checksumInDirectory},
		"metrics.xz":  {decoded("/Td6WFoAAAFpIt42AgAhARYAAAB0L+WjAQAYZXRjZF9zZXJ2ZXJfaGFzX2xlYWRlciAxCgAAAAAk1zqSAAEtGQRHx2SQQpkNAQAAAAABWVo="), 21},
		"metrics.bz2": {decoded("QlpoOTFBWSZTWUzhYJUAAAfbgAAQQAAgAAAArkQdACAAIptQMxIQAAAdQpotJ9uXeDnwC+LuSKcKEgmcLBKg"), 2},
	} {
		file, other := Bytes(name, time.Time{}, test.intact), Bytes("other", time.Time{}, []byte(etcdBody))
		if e, err := New(t.Context(), []File{file}, Options{}); err != nil || e.Incomplete {
			t.Errorf("%s, intact: got %v", name, err)
		}
		damaged := flipped(test.intact, test.checksum)
		file = Bytes(name, time.Time{}, damaged)
		for _, alone := range []File{file, Stream(name, time.Time{}, bytes.NewReader(damaged))} {
			if _, err := New(t.Context(), []File{alone}, Options{}); err == nil || !strings.Contains(err.Error(), "it is damaged") {
				t.Errorf("%s: got %v, want it called damaged", name, err)
			}
		}
		e, err := New(t.Context(), []File{file, other}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		isNamed := len(e.Left) > 0 && strings.HasPrefix(e.Left[0].Name, name) && strings.HasPrefix(e.Left[0].Why, "it is damaged")
		if !isNamed || !e.Incomplete || !slices.Equal(e.Read, []string{"other"}) || len(e.bodies) != 1 || len(e.logs) > 0 {
			t.Errorf("%s beside another file: read %q, left %q, incomplete %t", name, e.Read, e.Left, e.Incomplete)
		}
	}
}

func TestPaddingAfterAnArchiveIsNoDamage(t *testing.T) {
	padded := append(gzOf(t, tarOf(t, entry{name: "m", text: etcdBody})), make([]byte, 512)...)
	if e, err := New(t.Context(), []File{Bytes("a.tgz", time.Time{}, padded)}, Options{}); err != nil || e.Incomplete {
		t.Errorf("got %v, want a complete reading", err)
	}
}
