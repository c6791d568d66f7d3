package postmortem

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

//go:embed helpers.sh
var helpers string

const (
	// stepLimit is above the limit of the shell function retry.
	stepLimit   = 4 * time.Minute
	effectLimit = 150 * time.Second
)

// An executor is [kubeadm.Machine.Run] or [kubeadm.Machine.Await].
type executor func(kubeadm.Machine, context.Context, string) error

// execute runs the steps in their order, up to the first that fails.
func execute(ctx context.Context, lab *kubeadm.Lab, do executor, limit time.Duration, steps ...Step) error {
	for i, step := range steps {
		ctx, cancel := context.WithTimeout(ctx, limit)
		errs := make([]error, len(step.Machines))
		var wg sync.WaitGroup
		for j, name := range step.Machines {
			wg.Go(func() {
				m, err := lab.Machine(name)
				if err == nil {
					err = do(m, ctx, helpers+step.Script)
				}
				errs[j] = err
			})
		}
		wg.Wait()
		cancel()
		if err := errors.Join(errs...); err != nil {
			// The error quotes the whole script.
			return fmt.Errorf("step %d: %s", i+1, strings.ReplaceAll(err.Error(), helpers, ""))
		}
	}
	return nil
}
