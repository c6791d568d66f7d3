// Package sshnode runs ktriage on a node, as root, through the user's own ssh.
//
// A control-plane node also checks etcd, certificates and routes with its own admin credentials. It makes a whole run
// if the workstation cannot list the nodes, and leaves the API alone under --budget.
package sshnode

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// A Client runs one ktriage command on nodes. It uses a node's own ktriage if that knows the command and all its
// flags, and otherwise a temporary copy of Binary.
type Client struct {
	Binary  *Binary
	Command string        // the subcommand, as in its usage line: "fix manifest"
	Args    []string      // its flags and arguments; they must make it finish up when standard input ends
	Private []string      // more of them, which go on standard input, because sudo logs the command line
	Limit   time.Duration // for the command, without login and copy; zero for none
	Logins  Gate          // shared by clients that run at once; nil for no limit
}

// A Gate limits how many logins are under way. A session leaves it as soon as it has a shell.
type Gate chan struct{}

// NewGate returns a Gate for a jump host with the default MaxStartups, which drops connections once 10 are
// unauthenticated. It leaves room for other users.
func NewGate() Gate { return make(Gate, 8) }

// enter waits for a turn. leave may be called more than once.
func (g Gate) enter(ctx context.Context) (leave func(), ok bool) {
	if g == nil {
		return func() {}, true
	}
	select {
	case g <- struct{}{}:
		return sync.OnceFunc(func() { <-g }), true
	case <-ctx.Done():
		return nil, false
	}
}

// An Exit is how ktriage ended on a node.
type Exit struct {
	Code   int
	Stderr string // its last few KiB, which the node chose: clean them before they reach a terminal
}

// A Dialogue talks to ktriage on a node through its standard input and output.
type Dialogue func(stdin io.WriteCloser, stdout io.Reader) error

// Run logs in to a host, starts the command, calls talk and waits for the command to end.
//
// The command's standard input ends when talk closes it or returns, when ctx ends, and when the connection closes. The
// command is never signaled and its writes never fail, so it can roll back. After ctx has ended, talk can still read
// its output, and only Limit bounds the wait.
//
// A gap means that the command did not start if talk was not called. Otherwise sudo refused it (Forbidden), or its
// outcome is unknown: the connection was lost, Limit passed or talk failed.
func (c Client) Run(ctx context.Context, host string, talk Dialogue) (Exit, *collectors.Gap) {
	end, gap := c.session(ctx, host, patient, talk)
	switch {
	case gap != nil:
		return Exit{}, gap
	case end.err != nil || end.lost() || end.sudoRefused():
		return end.Exit, end.gap()
	}
	return end.Exit, nil
}
