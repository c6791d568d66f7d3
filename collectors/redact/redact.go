// Package redact keeps secrets out of reports and captures. Text is masked once, where it enters ktriage.
//
// Free text that other programs wrote goes through Quote, which keeps only what is known to be harmless. Settings go through
// Text and Args, which find credentials by their names and shapes. Messages and Value apply these to structures.
// A Redactor serves a capture: it also replaces e-mail addresses and, on request, public IP addresses,
// and numbers its stand-ins so that equal values stay equal.
//
// It recognises the forms of secrets inside any format and any depth of JSON
// escaping. JSON stays JSON, metrics stay metrics, and lines stay lines.
//
// A private key is masked with x, also in base64 or without its first line. Image digests, member IDs and etcd's
// --initial-cluster-token are kept. Private keys, secret flags and log lines from nodes or files are redacted even with
// --redact=false.
//
// The collectors reduce a capture further. It keeps the flags of etcd, the control plane and the kubelet; of k3s, RKE2,
// k0s and the runtime only the program, subcommand and audit log path; and of a private key only a digest of the public
// key. Of kubeadm-config it keeps what decides flags, mounts and probes; of kubelet-config all but staticPodURL and its
// headers; of coredns and kube-proxy the configuration without comments or unknown arguments; and of RBAC bindings only
// the cluster's own subjects.
//
// # Keys
//
// The words at the end of a key decide whether its value is a secret. Case and separators do not matter, so bindPW and
// bind_pw are the same key. Nor do quotes around the key. An ending such as _b64, Value or 2 is skipped.
//
//   - password, passphrase, pass, pwd, pw, psk and token mask the value.
//   - key and secret mask it after a word such as api, access, client or shared.
//   - Any other secret masks it, unless it could be the name of a Secret.
//   - auth, credentials and creds mask the password of USER:PASSWORD, or a generated value.
//
// So secretName and password_file mask nothing. Paths and references such as $PASSWORD stay. So does a sentence, as in
// "token has expired" or "read password: permission denied". An unquoted value may have several words.
//
// # Free text
//
// Quote splits a line into pieces, and replaces each by redacted-text unless one of these holds:
//
//   - It consists of known words and small numbers, as FailedMount and worker-12 do. words.txt has the words of upstream's source.
//   - Its shape is harmless: a number, a time, an address, a version, a flag, a host, a file's path or a generated name.
//   - The word before it says what it is, as in pod "atlas-0", feature gate Fooo or uid=X. Then it is kept in the whole line.
//   - It is an ID of what the line is about, such as 64 hexadecimal digits in a line about a container.
//
// After a word such as "password" or "token", no shape or topic counts. The path of a URL keeps only known words, unless it belongs
// to the Kubernetes API or to a registry.
//
// A secret can itself be a known word or a number. So Quote also applies Text, masks the values of a Secret's data and bytes that
// are printed as numbers, and leaves out the arguments of programs that do not belong to Kubernetes or the node.
package redact

import (
	"bytes"
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Kind is a sort of thing that is replaced.
type Kind string

// The kinds.
const (
	PrivateKey Kind = "private key" // masked in place
	Token      Kind = "token"
	Password   Kind = "password"
	Arguments  Kind = "arguments" // of an unknown program
	Unknown    Kind = "text"      // that is not known to be harmless
	Email      Kind = "e-mail address"
	PublicIP   Kind = "public IP address"
)

// A Redactor replaces. It is safe for use by several goroutines.
type Redactor struct {
	rules []rule

	mu     sync.Mutex
	words  map[Kind]map[string]string // by value
	places map[Kind]int
}

// A rule finds the addresses of a kind.
type rule struct {
	kind Kind
	hint string // a text without it holds none
	find func() *regexp.Regexp
	keep func(string) bool // what only looks like one
}

// New returns a Redactor, which replaces public IP addresses too if it is told.
func New(ips bool) *Redactor {
	r := &Redactor{words: map[Kind]map[string]string{}, places: map[Kind]int{}}
	r.rules = append(r.rules, email)
	if ips {
		r.rules = append(r.rules, addresses...)
	}
	return r
}

var email = rule{Email, "@", lazyregexp.New(`[A-Za-z0-9][A-Za-z0-9._%+-]*@[A-Za-z0-9][A-Za-z0-9-]*(?:\.[A-Za-z0-9-]+)*\.[A-Za-z]{2,24}\b`), unit}

var addresses = []rule{
	{PublicIP, ".", lazyregexp.New(`\b(?:\d{1,3}\.){3}\d{1,3}\b`), private},
	{PublicIP, ":", lazyregexp.New(`(?:[0-9a-fA-F]{0,4}:){2,7}[0-9a-fA-F]{0,4}`), private},
}

// unit reports whether what looks like an address is the unit of systemd that it
// is on every machine: getty@tty1.service.
func unit(s string) bool {
	for _, end := range [...]string{".service", ".socket", ".slice", ".scope", ".timer", ".mount", ".target", ".device", ".invalid"} {
		if len(s) > len(end) && s[len(s)-len(end):] == end {
			return true
		}
	}
	return false
}

var (
	shared = netip.MustParsePrefix("100.64.0.0/10")
	nobody = []netip.Prefix{netip.MustParsePrefix("240.0.0.0/4"), netip.MustParsePrefix("2001:db8::/32")} // what stands in
)

// private reports whether what looks like an address is none that the world
// could use, or is none at all.
func private(s string) bool {
	a, err := netip.ParseAddr(s)
	return err != nil || Private(a)
}

// Private reports whether an address is none that the world could use.
func Private(a netip.Addr) bool {
	return !a.IsGlobalUnicast() || a.IsPrivate() || shared.Contains(a) || nobody[0].Contains(a) || nobody[1].Contains(a)
}

// Bytes returns b with what is to be replaced in it replaced. It may return b.
func (r *Redactor) Bytes(b []byte) []byte {
	if mayHoldKey(b) {
		r.Masked()
		b = WithoutKeys(b)
	}
	b = []byte(replace(string(b), r.word))
	for i := range r.rules {
		if rule := &r.rules[i]; bytes.Contains(b, []byte(rule.hint)) {
			if now := r.apply(rule, b); now != nil {
				b = now
			}
		}
	}
	return b
}

// String is Bytes of a text.
func (r *Redactor) String(s string) string { return string(r.Bytes([]byte(s))) }

// apply returns a text with what a rule finds replaced, or nil if it finds nothing.
func (r *Redactor) apply(rule *rule, b []byte) []byte {
	var out []byte
	done := 0
	for _, m := range rule.matches(b) {
		from, to := m[0], m[1]
		from = afterEscape(b, from, to)
		if from < done || from >= to {
			continue
		}
		if rule.kind == PublicIP && !alone(b, from, to) {
			continue
		}
		value := string(b[from:to])
		if rule.keep(value) || HasStandIn(value) { // of password@host, the host stays
			continue
		}
		out = append(append(out, b[done:from]...), r.word(rule.kind, value)...)
		done = to
	}
	if out == nil {
		return nil
	}
	return append(out, b[done:]...)
}

// matches is FindAllIndex, on only the words that have the hint. On a whole reply, the expression
// would cost as much as all other redaction.
func (r *rule) matches(b []byte) (all [][]int) {
	inAddress := func(c byte) bool { return wordByte(c) || strings.IndexByte(".:@%+-", c) >= 0 }
	for end := 0; ; {
		n := bytes.Index(b[end:], []byte(r.hint))
		if n < 0 {
			return all
		}
		start := end + n
		for end = start; end < len(b) && inAddress(b[end]); {
			end++
		}
		for start > 0 && inAddress(b[start-1]) {
			start--
		}
		for _, m := range r.find().FindAllIndex(b[start:end], -1) {
			m[0], m[1] = start+m[0], start+m[1]
			all = append(all, m)
		}
	}
}

// afterEscape moves the beginning of a value behind an escape of JSON that it
// seems to begin with: in \nme@example.com the address is me@example.com.
func afterEscape(b []byte, from, to int) int {
	n := 0
	for from-n > 0 && b[from-n-1] == '\\' {
		n++
	}
	if n%2 == 0 {
		return from
	}
	if b[from] == 'u' {
		return min(from+5, to)
	}
	return from + 1
}

// alone reports whether an address is not a part of something longer, such as a
// version or an object identifier.
func alone(b []byte, from, to int) bool {
	if from > 0 && (b[from-1] == '.' || b[from-1] == ':' || b[from-1] == '-' || wordByte(b[from-1])) {
		return false
	}
	return to == len(b) || b[to] != '.' && !wordByte(b[to]) || b[to] == '.' && (to+1 == len(b) || !wordByte(b[to+1]))
}

func wordByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_'
}

// word is what stands for a value.
func (r *Redactor) word(k Kind, value string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.places[k]++
	words := r.words[k]
	if words == nil {
		words = map[string]string{}
		r.words[k] = words
	}
	if w, ok := words[value]; ok {
		return w
	}
	w := standIn(k, value, len(words)+1)
	words[value] = w
	return w
}

func standIn(k Kind, value string, n int) string {
	switch k {
	case Email:
		return fmt.Sprintf("user-%d@redacted.invalid", n)
	case PublicIP:
		if a, err := netip.ParseAddr(value); err == nil && a.Is6() {
			return fmt.Sprintf("2001:db8::%x:%x", n>>16, n&0xffff)
		}
		// 240.0.0.0/4 is of nobody, and large enough.
		return fmt.Sprintf("240.%d.%d.%d", n>>16&0xff, n>>8&0xff, n&0xff)
	}
	return fmt.Sprintf("%s%s-%d", standInPrefix, k, n)
}

// Masked counts a masked private key.
func (r *Redactor) Masked() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.places[PrivateKey]++
}

// A Count says how often a kind was replaced, and of how many values.
type Count struct {
	Kind   Kind `json:"kind"`
	Values int  `json:"values,omitempty"` // 0 where they are not told apart
	Places int  `json:"places"`
}

// Counts lists what was replaced, without the values.
func (r *Redactor) Counts() []Count {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []Count
	for k, n := range r.places {
		out = append(out, Count{k, len(r.words[k]), n})
	}
	slices.SortFunc(out, func(a, b Count) int { return cmp.Compare(a.Kind, b.Kind) })
	return out
}
