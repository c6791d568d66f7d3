package slow

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// CostPace is close to that at which an elected controller renews its Lease.
const CostPace = 1500 * time.Millisecond

// A cost is what one run of doctor took.
type cost struct {
	took time.Duration
	// cpu is that of ktriage and of SSH, on the workstation and on the nodes.
	cpu, nodeCPU time.Duration
	// before and during are the mean latencies of the client's writes.
	before, during time.Duration
}

// CompareCosts runs doctor with each binary in turn, with and without --ssh, and logs the medians. The lab keeps the last binary.
func (b *Bench) CompareCosts(ctx context.Context, binaries []string, rounds int) error {
	modes := []string{"doctor", "doctor --ssh"}
	costs := map[[2]string][]cost{}
	for range rounds {
		for _, binary := range binaries {
			if err := b.install(binary); err != nil {
				return err
			}
			for _, mode := range modes {
				c, err := b.measureRun(ctx, strings.Fields(mode))
				if err != nil {
					return fmt.Errorf("%s %s: %w", binary, mode, err)
				}
				fmt.Fprintf(b.Log, "%s %s: %s\n", binary, mode, c)
				costs[[2]string{binary, mode}] = append(costs[[2]string{binary, mode}], c)
			}
		}
	}
	for _, mode := range modes {
		for _, binary := range binaries {
			fmt.Fprintf(b.Log, "median of %s %s: %s\n", binary, mode, medianOf(costs[[2]string{binary, mode}]))
		}
	}
	return nil
}

func (c cost) String() string {
	return fmt.Sprintf("%.1fs, CPU %.2fs (%.2fs on the nodes), a write takes %s before and %s during the run",
		c.took.Seconds(), c.cpu.Seconds(), c.nodeCPU.Seconds(), c.before.Round(100*time.Microsecond), c.during.Round(100*time.Microsecond))
}

func medianOf(costs []cost) cost {
	median := func(field func(cost) time.Duration) time.Duration {
		return field(slices.SortedFunc(slices.Values(costs), func(a, b cost) int { return cmp.Compare(field(a), field(b)) })[len(costs)/2])
	}
	return cost{
		took:    median(func(c cost) time.Duration { return c.took }),
		cpu:     median(func(c cost) time.Duration { return c.cpu }),
		nodeCPU: median(func(c cost) time.Duration { return c.nodeCPU }),
		before:  median(func(c cost) time.Duration { return c.before }),
		during:  median(func(c cost) time.Duration { return c.during }),
	}
}

// install replaces the ktriage of all machines.
func (b *Bench) install(binary string) error {
	staged := b.lab.Shared("ktriage.new")
	if err := copyFile(binary, staged, 0o755); err != nil {
		return err
	}
	return os.Rename(staged, b.lab.Shared("ktriage"))
}

func (b *Bench) measureRun(ctx context.Context, args []string) (c cost, err error) {
	spent, err := b.sessionCPU(ctx)
	if err != nil {
		return c, err
	}
	c.before = b.meter.measure(ctx, measured).meanWrite()
	cmd, began := b.lab.Workstation.KtriageCommand(ctx, args...), time.Now()
	during := b.meter.measureDuring(func() { err = cmd.Run() })
	c.took = time.Since(began)
	if cmd.ProcessState == nil || cmd.ProcessState.ExitCode() > 3 { // lower codes are statuses
		return c, err
	}
	now, err := b.sessionCPU(ctx)
	c.during, c.nodeCPU = during.meanWrite(), now-spent
	c.cpu = c.nodeCPU + cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return c, err
}

// sessionCPU returns the CPU time of the SSH sessions on the nodes, which all run in the cgroup of ssh.service.
func (b *Bench) sessionCPU(ctx context.Context) (total time.Duration, err error) {
	for _, m := range b.lab.Nodes {
		out, err := m.Output(ctx, `awk '$1 == "usage_usec" {print $2}' /sys/fs/cgroup/unified/system.slice/ssh.service/cpu.stat`)
		if err != nil {
			return 0, err
		}
		used, err := strconv.Atoi(strings.TrimSpace(out))
		if err != nil {
			return 0, fmt.Errorf("read the CPU time of sshd on %s: %w", m.Name, err)
		}
		total += time.Duration(used) * time.Microsecond
	}
	return total, nil
}

func (l Latencies) meanWrite() time.Duration {
	var sum, servers time.Duration
	for name, mean := range l {
		if strings.HasPrefix(name, "write ") {
			sum, servers = sum+mean, servers+1
		}
	}
	return sum / max(servers, 1)
}
