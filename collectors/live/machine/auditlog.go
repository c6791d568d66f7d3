package machine

import (
	"cmp"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/parse/audit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

const (
	auditPeriod = 15 * time.Minute
	auditBytes  = 64 << 20 // under a second of CPU time
	// auditGzipBytes bounds a compressed file, which must be read from its start.
	auditGzipBytes = 256 << 20
)

// auditLog summarises the recent end of the API server's audit log, if it writes one.
func (s *Source) auditLog(ctx context.Context) offline.Files {
	n := s.node()
	path := s.auditPath(n)
	if path == "" {
		return offline.Files{}
	}
	tally := audit.Tally{Since: n.At.Add(-auditPeriod), ReadAt: n.At}
	files, failed := rotations(path, tally.Since)
	left := int64(auditBytes)
	for _, f := range files {
		if left <= 0 || ctx.Err() != nil {
			break
		}
		read, err := tallyTail(&tally, f.path, left)
		left, failed = left-read, cmp.Or(failed, err)
	}
	sum := cmp.Or(tally.Summary(), &audit.Summary{})
	if sum.File = s.onNode(path); failed != nil {
		sum.Unread = missed(path, failed).Detail
	} else if sum.Requests == 0 {
		sum.Unread = fmt.Sprintf("no JSON audit event in the last %.0f minutes", auditPeriod.Minutes())
	}
	return offline.Files{Audit: sum}
}

// embeddedAuditFlag matches an uncommented kube-apiserver-arg of k3s.
var embeddedAuditFlag = lazyregexp.New(`(?m)^[^#\n]*\baudit-log-path=([^\s"',\]]+)`)

// auditPath returns where this process can open the file of --audit-log-path, or "".
func (s *Source) auditPath(n host.Node) string {
	flag := n.Flag(host.APIServer, "audit-log-path", "")
	if n.Service != nil && n.Service.Role == host.K3s {
		config, _ := readSome(s.at("/etc/rancher/k3s/config.yaml"), smallFile) // it is optional
		settings := strings.Join(append(slices.Clone(n.Args(host.K3s)), string(config)), "\n")
		if m := embeddedAuditFlag().FindStringSubmatch(settings); m != nil {
			flag = m[1]
		}
	}
	if flag == "" {
		return ""
	}
	if flag == "-" || flag == "/dev/stdout" {
		files, _ := s.logFiles() // host.logs reports what is unreadable
		for _, f := range slices.Backward(files) {
			if f.role == host.APIServer {
				return s.at(f.path)
			}
		}
		return ""
	}
	m, _ := n.Manifest(host.APIServer)
	path := s.at(m.OnHost(flag))
	// Only the process shows a file in an emptyDir, a subPath or the container's own layer.
	if _, err := os.Stat(path); err != nil || m.Unmounted(flag) || m.OnOtherVolume(flag) {
		for _, p := range n.Of(host.APIServer) {
			base := "root"
			if !filepath.IsAbs(flag) {
				base = "cwd"
			}
			inside := filepath.Join(s.config.Proc, strconv.Itoa(p.PID), base, flag)
			if _, err := os.Stat(inside); err == nil {
				return inside
			}
		}
	}
	return path
}

// rotations returns a log and its backups that were written since a time, newest first. The
// API server names them audit-TIME.log, the kubelet 0.log.TIME, and logrotate audit.log.1.
func rotations(path string, since time.Time) ([]logFile, error) {
	if _, err := os.Stat(path); err != nil {
		return nil, err
	}
	dir, name := filepath.Split(path)
	entries, err := os.ReadDir(filepath.Clean(dir))
	var files []logFile
	for _, e := range entries {
		plain, compressed := strings.CutSuffix(e.Name(), ".gz")
		if !isRotationOf(plain, name) {
			continue
		}
		if _, err := os.Stat(dir + plain); compressed && err == nil {
			continue // it is being compressed
		}
		if st, err := os.Stat(dir + e.Name()); err == nil && st.Mode().IsRegular() && st.ModTime().After(since) {
			files = append(files, logFile{path: dir + e.Name(), at: st.ModTime()})
		}
	}
	slices.SortFunc(files, func(a, b logFile) int { return b.at.Compare(a.at) })
	return files, err
}

func isRotationOf(file, log string) bool {
	ext := filepath.Ext(log)
	stamp, ok := strings.CutPrefix(strings.Replace(file, ext, "", 1), strings.TrimSuffix(log, ext))
	return file == log || ok && strings.IndexAny(stamp, ".-") == 0 && strings.Trim(stamp, "0123456789.-T") == ""
}

// tallyTail counts the events in the last bytes of a file, and returns how many bytes those were.
func tallyTail(t *audit.Tally, path string, limit int64) (int64, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return 0, err
	}
	if !strings.HasSuffix(path, ".gz") {
		limit = min(limit, size)
		return limit, t.Read(io.NewSectionReader(f, size-limit, limit))
	}
	z, err := gzip.NewReader(io.NewSectionReader(f, 0, size))
	var unpacked uint32 // the last field of the gzip trailer
	if err = cmp.Or(err, binary.Read(io.NewSectionReader(f, size-4, 4), binary.LittleEndian, &unpacked)); err != nil {
		return 0, fmt.Errorf("read %s: %w", path, err)
	}
	if unpacked > auditGzipBytes {
		return limit, nil // the tail starts after it
	}
	limit = min(limit, int64(unpacked))
	if _, err := io.CopyN(io.Discard, z, int64(unpacked)-limit); err != nil {
		return 0, fmt.Errorf("read %s: %w", path, err)
	}
	err = t.Read(io.LimitReader(z, limit))
	if _, end := io.CopyN(io.Discard, z, 1); errors.Is(end, gzip.ErrChecksum) {
		err = fmt.Errorf("%s is damaged: %w", path, end)
	}
	return limit, err
}
