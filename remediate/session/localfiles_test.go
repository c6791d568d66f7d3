package session

import (
	"io/fs"
	"testing"

	"github.com/ktriage/ktriage/internal/live/boltfile"
)

func TestADatabaseWithoutTheWritesOfItsWALIsDamaged(t *testing.T) {
	for name, tt := range map[string]struct {
		commit    uint64
		err       error
		isDamaged bool
	}{
		"no data at all":              {0, fs.ErrNotExist, false},
		"missing beside a WAL":        {5000, fs.ErrNotExist, true},
		"recreated by a failed start": {5000, nil, true},
		"of a new member":             {7, nil, false},
		"not readable":                {5000, fs.ErrPermission, false},
	} {
		if got := damageOf(boltfile.Member{WAL: boltfile.WAL{Commit: tt.commit}}, tt.err); (got != "") != tt.isDamaged {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
