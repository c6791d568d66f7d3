package sshnode

import (
	"bufio"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

//go:embed remote.sh
var script string

// The limits of a session.
const (
	loginLimit = 30 * time.Second // ConnectTimeout covers neither a jump host nor a login shell that hangs
	copyLimit  = 2 * time.Minute  // 20 MB at 1.5 Mbit/s
	exitLimit  = 5 * time.Second  // for the node to send what it has and remove the copy
	retryPause = time.Second      // and up to twice as much more, so that dropped logins do not return together

	maxNoise  = 1 << 20 // what a login prints
	maxStderr = 4 << 10
)

var errTimeout = errors.New("timeout")

// A pace says how long a command that has started may go on after its standard input has ended.
type pace bool

const (
	hurried pace = false // for exitLimit
	patient pace = true  // for what remains of the client's Limit
)

// A stage is the last thing that remote.sh said.
type stage string

const marker = "ktriage-ssh: " // begins the line that names a stage

const (
	connecting stage = ""
	loggedIn   stage = "hello"
	copying    stage = "send"
	launching  stage = "launch"
	ready      stage = "ready"
	running    stage = "run"

	otherPlatform stage = "platform"
	untrusted     stage = "untrusted"
	noSudo        stage = "sudo"
	noRoom        stage = "room"
	copyFailed    stage = "copy"
)

type session struct {
	Client
	in       io.Writer
	out      *bufio.Reader
	limit    *time.Timer // ends the session
	started  atomic.Bool // the node may be running the command
	loggedIn func()
	noise    string // the last line that the login printed
	private  string // the first line of the command's input, if it has private arguments
	stage    stage
	platform string // of the node, if it is not the binary's
}

// session runs the command. It returns a gap if that did not start. A login that a busy sshd dropped is tried again.
func (c Client) session(ctx context.Context, host string, p pace, talk Dialogue) (ending, *collectors.Gap) {
	d, ok := parse(host)
	if !ok {
		return ending{}, collectors.Gapf(collectors.Malformed, "%q is not a host name or address", host).With(nameHosts)
	}
	end, gap := c.attempt(ctx, d, p, talk)
	if gap == nil || gap.Kind != collectors.ConnClosed {
		return end, gap
	}
	select {
	case <-time.After(retryPause + rand.N(2*retryPause)):
		return c.attempt(ctx, d, p, talk)
	case <-ctx.Done():
		return end, gap
	}
}

// attempt runs ssh once.
func (c Client) attempt(ctx context.Context, host destination, p pace, talk Dialogue) (ending, *collectors.Gap) {
	stopped := collectors.Gapf(collectors.Canceled, "the run was stopped before ktriage had started on %s", host.login)
	leave, ok := c.Logins.enter(ctx)
	if !ok {
		return ending{}, stopped
	}
	alive, kill := context.WithCancelCause(context.WithoutCancel(ctx))
	defer kill(nil)
	cmd, clean := shell(alive, host)
	loggedIn := func() {
		leave()
		clean()
	}
	defer loggedIn()
	var stderr tail
	cmd.Stderr = &stderr
	stdin, inErr := cmd.StdinPipe()
	stdout, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		return ending{}, collectors.Gapf(collectors.NoPath, "run ssh: %v", err).With("install an OpenSSH client")
	}
	context.AfterFunc(alive, func() {
		stdin.Close()
		stdout.Close()
	})
	s := &session{Client: c, in: stdin, out: bufio.NewReader(stdout), loggedIn: loggedIn, limit: time.AfterFunc(loginLimit, func() { kill(errTimeout) })}
	defer s.limit.Stop()
	hangUp := func() {
		stdin.Close()
		if p == hurried || !s.started.Load() {
			time.AfterFunc(exitLimit, func() { kill(nil) })
		}
	}
	defer context.AfterFunc(ctx, hangUp)()

	err := s.start(ctx)
	if err == nil {
		err = talk(stdin, s.out)
	}
	hangUp()
	if s.started.Load() { // the node has removed its copy when the output ends
		_, _ = io.Copy(io.Discard, s.out)
	} else {
		_, _ = io.CopyN(io.Discard, s.out, maxNoise)
		stdout.Close()
	}
	_ = cmd.Wait() // the exit code and stderr say more
	end := ending{
		Exit: Exit{cmd.ProcessState.ExitCode(), afterLogin(stderr.String())}, host: host, stage: s.stage, platform: s.platform, binary: c.Binary.platform,
		noise: s.noise, timedOut: errors.Is(context.Cause(alive), errTimeout), err: err,
	}
	switch {
	case s.stage == running:
		return end, nil
	case ctx.Err() != nil:
		return end, stopped
	}
	return end, end.gap()
}

// afterLogin drops what standard error had before remote.sh began, such as a Banner.
func afterLogin(stderr string) string {
	if _, rest, ok := strings.Cut(stderr, marker+string(loggedIn)+"\n"); ok {
		return rest
	}
	return stderr
}

// start runs remote.sh until the command has started. It skips what a login prints.
func (s *session) start(ctx context.Context) error {
	s.private = s.privateJSON()
	call := fmt.Sprintf("main %s %d", command.Quote(s.Binary.platform), s.Binary.size>>10)
	for _, arg := range append([]string{s.private, s.privateWords(), s.Command}, s.Args...) {
		call += " " + command.Quote(arg)
	}
	_, _ = io.WriteString(s.in, script+call+"\n") // if the login has ended, its output says why
	for noise := 0; s.stage != running; {
		line, err := s.out.ReadSlice('\n')
		if noise += len(line); noise > maxNoise {
			return fmt.Errorf("its login printed over %d bytes", maxNoise)
		}
		said, ok := strings.CutPrefix(strings.TrimSpace(string(line)), marker)
		if !ok && said != "" {
			s.noise = said
		}
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return err
		}
		if !ok {
			continue
		}
		word, detail, _ := strings.Cut(said, " ")
		s.stage, s.platform = stage(word), detail
		if err := s.answer(ctx); err != nil {
			return err
		}
	}
	return nil
}

// answer does this side's part of a stage.
func (s *session) answer(ctx context.Context) error {
	switch s.stage {
	case loggedIn:
		s.loggedIn()
	case copying:
		s.limit.Reset(copyLimit)
		return s.send()
	case launching:
		s.private = s.privateWords()
	case ready:
		if err := ctx.Err(); err != nil {
			return err
		}
		s.started.Store(true)
		if _, err := fmt.Fprintln(s.in); err != nil {
			s.started.Store(false)
			return err
		}
	case running:
		if s.limit.Stop(); s.Limit > 0 {
			s.limit.Reset(s.Limit)
		}
		if s.private != "" {
			_, _ = fmt.Fprintln(s.in, s.private) // if the command has ended, its exit code says why
		}
	}
	return nil
}

func (s *session) send() error {
	packed, err := s.Binary.packed()
	if err != nil {
		return fmt.Errorf("read this binary: %w", err)
	}
	if _, err := fmt.Fprintln(s.in, len(packed)); err != nil {
		return err
	}
	_, err = s.in.Write(packed)
	return err
}

// A tail keeps the end of what is written to it.
type tail struct{ b []byte }

func (t *tail) Write(p []byte) (int, error) {
	t.b = append(t.b, p...)
	t.b = t.b[max(0, len(t.b)-maxStderr):]
	return len(p), nil
}

func (t *tail) String() string { return string(t.b) }
