package redact

import (
	"slices"
	"strings"
)

// A label is what a word says about a random string after it.
type label int

const (
	noLabel     label = iota
	secretLabel       // "certificate key: X"
	idLabel           // "request ID X", of any alphabet
	objectLabel       // "sandbox X"; names of objects do not mix case
)

var labels = func() map[string]label {
	byWord := map[string]label{}
	for l, words := range map[label]string{
		secretLabel: `key apikey token secret password passwd pass pwd pw passphrase credential auth bearer signature sig hmac
			psk salt seed session cookie license sk pat`,
		idLabel: `id uid uuid guid kid jti hash digest checksum fingerprint thumbprint sha sha1 sha224 sha256 sha384 sha512 md5 etag serial
			commit revision continue identity identifier requestid traceid containerid machineid handle wwid wwn naa eui cali`,
		objectLabel: `container sandbox task shim exec pod node host hostname lookup name namespace lease holder leader member cluster job
			volume pv pvc disk device snapshot layer blob image manifest tag version build ref rev tree chain network endpoint instance
			balancer loadbalancer bucket trace schematic mirror expected actual got want`,
	} {
		for word := range strings.FieldsSeq(words) {
			byWord[word], byWord[word+"s"] = l, l
		}
	}
	return byWord
}()

// contextLength bounds how much text around a candidate is read.
const contextLength = 400

// isIdentifier reports whether the surroundings of a random string show that it names something.
func (c candidate) isIdentifier(s string) bool {
	before := lineBefore(s, c.from, contextLength)
	after, _, _ := strings.Cut(s[c.to:min(len(s), c.to+contextLength)], "\n")
	if c.alphabet == uuid {
		return !namesSecretUUID(before)
	}
	lead := leadOf(before)
	if isFilePath(lead) {
		return true
	}
	nearest, distance := nearestLabel(before)
	if c.alphabet == mixedCase {
		labelled := nearest == idLabel && distance == 0
		prefix, _, hyphenated := strings.Cut(lead, "-")
		generatedName := hyphenated && all(lead, isBase64URL) && labels[prefix] >= idLabel && nearest != secretLabel // node-csr-HASH
		// No ID has these symbols: it is a password in the wrong field.
		return (labelled || generatedName) && !strings.ContainsAny(s[c.from:c.to], passwordSymbols+"~")
	}
	_, address, inURL := strings.Cut(lead, "://")
	inURLPath := inURL && strings.HasPrefix(lead, "http") && strings.Contains(address, "/")
	switch {
	case isQuotedByAPIServer(after), strings.Contains(lead, "/namespaces/"), strings.Contains(lead, "kubernetes.io/"):
		return true
	case nearest == secretLabel && distance == 0:
		return false
	case inURLPath: // where webhooks and import links have their tokens
		return nearest >= idLabel && distance == 0
	case inURL: // a host, or containerd://ID
		return !strings.HasPrefix(after, "@") && !strings.HasPrefix(after, ":"+standInPrefix)
	case isPartOfName(before, lead, after), hasIDFormat(s[c.from:c.to]), nearest >= idLabel && distance == 0:
		return true
	case c.alphabet != hexadecimal || nearest == secretLabel:
		return false
	}
	const containerIDLength = 64
	wasShortened := strings.HasSuffix(before, "…") || strings.HasPrefix(after, "…") // after it was judged whole
	return wasShortened || nearest >= idLabel || (c.to-c.from == containerIDLength && mentionsContainers(before+after))
}

// hasIDFormat recognises the IDs that need no label: a ULID, which starts with its time, the WWID of a SCSI disk,
// and the unique ID of an AWS role, user, group, instance profile or policy.
func hasIDFormat(v string) bool {
	isULID := len(v) == 26 && strings.HasPrefix(v, "01") && all(v, isVariable) && !strings.ContainsAny(v, "ILOU")
	isWWID := len(v) == 33 && strings.HasPrefix(v, "36") && all(v, isHex)
	isIAMID := len(v) == 21 && all(v, isVariable) && slices.Contains([]string{"AROA", "AIDA", "AGPA", "AIPA", "ANPA"}, v[:4])
	return isULID || isWWID || isIAMID
}

// leadOf returns the part of a name, path or URL that a text ends with.
func leadOf(before string) string {
	lead := before[strings.LastIndexAny(before, " \t\x00\"'`=,;?&([{<>|")+1:]
	if field, path, ok := strings.Cut(lead, ":/"); ok && all(field, isLetter) && !strings.HasPrefix(path, "/") {
		return lead[len(field)+1:] // Path:/var/lib
	}
	return lead
}

// rootDirectories tell a file, a cgroup or an etcd key from the path of an HTTP request, and from base64 that starts with a slash.
var rootDirectories = strings.Fields(`bin boot data dev docker etc home host kubepods lib media mnt nix opt ostree private proc
	registry root rootfs run snap srv subscriptions sys sysroot tmp usr Users var vmfs`)

func isFilePath(lead string) bool {
	if strings.Contains(lead, `:\`) && isUpper(lead[0]) && lead[1] == ':' {
		return true
	}
	path, absolute := strings.CutPrefix(strings.TrimPrefix(strings.TrimPrefix(lead, "unix://"), "file://"), "/")
	root, _, below := strings.Cut(path, "/")
	return absolute && below && slices.Contains(rootDirectories, root)
}

// isQuotedByAPIServer recognises the name in `secrets "NAME" not found` by what follows it.
func isQuotedByAPIServer(after string) bool {
	end := skip(after, 0, isName)
	quote := quoteLength(after, end)
	return quote > 0 && slices.ContainsFunc([]string{" not found", " is forbidden", " already exists"}, func(verdict string) bool {
		return strings.HasPrefix(after[end+quote:], verdict)
	})
}

// isPartOfName reports whether a string is joined to other parts of an object's name, a host name, a path or an image reference.
// An underscore alone does not count: vendors put one after the prefix of a token.
func isPartOfName(before, lead, after string) bool {
	joint := byteAt(before, len(before)-1)
	switch {
	case (joint == '-' || joint == '.' || joint == '/') && some(lead, isAlnum):
		return true
	case joint == '_':
		return strings.Contains(lead, "-") || strings.Contains(lead, "k8s_")
	case joint == ':' && strings.Contains(lead, "/"): // an image's tag
		return true
	case joint == '(' && byteAt(after, 0) == ')': // the kubelet writes NAME_NAMESPACE(UID)
		return strings.Contains(leadOf(before[:len(before)-1]), "_")
	}
	return strings.IndexByte("-./", byteAt(after, 0)) >= 0 && isAlnum(byteAt(after, 1))
}

func mentionsContainers(line string) bool {
	line = strings.ToLower(line)
	return slices.ContainsFunc([]string{"container", "sandbox", "crictl", "runc", "crio", "cri-o", "docker", "cgroup", "cni"}, func(word string) bool {
		return strings.Contains(line, word)
	})
}

// nearestLabel returns the last label among the final words of a text, and how many words follow it.
func nearestLabel(before string) (l label, distance int) {
	const reach = 3 // "container with ID starting with X"
	for distance := range reach {
		var word string
		before, word = cutLastWord(before)
		if l := labels[word]; l != noLabel {
			_, qualifier := cutLastWord(before)
			switch {
			case l == idLabel && (qualifier == "secret" || qualifier == "session" || qualifier == "password"):
				l = secretLabel
			case l == secretLabel && qualifier == "public":
				l = idLabel
			}
			return l, distance
		}
	}
	return noLabel, reach
}

// namesSecretUUID is stricter than nearestLabel: nearly all UUIDs are UIDs, also in kubernetes.io/secret/UID or as a workqueue's key.
func namesSecretUUID(before string) bool {
	if l, distance := nearestLabel(before); l != secretLabel || distance > 0 || strings.ContainsAny(leadOf(before), "/-_") || strings.HasSuffix(before, "(") {
		return false
	}
	before, word := cutLastWord(before)
	_, qualifier := cutLastWord(before)
	return word != "key" || classify(qualifier+word) != harmless
}

// cutLastWord returns the last word of a text in lower case, and what precedes it. It splits camel case.
func cutLastWord(s string) (rest, word string) {
	end := len(s)
	for end > 0 && !isAlnum(s[end-1]) {
		end--
	}
	start := end
	for start > 0 && isAlnum(s[start-1]) {
		if start--; isUpper(s[start]) && isLower(byteAt(s, start-1)) {
			break
		}
	}
	rest, word = s[:start], s[start:end]
	switch {
	case start > 0 && isPercentEscape(s, start-1):
		word = word[min(2, len(word)):]
	case start > 0 && s[start-1] == '\\':
		word = s[afterBackslashes(s[:end], start-1):end]
	}
	if word == "" && start > 0 { // it was only an escape
		return cutLastWord(rest)
	}
	return rest, strings.ToLower(word)
}
