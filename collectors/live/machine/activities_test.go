package machine

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/model/activity"
)

func TestActivitiesComeFromTheJournalOrSyslog(t *testing.T) {
	onLinux(t)
	// systemd-journal-remote 252 wrote it from our own entries: an hourly unit, a cron job and restarts of the kubelet.
	packed, err := os.ReadFile("testdata/jobs.journal.gz")
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	journal, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	var syslog []byte
	for hour := range 3 {
		syslog = fmt.Appendf(syslog, "2026-03-02T0%d:00:00.000000+00:00 cp-1 systemd[1]: Starting backup.service - Backup...\n"+
			"2026-03-02T0%[1]d:01:30.000000+00:00 cp-1 systemd[1]: Finished backup.service - Backup.\n"+
			"2026-03-02T0%[1]d:17:00.000000+00:00 cp-1 CRON[9]: (root) CMD (/opt/trim --all)\n", hour)
	}
	for path, content := range map[string][]byte{"var/log/journal/1/system.journal": journal, "var/log/syslog": syslog} {
		root := t.TempDir()
		write(t, filepath.Join(root, path), content)
		var got []string
		for _, a := range answer[[]activity.Activity](t, newSource(Config{Root: root}, nil), activity.NodeURL) {
			last := a.Runs[len(a.Runs)-1]
			got = append(got, fmt.Sprint(a, ": ", len(a.Runs), " runs, ", last.From.Format("15:04"), " for ", last.To.Sub(last.From)))
		}
		want := []string{`cron job "/opt/trim …": 3 runs, 02:17 for 0s`, `systemd unit "backup.service": 3 runs, 02:00 for 1m30s`}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}
