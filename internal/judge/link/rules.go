package link

import (
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
)

var rules = map[Purpose]rule{
	Blame: {
		kinds: []drift.Kind{drift.Setting},
		rows: []row{
			refuse(Irrelevant, not(isChanged)),
			refuse(Irrelevant, rootAwaitsRetry, not(isReportedAsFault)),
			refuse(Untimely, rootStoppedBeforeChange, not(isReportedAsFault)),
			// The backend needs the repair. Removing its flag would turn off auditing, authorization or encryption.
			refuse(Irrelevant, bypassesSlowBackend, not(isReportedAsFault)),
			// A changed flag explains the broken reference in it.
			atAnyTime(rootIsChange, isLocated, isInError, not(isReportedAsFault), not(isTouched)),
			refuse(Irrelevant, rootIsChange),
			refuse(SettingDiagnosed, rootDiagnosesSetting, not(isTouched)),
			refuse(FileDiagnosed, anyOf(rootDiagnosesSetting, rootDiagnosesFile)),

			// A process is stopped only by its own settings, its server's, or those of what runs it.
			never(rootIsFailingComponent, not(rootIsClientFault), isOfProgram,
				not(anyOf(isLocated, isOfServer, allOf(runsRoot, isServed)))),
			// No API object stops a service of the node.
			never(isOfObject, not(isInError), rootIs(c.KubeletDown, c.RuntimeDown)),
			// A restart of this member does not explain the others.
			never(rootLacksPeers, isTouched, not(isInError)),
			// Nor does a setting of the survivor close their ports.
			never(rootLacksPeers, isOfProgram, isOnNodeOfRoot, not(isInError)),
			never(isOlderThanItsFile, not(isInError)),
			// The error quotes the new limit, and the old one would reject more.
			never(isRaisedLimit, rootIs(c.RequestTooLarge)),
			within(drift.Recently, isReachedLimit),
			never(isRoutine, not(isProven), not(limitIsReachedAnywhere)),
			never(isInnocent),
			never(anyOf(isBesideSchedulersVerdict, isBesideOtherScheduler), not(isInError)),
			never(not(isInError), not(allOf(rootIsFailingComponent, isLocated)), limitHasRoom),
			within(drift.Recently, isInError,
				anyOf(isServedHere, isLocated, rootIsClientFault, isOfServer, allOf(isFault, causeIs(c.ObjectMissing)))),
			within(drift.JustBefore, rootIsRejectionByPlugin, configuresAdmission, precedesRoot),
			within(drift.JustBefore, not(maySettingCauseRoot), rootHarmsWorkloads, rootIsVague,
				isUpstream, isHere, not(isTouched)),
			never(not(maySettingCauseRoot)),

			// Of these edits, only the time is known.
			never(isTouched, anyOf(rootIsSpecific, rootSaysWhy)),
			within(drift.JustBefore, isTouched, isServedHere, rootIsFunction),
			within(drift.Immediately, isTouched, anyOf(isServedHere, isLocated)),
			never(isTouched),

			within(drift.Recently, isServedHere),
			within(drift.Recently, isLocated, anyOf(rootIsVague, rootIsLogged, isFault)),
			// The restart that applied the setting cost the Lease, and the setting itself works.
			never(causeIs(c.LeaseLost), leadsAgain),
			within(drift.JustBefore, isOfServer, mayGiveThatError),
		},
	},
	RevertChange: {
		kinds: []drift.Kind{drift.Setting, drift.WholeFile},
		rows: []row{
			never(anyOf(isPending, not(isChanged), rootAwaitsRetry)),
			// Somebody has probably raised the limit because of the problem.
			never(isRaisedLimit),
			// The drift of the whole file stands for it.
			never(isFileEdit),
			// The revert would turn off auditing, authorization or encryption.
			never(bypassesSlowBackend),
			named("the program that needs it fails on that node", isFaultyFile, stopsReader),
			never(anyOf(not(canActOnRoot), rootStoppedBeforeChange)),
			named("an error names it", isMentioned,
				anyOf(precedesOnset(drift.Recently), isWithin(drift.Recently), differsFromHealthyRun)),
			// A cause that is known by itself, such as a full disk, is only linked to a change that it names.
			never(hasKnownCause),
			never(anyOf(isOlderThanItsFile, isClearedByDiagnosis, isBesideSchedulersVerdict, isBesideOtherScheduler)),
			// RevertTracedObject covers the other objects.
			never(isOfObject, not(servesFailingAddOn)),
			never(rootIsOlderThanChange),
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
	RevertDifference: {
		kinds: []drift.Kind{drift.ObjectDifference},
		rows: []row{
			named("the object cannot work with it", breaksItsObject),
			never(isPointedTo, hasRivalAtFault),
			named("a failure points to it", isPointedTo),
			circumstantial("the whole object was created or deleted", isUnrivaled, isCreatedOrDeleted),
			circumstantial("it is the only difference", isUnrivaled, not(objectHasOtherFault)),
		},
	},
	RevertServiceEdit: {
		kinds: []drift.Kind{drift.Setting},
		rows: []row{
			never(anyOf(not(isEditOfFailingService), rootStoppedBeforeChange)),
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
