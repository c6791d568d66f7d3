package live

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"
	kubeexec "k8s.io/client-go/util/exec"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/live/etcdexec"
	"github.com/ktriage/ktriage/remediate"
)

// etcdContainer saves content as a snapshot below root. Like etcdutl, it does not look at the hash.
func etcdContainer(root string, content []byte, shell bool) etcdexec.Runner {
	return func(ctx context.Context, argv []string, _ string) (string, string, error) {
		path := argv[len(argv)-1]
		_, missing := os.Stat(root + path)
		switch {
		case argv[0] == "sh" && shell:
			out, err := exec.CommandContext(ctx, "sh", append(argv[1:len(argv)-1], root+path)...).Output()
			return string(out), "", err
		case argv[0] == "dd" && shell:
			file := strings.TrimPrefix(argv[1], "if=")
			if file != "/dev/zero" {
				file = root + file
			}
			out, err := exec.CommandContext(ctx, "dd", append([]string{"if=" + file}, argv[2:]...)...).Output()
			return string(out), "", err
		case argv[0] == "sh", argv[0] == "dd":
			return "", "", errors.New(`exec: "` + argv[0] + `": executable file not found in $PATH`)
		case slices.Contains(argv, "--command-timeout=1ns"):
			return "", "Error: context deadline exceeded", kubeexec.CodeExitError{Err: errors.Join(context.DeadlineExceeded, os.RemoveAll(root+path+".part")), Code: 5}
		case slices.Contains(argv, "endpoint"):
			return `[{"Status":{"header":{"cluster_id":7,"member_id":2}}}]`, "", nil
		case slices.Contains(argv, "save"):
			return "Snapshot saved at " + path, "", os.WriteFile(root+path, content, 0o600)
		case missing != nil:
			return "", "Error: stat " + path + ": no such file or directory", kubeexec.CodeExitError{Err: missing, Code: 1}
		}
		return `{"revision":7,"totalKey":3,"totalSize":4096}`, "", nil
	}
}

func TestExecSnapshotIsVerifiedOnlyByItsHash(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the container's tools are those of Linux")
	}
	const here, elsewhere = "127.0.0.1:2379", "192.0.2.1:2379" // neither is dialed
	sound, flipped := soundSnapshot(), soundSnapshot()
	flipped[100] ^= 1
	for name, tt := range map[string]struct {
		member  string
		shell   bool
		content []byte
		want    string
	}{
		"on this node":                       {here, false, sound, "yes"},
		"on this node, a flipped bit":        {here, false, flipped, "does not match the member's hash"},
		"with a shell":                       {elsewhere, true, sound, "yes"},
		"with a shell, a flipped bit":        {elsewhere, true, flipped, "does not match the member's hash"},
		"a local file is not another node's": {elsewhere, false, sound, "no: its pages and keys are readable"},
	} {
		root := t.TempDir()
		a := New(Config{
			State:    remediate.State{ClusterID: "7", Members: []remediate.MemberState{{Name: "cp-2", ID: "2", Client: tt.member}}},
			HostRoot: root,
			Exec: func(context.Context, string) (grpc.ClientConnInterface, error) {
				return &etcdexec.Conn{Run: etcdContainer(root, tt.content, tt.shell)}, nil
			},
		})
		for range 2 { // a resumed step finds the file
			out, err := a.Do(t.Context(), remediate.Action{
				Kind: remediate.Snapshot, Target: collectors.Target{Name: "cp-2"}, Args: map[string]string{remediate.ArgNodeFile: "/a b.db"},
			})
			got, wantHash := out[remediate.OutVerified], ""
			if err != nil {
				got = err.Error()
			}
			if tt.want == "yes" {
				wantHash = fmt.Sprintf("%x", sha256.Sum256(sound))
			}
			if !strings.Contains(got, tt.want) || out[remediate.OutFileSHA256] != wantHash {
				t.Errorf("%s: got %v, %v, want %q", name, out, err, tt.want)
			}
		}
		if _, err := os.Stat(filepath.Join(root, "a b.db")); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestExecLeavesNoSnapshotOnTheNode(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the container's tools are those of Linux")
	}
	const here, elsewhere = "127.0.0.1:2379", "192.0.2.1:2379" // neither is dialed
	sound, flipped := soundSnapshot(), soundSnapshot()
	flipped[100] ^= 1
	for name, tt := range map[string]struct {
		member, mustCopy string
		shell            bool
		content          []byte
		keep, removal    string
		wantErr          string
		isCopied, stays  bool
	}{
		"on this node":                     {member: here, content: sound, isCopied: true},
		"with a shell":                     {member: elsewhere, shell: true, content: sound, isCopied: true},
		"with a shell, a flipped bit":      {member: elsewhere, shell: true, content: flipped, wantErr: "hash"},
		"distroless, for itself":           {member: elsewhere, mustCopy: "true", content: sound, wantErr: "none was saved"},
		"distroless, before a repair":      {member: elsewhere, content: sound, stays: true},
		"distroless, as the only backup":   {member: elsewhere, keep: "true", content: sound, stays: true, removal: "rm /a.db.part"},
		"with a shell, as the only backup": {member: elsewhere, keep: "true", shell: true, content: sound, isCopied: true},
	} {
		root, local := t.TempDir(), filepath.Join(t.TempDir(), "a.db")
		a := New(Config{
			State:    remediate.State{ClusterID: "7", Members: []remediate.MemberState{{Name: "cp-2", ID: "2", Client: tt.member}}},
			HostRoot: root,
			Exec: func(context.Context, string) (grpc.ClientConnInterface, error) {
				return &etcdexec.Conn{Run: etcdContainer(root, tt.content, tt.shell)}, nil
			},
		})
		action := remediate.Action{Kind: remediate.Snapshot, Target: collectors.Target{Name: "cp-2"}, Args: map[string]string{
			remediate.ArgNodeFile: "/a.db.part", remediate.ArgFile: local, remediate.ArgMustCopy: tt.mustCopy,
		}}
		action.Args[remediate.ArgKeep] = tt.keep
		out, err := a.Do(t.Context(), action)
		if got := out[remediate.OutRemoval]; got != tt.removal {
			t.Errorf("%s: got the removal %q, want %q", name, got, tt.removal)
		}
		if (err != nil) != (tt.wantErr != "") || !strings.Contains(fmt.Sprint(err), tt.wantErr) {
			t.Errorf("%s: got %v, want %q", name, err, tt.wantErr)
		}
		if copied, _ := os.ReadFile(local); slices.Equal(copied, sound) != tt.isCopied || (len(copied) > 0) != tt.isCopied {
			t.Errorf("%s: got a copy of %d bytes, want one: %t", name, len(copied), tt.isCopied)
		}
		if left, _ := os.ReadDir(root); (len(left) > 0) != tt.stays {
			t.Errorf("%s: the node has %v, want a file: %t", name, left, tt.stays)
		}
		action.Kind = remediate.DeleteSnapshot
		_, err = a.Do(t.Context(), action)
		if left, _ := os.ReadDir(root); err != nil || len(left) > 0 {
			t.Errorf("%s: after the last step, got %v and %v", name, err, left)
		}
	}
}
