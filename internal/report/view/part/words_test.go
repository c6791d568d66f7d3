package part

import (
	"slices"
	"testing"
)

func TestSplitKeepsParenthesesAndQuotations(t *testing.T) {
	got := Split(`a (b; c); "d; e"; f`, "; ")
	if want := []string{"a (b; c)", `"d; e"`, "f"}; !slices.Equal(got, want) {
		t.Errorf("Split = %q, want %q", got, want)
	}
}

func TestReason(t *testing.T) {
	for detail, want := range map[string]string{
		"it is silent: /maintenance/status of etcd 10.0.0.1:2379: connection refused: nothing listens there": "it is silent: connection refused (nothing listens there)",
		"/api/v1/pods at 10.0.0.1:6443: timed out":                                                           "timed out",
		"the capture does not contain etcd://10.0.0.1:2379/maintenance/status":                               "the capture does not contain this data",
	} {
		if got := Reason(detail); got != want {
			t.Errorf("Reason(%q) = %q, want %q", detail, got, want)
		}
	}
}
