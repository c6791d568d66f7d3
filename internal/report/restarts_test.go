package report

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/cluster"
)

func TestOnlyTheFirstStartAfterARenewalIsPlanned(t *testing.T) {
	renewal := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	restarted := func(after, previousRun time.Duration, exit string) cluster.Instance {
		code := strings.TrimSuffix(exit[strings.LastIndex(exit, " ")+1:], ")")
		return cluster.Instance{Started: renewal.Add(after), LastExited: renewal.Add(after - time.Second), LastRan: previousRun, LastExit: exit, LastExitCode: code}
	}
	controllerManager := restarted(time.Minute, time.Hour, "Error (exit code 2)")
	controllerManager.Role, controllerManager.Restarts = cluster.RoleControllers, 1
	for _, tc := range []struct {
		name     string
		instance cluster.Instance
		want     bool
	}{
		{"stopped after the renewal", restarted(time.Minute, time.Hour, "Error (exit code 137)"), true},
		{"replaced by an upgrade", cluster.Instance{Started: renewal.Add(time.Minute)}, true},
		{"replaced by a later edit", cluster.Instance{Started: renewal.Add(20 * time.Minute)}, false},
		{"a panic", restarted(time.Minute, time.Hour, "Error (exit code 2)"), false},
		{"SIGTERM to the controller manager", controllerManager, true},
		{"a second restart", restarted(10*time.Minute, 9*time.Minute, "Error (exit code 137)"), false},
		{"out of memory", restarted(time.Minute, time.Hour, "OOMKilled (exit code 137)"), false},
		{"a day later", restarted(24*time.Hour, 48*time.Hour, "Error (exit code 137)"), false},
		{"before the renewal", restarted(-time.Minute, time.Hour, "Error (exit code 137)"), false},
	} {
		if got := isFirstStartAfter(tc.instance, renewal); got != tc.want {
			t.Errorf("%s: got %t, want %t", tc.name, got, tc.want)
		}
	}
}
