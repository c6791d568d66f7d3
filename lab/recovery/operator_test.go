package recovery

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	replaceCommand = "ktriage fix etcd-member-replace"

	// maxMoves bounds the ktriage commands and repairs of a run; hints that go in circles reach it.
	maxMoves = 60
	// maxRounds bounds the changes: a repair of each node, a restore and two replacements are six.
	maxRounds = 7
	// settleTime covers an etcd start, an election and the five seconds for which etcd rejects membership changes.
	settleTime = 12 * time.Second
)

// An operator knows nothing about the cluster but what ktriage prints.
type operator struct {
	*cluster
	unrepairable []*node
	reprint      int // as in scenario

	moves      []string
	finished   int              // recipes and runbooks
	tried      map[command]bool // in this round
	mayDiscard bool
	sawDiscard bool
}

// recover begins on one node, and goes on while any node's hints lead somewhere.
func (o *operator) recover(first *node) {
	for rounds := 0; len(o.waiting(first)) > 0; rounds++ {
		if rounds == maxRounds {
			o.t.Errorf("no end after %d changes: %q", rounds, o.moves)
			return
		}
		o.mayDiscard, o.sawDiscard = false, false
		progress := o.round(first)
		if !progress && o.sawDiscard {
			o.mayDiscard = true
			progress = o.round(first)
		}
		if !progress {
			return
		}
		o.settle()
	}
}

func (o *operator) settle() { _ = retry(settleTime, o.oneCluster) } // most states do not heal

// waiting lists the nodes that do not vote in a working cluster, or whose API server is not started.
func (o *operator) waiting(first *node) []*node {
	views := o.look()
	return slices.DeleteFunc(append([]*node{first}, without(o.nodes, first)...), func(n *node) bool {
		voters := slices.DeleteFunc(views[n].members, func(m member) bool { return m.IsLearner })
		_, err := os.Stat(n.path(manifestDir + "/kube-apiserver.yaml"))
		return len(voters) > 1 && err == nil
	})
}

// round asks for a replacement on each waiting node, until something changes.
func (o *operator) round(first *node) bool {
	o.tried = map[command]bool{}
	return slices.ContainsFunc(o.waiting(first), func(n *node) bool { return o.take(option{commands: []command{{n.name, replaceCommand}}}) })
}

// follow takes the first option that makes progress.
func (o *operator) follow(options []option) bool {
	for _, discarding := range []bool{false, true} {
		for _, opt := range options {
			if opt.discards() != discarding || opt.mentions(discardVariable) { // paste sets the variable
				continue
			}
			if o.sawDiscard = o.sawDiscard || discarding; (o.mayDiscard || !discarding) && o.take(opt) {
				return true
			}
		}
	}
	return false
}

// take runs an option's commands until one fails, and reports whether anything changed.
func (o *operator) take(opt option) bool {
	if _, err := os.Stat(o.nodes[0].path(backupFile)); err != nil && opt.mentions("SNAPSHOT") {
		return false
	}
	before := o.fingerprint()
	for i, c := range opt.commands {
		if !o.run(c) {
			break
		}
		if i+1 < len(opt.commands) && strings.Contains(opt.commands[i+1].text, "ktriage fix") && o.fingerprint() != before {
			o.settle()
		}
	}
	return o.fingerprint() != before
}

func (o *operator) fingerprint() string {
	s := fmt.Sprint(o.finished)
	for _, n := range o.nodes {
		s += n.bash("ls " + manifestDir + "; cat /run/kubelet.pid; ip rule").stdout
	}
	return s
}

var (
	fixCommand = regexp.MustCompile(`ktriage fix [a-z-]+`)
	planDetail = regexp.MustCompile(`(?m)^( {5}.*)?\n`)
	timestamp  = regexp.MustCompile(`\d{8}T\d{6}(\.\d+)?Z`)
)

func unattended(script string) string {
	return fixCommand.ReplaceAllString(script, "$0 --yes --max-stall=1m --settle-timeout=90s")
}

// run runs one command and follows what it prints. It reports whether the command succeeded.
func (o *operator) run(c command) bool {
	n := o.node(c.node)
	if strings.HasSuffix(c.text, "ktriage doctor --node") {
		if !slices.Contains(o.unrepairable, n) {
			o.repair(n)
		}
		return true
	}
	if !strings.Contains(c.text, "ktriage ") {
		out := o.show(n, c.text)
		_, err := os.Stat(n.path(database)) // a hint cannot know whether a silent node has one
		if out.exit != 0 && !(err != nil && strings.HasPrefix(c.text, "cp "+database)) {
			o.t.Errorf("a suggested command failed on %s: %s", n.name, c.text)
		}
		return out.exit == 0
	}
	key := command{n.name, timestamp.ReplaceAllString(c.text, "TIME")}
	if o.tried[key] {
		return false
	}
	o.tried[key] = true
	out := o.show(n, strings.ReplaceAll(c.text, "SNAPSHOT", backupFile))
	o.move(n, verb(c.text), out.exit)
	switch {
	case out.exit != 0:
		o.follow(parseHint(out.stderr))
		return false
	case strings.Contains(c.text, "restore-runbook"):
		return o.restore(c, parseRunbook(out.stdout))
	case strings.Contains(out.stdout+out.stderr, "DONE  etcd-member-"):
		o.finished++
	case strings.Contains(out.stderr, "doctor --node shows how to continue"):
		o.follow(o.doctorAdvice(n))
	}
	return true
}

func verb(text string) string {
	for _, v := range []string{"discard", "replace", "remove", "runbook", "snapshot"} {
		if strings.Contains(text, "-"+v) {
			return v
		}
	}
	return "other"
}

func (o *operator) move(n *node, verb string, exit int) {
	if exit != 0 {
		verb = "(" + verb + ")"
	}
	if o.moves = append(o.moves, verb+" "+n.name[len("cp-"):]); len(o.moves) > maxMoves {
		o.t.Fatalf("no end after %d moves: %q", maxMoves, o.moves)
	}
}

func (o *operator) show(n *node, text string) output {
	out := n.bash(unattended(text))
	shown := planDetail.ReplaceAllString(out.stdout, "")
	shown, _, _ = strings.Cut(shown, "\n## ") // a runbook's steps
	o.t.Logf("%s$ %s\n%s%s[exit %d]", n.name, text, shown, out.stderr, out.exit)
	return out
}

// repair starts a stopped kubelet and heals the network. It cannot repair data.
func (o *operator) repair(n *node) {
	if !n.kubeletRuns() {
		o.t.Logf("%s: the operator starts the kubelet", n.name)
		n.start()
		o.move(n, "start", 0)
	}
	o.heal(n)
}

func (o *operator) heal(n *node) {
	if n.isolated() {
		o.t.Logf("%s: the operator heals the network", n.name)
		n.peerRules("delete")
		o.move(n, "heal", 0)
	}
}

// restore pastes a runbook that the command printed.
func (o *operator) restore(printed command, blocks []block) bool {
	if len(blocks) == 0 {
		o.t.Fatal("the runbook has no commands")
	}
	const firstStepWithPeers = 3
	discarding := map[*node]bool{} // the shells in which the variable is exported
	for i, b := range blocks {
		if b.step >= firstStepWithPeers {
			o.heal(o.node(b.node))
		}
		if !o.paste(b, discarding) {
			return false
		}
		if b.step == o.reprint && i+1 < len(blocks) && blocks[i+1].step != b.step {
			o.reprint, o.tried = 0, map[command]bool{}
			o.wantUnfinished(o.node(printed.node), true)
			return o.run(printed)
		}
	}
	o.finished++
	return true
}

func (o *operator) paste(b block, discarding map[*node]bool) bool {
	n, script := o.node(b.node), unattended(b.script)
	if discarding[n] {
		script = "export " + discardVariable + "=yes\n" + script
	}
	out := n.bash(script)
	if out.exit == 0 {
		o.t.Logf("%s: step %d is done", n.name, b.step)
		return true
	}
	o.t.Logf("%s: step %d:\n%s%s[exit %d]", n.name, b.step, out.stdout, out.stderr, out.exit)
	o.move(n, fmt.Sprintf("step-%d", b.step), out.exit)
	options := parseHint(out.stderr)
	if len(options) == 0 {
		o.t.Fatalf("step %d failed on %s without a next step:\n%s", b.step, n.name, b.script)
	}
	if o.follow(options) || discarding[n] || !strings.Contains(out.stderr, discardVariable) {
		return false
	}
	if o.sawDiscard = true; !o.mayDiscard {
		return false
	}
	discarding[n] = true
	o.move(n, "discard", 0)
	return o.paste(b, discarding)
}
