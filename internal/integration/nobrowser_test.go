//go:build nobrowser

package integration

import "testing"

func screenshot(t *testing.T, _ string) []byte {
	t.Fatal("a screenshot cannot be taken with the build tag nobrowser; run make docs")
	return nil
}
