//go:build unix

package sshnode

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
)

func TestSudoDoesNotSeePrivateArguments(t *testing.T) {
	const (
		private = "--set=it's $(tulip)\n\\\"next\""
		encoded = `["--set=it's $(tulip)\n\\\"next\""]`
		current = helps + `printf '%s|' "$@"; cat`
		older   = `case "$*" in *--ssh-stdin*) exit 64 ;; esac; ` + current
	)
	for _, tt := range []struct {
		name, installed string
		canCopy         bool
		want            string
	}{
		{"the node's ktriage reads them", current, false, "capture|--yes|--ssh-stdin|" + encoded + "\nanswer\n"},
		{"a copy replaces an older ktriage", older, true, "capture|--yes|--ssh-stdin|" + encoded + "\nanswer\n"},
		{"an older ktriage on another platform gets them from a shell", older, false, "capture|--yes|" + private + "|answer\n"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			n := newNode(t)
			n.write("binary", "#!/bin/sh\n"+current)
			n.program("ktriage", tt.installed)
			n.program("sudo", `shift; echo "$*" >>"$NODE/log"; exec "$@"`)
			c := n.client("capture", "--yes")
			c.Private = []string{private}
			if !tt.canCopy {
				c.Binary.platform = "plan9/arm"
			}
			var got []byte
			_, gap := c.Run(t.Context(), "cp-1", func(in io.WriteCloser, out io.Reader) (err error) {
				fmt.Fprintln(in, "answer")
				in.Close()
				got, err = io.ReadAll(out)
				return err
			})
			if gap != nil || string(got) != tt.want {
				t.Errorf("got %q, %v, want %q", got, gap, tt.want)
			}
			if log := n.read("log"); !strings.Contains(log, "capture --yes") || strings.Contains(log, "tulip") {
				t.Errorf("sudo logged %q", log)
			}
		})
	}
}

func TestReadPrivate(t *testing.T) {
	public := []string{"fix", privateFlag, "--yes"}
	args, rest, err := ReadPrivate(public, strings.NewReader(`["a","b\nc"]`+"\nyes\n"))
	answer, _ := io.ReadAll(rest)
	if want := []string{"fix", "a", "b\nc", "--yes"}; err != nil || !slices.Equal(args, want) || string(answer) != "yes\n" {
		t.Errorf("got %q, %q, %v, want %q and the answer", args, answer, err, want)
	}
	for _, input := range []string{"", `["a"`, `["a"]`, "yes\n"} {
		if _, _, err := ReadPrivate(public, strings.NewReader(input)); err == nil {
			t.Errorf("%q is accepted", input)
		}
	}
}
