package secretfree

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// Flag reports whether the value of a component's flag is known to hold no secret.
func Flag(name, value string) bool {
	name = strings.TrimLeft(name, "-")
	if name == "etcd-servers-overrides" { // group/resource#URL;URL
		value = strings.NewReplacer("#", ",", ";", ",").Replace(value)
	}
	if slices.Contains(issuerFlags, name) {
		value = issuerURL().ReplaceAllString(value, "$1,$2") // the path is judged like a file's
	}
	return isMeasure(value) || (isKnownFlag(name) && isPlainValue(value))
}

// issuerFlags have a URL that every token states, so its path is no secret.
var issuerFlags = []string{"oidc-issuer-url", "service-account-issuer", "service-account-jwks-uri"}

var issuerURL = lazyregexp.New(`(https://[\w.:\[\]-]+)(/[^,]*)`)

var listIndex = lazyregexp.New(`\[\d+\]`)

// Setting reports whether one value of a file is known to hold no secret. The name is its dotted path.
func Setting(t host.FileType, name, value string) bool {
	keys := strings.Split(unquote(listIndex().ReplaceAllString(name, "")), ".")
	switch {
	case isMeasure(value):
		return true
	case slices.ContainsFunc(keys, isCredential), !isPlainList(value):
		return false
	case t == host.UnitFile && isListed("variable", strings.ToUpper(name)):
		return true
	}
	for i := range keys { // a key such as memory.available has dots of its own
		if isListed(list(t), strings.Join(keys[i:], ".")) {
			return true
		}
	}
	return false
}

var measure = lazyregexp.New(`^(\d{1,5}([KMGT]i?|%)?|(\d{1,5}(ms|s|m|h)){1,3})$`)

// isMeasure reports whether a value is a switch, a port, a size or a duration. It is taken for safe whatever its name is.
func isMeasure(value string) bool {
	return smallValue().MatchString(value) || measure().MatchString(value)
}

func isCredential(key string) bool { return isListed("credential", key) }

// isPlainList also accepts several values, with or without brackets and quotes.
func isPlainList(value string) bool {
	return all(strings.Fields(unquote(value)), func(item string) bool {
		return isPlainValue(strings.TrimSuffix(strings.TrimPrefix(item, "["), "]"))
	})
}
