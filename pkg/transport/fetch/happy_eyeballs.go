package fetch

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"time"
)

// nextAddressDelay is the delay before the next address is also tried (RFC 8305 §5).
const nextAddressDelay = 250 * time.Millisecond

// race connects to whichever address of a host accepts first. net.Dialer races only one address per family, so a
// dead address would cost each new connection two seconds.
func (d *dialer) race(ctx context.Context, network string, addresses []netip.Addr, port string) (net.Conn, error) {
	type result struct {
		conn net.Conn
		err  error
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan result, len(addresses)) // no try blocks
	next := time.NewTimer(0)
	defer next.Stop()

	var failed error
	begun := 0
	for ended := 0; ended < len(addresses); {
		select {
		case <-next.C:
			if begun == len(addresses) {
				continue
			}
			address := net.JoinHostPort(addresses[begun].String(), port)
			begun++
			go func() {
				conn, err := d.dial(ctx, network, address)
				results <- result{conn, err}
			}()
			next.Reset(nextAddressDelay)
		case r := <-results:
			ended++
			if r.err == nil {
				go func() {
					for range begun - ended {
						if late := <-results; late.err == nil {
							late.conn.Close()
						}
					}
				}()
				return r.conn, nil
			}
			failed = cmp.Or(failed, r.err)
			next.Reset(0)
		}
	}

	if failed == nil {
		failed = &net.OpError{Op: "dial", Net: network, Err: errors.New("the host's name has no address")}
	}
	return nil, failed
}

// alternate orders addresses so that the families take turns (RFC 8305 §4): a network may lack one of them.
func alternate(addresses []netip.Addr) []netip.Addr {
	var first, other []netip.Addr
	for _, a := range addresses {
		a = a.Unmap()
		if a.Is4() == addresses[0].Unmap().Is4() {
			first = append(first, a)
		} else {
			other = append(other, a)
		}
	}
	mixed := make([]netip.Addr, 0, len(addresses))
	for i := range max(len(first), len(other)) {
		if i < len(first) {
			mixed = append(mixed, first[i])
		}
		if i < len(other) {
			mixed = append(mixed, other[i])
		}
	}
	return mixed
}
