package live

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// rolePrefix begins the name of a lock's role. The name goes on with its end in Unix seconds, and with its holder.
const rolePrefix = "ktriage-lock"

// A roleLock keeps out runs on other machines while NOSPACE or CORRUPT is raised. etcd then accepts no key and no lease,
// but it still adds and deletes roles, even with authentication off. Such a role has no permissions and no users.
// Source: applierV3Capped and applierV3Corrupt in etcd's server/etcdserver/apply.
//
// A run adds its role, and holds the lock if it then sees no other. Of two runs that start together, at most one does.
type roleLock struct {
	a      *Actuator
	holder string
	killed string // a holder on this machine whose role may be taken over

	mu sync.Mutex
}

// take takes or renews the lock.
func (r *roleLock) take(ctx context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Looking first spares the holder the sight of a second role.
	if _, err := r.obsolete(ctx, ""); err != nil {
		return err
	}
	name := fmt.Sprintf("%s %d %s", rolePrefix, time.Now().Add(lockTTL).Unix(), r.holder)
	err := r.a.with(ctx, func(ctx context.Context, c *conn) error {
		_, err := pb.NewAuthClient(c).RoleAdd(ctx, &pb.AuthRoleAddRequest{Name: name})
		if errors.Is(rpctypes.Error(err), rpctypes.ErrRoleAlreadyExist) { // an attempt that timed out may have been applied
			return nil
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("lock: add the etcd role %s: %w", rolePrefix, err)
	}
	old, err := r.obsolete(ctx, name)
	r.delete(ctx, old)
	return err
}

// obsolete lists the roles that have expired or are this run's, apart from the current one. It also returns an error if
// another run has a role.
func (r *roleLock) obsolete(ctx context.Context, current string) (names []string, err error) {
	var roles []string
	err = r.a.with(ctx, func(ctx context.Context, c *conn) error {
		list, err := pb.NewAuthClient(c).RoleList(ctx, &pb.AuthRoleListRequest{})
		roles = list.GetRoles()
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("lock: list etcd's roles: %w", err)
	}
	for _, name := range roles {
		rest, isLock := strings.CutPrefix(name, rolePrefix+" ")
		seconds, holder, _ := strings.Cut(rest, " ")
		end, parseErr := strconv.ParseInt(seconds, 10, 64)
		switch {
		case !isLock || parseErr != nil || name == current:
		case holder == r.holder || holder == r.killed || time.Now().Unix() > end:
			names = append(names, name)
		default:
			err = &heldError{"the role " + rolePrefix + " in etcd", holder + "; " + expiresSoon}
		}
	}
	return names, err
}

// delete deletes roles. One that stays has expired within a minute, and the next run deletes it.
func (r *roleLock) delete(ctx context.Context, names []string) {
	for _, name := range names {
		r.a.with(ctx, func(ctx context.Context, c *conn) error {
			_, err := pb.NewAuthClient(c).RoleDelete(ctx, &pb.AuthRoleDeleteRequest{Role: name})
			return err
		})
	}
}

func (r *roleLock) release() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*brief)
	defer cancel()
	names, _ := r.obsolete(ctx, "")
	r.delete(ctx, names)
}
