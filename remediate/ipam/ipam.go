// Package ipam frees the pod addresses that the host-local IPAM plugin has leaked.
//
// The plugin keeps one file for each address, whose first line is the ID of a sandbox. It holds a flock on the file "lock"
// while it changes them (containernetworking/plugins, plugins/ipam/host-local/backend/disk).
//
// An address that is freed while in use would be given to a second pod. So it counts as leaked only if the runtime does not
// know its sandbox, and no network namespace has it. The second test protects sandboxes that are starting, and Podman's.
package ipam

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/remediate/txn"
)

// leastAge leaves a plugin the time to put a new address on an interface.
const leastAge = 30 * time.Second

// A Release is the [txn.Action] that frees the leaked addresses of one network.
type Release struct {
	Dir string
	// Sandboxes lists the IDs of all that the container runtime knows.
	Sandboxes func(context.Context) ([]string, error)
	// InUse lists the addresses of all network namespaces.
	InUse func() ([]netip.Addr, error)

	leaked []reservation
}

type reservation struct {
	address  netip.Addr
	sandbox  string
	modified time.Time
}

// Preview implements [txn.Action].
func (r *Release) Preview(ctx context.Context) ([]string, error) {
	if _, err := os.Stat(filepath.Join(r.Dir, "lock")); err != nil {
		return nil, fmt.Errorf("%s is not a directory of the host-local plugin: %w", r.Dir, err)
	}
	began := time.Now()
	all, err := r.reservations()
	if err != nil {
		return nil, err
	}
	sandboxes, err := r.Sandboxes(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the sandboxes: %w", err)
	}
	if len(sandboxes) == 0 {
		return nil, errors.New("the container runtime lists no sandbox, so every address would look leaked")
	}
	inUse, err := r.InUse()
	if err != nil {
		return nil, fmt.Errorf("list the addresses that are in use: %w", err)
	}
	r.leaked = slices.DeleteFunc(slices.Clone(all), func(x reservation) bool {
		return slices.Contains(sandboxes, x.sandbox) || slices.Contains(inUse, x.address) || began.Sub(x.modified) < leastAge
	})
	if len(r.leaked) == 0 {
		return nil, fmt.Errorf("each address in %s is in use, or was reserved in the last %s: %w", r.Dir, leastAge, txn.ErrNoChange)
	}
	return []string{
		fmt.Sprintf("delete %d of %s in %s", len(r.leaked), checks.Count(len(all), "reservation"), r.Dir),
		"their sandboxes no longer exist, and no network namespace has their addresses",
	}, nil
}

func (r *Release) reservations() (all []reservation, _ error) {
	entries, err := os.ReadDir(r.Dir)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		address, err := netip.ParseAddr(entry.Name())
		if err != nil || address.String() != entry.Name() || !entry.Type().IsRegular() {
			continue
		}
		text, readErr := os.ReadFile(filepath.Join(r.Dir, entry.Name()))
		info, statErr := entry.Info()
		switch err := errors.Join(readErr, statErr); {
		case errors.Is(err, fs.ErrNotExist): // its pod has just ended
		case err != nil:
			return nil, err
		default:
			sandbox, _, _ := strings.Cut(string(text), "\n")
			all = append(all, reservation{address, strings.TrimSpace(sandbox), info.ModTime()})
		}
	}
	return all, nil
}

// Do implements [txn.Action]. It keeps an address that was reserved again after the preview.
func (r *Release) Do(ctx context.Context) (string, error) {
	held, err := lock(ctx, filepath.Join(r.Dir, "lock"))
	if err != nil {
		return "", fmt.Errorf("lock %s: %w", r.Dir, err)
	}
	defer held.Close()
	present, err := r.reservations()
	if err != nil {
		return "", err
	}
	freed := slices.DeleteFunc(present, func(x reservation) bool { return !slices.Contains(r.leaked, x) })
	for _, x := range freed {
		if err := os.Remove(filepath.Join(r.Dir, x.address.String())); err != nil {
			return "", txn.Failed(err)
		}
	}
	return "deleted " + checks.Count(len(freed), "leaked reservation") + " in " + r.Dir, nil
}
