// Package etcdexec makes etcd's gRPC calls by running etcdctl in a member's
// container, so that no client key has to leave the node. It needs no shell.
//
// An ETCDCTL_* variable of the container that conflicts with a flag is removed with env -u.
package etcdexec

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/client-go/util/exec"

	"github.com/ktriage/ktriage/collectors/redact"
)

// A Runner runs a program in the container once. A non-zero exit is an exec.ExitError.
type Runner func(ctx context.Context, argv []string, stdin string) (stdout, stderr string, err error)

// A Conn is a grpc.ClientConnInterface to one member. It never repeats a call.
type Conn struct {
	Run     Runner
	Wrapper []string // runs etcdctl without conflicting variables; usually empty
	Flags   []string // etcdctl's endpoint and TLS flags
}

// A StreamError says that the exec stream failed. The command may have run, or
// may still be running.
type StreamError struct{ Err error }

func (e *StreamError) Error() string { return "exec stream: " + e.Err.Error() }

func (e *StreamError) Unwrap() error { return e.Err }

// errTruncated exists because client-go reports success for a stream that ends
// without an exit status. Only etcdctl's complete output shows that it finished.
var errTruncated = &StreamError{errors.New("it ended before etcdctl reported a result")}

// noDeadline replaces etcdctl's default of 5s for calls that must not be abandoned.
const noDeadline = 24 * time.Hour

// etcdctl runs one subcommand. etcd's own errors are returned as gRPC statuses.
func (c *Conn) etcdctl(ctx context.Context, stdin string, args ...string) (string, error) {
	timeout := noDeadline
	if deadline, ok := ctx.Deadline(); ok {
		// etcdctl gives up first, which tells a slow member from a slow stream.
		timeout = (time.Until(deadline) / 2).Round(time.Millisecond)
	}
	argv := slices.Concat(c.Wrapper, []string{"etcdctl", "--write-out=json", "--command-timeout=" + timeout.String()}, c.Flags, args)
	stdout, stderr, err := c.Run(ctx, argv, stdin)
	var exit exec.ExitError
	switch {
	case err == nil:
		return stdout, nil
	case !errors.As(err, &exit):
		return "", &StreamError{err}
	}
	message := errorLine(stderr, err)
	if i := strings.Index(message, "etcdserver: "); i > 0 { // "failed to grant lease (etcdserver: ...)"
		message = strings.TrimSuffix(message[i:], ")")
	}
	if strings.Contains(message, context.DeadlineExceeded.Error()) {
		return "", status.Error(codes.DeadlineExceeded, message)
	}
	return "", status.Error(codes.Unknown, message)
}

// errorLine finds the reason for an exit among the client's JSON log: etcdctl's own
// error, a fatal log entry, or else the first text, which may be the runtime's or a panic.
func errorLine(stderr string, exit error) string {
	text := ""
	for line := range strings.Lines(redact.Quote(stderr)) {
		var entry struct {
			Level, Msg string
			Variable   string `json:"environment-variable"`
		}
		switch line = strings.TrimSpace(line); {
		case strings.HasPrefix(line, "Error: "), strings.HasPrefix(line, "Failed to "):
			return strings.TrimPrefix(line, "Error: ")
		case json.Unmarshal([]byte(line), &entry) != nil:
			if !strings.HasPrefix(line, "Deprecated: ") {
				text = cmp.Or(text, line)
			}
		case entry.Level == "fatal" || entry.Level == "panic":
			return strings.TrimSuffix(entry.Msg+": "+entry.Variable, ": ")
		}
	}
	return cmp.Or(text, exit.Error())
}

// decode runs a subcommand that prints JSON.
func (c *Conn) decode(ctx context.Context, reply any, stdin string, args ...string) error {
	out, err := c.etcdctl(ctx, stdin, args...)
	if err == nil && json.Unmarshal([]byte(out), reply) != nil {
		return errTruncated
	}
	return err
}

// confirm runs a subcommand that prints only a sentence.
func (c *Conn) confirm(ctx context.Context, sentence string, args ...string) error {
	out, err := c.etcdctl(ctx, "", args...)
	if err == nil && !strings.Contains(out, sentence) {
		return errTruncated
	}
	return err
}
