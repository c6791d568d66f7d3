package cli

import (
	"context"
	"io"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/events"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/query"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) capture() *cobra.Command {
	var f sourceFlags
	var nf nodeFlags
	var k keepFlags
	var inspect string
	var deep, withEvents bool
	var brief bool
	cmd := &cobra.Command{
		Use:   "capture [INPUT...] -o FILE.tar.gz",
		Short: "Save a run's raw data for later or remote diagnosis",
		Long: `Save everything that ktriage doctor collects, including failed requests,
control-plane logs and Events, to one file. ktriage doctor FILE replays it.

Secrets are never requested, and objects keep only the fields that checks read.
Private keys, tokens, passwords and e-mail addresses are redacted by pattern, so
review a capture before sharing it: --inspect lists its contents.`,
		Example: `  ktriage capture -o incident.tar.gz
  ktriage capture -o incident.tar.gz --redact-ips
  ktriage capture --ssh -o incident.tar.gz
  ktriage capture --node -o incident.tar.gz
  ktriage capture --inspect incident.tar.gz
  ktriage capture --from ticket.zip -o clean.tar.gz`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && k.File == "" && inspect == "" { // it may be meant as the output
				return usererr.Hint(usererr.Usagef("no file to write to"), "did you mean -o "+command.Quote(args[0])+"?")
			}
			return fileArgs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case inspect != "" && k.File != "":
				return usererr.Usagef("--inspect and -o cannot be used together")
			case inspect != "":
				return query.Inspect(a.Env, a.screen(), inspect)
			case k.File == "":
				return usererr.Hint(usererr.Usagef("no file to write to"), "ktriage capture -o FILE.tar.gz")
			case k.File == "-" && a.StdoutTTY:
				return usererr.Hint(usererr.Usagef("-o -: standard output is a terminal"), "redirect it, or name a file")
			case k.File == "-":
				k.File, k.Stream = "standard output", a.Stdout
			}
			if slices.Contains(render.Formats(), k.File) {
				a.Note("-o %s names a file here, not a format; a capture is always a tar.gz", k.File)
			}
			if err := k.check(); err != nil {
				return err
			}
			ctx, stop := context.WithCancel(cmd.Context())
			defer stop()
			if nf.Peer {
				f.Logs = false // each node has its own, and the workstation those of the pods
				go func() {
					_, _ = io.Copy(io.Discard, a.Stdin) // an error is its end, too
					stop()
				}()
			}
			nf.SSH.Deep = deep
			o, err := a.OpenWithNode(ctx, f.options(), nf.options())
			if err != nil {
				return err
			}
			defer o.Close()
			j := run.Job{Checks: run.AtDepth(a.Config.Checks(), deep), Brief: brief}
			if !nf.Peer {
				j.Memory = run.Recalls
			}
			if withEvents && !o.Node {
				j.More = append(j.More, events.Count)
			}
			k.ForPeer = nf.Peer
			rep, err := a.Record(ctx, o, j, k.RecordOptions)
			if err != nil || brief {
				return err
			}
			a.Note("wrote %s: %d requests, status %s", k.File, rep.Cost.Requests, rep.Status)
			if k.Stream != nil {
				k.File = "FILE"
			}
			a.Note("hint: review it before sharing: ktriage capture --inspect %s", k.File)
			a.WarnOfAccess(rep)
			if rep.Status == checks.Unknown && len(rep.Vitals) == 0 && !o.Node {
				return exitCode(ExitUnknown)
			}
			return nil
		},
	}
	f.add(cmd.Flags(), true)
	f.addProbe(cmd.Flags())
	f.addLogs(cmd.Flags(), true)
	nf.add(cmd.Flags())
	nf.addSSH(cmd.Flags())
	cmd.Flags().BoolVar(&nf.Peer, run.PeerFlag, false, "be the far end of --ssh: collect as doctor does, and stop when standard input ends")
	cmd.Flags().Lookup(run.PeerFlag).Hidden = true
	cmd.Flags().BoolVar(&brief, run.BriefFlag, false, "leave out what the near end of --ssh gets from the API")
	cmd.Flags().Lookup(run.BriefFlag).Hidden = true
	k.add(cmd.Flags())
	cmd.Flags().StringVarP(&k.File, "output", "o", "", "write the capture to `FILE`.tar.gz, atomically; - for standard output")
	cmd.Flags().StringVar(&inspect, "inspect", "", "list the contents and redactions of the capture `FILE`, and exit")
	cmd.Flags().BoolVar(&withEvents, "events", true, "include the cluster's Events")
	cmd.Flags().BoolVar(&deep, "deep", false, deepUsage)
	return cmd
}

// keepFlags fill in run.RecordOptions.
type keepFlags struct {
	run.RecordOptions
	size string
}

func (k *keepFlags) add(fs *pflag.FlagSet) {
	fs.BoolVar(&k.Redact, "redact", true, "replace tokens, passwords and e-mail addresses; private keys always are")
	fs.BoolVar(&k.RedactIPs, "redact-ips", false, "replace public IP addresses too")
	fs.StringVar(&k.size, "max-size", "512Mi", "maximum uncompressed `size`; later responses are recorded as missing")
}

func (k *keepFlags) check() error {
	q, err := resource.ParseQuantity(k.size)
	switch {
	case err != nil || q.Value() <= 0:
		return usererr.Usagef("--max-size %q is not a size such as 512Mi", k.size)
	case k.RedactIPs && !k.Redact:
		return usererr.Usagef("--redact-ips replaces more than --redact=false lets be replaced")
	}
	k.MaxSize = q.Value()
	return nil
}
