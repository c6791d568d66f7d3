package command

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Flag is one of ktriage's flags, named without dashes.
type Flag struct{ Name, Value string }

// A Connection holds the flags that selected the cluster of a run, so that suggested commands reach the same one.
// It may hold paths to credentials, but never a credential. The zero value changes no command.
type Connection struct {
	Kube []Flag // shared with kubectl
	Etcd []Flag // shared with etcdctl, which has them without the "etcd-" prefix
	Own  []Flag // for ktriage only
	// Context is the kubeconfig's current context, if the run used it without a flag. It keeps kubectl and similar tools on the
	// cluster after the operator has switched to another. Only this user's kubeconfig has it. ktriage fix has [Bind] instead.
	Context string
	// Baseline is the file of --baseline, from which ktriage fix revert must take the same good values.
	Baseline string
	// Plugin says that ktriage is installed as "kubectl ktriage".
	Plugin bool
	// Subcommands lists the flags that each ktriage subcommand ("etcd status") accepts.
	// It is called only when a command needs flags, because it is slow.
	Subcommands func() map[string][]string
}

// Empty reports whether c changes no command.
func (c Connection) Empty() bool {
	return len(c.Kube)+len(c.Etcd)+len(c.Own) == 0 && !c.Plugin && c.Baseline == "" && c.Context == ""
}

// KubeFlags returns the flags for kubectl, quoted for a shell.
func (c Connection) KubeFlags() string {
	text, _ := c.missing([]string{"kubectl", "get"})
	return strings.TrimSpace(text)
}

func (c Connection) namesEtcd() bool {
	return slices.ContainsFunc(c.Etcd, func(f Flag) bool { return f.Name == "etcd-endpoints" })
}

type insertion struct {
	offset int
	text   string
}

func insert(s string, all []insertion) string {
	slices.SortFunc(all, func(a, b insertion) int { return cmp.Compare(b.offset, a.offset) })
	for _, i := range all {
		s = s[:i.offset] + i.text + s[i.offset:]
	}
	return s
}

// wrappers run another command on the same machine.
var wrappers = []string{"sudo", "env", "xargs", "timeout", "watch"}

// actsOnNode reports whether a call is one that the operator takes to a node, whose files then select the cluster.
func actsOnNode(args []string) bool {
	subcommands := []string{string(edit.ReplaceMember), edit.RestoreCommand, "restore-runbook"}
	return len(args) > 2 && args[0] == "ktriage" && slices.Contains(subcommands, args[2])
}

// Command adds the flags to every call of ktriage, etcdctl or a client of Kubernetes in a shell command, including those in pipelines
// and substitutions. It keeps flags that a call already has, and skips what runs elsewhere, as after kubectl exec.
func (c Connection) Command(line string) string {
	if c.Empty() {
		return line
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil {
		return c.Text(line) // a user's own remedy, with a <placeholder> for example
	}
	var all []insertion
	syntax.Walk(file, func(n syntax.Node) bool {
		call, ok := n.(*syntax.CallExpr)
		if !ok {
			return true
		}
		args := wordsOf(line, call)
		i := slices.IndexFunc(args, func(s string) bool { return isKubeClient(s) || s == "ktriage" || s == "etcdctl" })
		if i < 0 || i > 0 && !slices.Contains(wrappers, args[0]) || actsOnNode(args[i:]) {
			return true
		}
		if c.Plugin && args[i] == "ktriage" {
			all = append(all, insertion{int(call.Args[i].Pos().Offset()), "kubectl "})
		}
		own := c
		if hasOwnEnvironment := len(call.Assigns) > 0 || args[0] == "sudo" || args[0] == "env"; hasOwnEnvironment {
			own.Context = "" // it may read another kubeconfig
		}
		flags, words := own.missing(args[i:])
		if words > 1 {
			i = len(args) - 1 // keep ktriage's subcommand and its arguments together
		}
		all = append(all, insertion{int(call.Args[i].End().Offset()), flags})
		return true
	})
	return insert(line, all)
}

// mention matches the start of a command in prose, but not a sentence about the program.
var mention = lazyregexp.New("(?:^|[\\s(`])(ktriage [a-z]|kubectl (?:-|(?:ktriage|" + strings.Join(kubectlVerbs, "|") +
	`)\b)|etcdctl (?:alarm|compact|defrag|endpoint|member|snapshot)\b)`)

// elsewhere matches the words before a command that runs in a container or on a node.
var elsewhere = lazyregexp.New(`(?: -- (?:env (?:-u \S+ )+)?|sudo |\n +on \S+: [^\n]*|crictl exec \$\([^)]*\) )$`)

// Text adds the flags to the commands that a hint mentions.
func (c Connection) Text(prose string) string {
	if c.Empty() {
		return prose
	}
	var all []insertion
	for _, m := range mention().FindAllStringSubmatchIndex(prose, -1) {
		start := m[2]
		rest := prose[start:]
		if end := strings.IndexAny(rest, "|;&`)\n"); end >= 0 {
			rest = rest[:end]
		}
		if elsewhere().MatchString(prose[:start]) {
			continue // runs in a pod or on a node, where this machine's paths mean nothing
		}
		args := strings.Split(rest, " ")
		for i, a := range args {
			if word := strings.TrimRight(a, ".,:"); word != a {
				args = append(args[:i], word)
				break
			}
		}
		flags, words := c.missing(args)
		all = append(all, insertion{start + len(strings.Join(args[:words], " ")), flags})
	}
	return insert(prose, all)
}

// missing returns the flags that a call lacks, and the number of words that must precede them.
func (c Connection) missing(args []string) (text string, words int) {
	if len(args) > 1 && args[0] == "kubectl" && args[1] == "ktriage" {
		text, words = c.missing(args[1:])
		return text, words + 1
	}
	if end := slices.Index(args, "--"); end >= 0 {
		args = args[:end]
	}
	has := func(name string) bool {
		return slices.ContainsFunc(args, func(a string) bool { return a == "--"+name || strings.HasPrefix(a, "--"+name+"=") })
	}
	var flags []Flag
	words = 1
	switch {
	case args[0] == "etcdctl":
		for _, f := range c.Etcd {
			flags = append(flags, Flag{strings.TrimPrefix(f.Name, "etcd-"), f.Value})
		}
	case args[0] == "ktriage" && slices.Contains(args, "/dev/null") && has("kubeconfig") && !actsOnNode(args): // etcd alone
		flags = c.Etcd
	case has("kubeconfig"), actsOnNode(args): // the call selects its own cluster
	case isKubeClient(args[0]):
		flags = c.clientFlags(args)
	case !has("from") && !has("node"): // these two read no cluster
		var accepted []string
		for n := 2; n <= len(args) && c.Subcommands != nil; n++ {
			names, ok := c.Subcommands()[strings.Join(args[1:n], " ")]
			if !ok {
				break
			}
			accepted, words = names, n
		}
		flags = slices.Concat(c.Kube, c.Etcd, c.Own)
		if c.Baseline != "" && Call(args[1:]).Is("fix", "revert") {
			flags = append(flags, Flag{"baseline", c.Baseline})
		}
		flags = slices.DeleteFunc(flags, func(f Flag) bool { return !slices.Contains(accepted, f.Name) })
	}
	for _, f := range flags {
		switch {
		case has(f.Name):
		case f == Flag{"ssh", "auto"}:
			text += " --ssh"
		case f.Value == "true" || f.Name == "ssh" || !Usable(f.Value): // their value is optional
			text += " --" + f.Name + "=" + Quote(f.Value)
		default:
			text += " --" + f.Name + " " + Quote(f.Value)
		}
	}
	return text, words
}

// RunsElsewhere reports whether the words before a command in a hint send it to a node or a container.
func RunsElsewhere(before string) bool { return elsewhere().MatchString(before) }

// WithoutCredentials removes user information and queries from a list of URLs.
func WithoutCredentials(list string) string {
	if !strings.ContainsAny(list, "@?") {
		return list
	}
	urls := strings.Split(list, ",")
	for i, s := range urls {
		u, err := url.Parse(s)
		if err != nil || u.Host == "" {
			return "URL" // which part is the credential is unclear
		}
		u.User, u.RawQuery = nil, ""
		urls[i] = u.String()
	}
	return strings.Join(urls, ",")
}
