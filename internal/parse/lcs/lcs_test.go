package lcs

import (
	"slices"
	"strings"
	"testing"
)

func TestMatches(t *testing.T) {
	for _, tt := range []struct {
		first, second string
		want          []Match
	}{
		{"", "a", nil},
		{"a b", "c d", nil},
		{"a b c", "a c", []Match{{0, 0}, {2, 1}}},
		{"a b c", "c a b", []Match{{0, 1}, {1, 2}}},
		{"a b", "b a", []Match{{1, 0}}},
	} {
		if got := Matches(strings.Fields(tt.first), strings.Fields(tt.second)); !slices.Equal(got, tt.want) {
			t.Errorf("%q and %q: got %v, want %v", tt.first, tt.second, got, tt.want)
		}
	}
}
