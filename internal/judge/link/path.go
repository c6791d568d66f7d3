package link

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// These tests say whether a setting is on the path of a failure.

// loadedWithin is how long after an edit the earlier process may still serve (heuristic).
const loadedWithin = time.Minute

func isTouched(x *pair) bool { return x.drift.Edit == setup.Touched }

func isOfProgram(x *pair) bool { return len(x.drift.Programs) > 0 }

// isReportedAsFault holds if the check that has found the setting knows it to be wrong.
func isReportedAsFault(x *pair) bool { return x.drift.Finding.Status.Bad() }

// isRoutine holds for a change that an error would name. A new API object is one: a rejection names its webhook or policy.
func isRoutine(x *pair) bool {
	isNewObject := isOfObject(x) && x.drift.Edit == setup.Added
	return isNewObject || x.drift.Suspect().IsRoutine(x.drift.Programs)
}

func limitIsReachedAnywhere(x *pair) bool {
	return x.failure.Search.Run.AnyIsAtLimit(x.drift.Suspect())
}

func limitHasRoom(x *pair) bool { return x.failure.Search.Run.LimitHasRoom(x.drift.Suspect()) }

// isServedHere is isServed without the settings of another node's kubelet.
func isServedHere(x *pair) bool {
	isOfKubelet := isOfProgram(x) && x.mayBeOfAny([]c.Program{c.Kubelet})
	return isServed(x) && (isHere(x) || !isOfKubelet)
}

// runsRoot holds for a setting of the kubelet on the root's node, or one of its runtime that the error names.
func runsRoot(x *pair) bool {
	isOfNamedRuntime := isInError(x) && slices.Contains(x.drift.Programs, c.Runtime)
	return isHere(x) && (slices.Contains(x.drift.Programs, c.Kubelet) || isOfNamedRuntime)
}

// servers lists the programs whose settings, or the restart that applied them, can give a client the root's failure.
// An etcd member counts only on the client's own node.
func (x *pair) servers() []c.Program {
	cause := x.failure.Condition
	hasLostAPIServer := cause == c.LeaseLost || (cause == c.APIUnreachable && rootIsLogged(x))
	switch {
	case isHere(x) && (cause == c.EtcdUnreachable || cause == c.StorageFailing):
		return []c.Program{c.Etcd}
	case isHere(x) && hasLostAPIServer:
		return []c.Program{c.APIServer, c.Etcd}
	case isHere(x) && IsOfRuntime(x.failure.Root.Observation):
		return []c.Program{c.Runtime}
	case rootIsLogged(x) && rootIsClientFault(x), cause == c.LoadBalancerFailing: // whose health check is a client
		return []c.Program{c.APIServer}
	}
	return nil
}

func isOfServer(x *pair) bool {
	return slices.ContainsFunc(x.servers(), func(p c.Program) bool { return slices.Contains(x.drift.Programs, p) })
}

// answeredBy lists, for each error that a running server answers with, the functions whose settings can bring it about.
var answeredBy = map[c.Kind][]function.Function{
	c.APIRemoved:        {function.Read},
	c.WatchFailing:      {function.Read, function.Authenticate},
	c.RBACDenied:        {function.Read, function.Authenticate},
	c.AuthnFailing:      {function.Authenticate},
	c.CredentialInvalid: {function.Authenticate},
	c.SigningKeyChanged: {function.Authenticate},
	c.CertUntrusted:     {function.Read, function.Authenticate},
	c.CertNameMismatch:  {function.Read},
	c.TLSFailing:        {function.Read, function.Authenticate},
}

// mayGiveThatError holds if a server's setting can give its client the root's error. For example, an audit policy
// removes no API. Any setting can keep a server from starting, and nothing is known about the content of an edited file.
func mayGiveThatError(x *pair) bool {
	functions, isAnswer := answeredBy[x.failure.Condition]
	isNeeded := func(f function.Function) bool { return slices.Contains(functions, f) }
	return !isAnswer || isTouched(x) || x.servesAny(isNeeded)
}

func configuresAdmission(x *pair) bool {
	servesAdmission := slices.Contains(x.drift.Suspect().Serves, c.AdmitFails)
	return servesAdmission && x.mayBeOfAny([]c.Program{c.APIServer}) && !isTouched(x)
}

// isBesideSchedulersVerdict holds for a flag of a scheduler that works, and has said why no node fits a pod. Only its
// configuration file decides how it filters the nodes.
func isBesideSchedulersVerdict(x *pair) bool {
	isVerdict := rootIs(c.PodsUnschedulable)(x) || x.failure.Root.Has(function.NoNodeFits)
	isFlag := strings.HasPrefix(x.drift.Setting, "--") && x.drift.Setting != "--config"
	return isVerdict && isFlag && slices.Equal(x.drift.Programs, []c.Program{c.Scheduler})
}

// isBesideOtherScheduler holds for a setting of a program, if the pods wait for another scheduler than kube-scheduler.
// That name may be a profile which kube-scheduler's configuration has lost, unless its own workload was found at fault.
func isBesideOtherScheduler(x *pair) bool {
	root := &x.failure.Root
	mayHaveLostProfile := len(root.Values(addon.Faulty)) == 0 && (x.drift.Setting == "--config" || !strings.HasPrefix(x.drift.Setting, "--"))
	return len(root.Values(addon.Scheduler)) > 0 && isOfProgram(x) && !mayHaveLostProfile
}

// isInnocent holds if a change that no error names cannot cause the root, wherever and whenever it was made.
// For example, --oidc-issuer-url does not keep the API server from reaching etcd.
func isInnocent(x *pair) bool {
	isBlamed := x.failure.Search.Run.IsBlamed(x.drift) // its restart has further effects
	hasEvidence := isBlamed || isProven(x) || isReachedLimit(x)
	if hasEvidence || !x.drift.Suspect().ActsOnlyOnItsFunctions(x.drift.Programs) {
		return false
	}
	triesToConnect := rootIsLogged(x) && causeIs(c.APIUnreachable, c.EtcdUnreachable)(x)
	if isLocated(x) && (triesToConnect || (rootHasNoConnection(x) && !mayBringAddress(x))) { // so the program has accepted its settings
		return true
	}
	_, isAnswer := answeredBy[x.failure.Condition]
	mayAnswer := isAnswer && x.mayBeOfAny(x.servers()) && mayGiveThatError(x)
	mayReject := rootIsRejectionByPlugin(x) && configuresAdmission(x)
	if isServed(x) || mayAnswer || mayReject {
		return false
	}
	return !isUpstream(x) || x.hasWorkedSince()
}

// mayBringAddress holds for a setting that can make a program connect to an address which the setting does not show:
// a configuration file, an admission plugin, a mode or a feature gate. A client ID, for example, cannot.
func mayBringAddress(x *pair) bool {
	isSwitch := func(word string) bool { return strings.Contains(x.drift.Setting, word) }
	return isTouched(x) || !strings.HasPrefix(x.drift.Setting, "--") || slices.ContainsFunc([]string{"config", "plugins", "mode", "gates"}, isSwitch)
}

// hasWorkedSince reports whether every function that the setting serves was seen to work after the change.
func (x *pair) hasWorkedSince() bool {
	served := slices.DeleteFunc(slices.Clone(function.All), func(f function.Function) bool {
		return !slices.Contains(x.drift.Suspect().Serves, f.Failure())
	})
	until, works := x.failure.Search.Run.WorkedUntil(served)
	return works && !x.drift.At.IsZero() && until.Sub(x.drift.At) > loadedWithin
}

// FileOf returns the file of a setting, or else the setting itself, which may be a path.
func FileOf(setting drift.Drift) string {
	return cmp.Or(cmp.Or(setting.Finding.Values(c.File)...), setting.Setting)
}

// rootDiagnosesFile holds if the drift is a whole file, and a measurement says what is wrong with it.
func rootDiagnosesFile(x *pair) bool {
	file := FileOf(x.drift)
	isWholeFile := path.IsAbs(file) && x.drift.Suspect().MentionedIn(file)
	isMeasuredCause := !rootIsLogged(x) && rootIsSpecific(x)
	return isMeasuredCause && isWholeFile && setup.MentionsOf(x.failure.Root).Has(file)
}

// rootDiagnosesSetting holds if the root is a fault in a manifest, and names the setting.
func rootDiagnosesSetting(x *pair) bool {
	isInManifest := trait.Has(x.failure.Condition, trait.InManifest) && !x.drift.Finding.Has(setup.OfService)
	return isInManifest && setup.MentionsOf(x.failure.Root).Has(x.drift.Setting)
}
