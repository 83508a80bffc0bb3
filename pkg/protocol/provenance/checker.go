package provenance

import (
	"cmp"
	"net/http"
	"sync"
	"time"
)

// Exchange is a request to a source, and the response to it.
type Exchange struct {
	Transport http.RoundTripper // has carried the request
	Request   *http.Request
	Response  *http.Response // its body is not touched
	Prefix    string         // the escaped path that precedes all paths of the source

	ForData bool // see [AsksForData]
	// HasLogin means that the request carries a client's own credentials. A redirect may then be meant for that client.
	HasLogin bool
}

const (
	// proofEvery is the shortest time between two requests for a source's proof.
	proofEvery = time.Second
	// maxSources limits a Checker's memory. Addresses of nodes come and go, and an upstream chooses where it redirects.
	maxSources = 4096
)

// A Checker applies the rule. It remembers the sources that mark their responses. The zero value is ready, and is safe
// for concurrent use.
type Checker struct {
	mu      sync.RWMutex // guards the fields below
	sources map[address]*source
	usual   *kind // is expected at an unknown address; see [Checker.NoteForAll]
}

type address struct{ authority, host, prefix string }

func (x Exchange) address() address { return address{x.Request.URL.Host, x.Request.Host, x.Prefix} }

// source is a server that has marked a response.
type source struct {
	kind *kind

	turn     chan struct{} // guards the fields below; unlike a mutex, it lets simulated time pass while tests wait
	last     reply         // to the latest request for the proof
	lastAt   time.Time
	previous reply // to the request before that, if the two were close in time
}

// Check returns a [*Foreign] unless the source itself has sent the response. It may ask the source for its proof.
func (c *Checker) Check(x Exchange) error {
	c.Note(x)
	status := x.Response.StatusCode

	// The client may be sent to renew its login, and the proof would be redirected as well.
	if x.HasLogin && claimOf(status) == hasMoved {
		return nil
	}

	// A page is no data, whoever has passed it on. So a node's mark does not count here.
	if x.ForData && IsPage(status, x.Response.Header) {
		return Describe(x.Response)
	}

	if !MayBeForeign(status) || IsMarked(x.Response.Header) {
		return nil
	}

	isReplaced := c.isProofReplaced(x)
	if isReplaced {
		return Describe(x.Response)
	}
	return nil
}

// Note learns from a response without judging it.
func (c *Checker) Note(x Exchange) {
	marked := markOf(x.Response.Header)
	if marked == nil {
		return
	}

	if known, _ := c.lookUp(x.address()); known == nil || known.kind != marked {
		c.add(x.address(), marked)
	}
}

// NoteForAll is for a caller whose addresses all belong to one server, such as the regions of a network. A mark in this
// response is then expected at each of them, although the address itself has not responded yet.
func (c *Checker) NoteForAll(h http.Header) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.usual = cmp.Or(markOf(h), c.usual)
}

func (c *Checker) lookUp(a address) (known *source, usual *kind) {
	c.mu.RLock()
	defer c.mu.RUnlock()

	return c.sources[a], c.usual
}

func (c *Checker) add(a address, k *kind) *source {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.sources == nil || len(c.sources) >= maxSources {
		c.sources = map[address]*source{}
	}

	added := &source{kind: k, turn: make(chan struct{}, 1)}
	c.sources[a] = added
	return added
}

func (c *Checker) forget(a address) {
	c.mu.Lock()
	defer c.mu.Unlock()

	delete(c.sources, a)
	c.usual = nil
}

// isProofReplaced is the rule's second case, for a response without a mark.
func (c *Checker) isProofReplaced(x Exchange) bool {
	arrived := time.Now()
	s, usual := c.lookUp(x.address())

	// Nothing is missing from a source that has never sent a mark.
	if s == nil && usual == nil {
		return false
	}
	if s == nil {
		s = c.add(x.address(), usual)
	}

	s.turn <- struct{}{}
	defer func() { <-s.turn }()

	if time.Since(s.lastAt) >= proofEvery {
		s.renew(x)
	}

	// A proxy has begun to strip the marks, so further requests for the proof would be wasted. A node's proof never has
	// a mark, and shows no such thing.
	if s.last.isUnmarked && s.kind != node {
		c.forget(x.address())
		return false
	}

	// The source may have come back between this response and its proof. The response is then the other program's last.
	status := x.Response.StatusCode
	if !arrived.After(s.lastAt) && s.previous.replaces(status) {
		return true
	}
	return s.last.replaces(status)
}

// renew asks for the proof again. The caller has the turn.
func (s *source) renew(x Exchange) {
	s.previous = reply{}
	if time.Since(s.lastAt) < 2*proofEvery {
		s.previous = s.last
	}

	s.last = s.kind.ask(x)
	s.lastAt = time.Now()
}

// CheckCatalogue is for a caller that has seen a foreign response of an origin, and must learn whether that goes on. It
// returns a [*Foreign] if the origin's catalogue is replaced by a response like that one.
func CheckCatalogue(x Exchange, seen *Foreign) error {
	got := origin.ask(x)

	// The type must agree too, because Ensembl's server answers a request for the catalogue with a 404 of its own.
	if got.replaces(seen.Status) && got.instead.Type == seen.Type {
		return got.instead
	}
	return nil
}
