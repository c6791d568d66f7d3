package session

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/atomicfile"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/remediate"
)

func (s *Session) journalDir() string { return filepath.Join(s.StateDir, "journal") }

// PlanFile is where a plan is kept beside its journal, for --resume.
func (s *Session) PlanFile(p *remediate.Plan) string {
	return filepath.Join(s.journalDir(), p.Digest+".plan.json")
}

// rateValidFor keeps one slow defragmentation from blocking all later ones.
const rateValidFor = 14 * 24 * time.Hour

// A measuredRate is the slowest defragmentation of the last run that measured one.
type measuredRate struct {
	At             time.Time `json:"at"`
	SecondsPerByte float64   `json:"secondsPerByte"`
}

func (s *Session) rateFile(cluster string) string {
	return filepath.Join(s.StateDir, "defrag-rate-"+cluster)
}

// defragRate returns the remembered rate, or 0 if there is no recent one.
func (s *Session) defragRate(cluster string) float64 {
	var m measuredRate
	b, err := os.ReadFile(s.rateFile(cluster))
	if err != nil || json.Unmarshal(b, &m) != nil || s.Now().Sub(m.At) > rateValidFor {
		return 0
	}
	return max(0, m.SecondsPerByte)
}

func (s *Session) rememberDefragRate(cluster string, records []remediate.Record) {
	m := measuredRate{At: s.Now().UTC(), SecondsPerByte: remediate.DefragRate(records)}
	if b, err := json.Marshal(m); err == nil && m.SecondsPerByte > 0 {
		atomicfile.WriteFile(s.rateFile(cluster), b) // without it, the next plan assumes the default
	}
}

func (s *Session) snapshotDir() string { return filepath.Join(s.StateDir, "snapshots") }

// lastSnapshotNote is the file that has the path of the last snapshot that an operator has saved of a cluster.
func (s *Session) lastSnapshotNote(cluster remediate.State) string {
	return filepath.Join(s.StateDir, "last-snapshot-"+cluster.ClusterID)
}

// newestSnapshot is when the last snapshot of a cluster was made that still exists; zero if there is none. One directory
// serves all clusters of a workstation.
func (s *Session) newestSnapshot(cluster remediate.State) (at time.Time) {
	files, _ := filepath.Glob(filepath.Join(s.snapshotDir(), "*.db"))
	if elsewhere, err := os.ReadFile(s.lastSnapshotNote(cluster)); err == nil {
		files = append(files, string(elsewhere))
	}
	for _, f := range files {
		if st, err := os.Stat(f); err == nil && st.ModTime().After(at) && isSnapshotOf(f, cluster) {
			at = st.ModTime().UTC().Truncate(time.Second)
		}
	}
	return at
}

// isSnapshotOf reports whether a file is a database that lists one of a cluster's members.
func isSnapshotOf(file string, cluster remediate.State) bool {
	ids, _ := boltfile.MemberIDs(file) // a file that cannot be read is no backup
	return slices.ContainsFunc(cluster.Members, func(m remediate.MemberState) bool { return slices.Contains(ids, m.ID) })
}

// PlanJSON returns the content of a plan file.
func PlanJSON(p *remediate.Plan) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	err := e.Encode(p)
	return b.Bytes(), err
}

// SavePlan writes a plan to a file atomically.
func SavePlan(path string, p *remediate.Plan) error {
	b, err := PlanJSON(p)
	if err != nil {
		return err
	}
	return atomicfile.WriteFile(path, b)
}
