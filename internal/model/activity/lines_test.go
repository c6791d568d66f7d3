package activity

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

func found(log string) (out []string) {
	var t Tracker
	for text := range strings.Lines(log) {
		l := logline.Parse(strings.TrimSpace(text))
		t.Add(&l)
	}
	for _, a := range t.Activities(Run{}) {
		s := a.String()
		for _, r := range a.Runs {
			s += fmt.Sprintf(" %s+%s", r.From.Format("15:04:05"), r.To.Sub(r.From))
		}
		out = append(out, s)
	}
	return out
}

func TestActivitiesInLogs(t *testing.T) {
	boot := ""
	for i := range 20 {
		boot += fmt.Sprintf("Mar 02 05:00:%02d cp-1 systemd[1]: Starting unit%d.service - A unit...\n", i, i)
	}
	zap := func(at, rest string) string {
		return `{"level":"info","ts":"2026-03-02T` + at + `.000Z","caller":"etcdserver/server.go:1","msg":` + rest + "}\n"
	}
	for _, x := range []struct {
		name, log string
		want      []string
	}{
		{"systemd", `Mar 02 01:00:00 cp-1 systemd[1]: Starting fstrim.service - Discard unused blocks...
			Mar 02 01:00:40 cp-1 systemd[1]: fstrim.service: Deactivated successfully.
			Mar 02 01:00:40 cp-1 systemd[1]: Finished fstrim.service - Discard unused blocks.
			Mar 02 01:10:00 cp-1 systemd[1]: Starting Rotate log files...
			Mar 02 01:10:02 cp-1 systemd[1]: Started Rotate log files.
			Mar 02 01:20:00 cp-1 systemd[1]: Started backup.service - Backup.
			Mar 02 01:23:00 cp-1 systemd[1]: backup.service: Deactivated successfully.`,
			[]string{`systemd unit "Rotate log files" 01:10:00+2s`, `systemd unit "backup.service" 01:20:00+3m0s`, `systemd unit "fstrim.service" 01:00:00+40s`}},
		{"restarts, containers, logins and a boot are no jobs", boot + `Mar 02 06:00:00 cp-1 systemd[1]: kubelet.service: Scheduled restart job, restart counter is at 3.
			Mar 02 06:00:00 cp-1 systemd[1]: Started kubelet.service - kubelet: The Kubernetes Node Agent.
			Mar 02 06:01:00 cp-1 systemd[1]: Stopped etcd key-value store.
			Mar 02 06:01:00 cp-1 systemd[1]: Starting etcd key-value store...
			Mar 02 06:02:00 cp-1 systemd[1]: Started cri-containerd-0a1b.scope - libcontainer container 0a1b.
			Mar 02 06:03:00 cp-1 systemd[1]: Started Session 4 of user root.`, nil},
		{"cron, without arguments that may be secrets", `Mar 02 01:17:01 cp-1 CRON[7]: (root) CMD (cd / && run-parts --report /etc/cron.hourly)
			Mar 02 01:17:01 cp-1 CRON[6]: pam_unix(cron:session): session closed for user root
			Mar 02 02:00:01 cp-1 CROND[8]: (root) CMD (KEY=hunter2 /opt/dump -phunter2 hunter2)`,
			[]string{`cron job "cd / && run-parts … /etc/cron.hourly" 01:17:01+0s`, `cron job "… /opt/dump …" 02:00:01+0s`}},
		{"etcd", "2026-03-02 00:55:01.000000 I | mvcc: finished scheduled compaction at 7 (took 1s)\n" +
			zap("01:00:03", `"finished scheduled compaction","compact-revision":9,"took":"3s"`) +
			zap("02:00:00", `"defragmenting","path":"/db"`) + zap("02:00:20", `"finished defragmenting directory","took":"20s"`) +
			zap("03:00:00", `"sending database snapshot to client"`) + zap("03:00:09", `"successfully sent database snapshot to client","took":"9 seconds ago"`) +
			zap("04:00:00", `"triggering snapshot"`) + zap("04:00:01", `"saved snapshot to disk"`) +
			zap("05:00:00", `"starting compact hash check"`) + zap("05:00:02", `"finished compaction hash check"`),
			[]string{"a client's download of an etcd snapshot 03:00:00+9s", "etcd compaction 00:55:00+1s 01:00:00+3s", "etcd defragmentation 02:00:00+20s",
				"etcd's hash check 05:00:00+2s", "etcd's raft snapshot 04:00:00+1s"}},
	} {
		if diff := cmp.Diff(x.want, found(x.log)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", x.name, diff)
		}
	}
}
