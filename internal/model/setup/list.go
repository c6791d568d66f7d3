package setup

import (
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

// stoppingEdits stop a function by themselves, with errors that do not name the entry. An entry's value is left out.
var stoppingEdits = map[string][]EntryEdit{
	"--enable-admission-plugins":  {{To: "AlwaysDeny"}, {To: "ImagePolicyWebhook"}},
	"--disable-admission-plugins": {{To: "ServiceAccount"}},
	"--authorization-mode":        {{To: "AlwaysDeny"}, {From: "RBAC"}, {From: "Node"}},
	"--controllers":               {{From: "*"}},
	"--runtime-config":            {{To: "api/all"}, {To: "api/ga"}},
}

// admissionPlugins are those of k8s.io/kubernetes/pkg/kubeapiserver/options that work without a configuration of their own.
var admissionPlugins = strings.Fields(`AlwaysPullImages CertificateApproval CertificateSigning CertificateSubjectRestriction
	DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds DenyServiceExternalIPs ExtendedResourceToleration LimitRanger
	MutatingAdmissionWebhook NamespaceLifecycle NodeRestriction PersistentVolumeClaimResize PodSecurity Priority ResourceQuota
	RuntimeClass ServiceAccount StorageObjectInUseProtection TaintNodesByCondition ValidatingAdmissionWebhook`)

// A ListRepair says how to repair a list that differs from its good value, and to keep its other changes.
type ListRepair struct {
	// Edits lead from the present list to Value. They are empty if the whole good value is the repair.
	Edits []EntryEdit
	Value string
	// Undecided has the differences of a list if nothing says which of them is the fault.
	Undecided []EntryEdit
}

// RepairOfList takes back only the entries that an error names, or that are known to stop a function. For example, with
// `plugin "PodSecurityPolicy" is unknown`, an AlwaysPullImages that was added earlier stays. change leads to the present value.
func RepairOfList(change Change, errors string) ListRepair {
	name := strings.TrimPrefix(change.Setting, "--")
	isIndependent := matchesAny(independentLists, name)
	if change.To == "" || !(isIndependent || matchesAny(jointLists, name)) {
		return ListRepair{}
	}
	present := listEntries(change.To)
	good := listEntries(change.From)
	if len(good) > 1 && !slices.ContainsFunc(good, func(entry string) bool { return slices.Contains(present, entry) }) {
		return ListRepair{} // one edit has replaced the whole list
	}
	edits := entryEdits(good, present)
	if len(present) > 1 {
		errors = strings.ReplaceAll(errors, change.To, "") // an error can quote the whole list before it names the entry
	}
	faulty := slices.DeleteFunc(slices.Clone(edits), func(e EntryEdit) bool { return !isNamedEntry(e.To, errors) })
	if len(faulty) == 0 {
		faulty = slices.DeleteFunc(slices.Clone(edits), func(e EntryEdit) bool {
			return !slices.Contains(stoppingEdits[change.Setting], EntryEdit{keyOf(e.From), keyOf(e.To)})
		})
	}
	if len(faulty) == 0 && isIndependent && len(edits) > 1 {
		return ListRepair{Undecided: edits}
	}
	var repair ListRepair
	isCorrected := false
	for _, e := range faulty {
		back := EntryEdit{From: e.To, To: e.From}
		if meant := meantPlugin(change.Setting, e); meant != "" && !slices.Contains(present, meant) {
			back.To = meant
			isCorrected = true
		}
		present = back.apply(present)
		repair.Edits = append(repair.Edits, back)
	}
	takesAllBack := len(faulty) == len(edits) && !isCorrected
	if len(faulty) == 0 || len(present) == 0 || takesAllBack {
		return ListRepair{}
	}
	repair.Value = strings.Join(present, ",")
	if strings.HasPrefix(change.To, "[") {
		repair.Value = "[" + strings.Join(present, " ") + "]"
	}
	return repair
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

// meantPlugin returns the admission plugin that a new, mistyped entry was meant to enable, or "".
func meantPlugin(setting string, e EntryEdit) string {
	if setting != "--enable-admission-plugins" || e.From != "" || slices.Contains(admissionPlugins, e.To) {
		return ""
	}
	if i := slices.IndexFunc(admissionPlugins, func(plugin string) bool { return isSlip(e.To, plugin) }); i >= 0 {
		return admissionPlugins[i]
	}
	return ""
}

// apply returns an edited copy of a list. A missing entry comes first, because a list of authorizers is tried in order.
func (e EntryEdit) apply(list []string) []string {
	list = slices.Clone(list)
	i := slices.Index(list, e.From)
	switch {
	case i < 0:
		return slices.Insert(list, 0, e.To)
	case e.To == "":
		return slices.Delete(list, i, i+1)
	}
	list[i] = e.To
	return list
}
