package query

import (
	"context"

	"github.com/ktriage/ktriage/internal/config/permissions"
	"github.com/ktriage/ktriage/internal/run"
)

// Permissions reviews which of the permissions the current user has.
func Permissions(ctx context.Context, env *run.Env, src run.Options,
	needs []permissions.Need) ([]permissions.Decision, error) {
	o, err := env.Open(ctx, src)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	return permissions.Review(ctx, o.Source, env.Now(), needs), nil
}
