package certificates

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/checktest"
)

func TestCases(t *testing.T) {
	for _, c := range All {
		t.Run(string(c.ID), func(t *testing.T) { checktest.Run(t, ".", c) })
	}
}

func TestKubeletRemedies(t *testing.T) {
	for _, c := range []struct {
		file    string
		expired bool
		want    []string
	}{
		{"kubelet.crt", true, []string{"unless tlsCertFile"}},
		{"kubelet.conf", false, []string{"if kubelet-client-current.pem is valid", "in place of the embedded pair"}},
		{"kubelet-client-current.pem", true, []string{"kubeconfig user --config ", "in place of the embedded pair"}},
		{"kubelet-client-current.pem", false, []string{"approve its pending CSR"}},
	} {
		for _, want := range c.want {
			if got := kubeletRemedies(c.file, c.expired)[1].Title; !strings.Contains(got, want) {
				t.Errorf("%s: no %q in: %s", c.file, want, got)
			}
		}
	}
}
