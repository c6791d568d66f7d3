package redact

import "strings"

// A format is a kind of token that is recognisable without a name.
type format struct {
	prefixes []string
	body     func(byte) bool
	least    int // bytes of the body
}

var formats = []format{
	{[]string{"sha256~"}, isBase64URL, 20},                 // OpenShift
	{[]string{"hvs.", "hvb.", "hvr."}, isBase64URL, 20},    // Vault
	{[]string{"H4sIA"}, isBase64, 40},                      // a k0s join token is a gzipped kubeconfig
	{[]string{"AKIA", "ASIA"}, isVariable, 16},             // AWS
	{[]string{"AIza", "GOCSPX-"}, isBase64URL, 28},         // Google
	{[]string{"ya29.", "k8s-aws-v1."}, isName, 20},         // GKE and EKS bearer tokens
	{[]string{"dop_v1_", "doo_v1_", "dor_v1_"}, isHex, 40}, // DigitalOcean
	{[]string{"ghp_", "gho_", "ghu_", "ghr_", "ghs_", "github_pat_", "glpat-", "glrt-", "glsa_", "dckr_pat_"}, isBase64URL, 20},
	{[]string{"xoxa-", "xoxb-", "xoxp-", "xoxr-", "xoxs-", "xapp-1-"}, isBase64URL, 10},
	{[]string{"hooks.slack.com/services/"}, isBase64, 20},
	{[]string{"sk_live_", "rk_live_", "sk-proj-", "sk-ant-", "tskey-", "AGE-SECRET-KEY-"}, isBase64URL, 20},
}

// formatsByInitial saves comparing most words with any prefix.
var formatsByInitial = func() (index [256][]format) {
	for _, f := range formats {
		for _, p := range f.prefixes {
			index[p[0]] = append(index[p[0]], format{[]string{p}, f.body, f.least})
		}
	}
	return index
}()

// prefixed finds a token that starts in the word s[from:to].
func prefixed(s string, from, to int) span {
	if to-from < len("K10abc") {
		return span{}
	}
	if byteAt(s, from-1) == '%' && isHex(s[from]) && isHex(s[from+1]) { // in a query
		from += 2
	}
	if to-from >= bootstrapLength {
		if word := strings.TrimRight(s[from:to], "."); isBootstrapToken(word, lineBefore(s, from, 16)) || isOldVaultToken(word) {
			return span{from, from + len(word), Token}
		}
	}
	const reach = 200 // bounds the work on a long word
	for i := from; i < min(to, from+reach); i = skip(s, i, isAlnum) + 1 {
		if n := tokenLength(s[i:]); n > 0 {
			return span{i, i + n, Token}
		}
	}
	return span{}
}

// tokenLength returns the length of the token that s starts with, or 0.
func tokenLength(s string) int {
	if len(s) < 12 {
		return 0
	}
	for _, f := range formatsByInitial[s[0]] {
		if p := f.prefixes[0]; s[1] == p[1] && strings.HasPrefix(s, p) {
			if end := skip(s, len(p), f.body); end-len(p) >= f.least {
				return end
			}
		}
	}
	switch {
	case strings.HasPrefix(s, "eyJ"): // a JWT, even if cut off; a list's continue token has no dot
		if dot := skip(s, 0, isBase64URL); dot > 10 && byteAt(s, dot) == '.' && isBase64URL(byteAt(s, dot+1)) {
			return len(strings.TrimRight(s[:skip(s, dot, isName)], "."))
		}
	case strings.HasPrefix(s, "K10"): // k3s and RKE2: K10<CA hash>::<credentials>
		if n := skip(s, 3, isAlnum); n >= 11 && strings.HasPrefix(s[n:], "::") {
			return bareEnd(s, n)
		}
	case strings.HasPrefix(s, "token-"), strings.HasPrefix(s, "kubeconfig-u"): // Rancher: <name>:<key>
		if n := skip(s, 0, isBase64URL); byteAt(s, n) == ':' {
			if end := skip(s, n+1, isAlnum); end-n > 16 {
				return end
			}
		}
	}
	return 0
}

const bootstrapLength = 6 + 1 + 16

// isBootstrapToken recognises [a-z0-9]{6}.[a-z0-9]{16}. An Event's name can have that form too,
// with a hexadecimal suffix, and so can a host name.
func isBootstrapToken(word, before string) bool {
	if len(word) != bootstrapLength || word[6] != '.' || !all(word[:6], isLowerAlnum) || !all(word[7:], isLowerAlnum) {
		return false
	}
	return some(word[7:], isDigit) && !all(word[7:], isHex) || hasSuffixFold(strings.TrimRight(before, ` \"'=:`), "token")
}

// isOldVaultToken recognises the service tokens of Vault before 1.10.
func isOldVaultToken(word string) bool {
	body, ok := strings.CutPrefix(word, "s.")
	return ok && len(body) == 24 && all(body, isAlnum) && looksGenerated(body)
}
