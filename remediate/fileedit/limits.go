package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// A limitCheck compares a limit that a write tightens with present use. Exceeding one of these limits does harm that
// restoring the file does not undo.
type limitCheck struct {
	setting string
	// exceeded says what would happen, or returns "" if the use is within the limit.
	exceeded func(context.Context) (string, error)
}

// checkLimits refuses a limit below present use. It also says which limits could not be compared, and why.
func (c *hazardCheck) checkLimits(ctx context.Context) (unmeasured []string, refusal error) {
	checks := c.ofKind.limits
	if c.restartsKubelet() {
		checks = slices.Concat(c.podCountLimits(), c.evictionLimits(), c.allocatableLimits(), c.workingSetLimit())
	}
	ctx, cancel := context.WithTimeout(ctx, 4*askWithin)
	defer cancel()
	for _, check := range checks {
		switch harm, err := check.exceeded(ctx); {
		case err != nil:
			unmeasured = append(unmeasured,
				fmt.Sprintf("%s could not be compared with present use: %v", check.setting, err))
		case harm != "":
			return nil, usererr.Hint(fmt.Errorf("%s: %s", check.setting, harm),
				"choose a value that leaves room for present use, or reduce the use first")
		}
	}
	return unmeasured, nil
}

// quantity returns 0 for a value that is absent or invalid. A program does not start with the latter.
func quantity(value string) float64 {
	q, _ := resource.ParseQuantity(value)
	return q.AsApproximateFloat64()
}

func mebibytes(bytes float64) string { return fmt.Sprintf("%.2f MiB", bytes/(1<<20)) }

const quotaFlag = "quota-backend-bytes"

// quotaOf returns the quota of an etcd pod in bytes. A negative value turns the quota off.
func quotaOf(pod *content.Pod) float64 {
	if bytes := quantity(setting(pod, quotaFlag)); bytes >= 0 {
		return cmp.Or(bytes, quantity(setup.Unset(condition.Etcd, quotaFlag)))
	}
	return math.Inf(1)
}

func (m *manifestEdit) quotaLimit(from, to *content.Pod) []limitCheck {
	// A value that etcd rejects was never in effect, so only a valid one can be raised.
	_, rejection := strconv.ParseInt(cmp.Or(setting(from, quotaFlag), "0"), 0, 64)
	wasValid := rejection == nil
	isUnchanged := setting(from, quotaFlag) == setting(to, quotaFlag)
	if to.Role() != host.Etcd || isUnchanged || (wasValid && quotaOf(to) >= quotaOf(from)) {
		return nil
	}
	return []limitCheck{{"--quota-backend-bytes", func(context.Context) (string, error) {
		file := to.OnNode(path.Join(setting(to, "data-dir"), "member/snap/db"))
		if file == "" {
			return "", errors.New("the data directory is not on a hostPath volume")
		}
		db, err := os.Stat(m.node.resolve(file))
		if err != nil || float64(db.Size()) < quotaOf(to) {
			return "", err
		}
		return fmt.Sprintf("the quota would be %s and the database file has %s, "+
			"so etcd would raise NOSPACE and reject writes on all members",
			mebibytes(quotaOf(to)), mebibytes(float64(db.Size()))), nil
	}}}
}

func (m *manifestEdit) memoryLimit(from, to *content.Pod) []limitCheck {
	limit := func(pod *content.Pod) float64 {
		return cmp.Or(pod.Container().Resources.Limits.Memory().AsApproximateFloat64(), math.Inf(1))
	}
	instance := m.before[m.podName]
	if limit(to) >= limit(from) || !instance.running {
		return nil
	}
	return []limitCheck{{"the memory limit", func(ctx context.Context) (string, error) {
		var used uint64
		err := m.node.runtime(func(conn cri.Conn) (err error) {
			used, err = conn.WorkingSet(ctx, instance.process)
			return err
		})
		if err != nil || float64(used) < limit(to) {
			return "", err
		}
		return fmt.Sprintf("it would be %s and %s uses %s, so it could be OOM-killed", mebibytes(limit(to)), m.podName,
			mebibytes(float64(used))), nil
	}}}
}
