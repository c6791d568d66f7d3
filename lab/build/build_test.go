package build

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestInterruptedBuildIsRepeated(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "go.mod"), "module example\n")
	writeFile(t, filepath.Join(dir, "main.go"), "package main\n\nfunc main() {}\n")
	program := target{out: filepath.Join(dir, "cache", "example"), pkg: ".", module: ".", ldflags: strip}
	if err := program.build(t.Context(), dir, t.Output()); err != nil {
		t.Fatal(err)
	}

	// This much of a program includes its build ID.
	const copiedBytes = 64 << 10
	partial := program.out + ".partial"
	if err := os.Rename(program.out, partial); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(partial, copiedBytes); err != nil {
		t.Fatal(err)
	}

	if err := program.build(t.Context(), dir, t.Output()); err != nil {
		t.Fatal(err)
	}
	if err := exec.CommandContext(t.Context(), program.out).Run(); err != nil {
		t.Errorf("the program does not run: %v", err)
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
