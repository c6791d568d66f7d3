package machine

import (
	"context"
	"path"
	"time"

	"github.com/ktriage/ktriage/internal/live/boltfile"
)

// damageTime is short, because an etcd that starts meanwhile waits for the file's lock.
const damageTime = 2 * time.Second

// damageIn reads the database of a stopped member. Its log shows damage only after its next start, and a kubelet whose
// API server hangs can take minutes to get there.
func (s *Source) damageIn(ctx context.Context, dataDir string) string {
	db, err := boltfile.Identify(ctx, s.at(path.Join(dataDir, "member/snap/db")))
	if err != nil || ctx.Err() != nil {
		return ""
	}
	return db.Damage
}
