package testport

import (
	"net"
	"os"
	"os/exec"
	"runtime"
	"testing"
)

func TestAddr(t *testing.T) {
	seen := map[string]bool{}
	for range 50 {
		addr, err := Addr()
		if err != nil {
			t.Fatal(err)
		}
		if seen[addr] {
			t.Errorf("%s is given twice", addr)
		}
		seen[addr] = true
		l, err := net.Listen("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		if port := l.Addr().(*net.TCPAddr).Port; port < first || port >= last {
			t.Errorf("%d is one that outgoing connections are given", port)
		}
	}
}

// A stopped etcd member leaves its port free. If another test process took it, that test's member would answer there.
func TestAnotherProcessIsNotGivenAnIdleAddress(t *testing.T) {
	const variable = "TESTPORT_TAKEN"
	if taken := os.Getenv(variable); taken != "" {
		if reserve(taken) == nil {
			t.Fatalf("%s was reserved twice", taken)
		}
		return
	}
	addr, err := Addr()
	if err != nil {
		t.Fatal(err)
	}
	runtime.GC()
	other := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	other.Env = append(os.Environ(), variable+"="+addr)
	if out, err := other.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
