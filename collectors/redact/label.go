package redact

import (
	"strings"
	"sync"
)

// A label is what a word says about the value after it.
type label int

const (
	noLabel         label = iota
	credentialLabel       // "password X"; no form makes X harmless
	nameLabel             // "pod X"; X is in lower case
	termLabel             // "feature gate X"; X has either case, and few digits
	idLabel               // "request ID X"; X may be random
	settingLabel          // "--node-name=X", a flag of Kubernetes that holds no secret
)

// labels has single words, and pairs whose second word would mean something else alone.
var labels = sync.OnceValue(func() map[string]label {
	byWord := map[string]label{}
	for l, words := range map[label]string{
		credentialLabel: `apikey auth authorization bearer cookie cred credential hmac key license login otp pass passcode passphrase passwd
			password pin psk pw pwd salt secret seed session sig signature token access+code secret+id session+id role+id key+id token+id
			verification+code recovery+code backup+code security+code unlock+code login+code auth+code`,
		nameLabel: `account addon alias apiservice app application backend backup binding bridge bucket budget cacher certificate cgroup chain chart
			claim class client clusterrole clusterrolebinding cluster cn comm component configmap container context controller crd cronjob csinode csr
			daemonset database datastore db deployment device directory disk dns domain driver ds endpoint endpointslice exec file finalizer gateway
			group handler holder hook host hostname hpa identity image ingress instance interface issuer job kustomization label leader lease limitrange
			lock lookup machine manager member metric module name namespace network node nodeclaim nodegroup nodename nodepool ns object operator owner
			pdb peer plugin pod policy pool poststarthook priorityclass process profile program project provider provisioner pv pvc queue quota
			reference region registry release replicaset repository resource revision role rolebinding rule runtime runtimeclass sandbox scheduler
			selector server service serviceaccount share shim san sink snapshot logger subsys runtime+for statefulset storageclass store subnet svc table taint target task template
			tenant toleration topic unit user username volume webhook workload zone
			assigned binary deleted deleting for+peer valid+for elected find+key secret+key config+key get+secret sync+secret in+secret secrets
			existing+secret pull+secret syncing sync manifest+for`,
		termLabel: `action agent apiversion cipher condition effect field gate gvk gvr header kind level method mode op operation option parameter permission
			phase sec reason resourcename scheme stage state status step suite type unsupported+value variable verb version
			admission+plugin plugins+plugin unknown+plugin flag defined not+installed perform constraint limit+of unknown+unit in+duration`,
		idLabel: `checksum commit containerid digest etag fingerprint guid handle hash id jti kid machineid md5 requestid rv serial sha sha1 sha256 sha512
			thumbprint traceid uid uuid wwid wwn serial+number public+key starting+with`,
	} {
		for word := range strings.FieldsSeq(words) {
			byWord[word] = l
		}
	}
	return byWord
})

// labelOf returns the label that a piece ends with, as podName does, and whether it is a plural. The piece before may qualify it.
func labelOf(before, text string) (l label, isPlural bool) {
	if name, isFlag := strings.CutPrefix(text, "--"); isFlag && knownFlags()[name] && classify(text) == harmless {
		return settingLabel, true
	}
	if text == "-n" || strings.HasSuffix(text, ".k8s.io") { // (get leases.coordination.k8s.io X)
		return nameLabel, false
	}
	rest, word := cutLastWord(text)
	if rest == "" {
		rest = before
	}
	_, qualifier := cutLastWord(rest)
	if l := labels()[qualifier+"+"+word]; l != noLabel {
		return l, false
	}
	singular, isPlural := strings.CutSuffix(word, "s")
	if l := labels()[word]; l != noLabel {
		return l, false
	}
	if stem, ok := strings.CutSuffix(word, "ies"); ok {
		singular = stem + "y"
	} else if strings.HasSuffix(word, "sses") {
		singular = strings.TrimSuffix(word, "es")
	}
	return labels()[singular], isPlural
}

// cutLastWord returns the last word of an identifier in lower case, and what precedes it. It splits camel case.
func cutLastWord(s string) (rest, word string) {
	end := len(s)
	for end > 0 && !isAlnum(s[end-1]) {
		end--
	}
	start := end
	for start > 0 && isAlnum(s[start-1]) {
		start--
		endsAcronym := isUpper(byteAt(s, start-1)) && isLower(byteAt(s, start+1)) && isLower(byteAt(s, start+2))
		if isUpper(s[start]) && (isLower(byteAt(s, start-1)) || endsAcronym) {
			break
		}
	}
	return s[:start], strings.ToLower(s[start:end])
}

// admits reports whether a label shows a piece to be harmless.
func (l label) admits(text string) bool {
	switch l {
	case nameLabel: // a cloud's names have capitals
		return isNameLike(text) || (all(text, isName) && !some(text, isDigit))
	case termLabel: // both cases and a digit are what a password policy asks for
		return isTermLike(text) && !(some(text, isDigit) && some(text, isUpper) && some(text, isLower))
	case idLabel, settingLabel:
		return all(text, func(c byte) bool { return isName(c) || c == '+' })
	}
	return false
}

// fillers may stand between a label and its value, as in `pod named X` and `process 812 (X)`.
var fillers = setOf("a an as called is map named of s the was")

// listWords continue a list of names, as in `valid for a, b, not c`.
var listWords = setOf("and not or to on in from")

// verdicts follow the name of any object in the API server's errors.
var verdicts = []string{" not found", " is forbidden", " already exists", " is invalid", " does not exist", " is being deleted", " node"}

// hasVerdict recognises the name in `widgets "NAME" not found` by the text after it.
func hasVerdict(after string) bool {
	after = strings.TrimLeft(after, `\"'`)
	for _, verdict := range verdicts {
		if strings.HasPrefix(after, verdict) {
			return true
		}
	}
	return false
}

// rejectingFlag returns the flag in `"VALUE" for "--flag" flag`, given the text after the value.
func rejectingFlag(after string) string {
	rest, isRejected := strings.CutPrefix(strings.TrimLeft(after, `\"'`), " for ")
	if !isRejected {
		return ""
	}
	rest = strings.TrimLeft(strings.TrimPrefix(rest, "flag "), `\"'-`)
	return "--" + rest[:skip(rest, 0, isName)]
}
