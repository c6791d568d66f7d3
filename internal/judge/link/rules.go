package link

import "github.com/ktriage/ktriage/internal/drift"

var rules = map[Purpose]rule{
	RevertChange: {
		kinds: []drift.Kind{drift.Setting, drift.WholeFile},
		rows: []row{
			never(anyOf(isPending, not(isChanged))),
			// Somebody has probably raised the limit because of the problem.
			never(isRaisedLimit),
			// The drift of the whole file stands for it.
			never(isFileEdit),
			// The revert would turn off auditing, authorization or encryption.
			never(bypassesSlowBackend),
			named("the program that needs it fails on that node", isFaultyFile, stopsReader),
			never(not(canActOnRoot)),
			named("an error names it", isMentioned,
				anyOf(precedesOnset(drift.Recently), isWithin(drift.Recently), differsFromHealthyRun)),
			// A cause that is known by itself, such as a full disk, is only linked to a change that it names.
			never(hasKnownCause),
			never(anyOf(isOlderThanItsFile, isClearedByDiagnosis)),
			// RevertTracedObject covers the other objects.
			never(isOfObject, not(servesFailingAddOn)),
			circumstantial("a function that depends on it failed just after the change",
				servesFailingFunction, anyOf(precedesOnset(drift.JustBefore), isNewAndFailureUndated)),
		},
	},
	RevertTracedObject: {
		kinds: []drift.Kind{drift.TracedObject},
		rows: []row{
			named("the problem that was traced to it began just afterwards",
				isChanged, not(isOnlyPossibleOrigin), precedesFirstSymptom(drift.JustBefore)),
		},
	},
	RevertServiceEdit: {
		kinds: []drift.Kind{drift.Setting},
		rows: []row{
			never(not(isEditOfFailingService)),
			// The steps of that finding are for its own file or unit.
			never(rootNamesAnotherFile),
			circumstantial("its service has logged an error ever since", precedesLoggedError(drift.Immediately)),
			// That failure has no start time.
			circumstantial("its service refuses its flags", rootRefusesFlags),
		},
	},
	RepairCredential: {
		kinds: []drift.Kind{drift.Credential},
		rows: []row{
			never(has(drift.Unrepairable)),
			circumstantial("the API server rejects ServiceAccount tokens", has(drift.MissingKeys), rejectsTokens),
			named("the problem is about that file", has(drift.MissingKeys), rootNamesCredential),
			never(has(drift.MissingKeys)),
			// host-file-missing has its own repair for a CA that is gone.
			never(has(drift.LostCA), rootIsMissingFile),
			named("a finding of the problem names that file", findingNamesCredential),
			circumstantial("a certificate is rejected on that node",
				has(drift.LostCA, drift.RotatingCA), rootIsOnItsNode, rootIsRejection),
			// A rejected certificate shows at either end of the connection.
			circumstantial("a certificate is rejected",
				anyOf(has(drift.ReplacedCA), isUsedCertificate), rootIsRejection),
			circumstantial("the requests of its component are refused", rootRefusesIdentity),
			circumstantial("the component that uses it fails", isUsedCertificate, rootIsOnItsNode, readerFails),
		},
	},
	Mention: {
		kinds: []drift.Kind{drift.Setting},
		rows: []row{
			circumstantial("admission can alter every new pod", altersAdmissionOfFailingPods),
			circumstantial("it belongs to the failing add-on", isOfObject, servesAddOnOfRoot),
			never(isOfObject),
			circumstantial("it belongs to the failing instance", not(isFileEdit), isOfRootProgram, isOnNodeOfRoot),
			// The report names the file of the failing instance anyway.
			circumstantial("it was edited just before an outage", isFileEdit, not(isOfRootProgram),
				anyOf(isOnNodeOfRoot, rootHasNoNode), isUnexplainedOutage, precedesOnset(drift.Immediately)),
		},
	},
}
