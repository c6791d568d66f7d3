package integration

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
)

// TestPropertiesOfIdentity changes what a problem's ID must not depend on.
func TestPropertiesOfIdentity(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	stable := []property{
		{"renamed-pods", renamePods, sameIDs},
		{"other-check", skipFirstCheck, firstKeepsID},
	}
	testProperties(t, stable, captureIncidents(t), 6, requireInputs(t))
}

const generatedAlphabet = "bcdfghjklmnpqrstvwxz2456789"

// generatedName matches the end of a ReplicaSet's name, and of the name of its pod.
var generatedName = regexp.MustCompile(
	`-([` + generatedAlphabet + `]{8,10})(?:-([` + generatedAlphabet + `]{5}))?\b`)

// renamePods gives new names to the ReplicaSets and pods that the problems of a capture mention.
func renamePods(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	redraw := func(old string) string {
		letters := []byte(old)
		for i := range letters {
			letters[i] = generatedAlphabet[r.IntN(len(generatedAlphabet))]
		}
		return string(letters)
	}
	var pods, hashes []string
	for _, p := range was().Problems {
		for _, match := range generatedName.FindAllStringSubmatch(p.Target+" "+p.Summary, -1) {
			hash := match[1]
			if !slices.Contains(hashes, hash) {
				hashes = append(hashes, hash, redraw(hash))
			}
			if suffix := match[2]; suffix != "" {
				pods = append(pods, hash+"-"+suffix, hash+"-"+redraw(suffix))
			}
		}
	}
	if len(hashes) == 0 {
		return in, "a problem that names a ReplicaSet or one of its pods"
	}
	for _, member := range membersOf(in.captures[0]) {
		member.text = strings.NewReplacer(pods...).Replace(member.text)
		member.text = strings.NewReplacer(hashes...).Replace(member.text)
		in.rewritten = append(in.rewritten, member)
	}
	return in, ""
}

func idsOf(d diagnosis) []string {
	var ids []string
	for _, p := range d.Problems {
		ids = append(ids, p.ID)
	}
	slices.Sort(ids)
	return ids
}

func sameIDs(was, got diagnosis) error {
	if slices.Contains(idsOf(was), "") || !slices.Equal(idsOf(was), idsOf(got)) {
		return fmt.Errorf("the IDs changed from %q to %q\nwas: %v\nnow: %v", idsOf(was), idsOf(got), was.Problems, got.Problems)
	}
	return nil
}

// secondWitness names, for a check, another one that notices the same fault.
var secondWitness = map[string]string{
	"etcd-nospace-alarm":      "etcd-db-quota-usage",
	"etcd-wal-fsync-slow":     "etcd-backend-commit-slow",
	"webhook-backend-missing": "webhook-failing-closed",
	"webhook-failing-closed":  "webhook-slow",
	"node-notready":           "node-lease-stale",
	"scheduler-down":          "scheduler-no-leader",
	"kcm-down":                "kcm-no-leader",
}

// skipFirstCheck turns off the check that found the first problem, if another one has seen the same fault.
func skipFirstCheck(_ *rand.Rand, in incident, was baseline) (incident, precondition) {
	first := was().first()
	witnessed := 0
	for _, symptom := range first.Symptoms {
		if symptom.Check == secondWitness[first.Check] {
			witnessed++
		}
	}
	if witnessed < 1+len(first.Also) {
		return in, "a second check that notices the first problem on all its targets"
	}
	in.config = "checks:\n  " + first.Check + ": {enabled: false}\n"
	return in, ""
}

func firstKeepsID(was, got diagnosis) error {
	first := was.first()
	if !slices.Contains(idsOf(got), first.ID) {
		return fmt.Errorf("no problem has the ID %s\nwas: %s\nnow: %v", first.ID, first, got.Problems)
	}
	return nil
}

func TestViewpointsAgreeOnTheID(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Replay)
	const stopped, orphaned = "recordings/kubeadm/kubelet-stopped", "recordings/kubeadm/lease-orphaned"
	for _, captures := range [][]string{
		{stopped, stopped + "-workstation"},
		{orphaned, orphaned + "-workstation"},
		{"nodes/two-members-down/cp-1", "recordings/etcd-quorum-lost"},
	} {
		var first []report.Problem
		for _, name := range captures {
			var r report.Report
			judgeRecording(t, captureFile(name), &r)
			first = append(first, r.Problems[0])
		}
		if first[0].ID == "" || first[0].ID != first[1].ID {
			t.Errorf("%q have the identities %+v and %+v", captures, first[0].Identity, first[1].Identity)
		}
	}
}

func checkIDsAreUnique(t *testing.T, r *report.Report) {
	seen := map[string]bool{}
	for _, p := range slices.Concat(r.Problems, r.Ended) {
		if p.ID != p.Identity.ID() || seen[p.ID] {
			t.Errorf("the ID %q of %s on %s is not its own", p.ID, p.Check, p.Target)
		}
		seen[p.ID] = true
	}
}
