package slow

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// A line takes the packets that a node sends to the other nodes out of a TUN device, and sends them on late or not at all.
// Many kernels lack netem.
type line struct {
	tun *os.File
	raw int
}

const lineDevice = "uplink0"

func (b *Bench) impairLinks(nodes []kubeadm.Machine, doc string, delay time.Duration, loss float64) injection {
	var lines []*line
	on := func(ctx context.Context) error {
		for _, m := range nodes {
			l, err := openLine(m)
			if err != nil {
				return fmt.Errorf("open a TUN device on %s: %w", m.Name, err)
			}
			lines = append(lines, l)
			go l.forward(delay, loss)
			script := "for f in /proc/sys/net/ipv4/conf/{all,eth0}/rp_filter; do echo 0 >$f; done; ip link set " + lineDevice + " up"
			for _, peer := range b.lab.Nodes {
				if peer != m {
					script += fmt.Sprintf("; ip route add %s dev %s src %s", peer.IP, lineDevice, m.IP)
				}
			}
			if err := m.Run(ctx, script); err != nil {
				return err
			}
		}
		return nil
	}
	off := func(context.Context) (err error) {
		for _, l := range lines {
			err = errors.Join(err, l.tun.Close()) // the device and its routes go with it
		}
		lines = nil
		return err
	}
	return injection{doc, on, off}
}

func openLine(m kubeadm.Machine) (*line, error) {
	l := new(line)
	return l, m.InNetwork(func() error {
		request, err := unix.NewIfreq(lineDevice)
		if err != nil {
			return err
		}
		request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
		if err != nil {
			return err
		}
		if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
			return errors.Join(err, unix.Close(fd))
		}
		l.tun = os.NewFile(uintptr(fd), lineDevice)
		if l.raw, err = unix.Socket(unix.AF_INET, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.IPPROTO_RAW); err == nil {
			err = unix.BindToDevice(l.raw, "eth0")
		}
		if err != nil {
			return errors.Join(err, l.tun.Close())
		}
		return nil
	})
}

// forward ends when the device is closed and the packets under way have been sent.
func (l *line) forward(delay time.Duration, loss float64) {
	type packet struct {
		bytes []byte
		due   time.Time
	}
	underWay := make(chan packet, 1<<14)
	go func() {
		defer unix.Close(l.raw)
		for p := range underWay {
			time.Sleep(time.Until(p.due))
			_ = unix.Sendto(l.raw, p.bytes, 0, &unix.SockaddrInet4{Addr: [4]byte(p.bytes[16:20])}) // TCP sends it again
		}
	}()
	defer close(underWay)
	for {
		buffer := make([]byte, 1500)
		n, err := l.tun.Read(buffer)
		if err != nil {
			return
		}
		if isIPv4 := n >= 20 && buffer[0]>>4 == 4; isIPv4 && rand.Float64() >= loss {
			underWay <- packet{buffer[:n], time.Now().Add(delay)}
		}
	}
}
