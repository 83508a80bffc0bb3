package h3

import (
	"context"
	"encoding/binary"
	"errors"
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// copiedOptions make a side socket receive the same packets and control data as the shared one.
var copiedOptions = []struct{ level, name int }{
	{unix.IPPROTO_IPV6, unix.IPV6_V6ONLY},
	{unix.IPPROTO_IPV6, unix.IPV6_RECVPKTINFO},
	{unix.IPPROTO_IPV6, unix.IPV6_RECVTCLASS},
	{unix.IPPROTO_IP, unix.IP_PKTINFO},
	{unix.IPPROTO_IP, unix.IP_RECVTOS},
	{unix.SOL_SOCKET, unix.SO_REUSEPORT},
}

// openSideSocket binds a second socket to the address of shared. The kernel gives it all handshakes and the packets
// with one of the tags. Linux refuses this if another user created shared, as systemd does.
func openSideSocket(shared *net.UDPConn, tags []tag) (side *net.UDPConn, closeSide func(), err error) {
	raw, err := shared.SyscallConn()
	if err != nil {
		return nil, nil, err
	}

	reusePort := func(on int) error {
		return control(raw, func(fd int) error { return unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEPORT, on) })
	}
	if err := reusePort(1); err != nil {
		return nil, nil, err
	}

	side, err = bindLike(raw, shared.LocalAddr().(*net.UDPAddr))
	if err != nil {
		return nil, nil, errors.Join(err, reusePort(0))
	}
	closeSide = func() {
		side.Close()
		_ = reusePort(0) // fails only if shared is closed
	}

	program := steeringProgram(tags)
	err = control(raw, func(fd int) error {
		return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_REUSEPORT_CBPF,
			&unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]})
	})
	if err != nil {
		closeSide()
		return nil, nil, err
	}
	return side, closeSide, nil
}

// bindLike binds a socket with the options of model.
func bindLike(model syscall.RawConn, address *net.UDPAddr) (*net.UDPConn, error) {
	copyOptions := func(from, to int) error {
		for _, option := range copiedOptions {
			value, err := unix.GetsockoptInt(from, option.level, option.name)
			if err != nil {
				continue // an IPv4 socket has no IPv6 options
			}
			if err := unix.SetsockoptInt(to, option.level, option.name, value); err != nil {
				return err
			}
		}
		return nil
	}
	config := net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) error {
		return control(model, func(from int) error {
			return control(raw, func(to int) error { return copyOptions(from, to) })
		})
	}}

	network := "udp6"
	if address.IP.To4() != nil {
		network = "udp4"
	}
	socket, err := config.ListenPacket(context.Background(), network, address.String())
	if err != nil {
		return nil, err
	}
	return socket.(*net.UDPConn), nil
}

// steeringProgram returns a classic BPF program that chooses a socket for a packet.
func steeringProgram(tags []tag) []unix.SockFilter {
	const shared, side = 0, 1 // in the order of binding
	toSide := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: side}

	program := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: 0},
		{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: longHeaderBit, Jf: 1},
		toSide,
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: 1},
	}
	for _, t := range tags {
		matches := unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: binary.BigEndian.Uint32(t[:]), Jf: 1}
		program = append(program, matches, toSide)
	}
	return append(program, unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: shared})
}

func control(raw syscall.RawConn, use func(fd int) error) (err error) {
	closed := raw.Control(func(fd uintptr) { err = use(int(fd)) })
	return errors.Join(closed, err)
}
