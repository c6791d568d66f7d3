package tier

import (
	"slices"
	"testing"
)

func TestSelection(t *testing.T) {
	for _, tt := range []struct {
		list  string
		short bool
		want  []Tier
	}{
		{"", true, []Tier{Replay}},
		{"", false, []Tier{Replay, Etcd, Large}},
		{"slow", true, []Tier{Replay}},
		{"etcd", true, []Tier{Etcd}},
		{"etcd,large", false, []Tier{Etcd, Large}},
	} {
		got := slices.DeleteFunc([]Tier{Replay, Etcd, Large}, func(x Tier) bool { return !x.selected(tt.list, tt.short) })
		if !slices.Equal(got, tt.want) {
			t.Errorf("%q, short %v: got %v, want %v", tt.list, tt.short, got, tt.want)
		}
	}
}
