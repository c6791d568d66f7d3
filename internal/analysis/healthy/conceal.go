package healthy

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/secretfree"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// concealedPrefix is a stand-in of redaction, so every release knows that such a value cannot be written back.
const concealedPrefix = "redacted-token"

var concealed = lazyregexp.New(`^` + concealedPrefix + ` \(sha256 [0-9a-f]{8}\)$`)

// fileOfAspect has the aspects that take any key from a file. The others, except the flags, have only chosen fields.
var fileOfAspect = map[string]host.FileType{
	"configuration":         host.KubeletFile,
	"unit":                  host.UnitFile,
	"runtime configuration": host.RuntimeFile,
	"CNI configuration":     host.NetworkFile,
}

// MarshalJSON conceals the values, so that no record, report or capture has a part with an unrecognised secret.
func (p Part) MarshalJSON() ([]byte, error) {
	type fields Part
	stored := fields(p)
	stored.Values = maps.Clone(p.Values)
	for name, value := range p.Values {
		stored.Values[name] = p.Conceal(name, value)
	}
	return json.Marshal(stored)
}

// Conceal returns a value of one of the part's settings as it is stored: a digest, unless it is known to hold no secret.
func (p *Part) Conceal(name, value string) string {
	switch {
	case value == "", IsDigest(value), concealed().MatchString(value), p.isSecretFree(name, value):
		return value
	case IsRedacted(value): // its digest would depend on how the stand-ins are numbered
		return concealedPrefix
	}
	return digestOf(value)
}

func digestOf(value string) string {
	return fmt.Sprintf("%s (sha256 %.4x)", concealedPrefix, sha256.Sum256([]byte(value)))
}

// IsSame reports whether two stored values are equal. A record may have the digest of a value that is now stored as it is.
func IsSame(a, b string) bool { return a == b || a == digestOf(b) || digestOf(a) == b }

// maskedWord stands for a word in the path of a webhook's URL.
const maskedWord = "redacted-" + string(redact.Unknown)

// isOtherURL reports whether two values differ in what masking leaves of them, if either is a URL with a masked word.
func isOtherURL(a, b string) bool {
	return strings.Contains(a+b, "/"+maskedWord) && redact.URL(a) != redact.URL(b)
}

// IsComparable reports whether a stored value is equal to another exactly if the settings were.
func IsComparable(value string) bool { return !IsRedacted(value) || concealed().MatchString(value) }

func (p *Part) isSecretFree(name, value string) bool {
	if p.Aspect == "flags" || p.Aspect == "flags and variables" {
		return secretfree.Flag(name, value)
	}
	file, takesAnyKey := fileOfAspect[p.Aspect]
	return !takesAnyKey || secretfree.Setting(file, name, value)
}
