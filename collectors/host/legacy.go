package host

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/provenance"
	"github.com/ktriage/ktriage/internal/parse/systemd"
)

// askJournal requests the logs of a node whose unit files were not read, as in the captures of earlier releases.
func askJournal(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
	if n, gap := reportedNode.One(s); gap != nil || n.UnitsRead {
		return nil
	}
	return Ends.Ask(s, t)
}

func foldNode(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Node] {
	return collectors.Folder[Node]{Done: func(rs []collectors.Answered) (Node, error) {
		n, gap := reportedNode.One(s)
		if gap != nil {
			return n, gap
		}
		n = n.WithSeparateEtcds()
		if len(rs) > 0 {
			tails, _ := answer[Tails](rs) // Ends reports the gap
			inferUnits(&n, tails)
		}
		return n, nil
	}}
}

// leftoverAfter is the age from which the journal of a unit may date from before its component became a static pod.
const leftoverAfter = 24 * time.Hour

// inferUnits finds the units of a node whose unit files were not read, by its processes' cgroups and by the journal.
func inferUnits(n *Node, tails Tails) {
	for _, r := range slices.Backward(Components) { // etcd's depends on the API server's
		name := string(r) + ".service"
		tail, _ := tails.Of(r)
		running := slices.ContainsFunc(n.Of(r), func(p Process) bool { return p.UnitName() == name })
		ended := len(n.Of(r)) == 0 && tail.Runs == 0 && systemd.LastRun(name, tail.Lines).Outcome != systemd.NotLogged
		needed := len(n.Manifests) == 0
		if r == Etcd {
			needed = n.UsesLocalEtcd() && !n.ExpectsEtcdPod()
		}
		if running || (ended && (needed || n.At.Sub(tail.Last) < leftoverAfter)) {
			n.Units = append(n.Units, Unit{Role: r, Name: name})
		}
	}
}

// foldFiles leaves out the files that only a made-up command line names. Earlier releases captured them like any other.
func foldFiles(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Files] {
	return collectors.Folder[Files]{Done: func(rs []collectors.Answered) (Files, error) {
		n, _ := reportedNode.One(s)
		files, err := answer[Files](rs)
		files.Named = slices.DeleteFunc(files.Named, func(f File) bool { return n.CommandLine(f.Role).Kind() == provenance.Assumed })
		if tookAnotherEtcd(n) {
			files.Named = slices.DeleteFunc(files.Named, func(f File) bool { return f.Role == Etcd })
		}
		return files, err
	}}
}

// tookAnotherEtcd reports whether the release that captured a node took another etcd for the main one.
func tookAnotherEtcd(reported Node) bool {
	return !slices.Equal(reported.Args(Etcd), reported.WithSeparateEtcds().Args(Etcd))
}

// foldDisks leaves out the data directory of another etcd than the main one.
func foldDisks(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Disks] {
	return collectors.Folder[Disks]{Done: func(rs []collectors.Answered) (Disks, error) {
		reported, _ := reportedNode.One(s)
		d, err := answer[Disks](rs)
		if err != nil || !tookAnotherEtcd(reported) {
			return d, err
		}
		dir := reported.WithSeparateEtcds().EtcdDataDir().Hint()
		if d.Emptied != nil && d.Emptied.Path != dir {
			d.Emptied = nil
		}
		if reported.EtcdDataDir().Hint() == dir {
			return d, nil
		}
		d.Etcd, d.Places = nil, slices.DeleteFunc(d.Places, func(p Place) bool { return p.What == DataPlace })
		if dir != "" {
			d.Missed = append(d.Missed, Missed{What: DataPlace, Reason: collectors.NotAsked, Detail: "the capture has the directory of another etcd instead of " + dir})
		}
		return d, nil
	}}
}
