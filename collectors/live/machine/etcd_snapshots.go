package machine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// The bounds of the search for snapshots.
const (
	verifyTime   = 8 * time.Second
	mostIntact   = 3 // a copy has a new mtime, so the newest few are compared by revision
	mostSkipped  = 3
	searchDepth  = 4 // below /, and twice that below a directory with a telling name
	smallestFile = 16 << 10
)

// snapshotDirs are searched first. The rest of the search also finds the hostPath of a CronJob, which no API server can
// tell while etcd is down.
var snapshotDirs = []string{
	"/var/backups", "/backup", "/backups", "/var/lib/etcd", "/var/lib/ktriage/snapshots", "/root",
	"/var/lib/rancher/k3s/server/db/snapshots", "/var/lib/rancher/rke2/server/db/snapshots",
}

// jobDirs hold cron jobs and the services that systemd timers start.
var jobDirs = []string{
	"/etc/cron.d", "/etc/cron.hourly", "/etc/cron.daily", "/etc/cron.weekly", "/var/spool/cron", "/etc/systemd/system",
}

var (
	tellingDir   = lazyregexp.New(`(?i)etcd|backup|snapshot`)
	databaseName = lazyregexp.New(`(?i)(etcd|snapshot).*\.db$`)
	archiveName  = lazyregexp.New(`(?i)etcd.*(backup|snapshot|\.db).*\.(gz|tgz|zip|zst|xz|bz2)$|(backup|snapshot).*etcd.*\.(gz|tgz|zip|zst|xz|bz2)$`)
	absolutePath = lazyregexp.New(`(?:^|[\s="':-])(/[\w.@+-]+(?:/[\w.@+-]+)*)`)
)

// mayNeedRestore reports whether this node's etcd does not run, or has started without the cluster's data.
func mayNeedRestore(n host.Node, d host.Disks) bool {
	if d.Etcd == nil {
		return d.Emptied != nil
	}
	return !startedEmptyAt(d).IsZero() || len(n.Of(host.Etcd)) == 0
}

// startedEmptyAt returns when etcd began a new database in place of the cluster's, or the zero time.
func startedEmptyAt(d host.Disks) time.Time {
	if d.Etcd == nil || d.Etcd.Bootstrapped.IsZero() || !d.Etcd.Initialized.After(d.Etcd.Bootstrapped) {
		return time.Time{}
	}
	return d.Etcd.Initialized
}

// findSnapshots verifies the newest files that look like snapshots, until ctx ends. It passes over those saved after
// emptiedAt, if that is set, because a backup job goes on to save the empty database.
func (s *Source) findSnapshots(ctx context.Context, emptiedAt time.Time) *host.FoundSnapshots {
	clusterCA, _ := readSome(s.at("/etc/kubernetes/pki/ca.crt"), smallFile) // without it, no snapshot counts as foreign
	candidates, isComplete := s.snapshotCandidates(ctx)
	found := host.FoundSnapshots{Incomplete: !isComplete}
	intact := 0
	for _, file := range candidates {
		switch {
		case file.State == host.SnapshotCompressed:
		case !emptiedAt.IsZero() && file.Saved.After(emptiedAt):
			file.State = host.SnapshotAfterLoss
		default:
			file.State, file.Revision = verifySnapshot(ctx, s.at(file.Path), clusterCA)
		}
		switch {
		case file.State == host.SnapshotIntact && found.Best == nil:
			found.Best = &file
		case file.State == host.SnapshotIntact && file.Revision > found.Best.Revision:
			found.Rival = &file
			return &found
		case file.State == host.SnapshotUnverified:
			found.Best = cmp.Or(found.Best, &file)
			return &found
		case file.State != "" && found.Best == nil && len(found.Skipped) < mostSkipped:
			found.Skipped = append(found.Skipped, file)
		}
		if file.State == host.SnapshotIntact {
			intact++
		}
		if intact == mostIntact {
			break
		}
	}
	return &found
}

// verifySnapshot returns no state for a file that cannot be read, or is another program's database.
func verifySnapshot(ctx context.Context, file string, clusterCA []byte) (state host.SnapshotState, revision int64) {
	db, err := boltfile.Identify(ctx, file)
	hasSameCA, isComparable := db.HasCA(clusterCA)
	switch {
	case err != nil && ctx.Err() != nil:
		return host.SnapshotUnverified, 0
	case err != nil:
		return "", 0
	case db.Damage != "":
		return host.SnapshotDamaged, 0
	case db.Objects == 0, isComparable && !hasSameCA:
		return host.SnapshotForeign, 0
	}
	return host.SnapshotIntact, db.Revision
}

// snapshotCandidates lists the files that have the name or the size of a snapshot, the newest first.
func (s *Source) snapshotCandidates(ctx context.Context) (files []host.SnapshotFile, isComplete bool) {
	ctx, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()
	enter := func(dir string, _ fs.DirEntry) bool {
		depth := strings.Count(dir, "/")
		isNear := depth <= searchDepth || (depth <= 2*searchDepth && tellingDir().MatchString(dir))
		return isNear && path.Base(dir) != "member"
	}
	visit := func(name string, e fs.DirEntry) {
		info, err := e.Info()
		if err != nil || info.Size() < smallestFile {
			return
		}
		file := host.SnapshotFile{Path: name, Saved: info.ModTime().UTC()}
		hasChecksum := info.Size()%4096 == sha256.Size // whole pages, and what etcd appends to a snapshot
		if archiveName().MatchString(name) {
			file.State = host.SnapshotCompressed
		}
		isCandidate := file.State != "" || databaseName().MatchString(e.Name()) || (hasChecksum && boltfile.HasHeader(s.at(name)))
		if isCandidate && s.isProtected(name, info) {
			files = append(files, file)
		}
	}
	s.walk(ctx, slices.Concat(s.dirsOfBackupJobs(ctx), snapshotDirs), enter, visit)
	s.walk(ctx, []string{"/"}, enter, visit)
	slices.SortFunc(files, func(a, b host.SnapshotFile) int { return cmp.Or(b.Saved.Compare(a.Saved), cmp.Compare(b.Path, a.Path)) })
	return slices.Compact(files), ctx.Err() == nil
}

// isProtected reports false for a file that any user of the node can have written. Whoever writes a snapshot decides who
// may do what in the restored cluster.
func (s *Source) isProtected(file string, info fs.FileInfo) bool {
	trusted := []uint32{0, uint32(os.Geteuid())}
	if data, err := os.Stat(s.at(s.dataDir(s.node()))); err == nil {
		trusted = append(trusted, ownerOf(data))
	}
	isAnybodys := slices.ContainsFunc([]string{"/tmp/", "/var/tmp/", "/home/"}, func(dir string) bool { return strings.HasPrefix(file, dir) })
	return info.Mode()&0o002 == 0 && (!isAnybodys || slices.Contains(trusted, ownerOf(info)))
}

// dirsOfBackupJobs returns the directories that are named by the scheduled jobs which mention etcd, and by their scripts.
func (s *Source) dirsOfBackupJobs(ctx context.Context) (dirs []string) {
	jobs := []string{"/etc/crontab"}
	s.walk(ctx, jobDirs, func(string, fs.DirEntry) bool { return true }, func(file string, _ fs.DirEntry) { jobs = append(jobs, file) })
	for _, job := range jobs {
		files := []string{job}
		if text, err := readSome(s.at(job), smallFile); err == nil {
			files = append(files, pathsIn(text)...)
		}
		for _, file := range files {
			text, err := readSome(s.at(file), smallFile)
			isText := err == nil && !slices.Contains(text, 0)
			if !isText || !strings.Contains(string(text), "etcd") {
				continue
			}
			for _, name := range pathsIn(text) {
				dirs = append(dirs, name, path.Dir(name)) // the name of a snapshot usually goes on with a date
			}
		}
	}
	return slices.DeleteFunc(dirs, func(dir string) bool {
		isManaged := func(managed string) bool { return strings.HasPrefix(dir+"/", managed+"/") }
		return dir == "/" || slices.ContainsFunc(managedDirs, isManaged)
	})
}

func pathsIn(text []byte) (paths []string) {
	for _, match := range absolutePath().FindAllSubmatch(text, maxEntries) {
		paths = append(paths, path.Clean(string(match[1])))
	}
	return paths
}
