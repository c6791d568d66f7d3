package connection

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// A Packet is a TCP packet that enters or leaves a node. A zero port is an ephemeral one.
type Packet struct {
	Inbound, Reply   bool
	Src, Dst         netip.Addr
	SrcPort, DstPort int
	// Interface is the node's. If it is empty, it is any but the loopback interface, unless both addresses are the same.
	Interface string
}

// An outcome says whether a rule matches a packet. That of several conditions is the least.
type outcome int

const (
	never     outcome = iota
	unknown           // it depends on an ipset, a mark or anything else that was not collected
	sometimes         // it depends on the packet's length, on chance or on the route
	always
)

// match also reports whether the rule singles the packet out, by address, port, length or chance.
func (r Rule) match(p Packet) (m outcome, specific bool) {
	m = always
	for i := 0; i+1 < len(r.Spec) && r.Spec[i] != "-j" && r.Spec[i] != "-g"; i++ {
		option, value, negated := r.Spec[i], r.Spec[i+1], i > 0 && r.Spec[i-1] == "!"
		if !strings.HasPrefix(option, "-") {
			continue
		}
		var holds, narrows bool
		switch option {
		case "-m", "--comment", "--mode", "--packet":
			i++
			continue
		case "--length", "--probability", "--every":
			m, specific = min(m, sometimes), true
			continue
		case "-s", "--src-range":
			holds, narrows = inAddresses(value, p.Src), true
		case "-d", "--dst-range":
			holds, narrows = inAddresses(value, p.Dst), true
		case "--sport", "--sports":
			holds, narrows = inPorts(value, p.SrcPort), true
		case "--dport", "--dports":
			holds, narrows = inPorts(value, p.DstPort), true
		case "--ports":
			holds, narrows = inPorts(value, p.SrcPort) || inPorts(value, p.DstPort), true
		case "-p":
			holds = value == "tcp"
		case "--ctstate", "--state":
			states := strings.Split(value, ",")
			holds = slices.Contains(states, "NEW") && !p.Reply || slices.Contains(states, "ESTABLISHED") && p.Reply
		case "--tcp-flags":
			if value != "FIN,SYN,RST,ACK" || i+2 == len(r.Spec) || r.Spec[i+2] != "SYN" { // --syn
				m = min(m, unknown)
				continue
			}
			holds = !p.Reply
		case "-i", "-o":
			name := p.Interface
			if name == "" && p.Src == p.Dst {
				name = "lo"
			}
			if name == "" && value != "lo" {
				m = min(m, sometimes)
				continue
			}
			prefix, wildcard := strings.CutSuffix(value, "+")
			holds = name == value || wildcard && strings.HasPrefix(name, prefix)
		default:
			m = min(m, unknown)
			continue
		}
		if holds == negated {
			return never, false
		}
		specific = specific || narrows && !negated
	}
	return m, specific
}

// inAddresses reads a prefix, or a range such as 10.0.0.1-10.0.0.9.
func inAddresses(text string, a netip.Addr) bool {
	if first, last, isRange := strings.Cut(text, "-"); isRange {
		from, err1 := netip.ParseAddr(first)
		to, err2 := netip.ParseAddr(last)
		return err1 == nil && err2 == nil && from.Compare(a) <= 0 && a.Compare(to) <= 0
	}
	p, err := netip.ParsePrefix(text)
	return err == nil && p.Contains(a)
}

// inPorts reads a list such as 22,2379:2380.
func inPorts(list string, port int) bool {
	for item := range strings.SplitSeq(list, ",") {
		first, last, isRange := strings.Cut(item, ":")
		if !isRange {
			last = first
		}
		from, err1 := strconv.Atoi(first)
		to, err2 := strconv.Atoi(last)
		if err1 == nil && err2 == nil && port != 0 && from <= port && port <= to {
			return true
		}
	}
	return false
}
