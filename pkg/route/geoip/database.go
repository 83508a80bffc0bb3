package geoip

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"sync/atomic"

	"github.com/oschwald/maxminddb-golang/v2"

	"mirrornet/pkg/util/geo"
	"mirrornet/pkg/util/words"
)

const (
	countryKm = 1000    // accuracy of a place known by country alone
	slots     = 1 << 14 // cache capacity; about 2 MiB when full
	ways      = 4       // slots per hash bucket, so that a country database's few hundred records all stay cached
	blockBits = 16      // prefix length of the networks in database.blocks
	sample    = 1000    // records decoded before a database is used
)

// kind is the content of a database.
type kind int

const (
	places  kind = iota
	numbers      // autonomous system numbers
)

// wanted returns the advice given for a file with the wrong content.
func (k kind) wanted() string {
	if k == numbers {
		return "use an ASN database"
	}
	return "use a City or Country database: one whose records hold country.iso_code or country_code"
}

func (k kind) String() string {
	if k == numbers {
		return "ASN"
	}
	return "place"
}

// hasData reports whether p has the data that this kind provides.
func (k kind) hasData(p geo.Place) bool {
	if k == numbers {
		return p.ASN != 0
	}
	return p.Known()
}

// database is a loaded file. It is immutable except for its caches.
type database struct {
	info   Info
	kind   kind
	reader *maxminddb.Reader
	read   layout
	cache  [slots]atomic.Pointer[cacheEntry]
	// blocks has the records of whole /16 networks, which then need no search of the tree.
	blocks [1 << blockBits]atomic.Pointer[cacheEntry]
}

type cacheEntry struct {
	offset uintptr
	place  geo.Place
}

// open parses a database and validates it by decoding records.
func open(data []byte, k kind) (*database, error) {
	reader, err := maxminddb.OpenBytes(data)
	if err != nil {
		return nil, fmt.Errorf("not a MaxMind database: %w", explainArchive(data, err))
	}

	db, err := newDatabase(reader, k)
	if err != nil {
		return nil, explainArchive(data, err) // the reader finds the metadata inside an uncompressed archive
	}
	return db, nil
}

// explainArchive says how to unpack data. If data is no archive, it returns err.
func explainArchive(data []byte, err error) error {
	const tarMagicAt = 257

	switch {
	case bytes.HasPrefix(data, []byte("\x1f\x8b")):
		return errors.New("it is compressed; unpack it with gunzip (a .tar.gz with tar -xf), and name the .mmdb file")
	case bytes.HasPrefix(data, []byte("PK\x03\x04")):
		return errors.New("it is a zip archive; unpack it with unzip, and name the .mmdb file")
	case len(data) > tarMagicAt && bytes.HasPrefix(data[tarMagicAt:], []byte("ustar")):
		return errors.New("it is a tar archive; unpack it with tar -xf, and name the .mmdb file")
	}
	return err
}

func newDatabase(reader *maxminddb.Reader, k kind) (*database, error) {
	db := &database{kind: k, reader: reader, info: Info{Type: reader.Metadata.DatabaseType,
		Built: reader.Metadata.BuildTime()}}
	if err := db.chooseLayout(); err != nil {
		return nil, fmt.Errorf("type %q: %w; %s", db.info.Type, err, k.wanted())
	}
	return db, nil
}

// chooseLayout selects the first layout that decodes the leading records and finds data in them. If they hold no
// data, it tries a sample of addresses.
func (db *database) chooseLayout() error {
	var first []maxminddb.Result
	for result := range db.reader.Networks() {
		if err := result.Err(); err != nil {
			return fmt.Errorf("broken search tree: %w", err)
		}
		first = append(first, result)
		if len(first) == sample {
			break
		}
	}
	if len(first) == 0 {
		return errors.New("it holds no records")
	}

	var fitting []layout
	var failed error
	for _, db.read = range layouts[db.kind] {
		found := false
		var err error
		for _, result := range first {
			var p geo.Place
			if p, err = db.read(result); err != nil {
				failed = fmt.Errorf("record of %s: %w", result.Prefix(), err)
				break
			}
			found = found || db.kind.hasData(p)
		}

		if err == nil && found {
			return nil
		}
		if err == nil {
			fitting = append(fitting, db.read)
		}
	}

	for _, db.read = range fitting {
		if db.coverage() > 0 {
			return nil
		}
	}

	if len(fitting) == 0 {
		return failed
	}
	return fmt.Errorf("no %s in the first %s; the record of %s is %s", db.kind, words.Count(len(first), "record"),
		first[0].Prefix(), describe(first[0]))
}

// describe shows the beginning of a record.
func describe(result maxminddb.Result) string {
	var record any
	if err := result.Decode(&record); err != nil {
		return "broken: " + err.Error()
	}
	text, err := json.Marshal(record)
	if err != nil {
		return fmt.Sprintf("of type %T", record)
	}
	if len(text) > 120 {
		return strings.ToValidUTF8(string(text[:120]), "") + "…"
	}
	return string(text)
}

// locate looks up an address. It caches decoded records.
func (db *database) locate(a netip.Addr) geo.Place {
	var block *atomic.Pointer[cacheEntry]
	if a.Is4() {
		b := a.As4()
		block = &db.blocks[int(b[0])<<8|int(b[1])]

		known := block.Load()
		if known != nil {
			return known.place
		}
	}

	result := db.reader.Lookup(a)
	if result.Err() != nil { // an IPv6 address in an IPv4 database is an error, too
		return geo.Place{}
	}

	entry := db.record(result)
	if block != nil && result.Prefix().Bits() <= blockBits {
		block.Store(entry)
	}
	return entry.place
}

// nowhere stands for a missing or broken record.
var nowhere = new(cacheEntry)

func (db *database) record(result maxminddb.Result) *cacheEntry {
	if !result.Found() {
		return nowhere
	}

	// Fibonacci hashing, because neighbouring offsets differ only in their low bits.
	offset := result.Offset()
	hash := uint64(offset) * 0x9e3779b97f4a7c15
	row := db.cache[hash>>(64-14)&^(ways-1):][:ways]

	slot := &row[hash%ways] // evicted if the bucket is full
	for i := range row {
		k := row[i].Load()
		if k == nil {
			slot = &row[i]
			break
		}
		if k.offset == offset {
			return k
		}
	}

	place, err := db.read(result)
	if err != nil {
		return nowhere
	}

	entry := &cacheEntry{offset, place}
	slot.Store(entry)
	return entry
}

// coverage counts the addresses of a fixed sample that the database has data for.
func (db *database) coverage() (n int) {
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 4 * sample {
		x := random.Uint64()
		a := netip.AddrFrom4([4]byte{byte(x), byte(x >> 8), byte(x >> 16), byte(x >> 24)})
		if i%4 == 3 {
			a = netip.AddrFrom16([16]byte{0x20 | byte(x)&0x1f, byte(x >> 8), byte(x >> 16), byte(x >> 24), byte(x >> 32)})
		}
		if !public(a) {
			continue
		}
		if result := db.reader.Lookup(a); result.Found() {
			if p, err := db.read(result); err == nil && db.kind.hasData(p) {
				n++
			}
		}
	}
	return n
}

// checkReplacement rejects db as the successor of old, which may be nil.
func (db *database) checkReplacement(old *database) error {
	if err := db.checkCoverage(old); err != nil {
		return fmt.Errorf("%s: %w; restart the node to use it anyway", db.info.Path, err)
	}
	return nil
}

// checkCoverage rejects db if it has less than half the coverage of old. Such a file is probably wrong or
// partial, and would send most clients to the home region. A restart accepts a smaller file.
func (db *database) checkCoverage(old *database) error {
	if old == nil {
		return nil
	}

	now, before := db.coverage(), old.coverage()
	if 2*now < before {
		return fmt.Errorf("covers %s, but the current database covers %d",
			words.Count(now, "sample address", "sample addresses"), before)
	}
	return nil
}
