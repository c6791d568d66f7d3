package restore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// chooseMembers divides every member that any source names into those that are restored and those that are left out.
func (r *Runbook) chooseMembers(chosen []string) error {
	known := r.Named(r.Snapshot.Members...)
	var err error
	if len(chosen) > 0 {
		r.MembersFrom = "--members"
		r.Members, err = pickMembers(known, chosen)
	} else if record := r.earlierRestore(); record.SHA256 == r.SHA256 && record.Members != "" {
		r.MembersFrom, r.Members = "the unfinished restore", staticetcd.ParseInitialCluster(record.Members)
	} else {
		r.Members, err = r.currentMembers(known)
	}
	if err != nil {
		return err
	}
	for _, m := range r.Members {
		if err := m.Validate(); err != nil {
			return usererr.Hint(fmt.Errorf("%s: %w", r.MembersFrom, err), "list the members with --members NAME=PEER_URL,...")
		}
	}
	byLabel := func(a, b staticetcd.Peer) int { return cmp.Compare(a.Label(), b.Label()) }
	r.LeftOut = slices.DeleteFunc(known, func(p staticetcd.Peer) bool { return hasPeer(r.Members, p) })
	slices.SortFunc(r.Members, byLabel)
	slices.SortFunc(r.LeftOut, byLabel)
	for _, m := range r.LeftOut {
		if err := (staticetcd.Peer{Name: "any", URLs: m.URLs}).Validate(); err != nil {
			return fmt.Errorf("a member that is left out cannot be accounted for: %w", err)
		}
	}
	return nil
}

// currentMembers returns the latest member list of the snapshot's cluster, with learners and nameless records.
// A list of one counts only if no source has a longer one: a member that started alone knows only itself.
func (r *Runbook) currentMembers(known []staticetcd.Peer) ([]staticetcd.Peer, error) {
	var latest []etcdfile.Member
	var revision int64
	consider := func(from string, members []etcdfile.Member, at int64, foreign bool) {
		if len(members) > 1 && !foreign && at >= revision {
			r.MembersFrom, latest, revision = from, members, at
		}
	}
	consider("the snapshot", r.Snapshot.Members, r.Snapshot.Revision, false)
	consider(r.Files.Store.Name, r.Files.Store.Members, r.Files.Store.Revision, r.Files.Store.UID != r.Snapshot.UID)
	for _, v := range r.Views {
		consider("the running members", v.Members, v.Revision, r.Snapshot.UID != "" && v.Match != etcd.SameStore)
	}
	if latest == nil {
		r.MembersFrom = "the snapshot and this node's files"
	}
	members := slices.DeleteFunc(slices.Clone(known), func(p staticetcd.Peer) bool {
		v, _ := r.ViewOf(p)
		return latest != nil && !recovery.Lists(latest, p) && !r.Node.HasURL(p.URLs) && len(v.Members) < 2
	})
	var nameless, entries []string
	for _, m := range members {
		if m.Name == "" {
			nameless = append(nameless, m.URLs[0])
			entries = append(entries, strings.Trim(strings.ReplaceAll(m.Host(), ":", "-"), "-")+"="+m.URLs[0])
		} else {
			entries = append(entries, m.Name)
		}
	}
	if nameless == nil {
		return members, nil
	}
	// etcd takes its name from its own flags at the first start, so any unique one will do.
	return nil, usererr.Hint(
		fmt.Errorf("no source has a name for %s: a member that never started has none, and etcd before 3.5.20 does not store it", checks.List(nameless, 7)),
		recovery.Hint(recovery.Option{
			Why: "list every node that still exists; its address will do as its name",
			Commands: []recovery.Command{{
				Node: r.Node.Label(),
				Line: "ktriage etcd restore-runbook " + command.Quote(r.Path) + " --members " + command.Quote(strings.Join(entries, ",")),
			}},
		}))
}

// membersFlag makes a runbook for another snapshot leave out the same members.
func (r *Runbook) membersFlag() string {
	if len(r.LeftOut) == 0 {
		return ""
	}
	return " --members " + command.Quote(staticetcd.InitialCluster(r.Members))
}

func pickMembers(known []staticetcd.Peer, chosen []string) (members []staticetcd.Peer, _ error) {
	for _, entry := range chosen {
		name, u, hasURL := strings.Cut(entry, "=")
		m := staticetcd.Peer{Name: name, URLs: []string{u}}
		i := slices.IndexFunc(known, func(p staticetcd.Peer) bool { return hasURL && p.HasURL(m.URLs) || !hasURL && p.Name == name })
		if i >= 0 {
			m.URLs = known[i].URLs
		} else if !hasURL {
			return nil, usererr.Usagef("--members: %q is not among %q; give it as NAME=PEER_URL", name, staticetcd.InitialCluster(known))
		}
		if hasPeer(members, m) || slices.ContainsFunc(members, func(p staticetcd.Peer) bool { return p.Name == name }) {
			return nil, usererr.Usagef("--members repeats a name or a peer URL")
		}
		members = append(members, m)
	}
	return members, nil
}

func hasPeer(peers []staticetcd.Peer, p staticetcd.Peer) bool {
	return slices.ContainsFunc(peers, func(x staticetcd.Peer) bool { return x.HasURL(p.URLs) })
}
