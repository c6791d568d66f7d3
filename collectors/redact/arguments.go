package redact

import (
	"path"
	"strings"
)

var (
	// knownPrograms are those whose arguments a diagnosis quotes. Their secrets have names, which Text finds.
	knownPrograms = strings.Fields(`blkid conntrack containerd crictl crio crun ctr dockerd ebtables etcd etcdctl etcdutl fsck hyperkube
		ip ip6tables ipset iptables ipvsadm journalctl k0s k3s ktriage kube kubeadm kubectl kubelet mkfs modprobe mount nft
		resize2fs rke2 runc sysctl systemctl systemd umount`)
	// commandLabels end the word that introduces a command line, as in hook [...] or execCommand=[...].
	commandLabels = strings.Fields("args argv cmd cmdline command commandline exec execreload execstart execstartpost execstartpre execstop hook script")
	// commandVerbs do so too, but after a colon they are followed by an error.
	commandVerbs = strings.Fields("execute executing ran run running")
	// errorSubjects start common errors, as in "connection refused", and so are no programs.
	errorSubjects = strings.Fields(`access asn1 authentication bad broken can client config configmap connection context could
		couldn crypto decode dial did duplicate end exec exit expected field fork get grpc http illegal inappropriate input insufficient
		internal io json key length lstat net oidc open operation parse pem permission post put read request resource rpc secret secrets
		server service signal signature stat status timeout tls token user write x509 yaml`)
	// adviceVerbs precede a flag in a sentence, as in "use -v for details".
	adviceVerbs = strings.Fields("add pass remove see set specify try use using")
)

var (
	labelSeparators = byteSet(func(c byte) bool { return strings.IndexByte("\\\"'`{[](:= ", c) >= 0 })
	letters         = byteSet(isLetter)
	programBytes    = byteSet(func(c byte) bool { return isName(c) || c == '/' })
	programOpeners  = byteSet(func(c byte) bool { return strings.IndexByte(" \t\n[(\"'`=:", c) >= 0 })
)

// A commandLine is a place in a text that may quote a program and its arguments.
type commandLine struct {
	program  string
	from, to int  // of the arguments
	opener   byte // a bracket, a quote, '=', ':', '+' for a shell's trace, '\n', or ' ' within a sentence
	label    string
}

// unknownArguments finds the arguments of the command lines in a text, unless their program is known. Nothing tells
// which argument of `mc alias set a URL admin X` is the secret, so all are left out. The program's name stays.
func unknownArguments(s string) (spans []span) {
	afterKnown := false // Kubernetes prints a container's Args after its Command
	for i := 0; i < len(s); {
		if s[i] == '\\' {
			i = afterBackslashes(s, i)
			continue
		}
		end := i
		for end < len(s) && programBytes[s[end]] {
			end++
		}
		if end == i || !mayBeProgram(s, i, end) {
			i = max(end, i+1)
			continue
		}
		c, ok := commandLineAt(s, i, end)
		onlyArguments := ok && hasSuffixFold(c.label, "args") && s[i] == '-'
		switch {
		case !ok:
			i = end
			continue
		case onlyArguments && afterKnown:
		case isKnownProgram(c.program):
			afterKnown = true
			_, inner, _ := strings.Cut(s[c.from:c.to], " -- ") // of kubectl exec
			if program, arguments, _ := strings.Cut(inner, " "); arguments != "" && !isKnownProgram(program) && !isLeftOut(arguments) {
				spans = append(spans, span{c.to - len(arguments), c.to, Arguments})
			}
		default:
			if afterKnown = false; onlyArguments {
				c.from = i
			}
			if !isLeftOut(s[c.from:c.to]) {
				spans = append(spans, span{c.from, c.to, Arguments})
			}
		}
		i = c.to
	}
	return spans
}

func isLeftOut(arguments string) bool {
	return strings.TrimRight(arguments, "-0123456789") == standInPrefix+string(Arguments)
}

// isKnownProgram goes by the start of a name, so that kube-proxy, iptables-restore and mount.nfs are known.
func isKnownProgram(program string) bool {
	return isListed(knownPrograms, wordAt(path.Base(program), 0))
}

// mayBeProgram rules out most words quickly, since every log line is searched.
func mayBeProgram(s string, from, to int) bool {
	first, before, outer := s[from], byteAt(s, from-1), byteAt(s, from-2)
	switch {
	case !isLower(first) && first != '/' && first != '.' && first != '-':
		return false
	case !programOpeners[before] && outer != '\\', before == '\'' && isLetter(outer): // or an apostrophe
		return false
	case byteAt(s, to) != ' ':
		return quoteLength(s, to) > 0 && (outer == '[' || outer == '{' || outer == '\\')
	}
	return before != ' ' || outer == ':' || outer == '+' || first == '/' || byteAt(s, to+1) == '-'
}

// commandLineAt reports whether the word s[from:to] is the program of a command line with arguments.
func commandLineAt(s string, from, to int) (c commandLine, ok bool) {
	c = commandLine{program: s[from:to], from: to + 1, opener: byteAt(s, from-1)}
	quote := quoteLength(s, to)
	before := s[max(0, from-48):from]
	if quote > 0 {
		// The elements of a list are quoted one by one.
		if list := strings.TrimRight(strings.TrimSuffix(before, s[to:to+quote]), " "); len(list) == len(before) || !strings.HasSuffix(list, "[") && !strings.HasSuffix(list, "{") {
			return c, false
		}
		c.opener = '['
		c.from, c.to = quotedElements(s, to+quote)
	}
	switch {
	case strings.HasSuffix(before, `\n`):
		c.opener = '\n'
	case strings.HasSuffix(before, ": "):
		c.opener = ':'
	case strings.HasSuffix(before, "+ ") && startsLine(s, from-len("+ ")):
		c.opener = '+'
	}
	hasFlag := byteAt(s, c.from) == '-'
	label := trimEnd(strings.TrimSuffix(trimEnd(before, labelSeparators), "[]string"), labelSeparators)
	c.label = label[len(trimEnd(label, letters)):]
	hasLabel := isCommandLabel(c.label) || (isListed(commandVerbs, c.label) && !strings.Contains(before[len(label):], ":"))
	isEnclosed := strings.IndexByte("[\"'`", c.opener) >= 0 || (c.opener == '(' && c.label == "CMD") // of cron
	if c.program[0] == '/' && c.opener == ':' && isListed(commandVerbs, c.label) && !isNotValue(wordAt(s, c.from)) && !startsFailure(s, c.from) {
		c.label, hasLabel = "command", true // Executing: /opt/agent enrol X
	}
	if !hasLabel && !hasFlag && c.opener != '+' && !(isEnclosed && mentionsExit(s, from)) {
		return c, false
	}
	if isNotValue(c.program) || isListed(failureWords, c.program) || isListed(errorSubjects, c.program) || isListed(adviceVerbs, c.program) {
		return c, false // a sentence
	}
	if quote == 0 {
		c.to = argumentsEnd(s, c.from, c.opener)
	}
	if c.from >= c.to || (c.program[0] == '-' && !hasSuffixFold(c.label, "args")) {
		return c, false
	}
	hasShortFlag := hasFlag && isLetter(byteAt(s, c.from+1))
	isExecutable := strings.Contains(c.program, "bin/") || strings.HasSuffix(c.program, ".sh") || strings.HasSuffix(c.program, ".py")
	switch {
	case c.opener == '+', hasFlag && (isExecutable || hasLabel || c.opener == '['):
		return c, true
	case isEnclosed:
		after := strings.TrimLeft(s[c.to:min(len(s), c.to+48)], `\"'])`+"` ")
		hasExitStatus := strings.HasPrefix(after, "exited") || strings.HasPrefix(after, "returned non-zero") || (c.opener == '[' && strings.Contains(before, "exit "))
		return c, hasLabel || hasShortFlag || hasExitStatus
	case c.opener == ' ':
		return c, hasLabel && isExecutable && !isNotValue(wordAt(s, c.from))
	}
	isLabelled := (c.opener == '=' && hasLabel && c.program[0] == '/') ||
		(c.opener == ':' && isListed([]string{"cmd", "command"}, c.label) && strings.Contains(s[c.from:c.to], " ") && !isNotValue(wordAt(s, c.from)))
	return c, isLabelled || (hasShortFlag && c.opener != '=')
}

// mentionsExit reports whether an exit status may stand near i.
func mentionsExit(s string, i int) bool {
	const longestCommand = 4096
	near := s[max(0, i-48):min(len(s), i+longestCommand)]
	return strings.Contains(near, "xit") || strings.Contains(near, "-zero")
}

func isCommandLabel(word string) bool {
	for _, label := range commandLabels {
		if hasSuffixFold(word, label) && startsWord(word, len(word)-len(label)) { // not "webhook"
			return true
		}
	}
	return false
}

// quotedElements returns the extent of the rest of a list of strings, without its first and last quote.
func quotedElements(s string, i int) (from, to int) {
	for {
		next := skip(s, i, func(c byte) bool { return c == ',' || c == ' ' })
		if next == i || quoteLength(s, next) == 0 {
			return from, to
		}
		start, end, _ := valueAt(s, next, true)
		if from == 0 {
			from = start
		}
		if quoteLength(s, end) != start-next { // the text was cut
			return from, end
		}
		i, to = end+start-next, end
	}
}

// argumentsEnd returns where the arguments that start at i end: at the counterpart of their opener, and at the latest
// with their line or an enclosing string. Without a bracket or a quote, a report of a failure ends them too.
func argumentsEnd(s string, i int, opener byte) int {
	var closer byte
	if n := strings.IndexByte("[(\"'`", opener); n >= 0 {
		closer = "])\"'`"[n]
	}
	for depth := 0; i < len(s); i++ {
		c, quote := s[i], quoteLength(s, i)
		switch {
		case c == '\n' || c == '\r' || (closer == 0 && lineBreakLength(s, i) > 0):
			return i
		case quote > 0:
			if strings.IndexByte(" ={[:,", s[i-1]) >= 0 { // a quoted argument
				if from, to, _ := valueAt(s, i, false); to > from && quoteLength(s, to) == quote {
					i = to + quote - 1
					continue
				}
			}
			if mark := s[i+quote-1]; mark == '"' || mark == closer {
				return i
			}
			i += quote - 1
		case c == '\\':
			i = max(afterBackslashes(s, i), i+1) - 1
		case closer == 0:
			if (c == ':' && breaks(s, i+1)) || (c == ' ' && (byteAt(s, i+1) == '(' || startsFailure(s, i+1))) {
				return i
			}
		case c == closer && depth == 0 && !isAlnum(byteAt(s, i+1)):
			return i
		case c == closer:
			depth = max(0, depth-1)
		case c == opener:
			depth++
		}
	}
	return len(s)
}
