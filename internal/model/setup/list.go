package setup

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/spelling"
)

// independentLists are patterns for the settings in which each entry is a decision of its own.
const independentLists = `enable-admission-plugins disable-admission-plugins feature-gates runtime-config controllers
	authorization-mode node-labels register-with-taints allowed-unsafe-sysctls allowedUnsafeSysctls`

// jointLists are patterns for the settings whose entries serve one purpose, and can be wrong as a whole.
const jointLists = `*cipher-suites tlsCipherSuites etcd-servers listen-*-urls kubelet-preferred-address-types
	requestheader-allowed-names clusterDNS enforceNodeAllocatable`

// An EntryEdit is one difference between two lists. From is empty for an added entry, and To for a removed one.
type EntryEdit struct{ From, To string }

func (e EntryEdit) String() string {
	switch {
	case e.From == "":
		return "added " + e.To
	case e.To == "":
		return "removed " + e.From
	}
	return "changed " + e.From + " to " + e.To
}

// stoppingEdits stop a function by themselves, with errors that do not name the entry.
var stoppingEdits = map[string][]EntryEdit{
	"--enable-admission-plugins":  {{To: "AlwaysDeny"}, {To: "ImagePolicyWebhook"}},
	"--disable-admission-plugins": {{To: "ServiceAccount"}},
	"--authorization-mode":        {{To: "AlwaysDeny"}, {From: "RBAC"}, {From: "Node"}},
	"--controllers":               {{From: "*"}},
	"--runtime-config":            {{To: "api/all=false"}, {To: "api/ga=false"}},
}

// admissionPlugins are those of k8s.io/kubernetes/pkg/kubeapiserver/options that work without a configuration of their own.
var admissionPlugins = strings.Fields(`AlwaysPullImages CertificateApproval CertificateSigning CertificateSubjectRestriction
	DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds DenyServiceExternalIPs ExtendedResourceToleration LimitRanger
	MutatingAdmissionWebhook NamespaceLifecycle NodeRestriction PersistentVolumeClaimResize PodSecurity Priority ResourceQuota
	RuntimeClass ServiceAccount StorageObjectInUseProtection TaintNodesByCondition ValidatingAdmissionWebhook`)

// http2Suites are the cipher suites of TLS 1.2 that HTTP/2 allows. A server needs one of those with AES_128_GCM_SHA256.
// Source: golang.org/x/net/http2, ConfigureServer.
var http2Suites = strings.Fields(`TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
	TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384 TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
	TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256 TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256`)

// A ListRepair says how to repair a list that differs from its good value, and to keep its other changes.
type ListRepair struct {
	// Edits lead from the present list to Value. They are empty if the whole good value is the repair.
	Edits []EntryEdit
	Value string
	// Undecided has the differences of a list if nothing says which of them is the fault.
	Undecided []EntryEdit
	// Unknown lists the entries that the program does not know. They have no effect to lose.
	Unknown []string
}

// RepairOfList takes back only the entries that an error names, or that are known to stop a function. For example, with
// `plugin "PodSecurityPolicy" is unknown`, an AlwaysPullImages that was added earlier stays. change leads to the present value.
func RepairOfList(change Change, errors string) ListRepair {
	repair := repairOfEntries(change, errors)
	for _, entry := range listEntries(change.To) {
		if strings.Contains(errors, `"`+entry+`" is unknown`) { // source: k8s.io/apiserver, AdmissionOptions.Validate
			repair.Unknown = append(repair.Unknown, entry)
		}
	}
	return repair
}

func repairOfEntries(change Change, errors string) ListRepair {
	name := strings.TrimPrefix(change.Setting, "--")
	isIndependent := matchesAny(independentLists, name)
	if change.To == "" || !(isIndependent || matchesAny(jointLists, name)) {
		return ListRepair{}
	}
	l := changedList{setting: change.Setting, good: listEntries(change.From), present: listEntries(change.To)}
	if len(l.good) > 1 && !slices.ContainsFunc(l.good, l.isKept) {
		return ListRepair{} // one edit has replaced the whole list
	}
	if len(l.present) > 1 {
		errors = strings.ReplaceAll(errors, change.To, "") // an error can quote the whole list before it names the entry
	}
	edits := entryEdits(l.good, l.present)
	faulty := l.faulty(edits, errors)
	if len(faulty) == 0 && isIndependent && len(edits) > 1 {
		return ListRepair{Undecided: edits}
	}
	var repair ListRepair
	repaired := l.present
	for _, e := range faulty {
		back := EntryEdit{From: e.To, To: e.From}
		if back.To == "" {
			back.To = cmp.Or(l.meantBy(e.To), l.replacedBy(e.To, edits))
		}
		if slices.Contains(repaired, back.To) {
			back.To = ""
		}
		if back != (EntryEdit{}) {
			repaired = l.apply(back, repaired)
			repair.Edits = append(repair.Edits, back)
		}
	}
	lacksHTTP2Suite := l.hasCipherSuites() && !strings.Contains(strings.Join(repaired, ","), "_AES_128_GCM_SHA256")
	if len(faulty) == 0 || len(repaired) == 0 || lacksHTTP2Suite || slices.Equal(repaired, l.good) {
		return ListRepair{}
	}
	repair.Value = strings.Join(repaired, ",")
	if strings.HasPrefix(change.To, "[") {
		repair.Value = "[" + strings.Join(repaired, " ") + "]"
	}
	return repair
}

// A changedList is a setting with its good entries and its present ones.
type changedList struct {
	setting       string
	good, present []string
}

func (l changedList) isKept(entry string) bool {
	return slices.Contains(l.good, entry) && slices.Contains(l.present, entry)
}

func (l changedList) hasCipherSuites() bool {
	return matchesAny("*cipher-suites tlsCipherSuites", l.setting)
}

// faulty returns the edits that an error names, with the loss of any needed entry. Without an error, it returns the stopping edits.
func (l changedList) faulty(edits []EntryEdit, errors string) (faulty []EntryEdit) {
	isNamed := func(e EntryEdit) bool { return isNamedEntry(e.To, errors) }
	hasNamed := slices.ContainsFunc(edits, isNamed)
	for _, e := range edits {
		mayHaveWorked := hasNamed && e.To != ""
		if isNamed(e) || (e.stops(l.setting) && !mayHaveWorked) {
			faulty = append(faulty, e)
		}
	}
	return faulty
}

func (e EntryEdit) stops(setting string) bool {
	if e.To != "" {
		e.From = ""
	}
	return slices.Contains(stoppingEdits[setting], e)
}

// meantBy returns the admission plugin or cipher suite of which a new entry is a misspelling, or "".
func (l changedList) meantBy(entry string) string {
	var known []string
	if l.setting == "--enable-admission-plugins" {
		known = admissionPlugins
	} else if l.hasCipherSuites() {
		known = http2Suites
	}
	i := slices.IndexFunc(known, func(name string) bool { return isSlip(entry, name) })
	if i < 0 || slices.Contains(known, entry) {
		return ""
	}
	return known[i]
}

// replacedBy returns the only lost entry in whose place a new one stands, or "". A cipher suite or a gate is often removed on purpose.
func (l changedList) replacedBy(entry string, edits []EntryEdit) string {
	if l.hasCipherSuites() || strings.Contains(entry, "=") {
		return ""
	}
	keptBefore := func(list []string, entry string) int {
		return len(slices.DeleteFunc(slices.Clone(list[:slices.Index(list, entry)]), func(x string) bool { return !l.isKept(x) }))
	}
	var lost []string
	for _, e := range edits {
		if e.To == "" && keptBefore(l.good, e.From) == keptBefore(l.present, entry) {
			lost = append(lost, e.From)
		}
	}
	if len(lost) != 1 {
		return ""
	}
	return lost[0]
}

// apply returns an edited copy of a list. A lost entry goes as late as its good order allows, because an authorizer that was
// added on purpose can only deny what no earlier one has allowed.
func (l changedList) apply(e EntryEdit, list []string) []string {
	list = slices.Clone(list)
	i := slices.Index(list, e.From)
	switch {
	case i < 0:
		later := l.good[slices.Index(l.good, e.To)+1:]
		at := slices.IndexFunc(list, func(entry string) bool { return slices.Contains(later, entry) || entry == "AlwaysDeny" })
		if at < 0 {
			at = len(list)
		}
		return slices.Insert(list, at, e.To)
	case e.To == "":
		return slices.Delete(list, i, i+1)
	}
	list[i] = e.To
	return list
}

// hasStoppingEdit reports whether a change of a list stops a function by itself.
func hasStoppingEdit(change Change) bool {
	edits := entryEdits(listEntries(change.From), listEntries(change.To))
	return slices.ContainsFunc(edits, func(e EntryEdit) bool { return e.stops(change.Setting) })
}

// AddsOnlyPlainPlugins reports whether a change only enables admission plugins that work without a configuration.
func AddsOnlyPlainPlugins(change Change) bool {
	if change.Setting != "--enable-admission-plugins" {
		return false
	}
	edits := entryEdits(listEntries(change.From), listEntries(change.To))
	isOther := func(e EntryEdit) bool { return e.From != "" || !slices.Contains(admissionPlugins, e.To) }
	return len(edits) > 0 && !slices.ContainsFunc(edits, isOther)
}

// listEntries splits a flag's value at its commas, and a list of the kubelet's configuration, such as [a b], at its spaces.
func listEntries(list string) []string {
	if items, isField := strings.CutPrefix(list, "["); isField {
		return strings.Fields(strings.TrimSuffix(items, "]"))
	}
	return entries(list)
}

// keyOf returns Gate for Gate=true.
func keyOf(entry string) string {
	key, _, _ := strings.Cut(entry, "=")
	return key
}

// entryEdits pairs a new entry with a lost one if it has the same key, or is a slip of it.
func entryEdits(good, present []string) (edits []EntryEdit) {
	lost := slices.DeleteFunc(slices.Clone(good), func(entry string) bool { return slices.Contains(present, entry) })
	for _, entry := range present {
		if slices.Contains(good, entry) {
			continue
		}
		e := EntryEdit{To: entry}
		if i := slices.IndexFunc(lost, func(old string) bool { return keyOf(old) == keyOf(entry) || isSlip(entry, old) }); i >= 0 {
			e.From = lost[i]
			lost = slices.Delete(lost, i, i+1)
		}
		edits = append(edits, e)
	}
	for _, entry := range lost {
		edits = append(edits, EntryEdit{From: entry})
	}
	return edits
}

func isSlip(got, right string) bool {
	const mostLetters = 2
	return len(right) > mostLetters && spelling.Distance(strings.ToLower(got), strings.ToLower(right)) <= mostLetters
}

// isNamedEntry reports whether an error has an entry's key or address. A short word, such as Node, counts only in quotes.
func isNamedEntry(entry, errors string) bool {
	name := strings.TrimPrefix(keyOf(entry), "-")
	if _, address, isURL := strings.Cut(name, "://"); isURL {
		name = address
	}
	isPlainWord := len(name) < shortestName || name == "Webhook" || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz") == ""
	if isPlainWord {
		return name != "" && strings.Contains(errors, `"`+name+`"`)
	}
	return HasWord(errors, name)
}
