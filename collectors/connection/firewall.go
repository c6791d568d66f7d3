package connection

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// A Rule is an iptables rule of the filter table.
type Rule struct {
	Chain string `json:"chain"`
	// Spec is the rule as iptables -D takes it, after the chain.
	Spec    []string `json:"spec"`
	Packets uint64   `json:"packets"` // that it has matched
	// AllowList says that the rule, or an earlier one of its chain, lets chosen peers through. Without it, anyone gets through.
	AllowList bool `json:"allowList,omitempty"`
}

// maxRules bounds what is kept of a rule set.
const maxRules = 200

// managedChains begin the names of the chains of kube-proxy and network plugins, which are about pods and Services.
var managedChains = []string{"FORWARD", "KUBE-", "cali-", "CILIUM_", "CNI-", "FLANNEL-", "WEAVE-", "ANTREA-", "DOCKER"}

// ParseRules returns those rules of [ParseTable] that drop or reject packets.
func ParseRules(text string) []Rule {
	drops := slices.DeleteFunc(ParseTable(text), func(r Rule) bool { return !r.drops() })
	return drops[:min(len(drops), maxRules)]
}

func managed(chain string) bool {
	return slices.ContainsFunc(managedChains, func(c string) bool { return strings.HasPrefix(chain, c) })
}

// endsAllowList reports whether the rule stops all but chosen peers, given the earlier rules that let some through.
func (r Rule) endsAllowList(accepts []Rule) bool {
	side := "-s"
	if r.Chain == "OUTPUT" {
		side = "-d"
	}
	peer, _ := netip.ParsePrefix(r.option(side)) // invalid if the rule is for any
	switch {
	case r.negates(side):
		return true
	case peer.IsSingleIP(), r.BySize(), r.Random():
		return false
	}
	return slices.ContainsFunc(accepts, func(a Rule) bool {
		return a.Chain == r.Chain && (!a.NamesPort() || !r.NamesPort() || overlap(a.ports(), r.ports()) || overlap(r.ports(), a.ports()))
	})
}

// overlap reports whether an item of one list of ports begins within another list.
func overlap(a, b string) bool {
	return slices.ContainsFunc(strings.Split(a, ","), func(item string) bool {
		first, _, _ := strings.Cut(item, ":")
		port, _ := strconv.Atoi(first) // 0 is in no list
		return inPorts(b, port)
	})
}

func (r Rule) negates(option string) bool {
	i := slices.Index(r.Spec, option)
	return i > 0 && r.Spec[i-1] == "!"
}

// Interface returns the one that the rule is confined to or spares, unless that is the loopback interface.
func (r Rule) Interface() string {
	if name := r.option("-i", "-o"); name != "lo" {
		return name
	}
	return ""
}

// words splits a line of iptables-save, which puts comments in double quotes.
func words(line string) (out []string) {
	var word []byte
	quoted := false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\' && i+1 < len(line):
			i++
			word = append(word, line[i])
		case c == '"':
			quoted = !quoted
		case c == ' ' && !quoted:
			out, word = append(out, string(word)), nil
		default:
			word = append(word, c)
		}
	}
	return append(out, string(word))
}

func (r Rule) String() string { return "-A " + r.Chain + " " + strings.Join(r.Spec, " ") }

// option returns the value of the first of the options that the rule has.
func (r Rule) option(names ...string) string {
	if i := slices.IndexFunc(r.Spec, func(w string) bool { return slices.Contains(names, w) }); i >= 0 && i+1 < len(r.Spec) {
		return r.Spec[i+1]
	}
	return ""
}

func (r Rule) ports() string { return r.option("--dport", "--dports") }

// Rejects reports whether the sender gets an error, and does not wait for a timeout.
func (r Rule) Rejects() bool { return r.option("-j") == "REJECT" }

// BySize reports whether the rule depends on a packet's length.
func (r Rule) BySize() bool { return r.option("--length") != "" }

// Random reports whether the rule matches only a share of the packets.
func (r Rule) Random() bool { return r.option("--probability", "--every") != "" }

// NamesPort reports whether the rule is about particular destination ports.
func (r Rule) NamesPort() bool { return r.ports() != "" }
