package etcd

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed hash_divergence.md
var hashDivergenceDoc string

// HashDivergence looks for members that hold different data at the same
// revision.
var HashDivergence = &checks.Check{
	ID:        "etcd-hash-divergence",
	Component: collectors.Etcd,
	Title:     "etcd members hold the same data at the same revision",
	Doc:       hashDivergenceDoc,
	Observes:  condition.DataCorrupt,
	Needs:     []collectors.Any{etcd.Hashes, etcd.Versions},
	Deep:      true,
	Remedies: []checks.Remedy{
		{
			Title:   "compare the data hashes again at a common revision",
			Command: "{ktriage etcd status --hash}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:  "save a snapshot of member {name} first",
			Action: command.RecipeWith(edit.SaveSnapshot, edit.RecipeOptions{Members: []string{"{name}"}}),
			Risk:   checks.Safe,
			Role:   checks.Inspect,
		},
		previewReplacement,
		replaceOdd,
		replaceByHand,
	},
	Run: hashDivergence,
}

const hashSource = "etcd: data corruption, HashKV at one revision"

func hashDivergence(p *checks.Pass) {
	answers, gap := checks.All(p, etcd.Hashes)
	if gap == nil && len(answers) == 1 && answers[0].Gap == nil {
		p.Nothing(answers[0].Target, "there is no other member to compare with")
		return
	}
	for m, h := range checks.Each(p, etcd.Hashes) {
		same, differ, other, mixed := 0, 0, etcd.Hash{}, ""
		against := etcd.Hash{}
		version, _ := checks.Of(p, etcd.Versions, m)
		for _, a := range answers {
			switch {
			case a.Gap != nil || a.Target.Is(m):
			case !h.Comparable(a.Value):
				other = a.Value
			case h.Hash == a.Value.Hash:
				same++
			default:
				differ++
				against = a.Value
				if v, gap := checks.Of(p, etcd.Versions, a.Target); gap == nil && v.Version != version.Version {
					mixed = v.Version
				}
			}
		}
		most := same > 0 && same >= differ // of those that can be compared, with itself
		var v *checks.Verdict
		switch {
		case same+differ == 0 && other.At == 0:
			p.Unknown(m, noPeerReported("its hash", m, answers))
			continue
		case same+differ == 0:
			p.Unknown(m, collectors.Gapf(collectors.Absent, "hashes are not comparable: revision %d compacted at %d here, revision %d compacted at %d on a peer",
				h.Revision, h.Compacted, other.Revision, other.Compacted).With("retry: members compact at slightly different times"))
			continue
		case mixed != "" && !most:
			// A compaction of 3.5.16 and 3.4.34 leaves what one before removed,
			// and others did before them. Source: etcd PR #18274.
			p.Unknown(m, collectors.Gapf(collectors.Absent, "hash at revision %d is %08x, a peer's is %08x; inconclusive, since versions %s and %s may compact differently",
				h.Revision, h.Hash, against.Hash, version.Version, mixed).With("bring all members to one version, then compare again after the next compaction"))
			continue
		case most:
			v = p.OK(m, "hash %08x at revision %d matches %s", h.Hash, h.Revision, checks.Count(same, "other member"))
		case differ == 1 && same == 0:
			v = p.Critical(m, "data is inconsistent with the other member at revision %d (hash %08x against %08x)", h.Revision, h.Hash, against.Hash).
				Note(checks.NoteCaveat, "with two members, either may be wrong")
		default:
			v = p.Critical(m, "data is inconsistent with %s at revision %d (hash %08x against %08x)", checks.Count(differ, "other member"), h.Revision, h.Hash, against.Hash)
		}
		v.Saw(etcd.Hashes, "hash", fmt.Sprintf("%08x", h.Hash), "that of the others", hashSource).
			Saw(etcd.Hashes, "compacted", fmt.Sprint(h.Compacted), "", "")
	}
}
