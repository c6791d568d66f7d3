package clusterid

import (
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

var (
	ownCA   = collectors.Cert{Subject: "CN=kubernetes", Serial: "1"}
	otherCA = collectors.Cert{Subject: "CN=kubernetes", Serial: "2"}
	proxyCA = collectors.Cert{Subject: "CN=proxy", Serial: "3"}
)

func TestIs(t *testing.T) {
	for name, c := range map[string]struct {
		made, selected Identity
		want           bool
	}{
		"the same cluster":                 {New("a", ownCA), New("a", ownCA), true},
		"its API server is down now":       {New("a", ownCA), New("", ownCA), true},
		"it is reached through a proxy":    {New("a", ownCA), New("a", proxyCA), true},
		"a proxy, and an older capture":    {New("", ownCA), New("a", proxyCA, ownCA), true},
		"its certificate is a public CA's": {New("a"), New("a", ownCA), true},
		"another cluster":                  {New("a", ownCA), New("b", otherCA), false},
		"another cluster that is down":     {New("a", ownCA), New("", otherCA), false},
		"another one behind that proxy":    {New("a", proxyCA), New("b", proxyCA), false},
		"two public CAs, one is down":      {New("a"), New(""), false},
	} {
		made, err := Parse(c.made.ID())
		if err != nil || made.Is(c.selected) != c.want {
			t.Errorf("%s: %s (%v) is %s: want %t", name, made, err, c.selected, c.want)
		}
	}
}

func TestParse(t *testing.T) {
	whole := New("a", proxyCA, ownCA)
	if got, err := Parse(whole.String()); err != nil || !got.HasUID() || !got.Is(New("", ownCA)) || got.ID() != whole.ID() {
		t.Errorf("got %s, %v, want %s", got, err, whole)
	}
	for _, bad := range []string{"", "prod", "000000", "12345", "0123456789AB", "0123ab,"} {
		if got, err := Parse(bad); err == nil {
			t.Errorf("%q is read as %s", bad, got)
		}
	}
}
