package redact

import (
	"slices"
	"strings"
)

// notValues are settings, and the words that follow the name of a flag in a sentence.
var notValues = strings.Fields(`true false null nil none yes no on off empty unset simple required missing invalid expired
	denied disabled enabled error failed forbidden incorrect mismatch rejected revoked timeout unauthorized undefined unknown
	a an and are argument as at but by can cannot does file flag flags for from has if in instead is may must needs not of only option or parameter
	provided requires should specified string that the to value was when which will with without`)

func isNotValue(v string) bool {
	return isListed(notValues, v)
}

// isPlaceholder reports whether a value only stands for a secret.
func isPlaceholder(v string) bool {
	v = strings.ReplaceAll(strings.ReplaceAll(v, `\u003c`, "<"), `\u003e`, ">")
	inner := strings.Trim(v, "<>[](){}")
	switch {
	case hasPrefixFold(inner, "redacted"), strings.HasPrefix(v, "(hidden"), strings.Trim(v, "*x.…") == "":
		return true
	case v[0] == '$':
		return all(v[1:], isVariable) || v[1] == '(' || v[1] == '{'
	case v[0] == '<', v[0] == '{', v[0] == '[':
		return strings.HasPrefix(v, "{{") || all(inner, func(c byte) bool { return isLetter(c) || strings.IndexByte(" -_", c) >= 0 })
	}
	return strings.HasPrefix(v, "-----BEGIN") && !strings.Contains(v, " ") // masked already
}

// isPath tells a path from base64 that starts with a slash.
func isPath(v string) bool {
	v = strings.TrimLeft(v, ".~")
	return strings.HasPrefix(v, "/") && !(len(v) >= 16 && all(v, isBase64) && some(v, isUpper) && looksGenerated(v))
}

// isFileName reports whether the value of a key flag is a relative path.
func isFileName(v string) bool {
	return slices.ContainsFunc([]string{".key", ".pem", ".pub", ".json", ".yaml", ".conf"}, func(s string) bool { return strings.HasSuffix(v, s) })
}

// isObjectName reports whether a value is NAME or NAMESPACE/NAME rather than a random string.
func isObjectName(v string) bool {
	if len(v) >= 16 && all(v, isLowerAlnum) && some(v, isDigit) {
		return false
	}
	return all(v, func(c byte) bool { return isLowerAlnum(c) || strings.IndexByte("-./,", c) >= 0 })
}

// looksGenerated reports whether a value is no word, identifier, number or time of a sentence.
func looksGenerated(v string) bool {
	if !some(v, isLetter) || len(v) >= 10 && v[4] == '-' && v[7] == '-' && all(v[:4], isDigit) {
		return false
	}
	if some(v, isDigit) || strings.ContainsAny(v, "!#$%&*+@^~") {
		return true
	}
	humps := 0 // CamelCase has few
	for i := 1; i < len(v); i++ {
		if isUpper(v[i]) && !isUpper(v[i-1]) {
			humps++
		}
	}
	return len(v) >= 12 && humps*5 > len(v)
}
