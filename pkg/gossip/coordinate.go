package gossip

import (
	"encoding/binary"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/hashicorp/serf/coordinate"

	"mirrornet/pkg/gossip/statements"
)

const (
	coordinateTopic   = statements.CoordinateTopic
	coordinateVersion = 1
	dimensions        = 8
	coordinateSize    = 1 + 4*(dimensions+3)

	// maxComponent limits each component of a coordinate, in seconds. No round trip takes longer.
	maxComponent = 10
	// maxError is the error below which a coordinate is usable. The error starts at 1.5 and falls well below 1 after a
	// few pings.
	maxError = 1
	// A node shares its coordinate after it has moved by minMove, at most once per coordinateTime.
	minMove        = 0.005 // seconds
	coordinateTime = 30 * time.Second
)

var errCoordinate = errors.New("gossip: invalid coordinate")

// coordinates holds Vivaldi coordinates: the distance between two nodes approximates their round-trip time.
type coordinates struct {
	mu     sync.Mutex // guards the fields below
	client *coordinate.Client
	shared *coordinate.Coordinate // this node's last shared coordinate, or nil
	known  map[string]*coordinate.Coordinate
}

func newCoordinates() *coordinates {
	return &coordinates{client: newClient(), known: map[string]*coordinate.Coordinate{}}
}

func newClient() *coordinate.Client {
	c, err := coordinate.NewClient(coordinate.DefaultConfig())
	if err != nil {
		panic(err) // only for a configuration without dimensions
	}
	return c
}

// encodeCoordinate returns a version byte, then vector, error, adjustment and height as big-endian float32.
func encodeCoordinate(c *coordinate.Coordinate) []byte {
	b := make([]byte, 1, coordinateSize)
	b[0] = coordinateVersion
	for _, f := range append(c.Clone().Vec, c.Error, c.Adjustment, c.Height) {
		b = binary.BigEndian.AppendUint32(b, math.Float32bits(float32(f)))
	}
	return b
}

// decodeCoordinate parses a received coordinate. It rejects values out of range, which would distort this node's
// coordinate.
func decodeCoordinate(b []byte) (*coordinate.Coordinate, error) {
	if len(b) != coordinateSize || b[0] != coordinateVersion {
		return nil, errCoordinate
	}
	var f [dimensions + 3]float64
	for i := range f {
		f[i] = float64(math.Float32frombits(binary.BigEndian.Uint32(b[1+4*i:])))
	}
	c := &coordinate.Coordinate{Vec: f[:dimensions], Error: f[dimensions], Adjustment: f[dimensions+1],
		Height: f[dimensions+2]}
	if !validCoordinate(c) {
		return nil, errCoordinate
	}
	return c, nil
}

func validCoordinate(c *coordinate.Coordinate) bool {
	for _, f := range c.Vec {
		if !(math.Abs(f) <= maxComponent) { // also rejects NaN
			return false
		}
	}
	return len(c.Vec) == dimensions && c.Error >= 0 && c.Error <= 2 &&
		math.Abs(c.Adjustment) <= maxComponent && c.Height >= 0 && c.Height <= maxComponent
}

// own returns this node's encoded coordinate.
func (c *coordinates) own() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return encodeCoordinate(c.client.GetCoordinate())
}

// pinged records a round trip to a node and the coordinate in its ack.
func (c *coordinates) pinged(name string, rtt time.Duration, payload []byte) {
	other, err := decodeCoordinate(payload)
	if err != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.known[name] = other
	// Update fails if rtt exceeds ten seconds. The sample is then ignored.
	if own, err := c.client.Update(name, other, rtt); err == nil && !validCoordinate(own) {
		c.client = newClient()
	}
}

// record stores a coordinate that a node broadcast.
func (c *coordinates) record(name string, value []byte) {
	other, err := decodeCoordinate(value)
	if err != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.known[name] = other
}

func (c *coordinates) forget(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.client.ForgetNode(name)
	delete(c.known, name)
}

// due returns this node's coordinate if it is usable and has moved since it was last shared.
func (c *coordinates) due() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	own := c.client.GetCoordinate()
	if own.Error >= maxError {
		return nil
	}
	if c.shared != nil {
		sum := 0.0
		for i, f := range own.Vec {
			sum += (f - c.shared.Vec[i]) * (f - c.shared.Vec[i])
		}
		if math.Sqrt(sum)+math.Abs(own.Height+own.Adjustment-c.shared.Height-c.shared.Adjustment) < minMove {
			return nil
		}
	}
	c.shared = own
	return encodeCoordinate(own)
}

// between estimates the round-trip time between two nodes, or returns 0. The empty name means this node.
func (c *coordinates) between(a, b string) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := func(name string) *coordinate.Coordinate {
		k := c.known[name]
		if name == "" {
			k = c.client.GetCoordinate()
		}
		if k == nil || k.Error >= maxError {
			return nil
		}
		return k
	}
	if from, to := at(a), at(b); from != nil && to != nil {
		return from.DistanceTo(to)
	}
	return 0
}

// shareCoordinate broadcasts this node's coordinate if an update is due.
func (g *Gossip) shareCoordinate() {
	if b := g.coordinates.due(); b != nil {
		if err := g.Share(coordinateTopic, g.conf.Node, b, 0); err != nil {
			g.log.Warn("gossip: cannot share this node's coordinate", "err", err)
		}
	}
}

// loadCoordinates stores the coordinates that other nodes have broadcast.
func (g *Gossip) loadCoordinates() {
	for _, s := range g.Statements(coordinateTopic) {
		if s.Writer != g.conf.Node {
			g.coordinates.record(s.Writer, s.Value)
		}
	}
}
