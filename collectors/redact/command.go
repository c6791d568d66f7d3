package redact

import (
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A passwordFlag is a one-letter flag that takes a password in some programs only.
type passwordFlag struct {
	letter     byte
	programs   []string
	subcommand string
	switches   string // flags without a value that may be bundled before it, as in -sSu
	separator  string // between a user and the password
	attached   bool   // -p X prompts, and X is a database
	first      bool   // later flags belong to the command that the program runs
}

var passwordFlags = []passwordFlag{
	{letter: 'p', programs: strings.Fields("mysql mysqldump mysqladmin mariadb"), attached: true},
	{letter: 'p', programs: strings.Fields("mongo mongosh mongodump mongorestore")},
	{letter: 'p', programs: strings.Fields("sshpass"), first: true},
	{letter: 'p', programs: strings.Fields("docker podman nerdctl buildah skopeo crane oras helm oc az"), subcommand: "login"},
	{letter: 'a', programs: strings.Fields("redis-cli valkey-cli")},
	{letter: 'w', programs: strings.Fields("ldapsearch ldapadd ldapmodify ldapdelete ldapwhoami"), switches: "xLZ"},
	{letter: 'P', programs: strings.Fields("sqlcmd ipmitool")},
	{letter: 'u', programs: strings.Fields("curl ctr etcdctl"), switches: "fiIkLsSv", separator: ":"},
	{letter: 'U', programs: strings.Fields("smbclient rpcclient"), separator: "%"},
}

// shortPassword finds the password that the flag s[from:to] takes or contains.
func shortPassword(s string, from, to int) span {
	for _, f := range passwordFlags {
		at := skip(s, from+1, func(c byte) bool { return strings.IndexByte(f.switches, c) >= 0 }) + 1
		if byteAt(s, at-1) != f.letter || !f.appliesAfter(lineBefore(s, from, 1000)) || f.attached && breaks(s, at) && quoteLength(s, at) == 0 {
			continue
		}
		if at == to && !f.attached {
			if how, next := bind(s, from, to); how >= argument {
				at = next
			}
		}
		start, end, _ := valueAt(s, at, false)
		user, pw, _ := strings.Cut(s[start:end], f.separator) // without a separator, all is the password
		if pw != "" && s[start] != '-' && !isPlaceholder(pw) && (user != "" || !isNotValue(pw) || at <= to) {
			return span{start + len(user) + len(f.separator), end, Password}
		}
	}
	return span{}
}

// appliesAfter reports whether the line before a flag runs one of f's programs.
func (f passwordFlag) appliesAfter(line string) bool {
	if f.separator == "" { // the URLs and headers of the others hold these characters
		line = line[max(strings.LastIndexAny(line, ";|&"), strings.LastIndex(line, `\u0026`))+1:]
	}
	runs, subcommand, namesObject := false, f.subcommand == "", false
	for word, isOperand := range commandWords(line) {
		switch {
		case !namesObject && slices.Contains(f.programs, strings.TrimSuffix(word, ".sh")):
			runs = true
		case !(runs && isOperand) && (word == "kubectl" || word == "docker" || word == "crictl"): // kubectl logs mongo -p
			runs, namesObject = false, f.separator == "" && f.subcommand == "" && !f.first
		default:
			runs = runs && !f.first
			subcommand = subcommand || word == f.subcommand
			namesObject = namesObject && word != "exec" && word != "--"
		}
	}
	return runs && subcommand
}

// commandWords yields the words of a command line without their directories, and whether each is evidently
// an operand: the value of a flag, or the name of a parameter.
func commandWords(line string) iter.Seq2[string, bool] {
	isSeparator := func(r rune) bool { return r <= ' ' || strings.ContainsRune("\"'`,[({=;&|\\", r) }
	return func(yield func(string, bool) bool) {
		afterFlag := false
		for at := 0; at < len(line); {
			next := skip(line, at, func(c byte) bool { return !isSeparator(rune(c)) })
			if next == at {
				if next++; line[at] == '\\' {
					next = afterBackslashes(line, at)
				}
				sep := line[at:next]
				afterFlag = afterFlag && !strings.ContainsAny(sep, ";&|\n") && !strings.HasSuffix(sep, `\n`) && !strings.HasSuffix(sep, "0026")
				at = next
				continue
			}
			word := line[at:next]
			if !strings.Contains(word, "://") {
				word = word[strings.LastIndexAny(word, "/:")+1:]
			}
			// What looks like an escape may be a Windows path: .\nerdctl.
			if at > 1 && line[at-2] == '\\' && isLetter(line[at-1]) && !yield(line[at-1:next], true) ||
				!yield(word, afterFlag || byteAt(line, next) == '=') {
				return
			}
			afterFlag, at = line[at] == '-', next
		}
	}
}

// Parts of commands: a space or the separator of Args, and an operand that cannot end a JSON string.
const gap, operand = `[ \x00]+`, `(?:[^\s\x00"-][^\s\x00"]*|\\*"\\*")`

// Each pattern starts after a command's first word, and captures from the start of a password that has no flag.
var (
	sqlPassword = lazyregexp.New(`^ (?:WITH \w+ )?BY (.+)`)
	vaultLogin  = lazyregexp.New(`^` + gap + `login(?:` + gap + `-[\w=:/.-]+)*` + gap + `([^-].*)`)
	piped       = lazyregexp.New(`^ (?:-n )?(\\*["']?[^|"\n]+"?) *\|[^|;"\n]*--password-stdin`)
	htpasswd    = lazyregexp.New(`^` + gap + `(?:-[a-mo-zA-Z]*b[a-mo-zA-Z]*` + htFlags + gap + operand + `|-\w*(?:n\w*b|b\w*n)\w*` + htFlags + `)` + gap + operand + gap + `(.+)`)
)

const htFlags = `(?:` + gap + `(?:-[a-mo-zA-Z]+|\d+))*` // -C takes a number, and -n leaves out the file

// positional finds the password among the operands of the command s[from:to].
func positional(s string, from, to int) span {
	var pattern func() *regexp.Regexp
	switch s[from:to] {
	case "IDENTIFIED": // in lower case it is English
		pattern = sqlPassword
	case "vault":
		pattern = vaultLogin
	case "echo":
		if found := accountPassword(s, to, chpasswd()); found.kind != "" {
			return found
		}
		pattern = piped
	case "etcdctl":
		return accountPassword(s, to, etcdUser())
	case "rabbitmqctl":
		return accountPassword(s, to, rabbitUser())
	case "htpasswd":
		pattern = htpasswd
	default:
		return span{}
	}
	at := pattern().FindStringSubmatchIndex(s[to:min(len(s), to+maxUserinfo)])
	if at == nil {
		return span{}
	}
	start, end, quoted := valueAt(s[:to+at[3]], to+at[2], false)
	v := s[start:end]
	if v == "" || v[0] == '$' || isPlaceholder(v) || isPath(v) || !quoted && (!looksGenerated(v) || isLocation(v) || strings.Contains(strings.TrimRight(v, "="), "=")) {
		return span{}
	}
	return span{start, end, Password}
}

// listGap also separates the arguments in a list of JSON or Go.
const listGap = `(?:\\*["'])?,?[ \x00]*(?:\\*["'])?`

// Each pattern starts after the first word of a command that sets up an account, and ends before its password.
var (
	etcdUser   = lazyregexp.New(`^[^\n;|]*?\buser` + listGap + `add` + listGap + `(?:-[\w=:/.,-]+[ \x00]+)*\w[\w.@-]*:()`)
	rabbitUser = lazyregexp.New(`^[^\n;|]*?\b(?:add_user|authenticate_user|change_password)` + gap + `\\*["']?[\w.@-]+\\*["']?` + gap + `()`)
	chpasswd   = lazyregexp.New(`^ \\*["']?[\w.-]+:()[^|\n]+\| *(?:sudo )?chpasswd`)
)

// accountPassword finds the password at the empty group of a pattern. Its position is certain, so a plain word counts too.
func accountPassword(s string, after int, pattern *regexp.Regexp) span {
	at := pattern.FindStringSubmatchIndex(s[after:min(len(s), after+maxUserinfo)])
	if at == nil {
		return span{}
	}
	start, end, _ := valueAt(s, after+at[2], false)
	if isNotValue(s[start:end]) {
		return span{}
	}
	return userPassword(s, start, end)
}

// valueFlag returns where the value starts if one flag names the setting s[from:to] and the next gives its value, and otherwise 0.
// An example is iscsiadm -n NAME -v VALUE.
func valueFlag(s string, from, to int) int {
	const separators = " \x00,=\"'\\"
	start := skip(s, to, func(c byte) bool { return strings.IndexByte(separators, c) >= 0 })
	end := skip(s, start, isName)
	isDotted := strings.Contains(s[from:to], ".") // after the name of a namespace or a container, -v means something else
	if flag := s[start:end]; flag != "--value" && (flag != "-v" || !isDotted) {
		return 0
	}
	before := strings.TrimRight(s[max(0, from-32):from], separators)
	if !slices.ContainsFunc([]string{"-n", "--name", "--key"}, func(flag string) bool { return strings.HasSuffix(before, flag) }) {
		return 0
	}
	if how, at := bind(s, start, end); how >= argument {
		return at
	}
	return 0
}
