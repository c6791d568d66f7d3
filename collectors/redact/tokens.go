package redact

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// A piece is the unit that is kept or masked: a word, a number, a name, or one segment of a path.
type piece struct {
	from, to int
	text     string
	gap      string // what separates it from the piece before, or from the start of the line
	within   compound
	isKept   bool
}

// A compound is text without spaces whose pieces belong together. Its kind decides which names it may have.
type compound int

const (
	plain     compound = iota
	filePath           // /var/lib/kubelet/pods/UID
	apiPath            // /api/v1/namespaces/shop, an etcd key, or a request to an image registry
	urlHost            // up to the path of a URL
	urlPath            // where webhooks have their tokens
	userInfo           // before an @
	qualified          // example.com/gpu, an image, system:node:cp-1, or an ARN
)

// separators end a compound. Other symbols belong to their piece, which no word or name then matches.
var separators = *byteSet(func(c byte) bool { return c <= ' ' || c == 0x7f || strings.IndexByte("\"'`()[]{}<>,;=|\\", c) >= 0 })

// appendPieces splits a line, at any depth of escaping.
func appendPieces(pieces []piece, line string) []piece {
	for i := 0; i < len(line); {
		if n := separatorLength(line, i); n > 0 {
			i += n
			continue
		}
		end := i + 1
		for end < len(line) && (separatorLength(line, end) == 0 || isApostrophe(line, end)) {
			end++
		}
		pieces, i = appendCompound(pieces, line, i, end), end
	}
	return pieces
}

// separatorLength returns the length of the separator at i, or 0.
func separatorLength(s string, i int) int {
	const escape = 0x1b
	switch c := s[i]; {
	case c == '\\':
		end := afterBackslashes(s, i)
		if strings.HasSuffix(s[i:end], "u001b") {
			end = afterColour(s, end)
		}
		return end - i
	case c == escape:
		return afterColour(s, i+1) - i
	case separators[c]:
		return 1
	case c == '&' && byteAt(s, skip(s, i+1, isName)) == '=': // the next parameter of a query
		return 1
	case c >= utf8.RuneSelf:
		if r, n := utf8.DecodeRuneInString(s[i:]); n > 1 && !unicode.IsLetter(r) && !unicode.IsMark(r) && !unicode.Is(unicode.Sc, r) {
			return n
		}
	}
	return 0
}

// afterColour skips what follows the escape character in a terminal's colour code.
func afterColour(s string, i int) int {
	if end := skip(s, i+1, func(c byte) bool { return isDigit(c) || c == ';' }); byteAt(s, i) == '[' && byteAt(s, end) == 'm' {
		return end + 1
	}
	return i
}

// isApostrophe recognises the one in "couldn't".
func isApostrophe(s string, i int) bool {
	end := skip(s, i+1, isLower)
	return s[i] == '\'' && isLetter(s[i-1]) && end > i+1 && end <= i+len("'ll") && !isAlnum(byteAt(s, end))
}

// appendCompound splits line[from:to] at colons, slashes and the like.
func appendCompound(pieces []piece, line string, from, to int) []piece {
	within := plain
	for i := from; i < to; {
		rest := line[i:to]
		if within == plain || within == urlHost {
			within = compoundAt(line[from:i], rest, within)
		}
		end := i
		for end < to && joinerLength(line[:to], end, within) == 0 {
			end++
		}
		p := piece{from: i, to: end, within: within}
		if within == urlHost {
			rest, _, _ = strings.Cut(strings.TrimPrefix(rest, "/"), "/")
		}
		if (within == plain || within == urlHost || within == qualified) && hasUserInfo(rest) {
			p.within = userInfo
		}
		pieces = appendTrimmed(pieces, line, p)
		if i = end; i < to {
			i += joinerLength(line[:to], end, within)
		}
	}
	return pieces
}

// joinerLength returns the length of what joins two pieces at i, or 0.
func joinerLength(s string, i int, within compound) int {
	switch c := s[i]; {
	case c == ':' || c == '/' || c == '@':
		return 1
	case c == '#' && strings.HasSuffix(s[:i], "CPU"):
		return 1
	case c == '?' && within != plain, c == '~' && within == filePath:
		return 1
	case isPercentEscape(s, i) && (within != plain || strings.Contains("%21 %22 %25 %26 %2C %2F %3A %3D %40", s[i:i+3])):
		return len("%2F")
	}
	return 0
}

// compoundAt returns the kind of the pieces from here on, given what precedes them in their compound.
func compoundAt(before, rest string, within compound) compound {
	switch {
	case within == urlHost:
		_, authority, hasStarted := strings.Cut(before, "//")
		if !hasStarted || !strings.ContainsAny(authority, "/?") {
			return urlHost
		}
		return pathKind(rest)
	case strings.HasPrefix(rest, "//") && (before == "" || strings.HasSuffix(before, ":")):
		return urlHost
	case rest[0] == '/':
		return pathKind(rest[1:])
	}
	first, _, hasPath := strings.Cut(rest, "/")
	host, _, _ := strings.Cut(first, ":")
	switch {
	case hasPath && isHostName(host):
		if isImageOrKey(rest[len(first):]) {
			return qualified
		}
		return urlPath
	case strings.HasPrefix(rest, "system:"), strings.HasPrefix(rest, "arn:aws"):
		return qualified
	}
	return plain
}

// isImageOrKey tells the path of an image or of a label's key from a URL without its scheme, which may lead to a webhook.
func isImageOrKey(path string) bool {
	return !strings.Contains(path, "hook") || strings.Contains(path, ":") || strings.Count(path, "/") == 1
}

// rootDirectories tell a file or a cgroup from the path of an HTTP request, and from base64 that starts with a slash.
var rootDirectories = setOf(`backup backups bin boot data dev docker etc etcd export exports home host kubepods kubepods.slice lib lib64
	media mnt nfs nix opt ostree private proc root rootfs run sbin snap srv subscriptions sys sysroot system.slice tmp usr Users var vmfs`)

// pathKind classifies an absolute path, without its first slash.
func pathKind(path string) compound {
	root, _, _ := strings.Cut(path, "/")
	switch {
	case rootDirectories[root]:
		return filePath
	case root == "apis", root == "registry", root == "kubernetes.io", root == "openshift.io", root == "containerLogs":
		return apiPath
	case strings.HasPrefix(path, "api/v1/") && (strings.Contains(path, "/namespaces") || strings.Contains(path, "/nodes") || strings.Contains(path, "/persistentvolumes")):
		return apiPath
	case root == "v2" && (strings.Contains(path, "/manifests/") || strings.Contains(path, "/blobs/")):
		return apiPath
	}
	return urlPath
}

// hasUserInfo reports whether an @ follows that ends a user and a password, or the first half of an e-mail address.
func hasUserInfo(rest string) bool {
	_, after, found := strings.Cut(rest, "@")
	isModuleVersion := byteAt(after, 0) == 'v' && isDigit(byteAt(after, 1))
	return found && !isDigest(after) && !isModuleVersion && !unit(strings.TrimRight(after, ".:"))
}

// appendTrimmed adds a piece without the punctuation around it.
func appendTrimmed(pieces []piece, line string, p piece) []piece {
	text := strings.TrimRight(line[p.from:p.to], ".!?*+$")
	p.to = p.from + len(text)
	p.text = strings.TrimLeft(text, "*&#$+~^!?.")
	if p.from = p.to - len(p.text); p.text == "" {
		return pieces
	}
	previousEnd := 0
	if n := len(pieces); n > 0 {
		previousEnd = pieces[n-1].to
	}
	p.gap = line[previousEnd:p.from]
	return append(pieces, p)
}

// isJoined reports whether a piece continues the compound of the one before it.
func (p *piece) isJoined() bool {
	return p.gap != "" && all(p.gap, func(c byte) bool { return !separators[c] })
}

func setOf(words string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.FieldsSeq(words) {
		set[word] = true
	}
	return set
}
