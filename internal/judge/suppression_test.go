package judge

import "testing"

func TestGlob(t *testing.T) {
	for _, tc := range []struct {
		pattern, s string
		want       bool
	}{
		{"etcd-*", "etcd-db", true}, {"etcd-*", "apf", false}, {"*", "", true}, {"a*b*c", "a--b--c", true}, {"a*b*c", "a--c", false},
		{"pods/*/web-*", "pods/shop/web-1", true}, {"ab*ba", "aba", false}, {"", "x", false},
		{"pods/*", "pods/shop/web-1", true}, {"etcd/[::1]:*", "etcd/[::1]:2379", true}, {"a?c", "abc", false}, {`a\*`, `a\b`, true},
	} {
		if got := Glob(tc.pattern, tc.s); got != tc.want {
			t.Errorf("%s %s: got %v", tc.pattern, tc.s, got)
		}
	}
}
