package remediate

import (
	"errors"
	"math"
	"net/url"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	prom "github.com/ktriage/ktriage/collectors/metrics"
)

// A freeSpace bounds the free bytes of the file system that holds a member's data.
type freeSpace struct {
	least, most int64
	why         error // why the bounds may differ
}

// diskSpace has an answer for every member. Without any measurement, its bounds are as wide as they can be.
var diskSpace = &collectors.Fact[freeSpace]{
	ID:      "remediate.disk-space",
	Doc:     "bounds of each member's free disk space, from this machine or from the kubelet",
	Needs:   []collectors.Any{etcd.Members, etcd.Status, etcd.DataDisk, nodeFileSystems},
	Targets: etcd.MemberTargets,
	Derive: func(s *collectors.Snapshot, t collectors.Target) (freeSpace, error) {
		local, localGap := etcd.DataDisk.Of(s, t)
		if localGap == nil && !local.Assumed {
			return freeSpace{least: local.Free, most: local.Free}, nil
		}
		all, gap := nodeFileSystems.Of(s, t)
		status, _ := etcd.Status.Of(s, t) // nodeFileSystems has only members that respond
		if free, found := boundFreeSpace(all, status.DBSize); found {
			return free, nil
		}
		if localGap == nil { // the default data directory exists here, and is probably the member's
			return freeSpace{most: local.Free, why: errors.New("its --data-dir cannot be read")}, nil
		}
		unseen := freeSpace{most: math.MaxInt64, why: errors.New("its kubelet reports no file system that holds the database")}
		if t.Node == "" {
			unseen.why = localGap
		} else if gap != nil {
			unseen.why = gap
		}
		return unseen, nil
	},
}

// boundFreeSpace finds the bounds among all file systems of a node. The kubelet does not say which one has etcd's data,
// but that one has at least the size of the database in use.
func boundFreeSpace(all []etcd.Disk, database int64) (free freeSpace, found bool) {
	free = freeSpace{least: math.MaxInt64, why: errors.New("its node has several file systems, and not all have room")}
	for _, disk := range all {
		if disk.Size-disk.Free >= database {
			free.least = min(free.least, disk.Free)
			free.most = max(free.most, disk.Free)
			found = true
		}
	}
	return free, found
}

// cAdvisor reports every file system of the node for the root cgroup. Source: github.com/google/cadvisor, container/raw.
const (
	fileSystemSize = "container_fs_limit_bytes"
	fileSystemUsed = "container_fs_usage_bytes"
	rootCgroup     = "/"
)

// nodeFileSystems is asked only for the members whose disk this machine cannot see.
var nodeFileSystems = &collectors.Fact[[]etcd.Disk]{
	ID:    "remediate.node-file-systems",
	Doc:   "the file systems of each member's node, from the kubelet's cAdvisor metrics",
	Needs: []collectors.Any{etcd.Members, etcd.Status, etcd.DataDisk},
	Targets: func(s *collectors.Snapshot) (targets []collectors.Target, _ error) {
		for _, v := range respondingVoters(s) {
			if disk, gap := etcd.DataDisk.Of(s, v.Target()); v.Node != "" && (gap != nil || disk.Assumed) {
				targets = append(targets, v.Target())
			}
		}
		return targets, nil
	},
	Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		by := []string{"device", "id"}
		return []collectors.Request{{
			Verb: collectors.Scrape, URL: "kube:/api/v1/nodes/" + url.PathEscape(t.Node) + "/proxy/metrics/cadvisor",
			Want: []prom.Select{{Name: fileSystemSize, By: by}, {Name: fileSystemUsed, By: by}},
		}}
	},
	Read: func(rs []collectors.Answered) (all []etcd.Disk, _ error) {
		ofRoot := prom.Eq("id", rootCgroup)
		for _, size := range rs[0].Metrics.Series(fileSystemSize, ofRoot) {
			if used, ok := rs[0].Metrics.Sum(fileSystemUsed, ofRoot, prom.Eq("device", size.Get("device"))); ok {
				all = append(all, etcd.Disk{Size: int64(size.Value), Free: int64(size.Value - used)})
			}
		}
		return all, nil
	},
}

// freeSpaceOf returns the bounds for a member.
func freeSpaceOf(p *checks.Pass, member string) freeSpace {
	free, gap := checks.Of(p, diskSpace, target(member))
	if gap != nil {
		return freeSpace{most: math.MaxInt64, why: gap}
	}
	return free
}
