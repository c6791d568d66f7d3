package gate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/live"
)

const haltSwitch = "the ConfigMap kube-system/" + cluster.HaltName

// storageWait is longer than the 7 s after which etcd, by default, gives up on a read, and shorter than the 10 s of [live.Kube].
const storageWait = 8 * time.Second

// CheckHalt returns an error if the halt switch is on. If the API server is not needed, an outage stops nothing, and a
// denial is a [Forbidden].
func (a *API) CheckHalt(ctx context.Context) error {
	if a == nil {
		return nil
	}
	switch err := a.read(ctx, configMaps+cluster.HaltName+"?", nil); {
	case err == nil && (a.IsNeeded || a.confirmHalt(ctx)):
		return usererr.Hint(errors.New(haltSwitch+" halts repairs"), "ask whoever created it; deleting it allows repairs again")
	case err == nil, live.StatusCode(err) == http.StatusNotFound:
		return nil
	case !a.IsNeeded:
		return a.forbiddenHalt(ctx, err)
	case live.IsForbidden(err):
		return usererr.Hint(fmt.Errorf("cannot tell whether repairs are halted: %w", err), "you need the permission to get "+haltSwitch)
	default:
		return fmt.Errorf("cannot tell whether %s halts repairs: %w", haltSwitch, err)
	}
}

// CheckHaltPermission returns a [Forbidden] or nil. It is for a recipe, whose own guard obeys the switch.
func (a *API) CheckHaltPermission(ctx context.Context) error {
	if a == nil {
		return nil
	}
	return a.forbiddenHalt(ctx, a.read(ctx, configMaps+cluster.HaltName+"?", nil))
}

func (a *API) forbiddenHalt(ctx context.Context, err error) error {
	if !a.isForbiddenOnPurpose(ctx, err) {
		return nil
	}
	return &Forbidden{Unknown: "whether repairs are halted", Permission: "get " + haltSwitch, Err: err}
}

// confirmHalt reports whether a halt in the API server's cache counts. It does not while etcd serves no reads, because nobody
// could delete the ConfigMap, and the change may be the repair of etcd.
//
// Without quorum, the API server's etcd client retries until the request's timeout. The API server then answers 504, or 500
// with the client's error. An API server that is only overloaded answers 429, or too late.
// Sources: k8s.io/apiserver/pkg/server/filters/timeout.go, and go.etcd.io/etcd/client/v3/retry.go.
func (a *API) confirmHalt(ctx context.Context) bool {
	err := a.kube.Request(ctx, http.MethodGet, configMaps+cluster.HaltName+"?timeout="+storageWait.String(), "", "application/json", nil, nil)
	if !live.IsFromAPIServer(err) {
		return true
	}
	switch live.StatusCode(err) {
	case http.StatusNotFound:
		a.gate.Note("%s does not halt this change: it was deleted, and is only in the API server's cache", haltSwitch)
	case http.StatusInternalServerError, http.StatusGatewayTimeout:
		a.gate.Note("%s does not halt this change: it is in the API server's cache, but cannot be read from etcd or deleted (%v)", haltSwitch, err)
	default:
		return true
	}
	return false
}
