package geoip

import (
	"bytes"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/maxmind/mmdbwriter/mmdbtype"

	"mirrornet/pkg/util/geo"
)

func TestOpenRefuses(t *testing.T) {
	good := makeDB(t, "GeoLite2-City", cities)
	for want, data := range map[string][]byte{
		"not a MaxMind database": []byte("hello"),
		"db.mmdb: not a MaxMind": {},
		"City or Country database": makeDB(t, "GeoLite2-ASN",
			records{"8.0.0.0/8": {"autonomous_system_number": mmdbtype.Uint32(15169)}}),
		"no place in the first 1 re":      makeDB(t, "somebody's own", records{"8.0.0.0/8": code("name", "x")}),
		"it holds no records":             makeDB(t, "GeoLite2-City", nil),
		`8.0.0.0/8 is {"country_code":1}`: makeDB(t, "country", records{"8.0.0.0/8": {"country_code": mmdbtype.Uint32(1)}}),
		"not a MaxMind":                   good[:len(good)-200],

		"with gunzip": []byte("\x1f\x8b\x08"),
		"with unzip":  []byte("PK\x03\x04"),
		"tar archive": append(fmt.Appendf(nil, "%-257s%-255s", "db.mmdb", "ustar"), good...),
	} {
		path := filepath.Join(t.TempDir(), "db.mmdb")
		write(t, path, data)
		if _, err := Open(Config{Database: path}); err == nil || !strings.Contains(err.Error(), want) ||
			!strings.Contains(err.Error(), path) {
			t.Errorf("%v, want %q and the path", err, want)
		}
	}
	if _, err := Open(Config{Database: t.TempDir()}); err == nil || !strings.Contains(err.Error(), "not a regular file") {
		t.Errorf("a folder: %v", err)
	}
	if _, err := Open(Config{Database: filepath.Join(t.TempDir(), "none.mmdb")}); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
}

// A truncated or corrupt file never causes a panic.
func FuzzOpen(f *testing.F) {
	for _, dbType := range []string{"GeoLite2-City", "country"} {
		f.Add(makeDB(f, dbType, records{"133.0.0.0/8": cityRecord("JP", "AS", "Tokyo", 35.69, 139.69, 20)}))
		f.Add(makeDB(f, dbType, records{"133.0.0.0/8": code("country_code", "JP")}))
	}
	clients := []netip.Addr{netip.MustParseAddr("133.39.1.1"), netip.MustParseAddr("2400::1"),
		netip.MustParseAddr("8.8.8.8")}
	f.Fuzz(func(t *testing.T, data []byte) {
		db, err := open(data, places)
		if err != nil {
			return
		}
		for _, a := range clients {
			p := db.locate(a)
			if p.Country != "" && !geo.KnownCountry(p.Country) || p.AccuracyKm < 0 || p.AccuracyKm > 0 && !p.Point.Valid() {
				t.Errorf("%s at %+v", a, p)
			}
		}
	})
}

// A cyclic search tree is rejected instead of being walked forever.
func TestCyclicTree(t *testing.T) {
	data := makeDB(t, "GeoLite2-City", records{"133.0.0.0/8": cityRecord("JP", "AS", "Tokyo", 35.69, 139.69, 20)})
	// 24-bit records: six bytes a node, two node numbers.
	nodes := bytes.Index(data, make([]byte, 16)) / 6
	for i := range nodes * 2 {
		next := i/2 + 1
		if next >= nodes {
			next = 0
		}
		data[3*i], data[3*i+1], data[3*i+2] = byte(next>>16), byte(next>>8), byte(next)
	}
	if db, err := open(data, places); err == nil {
		t.Errorf("was opened: %+v", db.info)
	}
}

// Each byte of a small database is corrupted in turn.
func TestBrokenBytes(t *testing.T) {
	data := makeDB(t, "GeoLite2-City", records{"133.0.0.0/8": cityRecord("JP", "AS", "Tokyo", 35.69, 139.69, 20)})
	client := netip.MustParseAddr("133.39.1.1")
	refused := 0
	for i := range data {
		broken := bytes.Clone(data)
		broken[i] ^= 0xff
		if db, err := open(broken, places); err != nil {
			refused++
		} else {
			db.locate(client)
		}
	}
	if refused < 50 {
		t.Errorf("only %d of %d broken files were refused", refused, len(data))
	}
}

func BenchmarkLocate(b *testing.B) {
	var clients []netip.Addr
	for i := range 1000 {
		clients = append(clients, netip.AddrFrom4([4]byte{133, byte(i), byte(i >> 4), 1}))
	}
	many := records{}
	for i := range 1000 {
		many[fmt.Sprintf("133.%d.%d.0/24", byte(i), byte(i>>4))] = cityRecord("JP", "AS", fmt.Sprint("City ", i), 35,
			float64(i)/10, 20)
	}
	l := openDB(b, makeDB(b, "GeoLite2-City", many))
	b.Run("cached", func(b *testing.B) {
		b.ReportAllocs()
		for i := 0; b.Loop(); i++ {
			l.Locate(clients[i%len(clients)])
		}
	})
	b.Run("decoded", func(b *testing.B) {
		b.ReportAllocs()
		db := l.places.current.Load()
		for i := 0; b.Loop(); i++ {
			db.read(db.reader.Lookup(clients[i%len(clients)]))
		}
	})
}

// Records in one cache bucket do not evict each other.
func TestCachedLookupDoesNotAllocate(t *testing.T) {
	many := records{}
	for i := range 250 {
		many[netip.PrefixFrom(netip.AddrFrom4([4]byte{133, byte(i), 0, 0}), 16).String()] = cityRecord("JP", "AS",
			"City "+string(rune('A'+i%26))+string(rune('A'+i/26)), 35, float64(i)/10, 20)
	}
	l := openDB(t, makeDB(t, "GeoLite2-City", many))
	at := func(i int) netip.Addr { return netip.AddrFrom4([4]byte{133, byte(i % 250), 1, 1}) }
	for i := range 250 {
		l.Locate(at(i))
	}
	i := 0
	if n := testing.AllocsPerRun(1000, func() { l.Locate(at(i)); i++ }); n != 0 {
		t.Errorf("%v allocations per cached lookup", n)
	}
}
