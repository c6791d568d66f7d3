// Package testport gives tests addresses to listen on.
//
// A port that the kernel chose and that was closed again can be taken by any
// connection that goes out before it is listened on: the kernel chooses those from
// the same range. A member of etcd that starts anew, or an address where nobody may
// answer, needs one that nobody is given.
//
// The tests of several packages run at once, each in its own process. So a TCP port is reserved by
// binding the UDP port with the same number until the process exits.
package testport

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
)

// From first on and below last are ports that Linux (net.ipv4.ip_local_port_range, from
// 32768), macOS and Windows (from 49152) give no outgoing connection.
const (
	first = 12000
	last  = 32000
)

var (
	mu sync.Mutex
	// reservations keeps the garbage collector from closing the sockets.
	reservations []net.PacketConn
)

// Addr is an address of the loopback interface, with a TCP port where nothing listens
// and that no running process was given before.
func Addr() (string, error) {
	var errs []error
	// One busy port in a hundred is many: a hundred tries fail when something else is wrong.
	for range 100 {
		addr := net.JoinHostPort("127.0.0.1", strconv.Itoa(first+rand.IntN(last-first)))
		err := reserve(addr)
		if err == nil {
			return addr, nil
		}
		errs = append(errs, err)
	}
	return "", fmt.Errorf("no port to listen on: %w", errors.Join(errs...))
}

func reserve(addr string) error {
	reservation, err := net.ListenPacket("udp", addr)
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		reservation.Close()
		return err
	}
	mu.Lock()
	defer mu.Unlock()
	reservations = append(reservations, reservation)
	return l.Close()
}
