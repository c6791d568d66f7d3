package interpret

import (
	"fmt"
	"testing"
)

func TestOutcome(t *testing.T) {
	const get, put = `error retrieving resource lock a/b: Get "https://10.0.0.1:6443/x": `, `Failed to update lock: Put "https://10.0.0.1:6443/x": `
	for message, want := range map[string]string{
		get + "context deadline exceeded":                                      "[timed-out on-read]",
		put + "context deadline exceeded":                                      "[timed-out]",
		put + "dial tcp 10.0.0.1:6443: connect: connection refused":            "[refused]",
		put + "dial tcp 10.0.0.1:6443: i/o timeout":                            "[dial-timeout]",
		put + "x509: certificate signed by unknown authority":                  "[bad-certificate]",
		"failed to list *v1.Widget: widgets.example.com is forbidden: no tier": "[denied on-read]",
	} {
		r, ok := Message("", message)
		if !ok {
			t.Fatalf("%s: no match", message)
		}
		if got := fmt.Sprint(r.Outcome(message)); got != want {
			t.Errorf("%s: got %s, want %s", message, got, want)
		}
	}
	for id := range outcomes {
		if Lookup(id) == nil {
			t.Errorf("there is no entry %s", id)
		}
	}
}
