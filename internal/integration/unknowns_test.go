package integration

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLongUnknownsAreWholeOnlyWithVerbose(t *testing.T) {
	t.Parallel()
	for flag, want := range map[string]bool{"--verbose=false": false, "--verbose": true} {
		_, out, _ := invoke("doctor", flag, "testdata/recordings/kubeadm/kubelet-stopped-workstation.tar.gz")
		if got := strings.Contains(out, "kops"); got != want {
			t.Errorf("%s: lists every place searched for certificates: got %t, want %t", flag, got, want)
		}
	}
}

func TestHintsDoNotWriteIntoMissingDirectories(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "error.txt")
	if err := os.WriteFile(file, []byte("Unable to connect to the server: x509: certificate has expired\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, out, errs := invoke("certs", "--from", file); !strings.Contains(out, "/openid/v1/jwks") || strings.Contains(out, "jwks.txt") {
		t.Errorf("want the missing response named, and no redirection into openid/v1:\n%s%s", out, errs)
	}
}
