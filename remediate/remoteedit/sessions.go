package remoteedit

import (
	"bytes"
	"context"
	"io"

	"golang.org/x/sync/errgroup"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// A session is [sshnode.Client.Run] for one host.
type session func(talk sshnode.Dialogue) (sshnode.Exit, *collectors.Gap)

// sessions returns one for each host. None has started.
func (command Command) sessions(ctx context.Context, client sshnode.Client, hosts []string) (all []session) {
	for i, host := range hosts {
		own := client
		own.Args = command.argsFor(hosts[i:])
		all = append(all, func(talk sshnode.Dialogue) (_ sshnode.Exit, gap *collectors.Gap) {
			if own.Private, gap = command.editFor(ctx, host); gap != nil {
				return sshnode.Exit{}, gap
			}
			return own.Run(ctx, host, talk)
		})
	}
	return all
}

func (command Command) editFor(ctx context.Context, host string) ([]string, *collectors.Gap) {
	if command.EditFor == nil {
		return command.Edit, nil
	}
	args, err := command.EditFor(ctx, host)
	if err != nil {
		return nil, collectors.Gapf(collectors.Forbidden, "%v", err).With(usererr.HintOf(err))
	}
	return args, nil
}

// maxAtOnce bounds the connections of a preview.
const maxAtOnce = 16

// runAtOnce runs sessions that change nothing and ask nothing. It returns sessions that repeat their output.
func runAtOnce(all []session) []session {
	replays := make([]session, len(all))
	var running errgroup.Group
	running.SetLimit(maxAtOnce)
	for i, run := range all {
		running.Go(func() error {
			replays[i] = record(run)
			return nil
		})
	}
	_ = running.Wait() // each replay has its own failure
	return replays
}

func record(run session) (replay session) {
	var output bytes.Buffer
	hasStarted := false
	exit, gap := run(func(_ io.WriteCloser, stdout io.Reader) error {
		hasStarted = true
		_, err := output.ReadFrom(stdout)
		return err
	})
	return func(talk sshnode.Dialogue) (sshnode.Exit, *collectors.Gap) {
		if !hasStarted {
			return exit, gap
		}
		if err := talk(unheard{io.Discard}, &output); err != nil && gap == nil {
			return exit, collectors.Gapf(collectors.Malformed, "%v", err)
		}
		return exit, gap
	}
}

// unheard is the standard input of a command that has ended.
type unheard struct{ io.Writer }

func (unheard) Close() error { return nil }
