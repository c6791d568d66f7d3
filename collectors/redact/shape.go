package redact

import (
	"net/netip"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// This file recognises what is harmless by its form alone.

// units follow a number in a duration, a quantity or a time.
var units = setOf(`ns us µs μs ms s m h d w y sec secs min mins hr hrs k K M G T P E Ki Mi Gi Ti Pi Ei B b kB KB MB GB TB KiB MiB GiB TiB kb mb gb
	Kb Mb Gb Mbps Gbps Hz MHz GHz x Z e st nd rd th xx am pm AM PM
	-Jan -Feb -Mar -Apr -May -Jun -Jul -Aug -Sep -Oct -Nov -Dec`)

// isMeasure recognises a number, a duration, a quantity, a date, a time and an IPv4 address.
func isMeasure(s string) bool {
	const longestNumber = len("18446744073709551615")
	s = strings.TrimLeft(s, "-")
	isHexNumber := len(s) > len("1e10") && all(s, isHex) && some(s[:len(s)-1], isLetter)
	if !isDigit(byteAt(s, 0)) || isHexNumber {
		return false
	}
	longGroups := 0
	for s != "" {
		digits := skip(s, 0, isDigit)
		unit := digits
		if byteAt(s, unit) == '-' && isUpper(byteAt(s, unit+1)) { // 10-Mar-2026
			unit++
		}
		unit = skip(s, unit, func(c byte) bool { return isLetter(c) || c >= 0x80 })
		end := skip(s, unit, func(c byte) bool { return strings.IndexByte(".-+%_#", c) >= 0 })
		if digits >= 4 && byteAt(s, digits) == '-' {
			longGroups++
		}
		if digits == 0 || digits > longestNumber+len("0.000") || (unit > digits && !units[s[digits:unit]]) {
			return false
		}
		s = s[end:]
	}
	return longGroups < 2 // 4821-7730-1956 is a card's number or a recovery code
}

var (
	// version matches v1.34.3+k3s1, 5.15.0-91-generic and a Go module's pseudo-version.
	version = lazyregexp.New(`^(?:v|go)?\d+\.\d+(?:\.\d+)*(?:[-+~_.][a-zA-Z0-9]{1,14})*$`)
	// memoryAddress matches a pointer, a register or a range of memory.
	memoryAddress = lazyregexp.New(`^(?:[\w.]+\+)?0x[0-9a-fA-F]{1,16}(?:-0x[0-9a-f]{1,16})?$`)
	// dayOfMonth matches the dates of dmesg, such as May22.
	dayOfMonth = lazyregexp.New(`^(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[0-3]\d$`)
	// errorCode matches ORA-01017 and AADSTS7000215, and the start of a klog line.
	errorCode = lazyregexp.New(`^[A-Z]{1,6}-?\d{3,7}$`)
	// device matches the names of disks and network interfaces.
	device = lazyregexp.New(`^(?:nvme\d+(?:n\d+(?:p\d+)?)?|(?:xv|[shv])d[a-z]{1,2}\d*|en[a-z]?\d*(?:[psf]\d+)*|(?:cali|veth|lxc|eni|br-|azv)[0-9a-f]{7,12})$`)
	// cloudResource matches the ID of a volume, an instance or a network, and the chains of kube-proxy and CNI.
	cloudResource = lazyregexp.New(`^(?:(?:i|vol|eni|sg|subnet|vpc|ami|snap|fs|fsap|lt|rtb|nat|igw|eipalloc)-[0-9a-f]{8,17}|(?:KUBE|CNI)-[A-Z0-9-]{1,28}|ocid1\.[a-z0-9.-]+|Standard_[A-Z]\w{1,24}|aks-[a-z0-9]+-\d{8}-vmss[0-9A-Za-z]{6})$`)
	// identifier matches a ULID, the WWID of a SCSI disk, and the unique ID of an AWS role, user or group.
	identifier = lazyregexp.New(`^(?:01[0-9A-HJKMNP-TV-Z]{24}|36[0-9a-f]{31}|A(?:RO|ID|GP|IP|NP)A[0-9A-Z]{17})$`)
	// fileMode matches the first column of ls -l.
	fileMode = lazyregexp.New(`^[-bcdlps](?:[-r][-w][-xsStT]){3}$`)
	// derivedName matches the names that Kubernetes derives from a node, a hash or a UID.
	derivedName = lazyregexp.New(`^(?:(?:etcd|kube-apiserver|kube-scheduler|kube-controller-manager|kube-proxy)-[a-z0-9.-]+|node-csr-[\w-]+|rendered-[a-z-]+-[0-9a-f]{32}|csi-[0-9a-f]{64}|apiserver-[a-z0-9]{26}(?:_[0-9a-f-]{36})?|[a-z0-9.-]+_[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?:pvc|pv|snapshot|snapcontent|csi-vol)-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}[\w.-]*|[a-z][a-z0-9.-]*\.1[0-9a-f]{15})$`)
)

// hasHarmlessShape reports whether a piece is harmless wherever it stands.
func hasHarmlessShape(s string) bool {
	switch {
	case isMeasure(s), IsMadeOfWords(s), strings.HasSuffix(s, ".go") && all(s, isName):
		return true
	case !some(s, isDigit):
		return isRule(s) || strings.Trim(s, "x") == "" || fileMode().MatchString(s)
	}
	return memoryAddress().MatchString(s) || dayOfMonth().MatchString(s) || version().MatchString(s) || device().MatchString(s) || cloudResource().MatchString(s)
}

// isRule recognises a line of dashes or the like.
func isRule(s string) bool {
	return all(s, func(c byte) bool { return strings.IndexByte("-_.^~+*#", c) >= 0 })
}

// isFlag reports whether a piece is the name of a flag. Even an unknown one is kept, because it may be the mistake.
func isFlag(s string) bool {
	name, ok := strings.CutPrefix(s, "--")
	return ok && isNameLike(name) && isTermLike(name)
}

// isNameLike reports whether a piece could name a Kubernetes object, a host or a file.
func isNameLike(s string) bool {
	const longest = 253
	return len(s) <= longest && all(s, func(c byte) bool { return isLowerAlnum(c) || separatesWords(c) })
}

// isTermLike reports whether a piece could be a term of an API, such as a kind or a feature gate, with or without a typo.
func isTermLike(s string) bool {
	digits := 0
	for i := range len(s) {
		if isDigit(s[i]) {
			digits++
		}
	}
	return all(s, isName) && digits <= 2
}

// nameEndings end the name of a host, an API group, a file or a systemd unit. So do any two letters.
var nameEndings = setOf(`app arpa biz cloud cluster com corp dev edu example gov home info internal intra invalid lan local localdomain localhost net org
	svc tech test xyz bak conf conflist crt csv json jsonl key kubeconfig lock log pem pid pub snap sock tar tgz tmp toml txt wal yaml yml
	device mount scope service slice socket target timer`)

// isHostName recognises a domain name or a file name by its ending.
func isHostName(s string) bool {
	dot := strings.LastIndexByte(s, '.')
	ending := s[dot+1:]
	return dot > 0 && isNameLike(s) && (nameEndings[ending] || (len(ending) == 2 && all(ending, isLower)) || strings.Contains(s, ".svc"))
}

// isGeneratedName recognises a name that a controller or a cloud has made unique, such as web-7d9c8b6f5d-x2kqz.
func isGeneratedName(s string) bool {
	const longestPart = 16
	if derivedName().MatchString(s) {
		return true
	}
	base, _, _ := strings.Cut(s, "_") // the kubelet adds the namespace
	parts := strings.Split(base, "-")
	isGenerated := false
	for _, part := range parts[1:] {
		isSuffix := (len(part) == 5 || len(part) == 9 || len(part) == 10) && all(part, isSuffixByte) && some(part, isLetter)
		isHash := len(part) >= 8 && len(part) <= 10 && all(part, isHex) && some(part, isDigit)
		if len(part) > longestPart && !IsMadeOfWords(part) {
			return false
		}
		isGenerated = isGenerated || isSuffix || isHash
	}
	startsWithName := all(strings.TrimRight(parts[0], "0123456789"), isLower) || isWord(parts[0])
	return isGenerated && startsWithName && isLower(s[0]) && isNameLike(s)
}

// isSuffixByte reports whether Kubernetes uses a character in generated names. It leaves out the vowels, and digits like them.
func isSuffixByte(c byte) bool { return strings.IndexByte("bcdfghjklmnpqrstvwxz2456789", c) >= 0 }

func isUUID(s string) bool { return len(s) == len(uuidLayout) && startsWithUUID(s) }

const uuidLayout = "00000000-0000-0000-0000-000000000000"

func startsWithUUID(s string) bool {
	for i := range len(uuidLayout) {
		if c := byteAt(s, i); (uuidLayout[i] == '-' && c != '-') || (uuidLayout[i] != '-' && !isHex(c)) {
			return false
		}
	}
	return !isAlnum(byteAt(s, len(uuidLayout)))
}

func isLowerHex(s string) bool { return all(s, isHex) && !some(s, isUpper) }

func isIPAddress(s string) bool {
	_, err := netip.ParseAddr(s)
	return err == nil
}

func isPercentEscape(s string, i int) bool {
	return s[i] == '%' && isHex(byteAt(s, i+1)) && isHex(byteAt(s, i+2))
}
