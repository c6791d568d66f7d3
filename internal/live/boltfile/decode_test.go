package boltfile

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/dev/frametest"
)

func TestOnlyADamagedCompressedObjectIsUndecodable(t *testing.T) {
	intact := frametest.Compressed(`{"kind":"Widget"}`)
	s := newScan(keyspace.Options{})
	for name, value := range map[string]string{
		"intact": intact, "stored": frametest.Frame(0, "{}"), "newer": frametest.Frame(2, "x"),
		"cut": intact[:len(intact)-1], "garbage": frametest.Compressed("garbage"),
	} {
		s.addCurrent([]byte("/registry/pods/a/"+name), []byte(value), 1)
	}
	slices.Sort(s.UndecodableKeys)
	want := []string{"/registry/pods/a/cut", "/registry/pods/a/garbage"}
	if !slices.Equal(s.UndecodableKeys, want) || s.UnknownCompression != 1 {
		t.Errorf("got %q and %d unchecked, want %q and 1", s.UndecodableKeys, s.UnknownCompression, want)
	}
}
