package etcdvalue

import (
	"errors"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/frametest"
)

func TestUnframe(t *testing.T) {
	const plain = `{"kind":"Widget"}`
	compressed, body := frametest.Compressed(plain), frametest.Deflated(len(plain), plain)
	largest := strings.Repeat("a", 1536*1024-64*1024)
	for name, tt := range map[string]struct {
		value, want string
		err         error
	}{
		"a wrong checksum":           {compressed[:len(compressed)-1] + "x", "", ErrDamaged},
		"a damaged algorithm":        {"\x00k8s\x07" + compressed[5:], "", ErrDamaged},
		"a cut header":               {compressed[:8], "", ErrDamaged},
		"zeros":                      {strings.Repeat("\x00", 20), "", ErrDamaged},
		"no body":                    {frametest.Frame(1, ""), "", ErrDamaged},
		"a cut stream":               {frametest.Frame(1, body[:len(body)-1]), "", ErrDamaged},
		"bytes after the stream":     {frametest.Frame(1, body+"x"), "", ErrDamaged},
		"a padded length":            {frametest.Frame(1, "\x91\x00"+body[1:]), "", ErrDamaged},
		"more than it declares":      {frametest.Frame(1, frametest.Deflated(3, plain)), "", ErrDamaged},
		"less than it declares":      {frametest.Frame(1, frametest.Deflated(99, plain)), "", ErrDamaged},
		"more than the limit":        {frametest.Compressed(largest + "a"), "", ErrDamaged},
		"an algorithm of the future": {frametest.Frame(2, "x"), "", ErrUnknownAlgorithm},
		"an encrypted value":         {"k8s:enc:aescbc:v1:key1:x", "", ErrEncrypted},
		"an empty value":             {"", "", nil},
		"no frame":                   {plain, plain, nil},
		"a stored frame":             {frametest.Frame(0, plain), plain, nil},
		"a compressed frame":         {compressed, plain, nil},
		"as much as the limit":       {frametest.Compressed(largest), largest, nil},
	} {
		if got, err := Unframe([]byte(tt.value)); string(got) != tt.want || !errors.Is(err, tt.err) {
			t.Errorf("%s: got %.20q, %v; want %.20q, %v", name, got, err, tt.want, tt.err)
		}
	}
}
