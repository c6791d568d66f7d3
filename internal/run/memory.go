package run

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/atomicfile"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// HealthyVariable, if false, does what --last-healthy=false does. It holds for every command of a shell or a pod.
const HealthyVariable = "KTRIAGE_LAST_HEALTHY"

// Remembers reports whether runs use and keep a record of the last healthy one.
func (env *Env) Remembers() bool {
	if env.Forgetful || env.Getenv == nil {
		return false
	}
	on, err := strconv.ParseBool(env.Getenv(HealthyVariable))
	return on || err != nil
}

// StateDir returns the directory for what outlasts a run. given may be empty.
func (env *Env) StateDir(given string) (string, error) {
	switch home, state := env.Getenv("HOME"), env.Getenv("XDG_STATE_HOME"); {
	case given != "":
		return filepath.Abs(given)
	case state != "":
		return filepath.Join(state, "ktriage"), nil
	case os.Geteuid() == 0 && (home == "" || home == "/root"):
		return "/var/lib/ktriage", nil
	case home != "":
		return filepath.Join(home, ".local", "state", "ktriage"), nil
	}
	return "", usererr.Usagef("there is no HOME to keep a journal in; name a directory with --state-dir")
}

// A Memory says what a live run does with the local record of its cluster's last healthy run.
type Memory int

// The uses.
const (
	Forgets Memory = iota
	Recalls        // it reads the record
	Keeps          // it also replaces the record after a healthy run
)

// maxRecord is far above the size of a record, whose kinds are bounded.
const maxRecord = 16 << 20

// A recordFile is named after its cluster's CA and API server, which are known while the cluster is down.
// If several clusters share those, the files of all but the first have a suffix.
type recordFile struct {
	dir, ca, server string
	node            string // on which ktriage runs; may be empty
}

func (env *Env) recordFile(ctx context.Context, o *Origin) (f recordFile, err error) {
	if f.dir, err = env.StateDir(""); err != nil {
		return f, errors.New("neither HOME nor XDG_STATE_HOME is set")
	}
	f.dir = filepath.Join(f.dir, "healthy")
	api, node := o.Views()
	var cas []string
	if api != nil {
		s := collectors.Collect(ctx, api, env.Now(), 0, collectors.Options{}, cluster.HowReached).Snapshot
		access, _ := cluster.HowReached.One(s)
		cas, f.server = identityIn(s).cas, access.Server
	}
	if node != nil {
		id := identityIn(collectors.Collect(ctx, node, env.Now(), 0, collectors.Options{}, host.Nodes, inventory.Files).Snapshot)
		if f.node = id.node; api == nil {
			cas = id.cas
		}
	}
	return f.named(cas), nil
}

func (f recordFile) named(cas []string) recordFile {
	f.ca = shortDigest(strings.Join(cas[:min(1, len(cas))], ""))
	return f
}

func (f recordFile) stem() string { return filepath.Join(f.dir, f.ca+"-"+shortDigest(f.server)) }

func (f recordFile) path() string { return f.stem() + ".json" }

// newPath returns where the first record of a cluster goes.
func (f recordFile) newPath(r *healthy.Record) string {
	if other, err := readRecord(f.path(), r.At.Add(time.Hour)); err != nil || other.Identity.Matches(r.Identity) {
		return f.path()
	}
	return f.stem() + "-" + shortDigest(cmp.Or(r.Identity.UID, strings.Join(r.Identity.Contexts, ""))) + ".json"
}

func shortDigest(s string) string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(s))) }

// identifyTimeout is how long an API server that hangs may delay the run. The context then identifies the cluster.
const identifyTimeout = 2 * time.Second

func (env *Env) clusterIdentity(ctx context.Context, o *Origin) healthy.Identity {
	api, _ := o.Views()
	if api == nil {
		return healthy.Identity{}
	}
	facts := []collectors.Any{cluster.HowReached}
	if !o.Node { // the API server is not known to be down
		facts = append(facts, healthy.ClusterUID)
	}
	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()
	s := collectors.Collect(ctx, api, env.Now(), 0, collectors.Options{}, facts...).Snapshot
	access, _ := cluster.HowReached.One(s)
	uid, _ := healthy.ClusterUID.One(s)
	return healthy.Identity{UID: uid, Contexts: []string{shortDigest(access.Context)}}
}

// read returns the record of a cluster and its path, or nil. A record without an identity is taken if no other matches.
// A node that is checked without its usual API server, or whose etcd has lost the UID with its data, takes the newest
// record of its CA that has the node. That one has no path, as it is not this run's to replace.
func (f recordFile) read(id healthy.Identity, now time.Time) (own *healthy.Record, path string, err error) {
	var unidentified, ofNode *healthy.Record
	entries, _ := os.ReadDir(f.dir) // there may be none yet
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), f.ca+"-") || filepath.Ext(e.Name()) != ".json" {
			continue
		}
		file := filepath.Join(f.dir, e.Name())
		sameServer := strings.HasPrefix(file, f.stem())
		if !sameServer && f.node == "" {
			continue
		}
		switch r, unreadable := readRecord(file, now); {
		case unreadable != nil:
			if sameServer {
				err = unreadable
			}
		case sameServer && r.Identity.Matches(id):
			if healthy.Newest(own, r) == r {
				own, path = r, file
			}
		case file == f.path() && r.Identity.IsZero():
			unidentified = r
		case f.node != "" && slices.ContainsFunc(r.Setup.Parts, func(p healthy.Part) bool { return p.Aspect != "" && p.Name == f.node }):
			ofNode = healthy.Newest(ofNode, r)
		}
	}
	switch {
	case own != nil:
		return own, path, nil
	case unidentified != nil:
		return unidentified, f.path(), nil
	}
	return ofNode, "", err
}

func readRecord(path string, now time.Time) (*healthy.Record, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	b, err := io.ReadAll(io.LimitReader(file, maxRecord))
	if err != nil {
		return nil, err
	}
	r, err := healthy.Decode(b)
	if err == nil && r.At.After(now.Add(time.Minute)) {
		err = fmt.Errorf("it is dated %s, which is in the future", healthy.Stamp(r.At))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// write replaces the record at a path, or adds one if that is empty.
func (f recordFile) write(r *healthy.Record, path string) error {
	if path == "" {
		path = f.newPath(r)
	}
	b, err := json.Marshal(redact.Fields(r))
	if err == nil {
		err = os.MkdirAll(f.dir, 0o700)
	}
	if err == nil {
		err = atomicfile.WriteFile(path, b)
	}
	return err
}

// A recollection is the record that a run starts with, and what becomes of it.
type recollection struct {
	last    *healthy.Record // the newest of the job's and the local one; may be nil
	file    recordFile
	path    string // of the local record; may be empty
	cluster healthy.Identity
	note    string
}

func (env *Env) recollect(ctx context.Context, o *Origin, j Job) recollection {
	m := recollection{last: j.Healthy}
	if (j.Memory == Forgets && !j.Stored) || o.Meta != nil || !env.Remembers() {
		return m
	}
	if m.cluster = env.clusterIdentity(ctx, o); m.last != nil && m.last.Identity.Contradicts(m.cluster) {
		m.last = nil
	}
	if j.Memory == Forgets {
		return m
	}
	var local *healthy.Record
	var err error
	if m.file, err = env.recordFile(ctx, o); err == nil {
		local, m.path, err = m.file.read(m.cluster, env.Now())
	}
	switch m.last = healthy.Newest(m.last, local); {
	case err != nil && m.last == nil:
		m.note = fmt.Sprintf("the record of the last healthy run cannot be used: %v", err)
	case m.last == nil:
		m.note = "no healthy run of this cluster is recorded yet"
	}
	return m
}

// remember stores the record that follows a live run, and says in the report if there was none to compare with.
func (env *Env) remember(ctx context.Context, m recollection, j Job, rep *report.Report, nodes filecopy.Nodes) {
	h, next := *cmp.Or(rep.LastHealthy, &report.LastHealthy{Note: m.note}), m.last
	isHealthy := rep.Functioning() && rep.FirstVictim() == nil
	if isHealthy && env.Remembers() && !j.Partial && !rep.FinishedEarly && ctx.Err() == nil {
		if m.last != nil && (m.last.Identity.Contradicts(m.cluster) || m.last.IsOfAnotherCluster(rep.Setup)) {
			m.last, m.path = nil, ""
		}
		if next = m.last.Succeed(rep.Record()); next != m.last {
			next.Identity = next.Identity.With(m.cluster)
			if m.last == nil || next.At.After(m.last.At) { // the run has replaced the record, and has not only noted an incident
				next.Setup.Parts = withoutReplacedFiles(next.Setup.Parts, nodes)
			}
		}
	}
	if j.Stored {
		h.Record = next
	}
	if j.Memory == Keeps && next != m.last && m.file.dir != "" {
		if err := cmp.Or(m.file.write(next, m.path), env.texts().keep(next, nodes)); err != nil && !j.Stored {
			env.Note("this healthy run is not recorded: %v; set XDG_STATE_HOME to a writable directory, or %s=false", err, HealthyVariable)
		}
	}
	if rep.LastHealthy != nil || h.Note != "" || h.Record != nil {
		rep.LastHealthy = &h
	}
}
