package load

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// DatabaseFacts improve the projection if the snapshot has them.
var DatabaseFacts = []collectors.Any{
	etcd.DB, etcd.WriteMetrics, apiserver.StorageSize, apiserver.CommandLines, cluster.WhatKind,
}

const (
	defaultCompaction = 5 * time.Minute // kube-apiserver --etcd-compaction-interval
	eksQuota          = 8 << 30         // Amazon EKS user guide, control plane monitoring
	horizon           = 30 * 24 * time.Hour
)

// A Database is the projected size of etcd's database, in bytes.
type Database struct {
	Size         float64 `json:"sizeBytes,omitempty"`
	Quota        float64 `json:"quotaBytes,omitempty"` // 0 if there is none
	QuotaAssumed bool    `json:"quotaAssumed"`

	Compaction        float64 `json:"compactionIntervalSeconds"` // 0 if disabled
	CompactionAssumed bool    `json:"compactionAssumed"`

	WriteRate float64 `json:"writeBytesPerSecond"`
	Measured  bool    `json:"measuredByEtcd"`
	Growth    float64 `json:"growthBytesPerSecond"` // that no compaction frees

	Peak   float64 `json:"projectedBytes"`          // just before a compaction
	FullIn float64 `json:"fullInSeconds,omitempty"` // 0 if not within 30 days
}

func project(snap *collectors.Snapshot, s *Survey) Database {
	d := Database{Quota: etcd.DefaultQuota, QuotaAssumed: true, Compaction: defaultCompaction.Seconds(), CompactionAssumed: true}
	var live float64
	for _, r := range s.Resources {
		live += r.Before.StoredBytes
		size, _ := r.Size(sample.Ref{})
		if r.Changes == nil {
			d.WriteRate += size * r.Before.Changes
			continue
		}
		for _, manager := range slices.Sorted(maps.Keys(r.Changes.Managers)) {
			d.WriteRate += r.WriteVolume(manager)
		}
		if f, ok := r.Growing(); ok {
			d.Growth += size * r.Rate(f.Count-f.Deleted)
		}
	}
	d.readAPIServers(snap)
	d.readEtcd(snap)
	d.extrapolate(live)
	return d
}

func (d *Database) readAPIServers(snap *collectors.Snapshot) {
	switch kind, _ := cluster.WhatKind.One(snap); {
	case kind.SQL:
		d.Quota, d.QuotaAssumed = 0, false
	case kind.Distribution == cluster.EKS:
		d.Quota = eksQuota
	}
	sizes, _ := apiserver.StorageSize.Answers(snap)
	for _, a := range sizes {
		_, size := a.Value.Main()
		d.Size = max(d.Size, float64(size))
	}
	flags, _ := apiserver.CommandLines.Answers(snap)
	for _, a := range flags {
		every, err := time.ParseDuration(a.Value.Get("etcd-compaction-interval", defaultCompaction.String()))
		shorter := every > 0 && (d.Compaction == 0 || every.Seconds() < d.Compaction)
		if a.Gap == nil && err == nil && (d.CompactionAssumed || shorter) {
			d.Compaction, d.CompactionAssumed = max(0, every.Seconds()), false
		}
	}
}

func (d *Database) readEtcd(snap *collectors.Snapshot) {
	spaces, _ := etcd.DB.Answers(snap)
	for _, a := range spaces {
		if quota := float64(a.Value.Quota); a.Gap == nil && quota != 0 && (d.QuotaAssumed || quota < d.Quota) {
			d.Size, d.Quota, d.QuotaAssumed = float64(a.Value.InUse), max(0, quota), false
		}
	}
	writes, _ := etcd.WriteMetrics.Answers(snap)
	for _, a := range writes {
		if b := a.Value.Bytes; a.Gap == nil && b.Watched && (!d.Measured || ratio(b.Delta, b.Elapsed) > d.WriteRate) {
			d.WriteRate, d.Measured = ratio(b.Delta, b.Elapsed), true
		}
	}
}

// History returns the bytes that a write rate keeps in the database. Each compaction
// goes up to the revision of the one before, so two intervals accumulate.
func (d Database) History(bytesPerSecond float64) float64 { return bytesPerSecond * 2 * d.Compaction }

// extrapolate adds history to the live objects, not to the present size, which already includes some.
func (d *Database) extrapolate(live float64) {
	d.Peak = max(d.Size, live+d.History(d.WriteRate))
	if d.Compaction == 0 {
		d.Growth = d.WriteRate
	}
	switch {
	case d.Quota == 0:
	case d.Peak >= d.Quota:
		d.FullIn = max(1, ratio(d.Quota-d.Size, d.WriteRate))
	case ratio(d.Quota-d.Peak, d.Growth) < horizon.Seconds():
		d.FullIn = ratio(d.Quota-d.Peak, d.Growth)
	}
}

// Outlook states the result of the projection.
func (d Database) Outlook() string {
	text := "at this write rate, the database will peak at about " + checks.Bytes(int64(d.Peak))
	quota := checks.Bytes(int64(d.Quota)) + " quota"
	if d.QuotaAssumed {
		quota = "assumed " + quota
	}
	switch {
	case d.FullIn > 0:
		return "the database will reach its " + quota + " in " + span(d.FullIn)
	case d.Quota > 0:
		return text + ", " + checks.Percent(d.Peak/d.Quota) + " of its " + quota
	}
	return text
}

// String states the projection with its inputs.
func (d Database) String() string {
	rate := checks.Bytes(int64(d.WriteRate))
	if !d.Measured {
		rate = "about " + rate
	}
	compaction := "compaction every " + span(d.Compaction) + assumed(d.CompactionAssumed)
	if d.Compaction == 0 {
		compaction = "no compaction by the API server"
	}
	return fmt.Sprintf("%s/s of writes, %s: %s", rate, compaction, d.Outlook())
}

func assumed(yes bool) string {
	if yes {
		return " (assumed)"
	}
	return ""
}

func span(seconds float64) string { return checks.Span(time.Duration(seconds * float64(time.Second))) }
