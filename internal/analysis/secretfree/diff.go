package secretfree

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

const masked = "[redacted]"

// A DiffMask hides each value and comment of a unified diff that is not known to be free of secrets. Names stay, and so do the
// scheme and host of a URL. It sees neither the type of the file nor the lines before a hunk. The zero value is ready to use.
type DiffMask struct {
	inHunk   bool
	variable string // the name of the EnvVar whose value may follow
	// hidden is set in the lines that are indented further than a key whose value is masked.
	hidden       bool
	hiddenIndent int
	inCredential bool // the TOML table holds credentials
	takesItems   bool // the last key or flag is known, and its values follow on their own lines
}

var (
	commentText = lazyregexp.New(`(?:^|\s)#(.*)`)
	// description matches the lines by which a preview describes a certificate or a kubeconfig.
	description = lazyregexp.New(`^((subject|issuer|SAN|valid|trusts|also has|client certificate|accepts tokens with the key ID): |` +
		`server: [\w.:\[\]-]+$|(certificate|private key \(not shown\)) for the public key |\d+ bytes without a usable certificate)`)
	lineStart   = lazyregexp.New(`^(?:\s|\\t)*(?:- +)*`) // a preview shows a tab as \t
	punctuation = lazyregexp.New(`^[\s{}\[\],|>\\-]*$`)
	tableHeader = lazyregexp.New(`^\[[\w\[\]."':/-]+\]$`)
	// field matches a key with its value in YAML, JSON and TOML.
	field        = lazyregexp.New(`^(["']?[\w./-]+["']?)(:\s+|:$|\s+=\s*)(.*)$`)
	variableLine = lazyregexp.New(`^(export +|)(["']?\w+=.*)`)
	urlOrigin    = lazyregexp.New(`^(["']?\w+://(?:[\w.-]+|\[[0-9a-f:]+\])(?::\d+)?)(?:([/?])[^@]*|["']?,?)$`)
)

// Line returns the next line of a program's output, which is masked if it is part of a diff.
func (m *DiffMask) Line(line string) string {
	if !m.inHunk || strings.IndexAny(line, `+- \`) != 0 {
		*m = DiffMask{inHunk: strings.HasPrefix(line, "@@ ")}
		return line
	}
	sign, text := line[:1], line[1:]
	if strings.HasPrefix(line, "--- /") { // the header of the next file
		*m = DiffMask{}
		return line
	}
	if sign == `\` || description().MatchString(text) {
		return line
	}
	var comment string
	if found := commentText().FindStringSubmatch(text); found != nil {
		text, comment = strings.TrimSuffix(text, found[0]), found[0]
		if !isKnownComment(found[1]) {
			comment = strings.TrimSuffix(comment, found[1]) + " " + masked
		}
	}
	start := lineStart().FindString(text)
	return sign + start + m.maskContent(start, text[len(start):]) + comment
}

// maskContent takes a line without its comment. start is its indentation, with the dash of a list item.
func (m *DiffMask) maskContent(start, text string) string {
	if punctuation().MatchString(text) {
		return text
	}
	m.hidden = m.hidden && len(start) > m.hiddenIndent
	isItem := strings.Contains(start, "-")
	if isItem {
		m.variable = ""
	}
	if found := field().FindStringSubmatch(text); found != nil && !isFlag(text) {
		return m.maskField(len(start), found[1], found[2], found[3])
	}
	switch variable := variableLine().FindStringSubmatch(text); {
	case m.hidden:
		return masked
	case slices.Contains(stockLines, text):
		return text
	case tableHeader().MatchString(text) && !isItem:
		m.inCredential = slices.ContainsFunc(strings.Split(strings.Trim(text, "[]"), "."), isCredential)
		return text
	case isFlag(text):
		word := strings.TrimLeft(strings.TrimSuffix(unquote(text), ","), "-")
		m.takesItems = isKnownFlag(word)
		return maskCommand(text)
	case variable != nil && m.inCredential:
		name, _, _ := strings.Cut(text, "=")
		return name + "=" + masked
	case variable != nil:
		return variable[1] + maskUnitLine(variable[2])
	case isKnownMap(strings.TrimSuffix(text, ",")):
		return text
	case programPath().MatchString(unquote(text)), m.takesItems && isPlainList(text):
		return text
	}
	return maskValue(text)
}

func (m *DiffMask) maskField(indent int, written, separator, value string) string {
	key := unquote(written)
	bare := strings.TrimSuffix(unquote(value), ",")
	if m.hidden && (strings.Contains(separator, "=") || !isPlainValue(key)) {
		return masked
	}
	isKnown := !m.hidden && !m.inCredential && isKeyOfAnyFile(key)
	isSafe := isKnown && (isPlainList(value) || isKnownMap("{"+written+": "+strings.TrimSuffix(value, ",")+"}"))
	switch key {
	case "name":
		m.variable = bare
	case "value":
		isSafe = !m.hidden && isKnownVariable(m.variable, bare)
	case "path":
		isSafe = isSafe || etcdProbe().MatchString(bare)
	}
	isEmpty := punctuation().MatchString(value)
	m.takesItems = isKnown && isEmpty && key != "command" && key != "args"
	if !m.hidden && !isSafe && !(isKnown && isEmpty) {
		m.hidden, m.hiddenIndent = !strings.Contains(separator, "="), indent // TOML's indentation means nothing
	}
	if isSafe || isEmpty || isMeasure(bare) {
		return written + separator + value
	}
	return written + separator + maskValue(value)
}

var fileTypes = []host.FileType{host.ManifestFile, host.KubeletFile, host.ComponentFile, host.NetworkFile, host.RuntimeFile}

// isKnownMap reports whether a text is a map on one line, whose fields are all known in some type of file.
func isKnownMap(text string) bool {
	return strings.HasPrefix(text, "{") && slices.ContainsFunc(fileTypes, func(t host.FileType) bool { return isKnownYAML(t, text) })
}

// isKeyOfAnyFile includes the keys whose values [File] examines in a special way.
func isKeyOfAnyFile(key string) bool {
	isOfFile := slices.ContainsFunc(fileTypes, func(t host.FileType) bool { return isListed(list(t), key) })
	return !isCredential(key) && (isOfFile || key == "command" || key == "env")
}

// maskValue keeps the scheme and the host of a URL.
func maskValue(value string) string {
	found := urlOrigin().FindStringSubmatch(value)
	switch {
	case found == nil:
		return masked
	case found[2] == "":
		return value
	}
	return found[1] + found[2] + masked
}

func isFlag(word string) bool { return strings.HasPrefix(strings.TrimLeft(word, `"'`), "-") }

// maskCommand masks a command line, or a part of one.
func maskCommand(text string) string {
	words := strings.Split(text, " ")
	var pending string // the flag whose value may be the next word
	for i, word := range words {
		bare := strings.TrimSuffix(unquote(word), ",")
		name, value, hasValue := strings.Cut(bare, "=")
		switch {
		case punctuation().MatchString(bare), programPath().MatchString(bare), variableReference().MatchString(bare):
		case isFlag(word) && Flag(name, value):
		case isFlag(word):
			written, _, _ := strings.Cut(word, "=")
			words[i] = written + "=" + maskValue(value)
		case !Flag(pending, bare):
			words[i] = maskValue(word)
		}
		pending = ""
		if isFlag(word) && !hasValue {
			pending = name
		}
	}
	return strings.Join(words, " ")
}

// maskUnitLine masks a directive of a unit, or a variable.
func maskUnitLine(text string) string {
	name, value, _ := strings.Cut(text, "=")
	switch {
	case name == "Environment":
		return name + "=" + assignment().ReplaceAllStringFunc(value, maskAssignment)
	case name == "ExecStart":
		return name + "=" + maskCommand(value)
	case Setting(host.UnitFile, name, value):
		return text
	}
	return maskAssignment(text)
}

func maskAssignment(text string) string {
	name, value, hasValue := strings.Cut(text, "=")
	switch {
	case text == `\`, isKnownAssignment(text):
		return text
	case holdsFlags(unquote(name)):
		return name + "=" + maskCommand(value)
	case hasValue:
		return unquote(name) + "=" + masked
	}
	return masked
}
