package distro

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheCopyOfASurvivorReplacesNothingAndLeavesNoPart(t *testing.T) {
	dir := t.TempDir()
	database, copied := filepath.Join(dir, "member/snap/db"), filepath.Join(dir, "etcd-current/db")
	script := strings.NewReplacer("{etcd-data}", dir, "/root", dir, "{ktriage etcd restore-runbook", "cat", " --members {1}}", "").
		Replace((&Profile{Hosting: StaticPods}).recoveryWords(Situation{})["restore-survivor-file"])
	paste := func() (string, error) {
		out, err := exec.Command("sh", "-c", script).Output()
		return string(out), err
	}
	store := func(data string) {
		if err := os.WriteFile(database, []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.MkdirAll(filepath.Dir(database), 0o700); err != nil {
		t.Fatal(err)
	}

	if _, err := paste(); err == nil {
		t.Fatal("the command succeeds without a database")
	}
	store("first")
	if out, err := paste(); err != nil || out != "first" {
		t.Fatalf("after a failed copy, the runbook got %q: %v", out, err)
	}
	store("second")
	if _, err := paste(); err == nil {
		t.Error("the command succeeds although a copy exists")
	}
	if data, _ := os.ReadFile(copied); string(data) != "first" {
		t.Errorf("the first copy is now %q", data)
	}
}
