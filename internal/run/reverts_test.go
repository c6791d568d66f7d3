package run

import (
	"io"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/config/settings"
)

// In this capture, one setting of containerd is wrong, and four more differ from their defaults.
func TestASoughtRevertIsFoundWithoutItsError(t *testing.T) {
	env := &Env{}
	env.Stderr, env.Now, env.Getenv = io.Discard, time.Now, func(string) string { return "" }
	env.Config, _ = settings.Load("", env.Getenv) // there is no file to fail on
	d := DoctorOptions{Checks: suite.All(), Source: Options{From: []string{"../integration/testdata/procedures/cgroup-driver.tar.gz"}, QPS: 20, MaxInFlight: 8}}
	for seeksID, want := range map[bool]int{false: 1, true: 5} {
		if all, _, err := env.Reverts(t.Context(), d, seeksID); err != nil || len(all) != want {
			t.Errorf("seeking an ID: %t: got %d reverts and %v, want %d", seeksID, len(all), err, want)
		}
	}
}
