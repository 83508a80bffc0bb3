//go:build linux

package soak

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"time"

	"mirrornet/pkg/test/e2e/soak/checker"
)

// The kinds of request.
const (
	lookup        = "lookup"
	symbol        = "symbol"
	unknownID     = "unknown ID"
	overlap       = "overlap"
	sequence      = "sequence"
	consequence   = "consequence"
	lookupBatch   = "batch of lookups"
	sequenceBatch = "batch of sequences"
	largeBody     = "body over 1 MiB"
)

// requestKinds repeats each kind by its share. Key n has the kind at n, modulo the length.
var requestKinds = []string{lookup, overlap, lookupBatch, sequence, lookup, consequence, symbol, overlap, lookup,
	lookupBatch, sequence, unknownID, sequenceBatch}

const (
	popularKeys = 26  // stay in memory
	hottestKeys = 2   // of the popular ones; they reach the fast path between two purges
	commonKeys  = 130 // come back from memcached, and sometimes from the disk
	largeKeys   = 4   // follow the common ones
	jsonType    = "application/json"
)

// A request is one of a key's.
type request struct {
	checker.Request
	kind string
	id   string // of the gene that it is about
}

// requestFor returns the request of a key, without a dataset. All datasets get the same requests.
func (s *soak) requestFor(key uint64) request {
	random := rand.New(rand.NewPCG(s.seed, key))
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }

	r := request{kind: requestKinds[key%uint64(len(requestKinds))]}
	r.Accept = jsonType
	if key >= commonKeys && key < commonKeys+largeKeys {
		r.kind = largeBody
	}

	species := s.genomes[random.IntN(len(s.genomes))]
	if r.kind == symbol || r.kind == largeBody {
		species = s.genomes[0]
	}
	g := species.genes[random.IntN(len(species.genes))]
	r.id = g.id
	position := g.start + random.IntN(g.end-g.start+1)

	switch r.kind {
	case lookup:
		r.Target = "/lookup/id/" + url.PathEscape(g.id) + pick("", "", "?expand=1")
		r.Accept = pick(jsonType, jsonType, jsonType, "text/xml")
	case symbol:
		r.Target = fmt.Sprintf("/lookup/symbol/%s/%s", species.species, url.PathEscape(g.name()))
	case unknownID:
		r.Target = fmt.Sprint("/lookup/id/UNKNOWN", key)
	case overlap:
		r.Target = fmt.Sprintf("/overlap/region/%s/%s:%d-%d?feature=gene%s", species.species, g.chromosome,
			max(1, position-random.IntN(20_000)), position, pick("", ";feature=transcript"))
		r.Accept = pick(jsonType, jsonType, "text/x-gff3", "text/x-bed")
	case sequence:
		r.Target = fmt.Sprintf("/sequence/region/%s/%s:%d..%d", species.species, g.chromosome,
			max(1, position-random.IntN(30_000)), position)
		r.Accept = pick(jsonType, "text/x-fasta", "text/plain")
	case consequence:
		r.Target = fmt.Sprintf("/vep/%s/region/%s:%d-%[3]d/%s", species.species, g.chromosome, position,
			pick("A", "C", "-"))
	case lookupBatch:
		r.Target = "/lookup/id"
		r.Body = s.batch(random, 30, func(g gene) string { return g.id })
	case sequenceBatch:
		r.Target = "/sequence/id?type=cdna"
		r.Body = s.batch(random, 8, func(g gene) string { return g.transcript })
	case largeBody:
		r.Target = species.longSequence(1 + random.IntN(100_000))
		r.Accept = "text/x-fasta"
	}
	return r
}

func (g gene) name() string {
	if g.symbol == "" {
		return g.id
	}
	return g.symbol
}

// lastGene returns the gene with the highest position.
func (g *genome) lastGene() (last gene) {
	for _, candidate := range g.genes {
		if candidate.end > last.end {
			last = candidate
		}
	}
	return last
}

// longSequence returns the target of the longest chromosome, from a position to its last gene.
func (g *genome) longSequence(start int) string {
	last := g.lastGene()
	return fmt.Sprintf("/sequence/region/%s/%s:%d..%d", g.species, last.chromosome, start, last.end)
}

// batch returns the body of a POST. Half of its IDs come from a few genes, so that batches overlap.
func (s *soak) batch(random *rand.Rand, most int, id func(gene) string) string {
	genomes := s.genomes[:1+random.IntN(len(s.genomes))]

	var ids []string
	for range 2 + random.IntN(most-1) {
		genes := genomes[random.IntN(len(genomes))].genes
		if random.IntN(2) == 0 {
			genes = genes[:40]
		}
		ids = append(ids, id(genes[random.IntN(len(genes))]))
	}

	if random.IntN(5) == 0 {
		ids = append(ids, "UNKNOWN")
	}

	body, _ := json.Marshal(map[string][]string{"ids": ids})
	return string(body)
}

// A call is a request as one client sends it.
type call struct {
	request
	node     host // gets the first attempt
	protocol string
	header   http.Header

	byHostname    bool // selects the dataset; otherwise a prefix does
	popular       bool
	conditional   bool // if an earlier response has left an ETag
	newConnection bool
	chunked       bool          // the body has no stated length
	silence       time.Duration // after which the client leaves; the default is silenceTimeout
}

// plainCall returns a call without special headers.
func plainCall(node host, r request) call {
	return call{request: r, node: node, protocol: protocols[0], header: http.Header{}}
}

func (s *soak) nextCall(random *rand.Rand) call {
	chance := func(percent int) bool { return random.IntN(100) < percent }

	share := random.IntN(1000)
	isHottest := share < 200

	var key uint64
	switch {
	case isHottest:
		key = random.Uint64N(hottestKeys)
	case share < 450:
		key = random.Uint64N(popularKeys)
	case share < 800:
		key = random.Uint64N(commonKeys)
	case share < 804:
		key = commonKeys + random.Uint64N(largeKeys)
	default:
		key = random.Uint64()
	}

	c := call{
		request:       s.requestFor(key),
		node:          edges[random.IntN(len(edges))],
		protocol:      protocols[random.IntN(len(protocols))],
		header:        http.Header{},
		byHostname:    chance(30),
		popular:       key < popularKeys,
		newConnection: chance(2),
	}

	datasets := []checker.Dataset{checker.Default, checker.Default, checker.Default, checker.Mirror, checker.Mirror,
		checker.Pinned}
	c.Dataset = datasets[random.IntN(len(datasets))]

	if isHottest {
		return c // equal headers, for the fast path
	}

	if chance(5) {
		c.Dataset = checker.Relayed
	}
	c.chunked = c.Body != "" && chance(30)

	switch {
	case c.kind == largeBody && chance(50):
		c.header.Set("Range", randomRange(random, 1<<20, 300_000))
	case c.Body == "" && chance(8):
		c.header.Set("Range", randomRange(random, 20, 5000))
	case chance(60):
		c.header.Set("Accept-Encoding", "gzip")
	}

	c.conditional = c.popular && c.Body == "" && c.header.Get("Range") == "" && chance(20)
	return c
}

// randomRange returns a Range header for a body that has at least length bytes. It asks for up to most bytes from the
// middle or from the end, or for the rest, as a client does that resumes a download.
func randomRange(random *rand.Rand, length, most int) string {
	first, count := random.IntN(length), 1+random.IntN(most)

	switch random.IntN(4) {
	case 0:
		return fmt.Sprintf("bytes=%d-", first)
	case 1:
		return fmt.Sprintf("bytes=-%d", count)
	default:
		return fmt.Sprintf("bytes=%d-%d", first, first+count-1)
	}
}
