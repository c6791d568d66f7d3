package cli

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/run/delivery"
	"github.com/ktriage/ktriage/internal/run/fleet"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// fleetFlags say which clusters are judged side by side.
type fleetFlags struct{ fleet.Options }

// addSelection adds the flags in selectingContexts.
func (f *fleetFlags) addSelection(fs *pflag.FlagSet) {
	fs.StringSliceVar(&f.Contexts, "contexts", nil, "run for the contexts with these `NAMES`; * is a wildcard")
	fs.BoolVar(&f.All, "all-contexts", false, "run for every context of the kubeconfig")
	fs.IntVar(&f.Parallel, "parallel", 4, "maximum number of clusters at a time")
}

var selectingContexts = []string{"contexts", "all-contexts", "parallel"}

func (f *fleetFlags) add(fs *pflag.FlagSet) {
	f.addSelection(fs)
	fs.StringVar(&f.Dir, "reports", "", "also write each report to `DIR`/CONTEXT.json")
	fs.BoolVar(&f.Summary, "summary", false, "print only the summary table")
}

// selected returns the names of the contexts.
func (f *fleetFlags) selected(flags *pflag.FlagSet) ([]string, error) {
	if f.Parallel < 1 {
		return nil, usererr.Usagef("--parallel must be at least 1, got %d", f.Parallel)
	}
	kubeconfig, _ := flags.GetString("kubeconfig")
	return f.Select(kubeconfig)
}

func (f *fleetFlags) asked() bool { return f.All || len(f.Contexts) > 0 }

// ofOneCluster are flags that tell of one cluster, and would be told of each.
var ofOneCluster = []string{
	"context", "cluster", "server", "user", "token", "certificate-authority", "client-certificate", "client-key", "tls-server-name", "node-name",
	"etcd-user", "etcd-password",
	"etcd-endpoints", "etcd-cacert", "etcd-cert", "etcd-key", "from", "at", "record", "baseline", "node", "ssh", "host-root", "prometheus", "prometheus-match",
}

// ofTheWhole are flags that this process obeys, and not the run of each cluster.
var ofTheWhole = []string{"reports", "summary", "output", "fail-on", "full", "verbose", "advice", "color"}

// fleet runs ktriage doctor for each context, as if it were asked for that alone:
// what the configuration says of a context holds, one that does not answer keeps
// nobody waiting, and what one run does not survive is told of that cluster.
func (a *app) fleet(ctx context.Context, flags *pflag.FlagSet, f *fleetFlags, out *outputFlags, bar int) error {
	names, err := f.selected(flags)
	if err != nil {
		return err
	}
	as := form{format: out.format, forms: []string{"text", "json", "yaml"}}
	if as.check() != nil {
		return usererr.Hint(usererr.Usagef("-o %s supports one cluster; for several use text, json or yaml", out.format),
			"write the reports with --reports DIR, and each with: "+a.Name+" render -o "+out.format+" DIR/CONTEXT.json")
	}
	args, err := a.inheritedArgs(flags, ofTheWhole...)
	if err != nil {
		return err
	}
	args = append([]string{a.in.Args[0], "doctor", "-o", "json"}, args...)
	doc, err := f.Run(&a.Console, names, func(name string, stdout, stderr io.Writer) {
		execute(ctx, a.forContext(append(slices.Clone(args), "--context="+name), stdout, stderr))
	})
	if err != nil {
		return err
	}
	var broken error
	err = as.write(a, doc, func(bool) (text string) {
		text, broken = doc.Text(out.options(a), f.Summary)
		return text
	})
	if err := cmp.Or(broken, err); err != nil {
		return err
	}
	return exitAfterRun(doc.Status, bar, doc.HasUnreached())
}

// given is a flag as it was given.
func given(f *pflag.Flag) []string {
	if many, ok := f.Value.(pflag.SliceValue); ok {
		var out []string
		for _, v := range many.GetSlice() {
			out = append(out, "--"+f.Name+"="+v)
		}
		return out
	}
	return []string{"--" + f.Name + "=" + f.Value.String()}
}

// forContext is the invocation for one cluster. It hides the variables that name
// one cluster's etcd, node or state.
func (a *app) forContext(args []string, stdout, stderr io.Writer) Invocation {
	in := a.in
	in.isNested = true
	in.Args, in.Stdin, in.Stdout, in.Stderr, in.StdoutTTY, in.StderrTTY = args, strings.NewReader(""), stdout, stderr, false, false
	in.Getenv = func(key string) string {
		if key == delivery.StateVariable {
			return ""
		}
		for _, flag := range config.Flags() {
			if slices.Contains(ofOneCluster, flag) && (key == config.Variable(flag) || key == config.Other(flag)) {
				return ""
			}
		}
		return a.Getenv(key)
	}
	return in
}
