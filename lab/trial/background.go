package trial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Background is a set of troubles that have nothing to do with the fault. Its text is their names, joined by "+".
type Background uint16

// Quiet has no trouble.
const Quiet Background = 0

// The troubles.
const (
	PendingPod Background = 1 << iota
	WrongImage
	CrashingApplication
	UnusedClaim
	FullQuota
	OldCordon
	DedicatedPool
	DeadWebhook
	RepairedFault
)

var troubleNames = map[Background]string{
	PendingPod:          "pending-pod",
	WrongImage:          "wrong-image",
	CrashingApplication: "crashing-application",
	UnusedClaim:         "unused-claim",
	FullQuota:           "full-quota",
	OldCordon:           "old-cordon",
	DedicatedPool:       "dedicated-pool",
	DeadWebhook:         "dead-webhook",
	RepairedFault:       "repaired-fault",
}

// EveryTrouble is the set of all troubles.
const EveryTrouble = RepairedFault<<1 - 1

// Troubles lists the members of the set.
func (b Background) Troubles() (troubles []Background) {
	for trouble := PendingPod; trouble <= RepairedFault; trouble <<= 1 {
		if b&trouble != 0 {
			troubles = append(troubles, trouble)
		}
	}
	return troubles
}

func (b Background) String() string {
	var names []string
	for _, trouble := range b.Troubles() {
		names = append(names, troubleNames[trouble])
	}
	return cmp.Or(strings.Join(names, "+"), "quiet")
}

// MarshalText implements [encoding.TextMarshaler].
func (b Background) MarshalText() ([]byte, error) { return []byte(b.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (b *Background) UnmarshalText(text []byte) error {
	*b = Quiet
	known := append(EveryTrouble.Troubles(), Quiet)
	for name := range strings.SplitSeq(string(text), "+") {
		i := slices.IndexFunc(known, func(trouble Background) bool { return trouble.String() == name })
		if i < 0 {
			return fmt.Errorf("background has the value %s, and must be among %v", name, known)
		}
		*b |= known[i]
	}
	return nil
}

// drawBackground draws three to five of the chosen troubles, or all if there are fewer. No choice allows every trouble.
func drawBackground(seed Seed, id string, chosen []Background, nodes int) (drawn Background) {
	candidates := EveryTrouble
	if len(chosen) > 0 {
		candidates = Quiet
	}
	for _, trouble := range chosen {
		candidates |= trouble
	}
	// Each of these takes a node from the workloads, and two nodes must remain.
	const takesNode = OldCordon | DedicatedPool
	if nodes == 1 {
		candidates &^= takesNode
	} else if candidates&takesNode == takesNode {
		candidates &^= Pick(seed, id+" spared node", takesNode.Troubles())
	}
	troubles := candidates.Troubles()
	slices.SortFunc(troubles, func(a, b Background) int {
		return cmp.Compare(seed.Hash(id+" "+a.String()), seed.Hash(id+" "+b.String()))
	})
	count := Pick(seed, id+" background", []int{3, 4, 5})
	for _, trouble := range troubles[:min(count, len(troubles))] {
		drawn |= trouble
	}
	return drawn
}
