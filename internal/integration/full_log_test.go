package integration

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// An etcd that exits closes connections just as one that wants TLS does. Only the latter does so from the start.
func TestClosedConnectionsAfterAnHourDoNotBlameTLS(t *testing.T) {
	t.Parallel()
	closed := strings.Repeat(`W0102 03:04:05.000000       1 logging.go:55] grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379"}. `+
		`Err: connection error: desc = "error reading server preface: EOF"`+"\n", 9)
	for start, want := range map[string]bool{"03:04:05": true, "02:04:05": false} {
		file := filepath.Join(t.TempDir(), "kube-apiserver.log")
		log := strings.Repeat("I0102 "+start+".000000       1 handler.go:285] Adding GroupVersion apps v1\n", 1000) + closed
		if err := os.WriteFile(file, []byte(log), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, out, _ := invoke("doctor", "--full", file); strings.Contains(out, "explain etcd-log-client") != want {
			t.Errorf("in a log from %s: want TLS blamed: %t, got:\n%s", start, want, out)
		}
	}
}
