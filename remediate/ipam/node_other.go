//go:build !linux

package ipam

import (
	"context"
	"errors"
	"net/netip"
	"os"
)

func lock(context.Context, string) (*os.File, error) { return nil, errors.ErrUnsupported }

// AddressesInUse fails, because only Linux has network namespaces.
func AddressesInUse(string) ([]netip.Addr, error) { return nil, errors.ErrUnsupported }
