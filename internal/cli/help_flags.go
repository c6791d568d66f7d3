package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/ui/term"
)

// usualFlags are the few that most runs of a command need. Its help starts with them.
var usualFlags = map[string]string{"doctor": "context ssh node from full output wait"}

func writeUsualFlags(b *strings.Builder, cmd *cobra.Command) {
	var rows []string
	for name := range strings.FieldsSeq(usualFlags[cmd.Name()]) {
		rows = append(rows, flagRow(cmd.Flag(name)))
	}
	helpSection(b, "Common flags", rows...)
}

// flagGroups follow the flags that are in no group.
var flagGroups = []helpGroup{
	{"Input", "from at since until ssh node host-root logs log-lines log-since"},
	{"Probe", "probe probe-namespace probe-image probe-timeout"},
	{"Output", "output full verbose advice color fail-on baseline record"},
	{"Safety", "dry-run yes cluster-id max-stall min-interval settle settle-timeout require-snapshot allow-down " +
		"assume-down allow-single-member without-kubernetes"},
	{"Multiple clusters", "contexts all-contexts parallel reports summary"},
	{"Prometheus", "prometheus prometheus-match prometheus-token-file prometheus-user-file prometheus-cacert " +
		"prometheus-header"},
	{"Connection", "kubeconfig context distribution etcd-endpoints etcd-via"},
}

// connectionFlags are those that every command with cluster access has.
func connectionFlags() *pflag.FlagSet {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	(&sourceFlags{}).addReach(fs)
	return fs
}

// writeFlags writes a command's flags by group. The rarer connection flags are only named.
func (a *app) writeFlags(b *strings.Builder, cmd *cobra.Command) {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	cmd.Flags().AddFlagSet(cmd.InheritedFlags())
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" {
			fs.AddFlag(f)
		}
	})
	grouped := map[string]bool{}
	take := func(names string) (rows []string) {
		for name := range strings.FieldsSeq(names) {
			if f := fs.Lookup(name); f != nil && !grouped[name] {
				rows, grouped[name] = append(rows, flagRow(f)), true
			}
		}
		return rows
	}
	take(usualFlags[cmd.Name()]) // see writeUsualFlags
	var groups strings.Builder
	for _, g := range flagGroups {
		helpSection(&groups, g.title, take(g.names)...)
	}
	var own, named []string
	shared := connectionFlags()
	fs.VisitAll(func(f *pflag.Flag) {
		switch {
		case grouped[f.Name]:
		case shared.Lookup(f.Name) == nil || f.Name == "namespace" && (cmd.Name() == "pending" || cmd.Name() == "doctor"):
			own = append(own, flagRow(f))
		case f.Shorthand != "":
			named = append(named, "-"+f.Shorthand+"/--"+f.Name)
		default:
			named = append(named, "--"+f.Name)
		}
	})
	helpSection(b, "Flags", own...)
	b.WriteString(groups.String())
	if len(named) > 0 {
		helpSection(b, "More connection flags (see "+a.Name+" options)", term.Hang("  ", strings.Join(named, " "), helpWidth))
	}
}

// usageColumn is where a flag's description starts.
const usageColumn = 28

func flagRow(f *pflag.Flag) string {
	value, usage := pflag.UnquoteUsage(f)
	label := "      "
	if f.Shorthand != "" {
		label = "  -" + f.Shorthand + ", "
	}
	label += strings.TrimSpace("--" + f.Name + " " + value)
	if !slices.Contains([]string{"", "false", "0", "0s", "[]"}, f.DefValue) {
		usage += " (default " + f.DefValue + ")"
	}
	if len(label) > usageColumn-2 {
		return label + "\n" + term.Hang(strings.Repeat(" ", usageColumn), usage, helpWidth)
	}
	return term.Hang(fmt.Sprintf("%-*s", usageColumn, label), usage, helpWidth)
}

func (a *app) options() *cobra.Command {
	return &cobra.Command{
		Use:     "options",
		Short:   "List the flags for connecting to Kubernetes and etcd",
		Example: "  ktriage options",
		Args:    noArgs,
		Run: func(*cobra.Command, []string) {
			var kube, etcd, limits []string
			connectionFlags().VisitAll(func(f *pflag.Flag) {
				switch {
				case strings.HasPrefix(f.Name, "etcd-"):
					etcd = append(etcd, flagRow(f))
				case strings.HasPrefix(f.Name, "max-") || f.Name == "budget" || f.Name == "request-timeout":
					limits = append(limits, flagRow(f))
				default:
					kube = append(kube, flagRow(f))
				}
			})
			var b strings.Builder
			helpSection(&b, "Kubernetes", kube...)
			helpSection(&b, "etcd", etcd...)
			helpSection(&b, "Request limits", limits...)
			fmt.Fprint(a.Stdout, "These flags apply to the commands that connect to a cluster.\n", b.String())
		},
	}
}
