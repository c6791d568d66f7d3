package docgen

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commandsDoc writes every command as its own help tells it. The flags by which a
// cluster is reached, which most share, stand once at the end.
func commandsDoc(root *cobra.Command, shared *pflag.FlagSet) []byte {
	root.InitDefaultCompletionCmd("")

	var cs []*cobra.Command
	var walk func(*cobra.Command)
	walk = func(c *cobra.Command) {
		for _, sub := range c.Commands() {
			if sub.Hidden || sub.Name() == "help" || c.Name() == "plan" { // plan has the same recipes as fix
				continue
			}
			if sub.Runnable() && (sub.Parent().Name() != "completion") {
				cs = append(cs, sub)
			}
			walk(sub)
		}
	}
	walk(root)

	var b bytes.Buffer
	b.WriteString(generatedNote + "# Commands\n\nThe output of `ktriage COMMAND --help` for every command. As a kubectl plugin each is `kubectl ktriage COMMAND`.\n\n| command | |\n|---|---|\n")
	for _, c := range cs {
		fmt.Fprintf(&b, "| [%s](#%s) | %s |\n", c.CommandPath(), strings.ReplaceAll(c.CommandPath(), " ", "-"), cell(c.Short))
	}
	for _, c := range cs {
		fmt.Fprintf(&b, "\n## %s\n\n```text\n%s\n\n%s\n", c.CommandPath(), c.UseLine(), strings.TrimSpace(cmp.Or(c.Long, c.Short)))
		if c.Example != "" {
			fmt.Fprintf(&b, "\n%s\n", strings.TrimRight(c.Example, "\n"))
		}
		b.WriteString("```\n")
		own, reaches := pflag.NewFlagSet("", pflag.ContinueOnError), false
		c.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
			if s := shared.Lookup(f.Name); s != nil && s.Usage == f.Usage && s.DefValue == f.DefValue {
				reaches = reaches || f.Name == "kubeconfig"
			} else if f.Name != "help" {
				own.AddFlag(f)
			}
		})
		flags(&b, own)
		if reaches {
			b.WriteString("\nAlso accepts the [connection flags](#reaching-a-cluster).\n")
		}
	}
	b.WriteString("\n## Reaching a cluster\n\nkubectl's connection flags, etcd's, and the limits on requests. Every command takes `--config FILE` ([configuration.md](../configuration.md)).\nA command's help lists `--from` and `--window` only if it takes them.\n")
	flags(&b, shared)
	return b.Bytes()
}

// flags writes a table of flags.
func flags(b *bytes.Buffer, fs *pflag.FlagSet) {
	if !fs.HasAvailableFlags() {
		return
	}
	b.WriteString("\n| flag | |\n|---|---|\n")
	fs.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		name := strings.TrimSpace("--" + f.Name + " " + value)
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		switch f.DefValue {
		case "", "false", "0", "0s", "[]":
		default:
			usage += " (" + f.DefValue + ")"
		}
		fmt.Fprintf(b, "| `%s` | %s |\n", name, cell(strings.ReplaceAll(usage, "\n", " ")))
	})
}
