package gossip

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"
)

// A crashed container may restart under its name at a new address. memberlist rejects the name until it finds the old
// address dead, which takes half a minute or more. A node that sees the conflict therefore pings both addresses. If
// only the new one responds, it declares the old one dead, which admits the newcomer. If the owner is alive after all,
// it refutes the declaration, as usual in SWIM.

const (
	// takeoverWait is how long the holder of a contested name has to respond.
	takeoverWait = 3 * time.Second
	// maxConflicts limits the conflicts that are examined concurrently.
	maxConflicts = 64
)

// A conflict is the use of a member's name at another address.
type conflict struct {
	name          string
	holder, other netip.AddrPort
}

// settleConflicts examines conflicts until ctx ends, one at a time for each name.
func (g *Gossip) settleConflicts(ctx context.Context) {
	settled := make(chan string)
	active := map[string]bool{}
	for ctx.Err() == nil || len(active) > 0 {
		select {
		case c := <-g.conflicts:
			if ctx.Err() != nil || active[c.name] || len(active) == maxConflicts {
				continue // memberlist will report the conflict again
			}
			active[c.name] = true
			go func() {
				g.settle(ctx, c)
				settled <- c.name
			}()
		case name := <-settled:
			delete(active, name)
		case <-doneIfIdle(ctx, len(active) > 0):
		}
	}
}

// doneIfIdle returns ctx.Done(), or a nil channel while hasWork is true.
func doneIfIdle(ctx context.Context, hasWork bool) <-chan struct{} {
	if hasWork {
		return nil
	}
	return ctx.Done()
}

func (g *Gossip) settle(ctx context.Context, c conflict) {
	held := func() bool {
		addr, ok := g.members.address(c.name)
		return ok && addr == c.holder && ctx.Err() == nil
	}
	newcomer := false
	for end := time.Now().Add(takeoverWait); time.Now().Before(end); {
		if !held() || g.ping(c.name, c.holder) {
			return
		}
		newcomer = newcomer || g.ping(c.name, c.other)
	}
	// If a firewall drops UDP to the holder, failed pings prove nothing, so try TCP.
	if !newcomer || !held() || (g.members.roundTrip(c.name) == 0 && g.acceptsTCP(c.holder)) {
		return
	}
	g.log.Warn("gossip: a node has moved to a new address", "node", c.name, "old", c.holder, "new", c.other)
	packet, err := deadPacket(c.name, g.conf.Node, g.conf.Label, g.ring)
	if err != nil {
		g.log.Error("gossip: cannot declare a node dead", "node", c.name, "err", err)
		return
	}
	g.transport.deliver(&memberlist.Packet{Buf: packet, From: net.UDPAddrFromAddrPort(g.addr), Timestamp: time.Now()})
	select { // let the dead message spread
	case <-time.After(repeat * g.interval):
		g.pushPull(c.other)
	case <-ctx.Done():
	}
}

// ping reports whether the named node responds at the address.
func (g *Gossip) ping(name string, at netip.AddrPort) bool {
	_, err := g.swim.Ping(name, net.UDPAddrFromAddrPort(at))
	return err == nil
}

func (g *Gossip) acceptsTCP(at netip.AddrPort) bool {
	c, err := g.transport.DialTimeout(at.String(), time.Second)
	if err != nil {
		return false
	}
	c.Close()
	return true
}

// deadPacket builds the packet in which the node from declares name dead, since memberlist has no API for that. The
// takeover tests fail if memberlist changes the format.
func deadPacket(name, from, label string, ring *memberlist.Keyring) ([]byte, error) {
	const deadMsg = 5
	text := func(b []byte, s string) []byte { // a MessagePack string
		if len(s) < 32 {
			b = append(b, 0xa0|byte(len(s)))
		} else {
			b = binary.BigEndian.AppendUint16(append(b, 0xda), uint16(len(s)))
		}
		return append(b, s...)
	}

	b := text([]byte{deadMsg, 0x83}, "Incarnation") // a map of three entries
	// Incarnations start at 1 and grow by less than one a second, so Unix time exceeds them all.
	b = binary.BigEndian.AppendUint32(append(b, 0xce), uint32(time.Now().Unix()))
	b = text(text(b, "Node"), name)
	b = text(text(b, "From"), from)

	if ring != nil {
		block, err := aes.NewCipher(ring.GetPrimaryKey())
		if err != nil {
			return nil, err
		}
		gcm, err := cipher.NewGCM(block)
		if err != nil {
			return nil, err
		}

		const version = 1 // AES-GCM without padding
		sealed := make([]byte, 1+gcm.NonceSize(), 1+gcm.NonceSize()+len(b)+gcm.Overhead())
		sealed[0] = version
		rand.Read(sealed[1:])
		b = gcm.Seal(sealed, sealed[1:], b, []byte(label))
	}

	return memberlist.AddLabelHeaderToPacket(b, label)
}
