package invite

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"os"
	"strconv"
	"sync"
	"syscall"
	"time"
)

const (
	probeTime   = 5 * time.Second
	resendEvery = 250 * time.Millisecond
	maxNonce    = 64
	maxHTTPS    = 16 // addresses

	// datagramPrefix keeps a newcomer from choosing the first bytes of the inviter's datagram.
	datagramPrefix = "mirrornet port check "
)

var (
	errNoReply   = errors.New("no reply")
	errOtherHost = errors.New("another program responds there")
	errForbidden = errors.New("other machines cannot use this address")
)

// mayProbe reports whether the inviter may contact target for a newcomer that connects from another address. The
// inviter's own loopback and link-local networks are out of a token's reach.
func mayProbe(target, from netip.Addr) bool {
	target = target.Unmap()
	if target.IsLoopback() {
		return from.IsLoopback()
	}
	return target.IsGlobalUnicast()
}

// probe tries the ports that a newcomer advertises.
func probe(ctx context.Context, a Application, from netip.Addr) ([]Port, error) {
	u, err := url.Parse(a.URL)
	if err != nil || u.Hostname() == "" || !a.Gossip.IsValid() || len(a.Nonce) > maxNonce {
		return nil, errors.New("the request lacks a valid gossip address, URL or nonce")
	}
	if len(a.HTTPS) > maxHTTPS {
		return nil, fmt.Errorf("the request has more than %d HTTPS addresses", maxHTTPS)
	}

	host, number := a.Gossip.Addr().String(), strconv.Itoa(int(a.Gossip.Port()))
	httpNumber := cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	ports := []Port{
		{Protocol: "TCP", Use: "gossip", Host: host, Number: number},
		{Protocol: "UDP", Use: "gossip", Host: host, Number: number},
		{Protocol: "TCP", Use: "HTTP", Host: u.Hostname(), Number: httpNumber},
	}

	var wg sync.WaitGroup
	wg.Go(func() { ports[0].Problem = explain(probeTCP(ctx, a.Gossip.String(), from, a.Nonce)) })
	wg.Go(func() { ports[1].Problem = explain(probeUDP(ctx, a.Gossip, from, a.Nonce)) })
	// A proxy may stand in front of the HTTP port, so a connection is enough.
	wg.Go(func() {
		ports[2].Problem = explain(probeTCP(ctx, net.JoinHostPort(u.Hostname(), httpNumber), from, ""))
	})

	https := make([]Port, len(a.HTTPS))
	for i, at := range a.HTTPS {
		https[i] = Port{Protocol: "TCP", Use: UseHTTPS, Host: at.Addr().String(), Number: strconv.Itoa(int(at.Port()))}
		wg.Go(func() { https[i].Problem = explain(probeTCP(ctx, at.String(), from, "")) })
	}

	wg.Wait()
	return append(ports, https...), nil
}

// explain returns the cause of a failed connection in a few words, or "" if err is nil.
func explain(err error) string {
	if err == nil {
		return ""
	}
	if _, ok := errors.AsType[*net.DNSError](err); ok {
		return "the name does not resolve"
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno.Error()
	}

	switch {
	case errors.Is(err, errForbidden):
		return errForbidden.Error()
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		return errNoReply.Error()
	}
	return err.Error()
}

// probeTCP connects to address and reads the nonce. It sends nothing.
func probeTCP(ctx context.Context, address string, from netip.Addr, nonce string) error {
	dialer := net.Dialer{Control: func(_, resolved string, _ syscall.RawConn) error {
		target, _ := netip.ParseAddrPort(resolved)
		if !mayProbe(target.Addr(), from) {
			return errForbidden
		}
		return nil
	}}

	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()

	reply := make([]byte, len(nonce))
	if _, err := io.ReadFull(conn, reply); err != nil || string(reply) != nonce {
		return errOtherHost
	}
	return nil
}

// probeUDP sends the nonce until it comes back. A machine with several addresses may reply from any of them.
func probeUDP(ctx context.Context, target netip.AddrPort, from netip.Addr, nonce string) error {
	if !mayProbe(target.Addr(), from) {
		return errForbidden
	}

	conn, err := net.ListenUDP("udp", nil)
	if err != nil {
		return err
	}
	defer conn.Close()

	reply := make([]byte, maxNonce)
	for ctx.Err() == nil {
		if _, err := conn.WriteToUDPAddrPort([]byte(datagramPrefix+nonce), target); err != nil {
			return err
		}

		_ = conn.SetReadDeadline(time.Now().Add(resendEvery)) // fails only if conn is closed
		for {
			n, err := conn.Read(reply)
			if err != nil {
				break
			}
			if string(reply[:n]) == nonce {
				return nil
			}
		}
	}
	return errNoReply
}

// A Responder stands in for the newcomer's node while the inviter checks its gossip port.
type Responder struct {
	Nonce string

	tcp net.Listener
	udp net.PacketConn
}

// Respond listens on a gossip address. The caller must close the result.
func Respond(address string) (*Responder, error) {
	tcp, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}

	udp, err := net.ListenPacket("udp", tcp.Addr().String())
	if err != nil {
		tcp.Close()
		return nil, err
	}

	r := &Responder{Nonce: rand.Text(), tcp: tcp, udp: udp}
	go r.serveTCP()
	go r.serveUDP()
	return r, nil
}

func (r *Responder) serveTCP() {
	for {
		conn, err := r.tcp.Accept()
		if err != nil {
			return
		}

		fmt.Fprint(conn, r.Nonce)
		conn.Close()
	}
}

func (r *Responder) serveUDP() {
	packet := make([]byte, len(datagramPrefix)+maxNonce)
	for {
		n, from, err := r.udp.ReadFrom(packet)
		if err != nil {
			return
		}

		if string(packet[:n]) == datagramPrefix+r.Nonce {
			_, _ = r.udp.WriteTo([]byte(r.Nonce), from) // the inviter asks again
		}
	}
}

// Close releases the port.
func (r *Responder) Close() error { return errors.Join(r.tcp.Close(), r.udp.Close()) }
