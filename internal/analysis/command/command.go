// Package command renders suggested commands for the cluster that a report is about.
//
// A template has two kinds of placeholder in braces. A value, such as {node}, comes from the finding. A word, with
// optional arguments, depends on the distribution:
//
//	{logs kube-apiserver} | grep -i audit
//
// starts with kubectl logs where the API servers are pods, with journalctl on k3s and with aws logs on EKS.
// A template with a word that the cluster lacks is not offered there.
//
// A run of ktriage fix is an action: see [Template]. Write any other run of ktriage as a word, {ktriage etcd status}, so that it
// gets the connection flags. Where etcd is closed to clients, either becomes the distribution's own command or is left out.
// {sample RESOURCE 500} reads the first objects of a large resource, and {args PROGRAM --a --b} the flags that start so.
// Some words imply an effect, also in a user's rule. A
// command is withheld if a name in it starts with a dash or has a control character.
package command

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Place is where a command is run, and what it is about.
type Place struct {
	Kind   cluster.Identity
	Target collectors.Target
	// Etcd is the pod of a ready etcd member; empty if none is known.
	Etcd string
	// ExternalEtcd says that etcd is a host service, while the rest of the control plane runs in pods.
	ExternalEtcd bool
	// Units holds the systemd services of the node's components, and EtcdData etcd's data directory there, as far as they were
	// observed. They need no quoting.
	Units    map[string]string
	EtcdData string
	// Known holds the values that the target does not provide, by the names of [Values].
	Known map[string]string
	// Moved maps a distribution's default directories to their actual location.
	Moved map[string]string
	// OnNode says that commands must work on a node, without an API server.
	OnNode bool
	// Away says that the run was not on the node that the commands are about.
	Away bool
	// EtcdReached says that the run got an answer from an etcd member.
	EtcdReached bool
	// ControlPlane and EtcdNodes name the nodes of each kind, if the run knows them.
	ControlPlane, EtcdNodes []string
	// IsWorker, if set, reports whether a node is known to have no part of the control plane, running or not.
	IsWorker func(node string) bool
	// PodNodes holds, by control-plane component, the nodes that have its static pod.
	PodNodes map[string][]string
	// Logins holds, by node, the destination that --ssh used. The default is the node's name.
	Logins     map[string]string
	Connection Connection
	// Flags, if set, returns more arguments for a call of ktriage, unquoted.
	Flags func(Call) []string
}

// A Line is a rendered command.
type Line struct {
	Text string
	// Blanks are the capitalized words in Text that the operator must replace.
	Blanks []string
	// Effect is that of the first word that has one.
	Effect effect.Kind
	// Restarts lists the programs that its words restart.
	Restarts []string
	// Specific says that it would differ on another distribution.
	Specific bool
	// Local says that a word needs the node. Remote says that one reaches it from where ktriage ran.
	Local, Remote bool
	// Calls are its runs of ktriage. Substitute says that a distribution's own tool takes the place of one.
	Calls      []Call
	Substitute bool
	// Fixes has the step that it was rendered from, if a plan can apply that.
	Fixes []Fix
	// Diagnosis is set if it is one run of ktriage doctor.
	Diagnosis *Diagnosis
	// Log is the program whose log it prints, and Status says that it shows whether a program runs.
	Log    string
	Status bool
	// Editor says that it opens an editor, and leaves the change to the operator.
	Editor bool
	// Kubectl is set if it is one call of kubectl.
	Kubectl Kubectl
	// ShownFlags is set if it prints some flags of a program.
	ShownFlags Flags
}

// Flags selects those of a program whose names start with one of the prefixes, which have no dashes in front.
type Flags struct {
	Program  string
	Prefixes []string
}

// placeholder matches a value, or a word whose arguments may contain values.
var placeholder = lazyregexp.New(`\{([a-z][a-z-]*)((?: (?:\{[a-z-]+\}|[^\s{}])+)*)\}`)

// opensEditor matches vi, and the subcommand edit of tools such as kubectl and talosctl.
var opensEditor = lazyregexp.New(`(^|&& )vi |^(kubectl|talosctl|kops|oc)( -n \S+)? edit `)

// Render fills in a template. It returns false if the command does not apply here, lacks a required value, or
// cannot be made safe to paste. Other braces are left to the shell.
func (p Place) Render(template string) (Line, bool) {
	r := renderer{Place: p.inStore()}
	text := r.expand(template, false)
	if args := parseArgs(text); args.Is("doctor") {
		r.Diagnosis = &Diagnosis{Route: args.Route(), Deep: args.Has("deep"), Logs: args.Has("logs")}
	}
	return r.finish(text)
}

// inStore returns the place for commands about the separate etcd of the finding, if it has one.
func (p Place) inStore() Place {
	if store := p.value(etcdStore); store != "" {
		p.Connection = p.Connection.ForStore(store)
		p.Target = entity.InStore(p.Target, store)
	}
	return p
}

func (r *renderer) finish(text string) (Line, bool) {
	if r.failed {
		return Line{}, false
	}
	r.Text, r.Kubectl = r.Connection.Command(text), kubectlOf(text)
	r.Editor = opensEditor().MatchString(text)
	return r.Line, true
}

// Write is Render for callers that need only the text.
func (p Place) Write(template string) (string, bool) {
	l, ok := p.Render(template)
	return l.Text, ok
}

// Title fills in the values of a remedy's title, as prose.
func (p Place) Title(template string) string {
	return placeholder().ReplaceAllStringFunc(template, func(s string) string {
		name := s[1 : len(s)-1]
		if _, ok := values[name]; ok {
			return cmp.Or(p.value(name), "the "+name)
		}
		text, _ := p.Write(s)
		return text
	})
}

type renderer struct {
	Place
	Line
	failed bool
}

// expand replaces the placeholders of a template. With bare, values must be usable without quoting.
func (r *renderer) expand(template string, bare bool) string {
	var out strings.Builder
	end := 0
	for _, m := range placeholder().FindAllStringSubmatchIndex(template, -1) {
		before, name, args := template[:m[0]], template[m[2]:m[3]], template[m[4]:m[5]]
		out.WriteString(before[end:])
		end = m[1]
		_, isValue := values[name]
		_, isWord := distro.Vocabulary[name]
		switch {
		case strings.HasSuffix(before, "$") || strings.HasSuffix(before, "%"): // the shell's ${x}, curl's %{x}
			out.WriteString(template[m[0]:end])
		case isValue && args == "":
			out.WriteString(r.fill(name, bare || inQuotes(before)))
		case name == self:
			c := Call(strings.Fields(args))
			for i, a := range c {
				c[i] = r.expand(a, false)
			}
			out.WriteString(r.call(c))
		case name == sampleWord:
			out.WriteString(r.sample(strings.Fields(r.expand(args, true))))
		case isWord:
			// A dictionary may put an argument anywhere, including inside quotes.
			out.WriteString(r.word(name, strings.Fields(r.expand(args, true))))
		default:
			out.WriteString(template[m[0]:end])
		}
	}
	return out.String() + template[end:]
}

// fill returns a value as a shell word.
func (r *renderer) fill(name string, bare bool) string {
	v := r.valueOrBlank(name)
	r.failed = r.failed || bare && Quote(v) != v
	return Quote(v)
}

// valueOrBlank returns a value unquoted or, if it is unknown, the word that the operator must replace.
func (r *renderer) valueOrBlank(name string) string {
	v := r.value(name)
	if blank := values[name]; v == "" && blank != required {
		if !slices.Contains(r.Blanks, blank) {
			r.Blanks = append(r.Blanks, blank)
		}
		return blank
	}
	r.failed = r.failed || !Usable(v)
	return v
}

// word returns what a word means in this place.
func (r *renderer) word(w string, args []string) string {
	first, rest := "", ""
	if len(args) > 0 {
		first, rest = args[0], strings.Join(args[1:], " ")
	}
	template := r.lookup(w, first)
	r.Effect = cmp.Or(r.Effect, effectOf(w, first))
	r.Restarts = append(r.Restarts, restartsOf(w, first)...)
	r.Log, r.Status = cmp.Or(r.Log, logOf(w, first)), r.Status || showsStatus(w)
	switch {
	case w == "etcdctl" && r.Connection.namesEtcd():
		return "etcdctl" // Connection.Command adds the endpoints and certificates.
	case w == "log" && r.value("node") == "" && strings.Contains(template, "{node}"):
		return r.word("logs", []string{first})
	case w == "args" && rest != "":
		r.ShownFlags = Flags{Program: first}
		for _, flag := range args[1:] {
			r.ShownFlags.Prefixes = append(r.ShownFlags.Prefixes, strings.TrimPrefix(flag, "--"))
		}
		return r.define(w, template, first, "") + " | grep -oE " + Quote("^[^ ]+|--("+strings.Join(r.ShownFlags.Prefixes, "|")+")[^ ]*")
	}
	return r.define(w, template, first, rest)
}

// define expands the definition of a word.
func (r *renderer) define(w, template, first, rest string) string {
	if template == "" {
		r.failed = true
		return ""
	}
	template, remote := strings.CutPrefix(template, distro.Remote)
	r.Remote = r.Remote || remote
	r.Local = r.Local || !remote && template[0] != '{' // one that begins with another word runs where that does
	r.Specific = r.Specific || !distro.Portable(w)
	text := r.expand(strings.NewReplacer(
		"{1}", first, "{2}", cmp.Or(rest, usual[w]), "{bare}", strings.ReplaceAll(rest, "--", ""),
		"{short}", strings.TrimPrefix(first, "kube-"), "{comm}", first[:min(len(first), commLength)],
	).Replace(template), false)
	for dir, actual := range r.Moved {
		if strings.Contains(template, dir+"/") {
			r.failed = r.failed || !Usable(actual)
			text = strings.ReplaceAll(text, dir+"/", Quote(actual)+"/")
		}
	}
	return text
}

// usual holds the defaults of {2}.
var usual = map[string]string{"logs": "10m", "log": "500", "container-log": "2000", "kubelet-log": "10m"}

// commLength is how much of a process's name the kernel keeps (proc_pid_comm(5)).
const commLength = 15

func (p Place) lookup(w, first string) string { return distro.Lookup(p.dictionaries(), w, first) }

// dictionaries returns the definitions that apply here, the most specific first.
func (p Place) dictionaries() []distro.Words { return p.profile().Words(p.situation()) }

func (p Place) profile() *distro.Profile { return distro.Named(string(p.Kind.Distribution)) }

func (p Place) situation() distro.Situation {
	return distro.Situation{
		Hosted: p.Kind.Away, SQL: p.Kind.SQL, ExternalEtcd: p.ExternalEtcd, OnNode: p.OnNode,
		SeparateEtcd: p.value(etcdStore) != "", Unlocated: p.Kind.Unlocated, Units: p.Units, EtcdData: p.EtcdData,
	}
}

// HasShell reports whether the operator can type a command on a node.
func (p Place) HasShell() bool { return !p.profile().NoShell }

// Generator returns what writes the static pod manifests and kubeconfigs, so that an edit of them would not last.
// It is zero where they are kubeadm's.
func (p Place) Generator() distro.Generator { return p.profile().Generator }
