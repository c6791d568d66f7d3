package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func TestADraftReplacesTheFileOrLeavesNoTrace(t *testing.T) {
	for _, tt := range []struct {
		name, want string
		finish     func(d *Draft, path string) error
		fails      bool
	}{
		{name: "saved", want: "new", finish: func(d *Draft, path string) error { return d.Save(path, []byte("new"), nil) }},
		{name: "discarded", want: "old", finish: func(d *Draft, _ string) error {
			_, err := d.WriteString("half")
			d.Discard()
			return err
		}},
		{name: "owner not kept", want: "old", fails: true, finish: func(d *Draft, path string) error {
			return d.Save(path, []byte("new"), func(*os.File) error { return errors.New("not permitted") })
		}},
		{name: "not renamed", want: "old", fails: true, finish: func(d *Draft, path string) error {
			return d.Commit(filepath.Join(path, "below-a-file"))
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "state")
			if err := WriteFile(path, []byte("old")); err != nil {
				t.Fatal(err)
			}
			d, err := New(dir)
			if err != nil {
				t.Fatal(err)
			}
			if err := tt.finish(d, path); (err != nil) != tt.fails {
				t.Errorf("got the error %v", err)
			}
			if got, _ := os.ReadFile(path); string(got) != tt.want {
				t.Errorf("the file holds %q, want %q", got, tt.want)
			}
			entries, _ := os.ReadDir(dir)
			if len(entries) != 1 {
				t.Fatalf("the directory holds %v, want only the file", entries)
			}
			if info, _ := entries[0].Info(); runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
				t.Errorf("the mode is %v, want 0600", info.Mode())
			}
		})
	}
}
