package etcdexec

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/util/exec"
)

func TestVerifyByRestore(t *testing.T) {
	for name, tt := range map[string]struct {
		restoreError string
		removes      bool
		want         string
	}{
		"sound":                  {"", true, "false <nil>"},
		"a changed value":        {"Error: expected sha256 [1], got [2]", true, "false /a.db does not match"},
		"a lost hash":            {"Error: snapshot missing hash but --skip-hash-check=false", true, "false /a.db does not match"},
		"the stream ends early":  {"", true, "true " + ErrCannotHash.Error()},
		"no room":                {"Error: write: no space left on device", true, "false " + ErrCannotHash.Error()},
		"the copy is still here": {"", false, "true <nil>"},
	} {
		dir, failed := "", exec.CodeExitError{Err: io.EOF, Code: 1}
		run := func(_ context.Context, argv []string, _ string) (string, string, error) {
			switch path := argv[len(argv)-1]; {
			case slices.Contains(argv, "restore"):
				if dir = strings.TrimPrefix(argv[3], "--data-dir="); tt.restoreError != "" {
					return "", tt.restoreError, failed
				}
				if name == "the stream ends early" {
					return "", "restoring snapshot", nil
				}
				return "", "restored snapshot", nil
			case slices.Contains(argv, "save"):
				if tt.removes && path+".part" == dir {
					dir = ""
				}
				return "", "Error: could not open", failed
			case dir == "":
				return "", "Error: stat " + path + ": no such file or directory", failed
			}
			return `{"totalSize":4096}`, "", nil
		}
		leftover, err := (&Conn{Run: run}).VerifyByRestore(t.Context(), "/a.db")
		if got := fmt.Sprint(leftover != "", " ", err); !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
