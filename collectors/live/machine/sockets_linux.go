package machine

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/ktriage/ktriage/collectors/host"
)

// The messages of sock_diag(7). Source: linux/inet_diag.h.
type (
	diagID struct {
		LocalPort, RemotePort [2]byte // big-endian
		Local, Remote         [16]byte
		Interface             uint32
		Cookie                [2]uint32
	}
	diagRequest struct {
		Header                         unix.NlMsghdr
		Family, Protocol, Extension, _ uint8
		States                         uint32
		ID                             diagID
	}
	diagReply struct {
		Family, _, _, _ uint8
		ID              diagID
		_               [4]uint32
		Inode           uint32
	}
)

const (
	diagInfo    = 2 // INET_DIAG_INFO
	established = 1 // TCP_ESTABLISHED
)

// eachConnection visits the established TCP connections, with the counters that ss -ti shows. It needs no privilege.
func eachConnection(visit func(tcpConnection)) error {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return fmt.Errorf("open sock_diag: %w", err)
	}
	defer unix.Close(fd)
	if err := unix.SetsockoptTimeval(fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{Sec: 2}); err != nil {
		return fmt.Errorf("set sock_diag's timeout: %w", err)
	}
	for _, family := range []uint8{unix.AF_INET, unix.AF_INET6} {
		err := dumpSockets(fd, family, func(message []byte) {
			if c, ok := parseSocket(message); ok {
				visit(c)
			}
		})
		if err != nil && family == unix.AF_INET { // a kernel may lack IPv6
			return fmt.Errorf("list TCP connections: %w", err)
		}
	}
	return nil
}

func dumpSockets(fd int, family uint8, each func(message []byte)) error {
	r := diagRequest{Family: family, Protocol: unix.IPPROTO_TCP, Extension: 1 << (diagInfo - 1), States: 1 << established}
	r.Header = unix.NlMsghdr{Len: uint32(binary.Size(r)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST | unix.NLM_F_DUMP}
	request, err := binary.Append(nil, binary.NativeEndian, r)
	if err != nil {
		return err
	}
	if err := unix.Sendto(fd, request, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return err
	}
	for buffer := make([]byte, 1<<16); ; {
		n, _, err := unix.Recvfrom(fd, buffer, 0)
		if err == unix.EINTR {
			continue
		} else if err != nil {
			return err
		}
		messages, err := syscall.ParseNetlinkMessage(buffer[:n])
		if err != nil {
			return err
		}
		for _, m := range messages {
			if m.Header.Type != unix.NLMSG_DONE && m.Header.Type != unix.NLMSG_ERROR {
				each(m.Data)
			} else if len(m.Data) >= 4 && binary.NativeEndian.Uint32(m.Data) != 0 {
				return unix.Errno(-int32(binary.NativeEndian.Uint32(m.Data)))
			} else {
				return nil
			}
		}
	}
}

func parseSocket(message []byte) (c tcpConnection, ok bool) {
	var r diagReply
	n, err := binary.Decode(message, binary.NativeEndian, &r)
	if err != nil {
		return c, false
	}
	end := func(ip [16]byte, port [2]byte) netip.AddrPort {
		addr := netip.AddrFrom16(ip).Unmap()
		if r.Family == unix.AF_INET {
			addr = netip.AddrFrom4([4]byte(ip[:4]))
		}
		return netip.AddrPortFrom(addr, binary.BigEndian.Uint16(port[:]))
	}
	c.inode = r.Inode
	c.local, c.remote = end(r.ID.Local, r.ID.LocalPort), end(r.ID.Remote, r.ID.RemotePort)
	for rest := message[n:]; len(rest) >= unix.SizeofRtAttr; {
		size := int(binary.NativeEndian.Uint16(rest))
		if size < unix.SizeofRtAttr || size > len(rest) {
			break
		}
		if binary.NativeEndian.Uint16(rest[2:]) == diagInfo {
			var info unix.TCPInfo // it has padding, which package binary leaves out; older kernels have fewer fields
			copy(unsafe.Slice((*byte)(unsafe.Pointer(&info)), unsafe.Sizeof(info)), rest[unix.SizeofRtAttr:size])
			c.sent, c.received = int64(info.Bytes_acked), int64(info.Bytes_received)
			c.Socket = host.Socket{
				Cookie: uint64(r.ID.Cookie[1])<<32 | uint64(r.ID.Cookie[0]), Peer: c.remote.Addr().String(),
				Sent: info.Data_segs_out, Lost: info.Total_retrans - min(info.Total_retrans, info.Dsack_dups),
				RTT: float64(info.Rtt) / 1e6,
			}
			return c, true
		}
		rest = rest[min(len(rest), (size+3)&^3):]
	}
	return c, false
}
