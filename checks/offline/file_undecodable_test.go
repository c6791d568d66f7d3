package offline

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

func TestAnUnknownCompressionIsNeitherWellFormedNorUndecodable(t *testing.T) {
	for unknown, want := range map[int64]checks.Status{0: checks.OK, 1: checks.Unknown} {
		files, _ := json.Marshal(offline.Files{Databases: []etcdfile.Summary{{Name: "db", Scanned: true, Objects: 3, UnknownCompression: unknown}}})
		got := checktest.Findings(t, fmt.Sprintf("-- get %s --\n%s\n", offline.URL, files), fileUndecodable)
		if len(got) != 1 || got[0].Status != want {
			t.Errorf("with %d: got %+v, want %s", unknown, got, want)
		}
	}
}
