package memcached_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/bradfitz/gomemcache/memcache"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
)

// planted is a tier on a memcached that another program writes to as well.
type planted struct {
	*memcached.Store
	t   *testing.T
	raw *memcache.Client
}

func plant(t *testing.T) *planted {
	d := storetest.Memcached(t)
	raw := memcache.New(d.Socket)
	raw.Timeout = time.Minute
	return &planted{storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}, Prefix: "x"}, false), t, raw}
}

func (p *planted) name(key string) string { return "x" + store.KeyOf(key).String() }

func (p *planted) value(name string) []byte {
	p.t.Helper()
	it, err := p.raw.Get(name)
	if err != nil {
		p.t.Fatalf("%s: %v", name, err)
	}
	return it.Value
}

func (p *planted) set(name string, value []byte) {
	p.t.Helper()
	if err := p.raw.Set(&memcache.Item{Key: name, Value: value}); err != nil {
		p.t.Fatal(err)
	}
}

// record returns a valid encoded record.
func (p *planted) record(key string) []byte {
	p.Put(p.t.Context(), storetest.Sample(key, 400), time.Hour)
	return p.value(p.name(key))
}

// refused checks that key is a miss, counts as foreign and does not count as a server error.
func (p *planted) refused(what, key string) {
	p.t.Helper()
	before := p.Stats()
	storetest.Absent(p.t, p, key)
	st := p.Stats()
	if st.Foreign != before.Foreign+1 || st.Misses != before.Misses+1 {
		p.t.Errorf("%s: not counted: %+v", what, st)
	}
	if st.Errors != 0 || st.Servers[0].Open {
		p.t.Errorf("%s counts against the server: %+v", what, st)
	}
}

// Any bytes written by another program are a miss.
func TestForeignItems(t *testing.T) {
	p := plant(t)
	record := p.record("k")
	wrongSum := bytes.Clone(record)
	wrongSum[len(wrongSum)-1] ^= 1
	for what, v := range map[string][]byte{
		"nothing": {}, "text": []byte("hello"), "a serialised session": bytes.Repeat([]byte(`{"user":"x"}`), 1000),
		"half a record": record[:len(record)/2], "a record and more": append(bytes.Clone(record), 0), "a wrong sum": wrongSum,
		"magic alone": []byte("MNR\x02"), "another magic": append([]byte("MNX"), record[3:]...),
		"a manifest of nothing":  append([]byte("MNC\x01"), make([]byte, 12)...),
		"a manifest of too much": []byte("MNC\x01\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff"),
	} {
		p.set(p.name("k"), v)
		p.refused(what, "k")
	}
	for i := range record { // a flipped bit anywhere
		v := bytes.Clone(record)
		v[i] ^= 1 << (i % 8)
		p.set(p.name("k"), v)
		p.refused(fmt.Sprintf("bit %d of byte %d", i%8, i), "k")
	}
}

// A record of another version is a miss, and is not counted as corrupt.
func TestRecordOfAnotherVersion(t *testing.T) {
	p := plant(t)
	future := p.record("k")
	future[3] = 99
	p.set(p.name("k"), future)
	p.refused("a future record", "k")
	if st := p.Stats(); st.Versions != 1 {
		t.Errorf("%+v", st)
	}
}

// Copying an item to another key's name simulates a digest collision.
func TestRecordOfAnotherKey(t *testing.T) {
	p := plant(t)
	p.set(p.name("k"), p.record("other"))
	p.refused("a record of another key", "k")

	must(t, p.SaveBlob(t.Context(), "kept", []byte("data")))
	p.set(p.name("\x00blob copied"), p.value(p.name("\x00blob kept")))
	for name, want := range map[string][]byte{"kept": []byte("data"), "copied": {}, "missing": nil} {
		got, err := p.LoadBlob(t.Context(), name)
		if err != nil || !bytes.Equal(got, want) || (got == nil) != (want == nil) {
			t.Errorf("the blob %s: got %#v, %v, want %#v", name, got, err, want)
		}
	}
}

func TestSuspendedReadsHideOnlyResponses(t *testing.T) {
	p, r := plant(t), storetest.Sample("k", 10)
	p.Put(t.Context(), r, time.Hour)
	p.PutBlob(t.Context(), "name", []byte("data"))

	resume := p.SuspendReads()
	storetest.Absent(t, p, "k")
	if data, _ := p.GetBlob(t.Context(), "name"); string(data) != "data" {
		t.Errorf("the blob is %q", data)
	}

	resume()
	storetest.Present(t, p, r)
}

// A record with an evicted chunk is a miss until it is stored again.
func TestEvictedChunk(t *testing.T) {
	p := plant(t)
	big := storetest.Sample("big", 3_500_000)
	p.Put(t.Context(), big, time.Hour)
	storetest.Present(t, p, big)
	digest := fmt.Sprintf("%x", p.value(p.name("big"))[4:12])
	for i := range 4 {
		chunk := fmt.Sprintf("%s:%s:%02d", p.name("big"), digest, i)
		value := p.value(chunk)
		if err := p.raw.Delete(chunk); err != nil {
			t.Fatal(err)
		}
		p.refused("without chunk "+chunk[len(chunk)-2:], "big")
		p.set(chunk, value[:len(value)-1])
		p.refused("with a chunk cut short", "big")
		changed := bytes.Clone(value)
		changed[len(changed)/2] ^= 1
		p.set(chunk, changed)
		p.refused("with a chunk changed", "big")
		p.set(chunk, value)
		storetest.Present(t, p, big)
	}
	if st := p.Stats(); st.Torn != 8 {
		t.Errorf("%+v", st)
	}
}

// Under memory pressure, a record is either complete or missing.
func TestEvictionUnderPressure(t *testing.T) {
	race.SkipCostly(t)

	d := storetest.Memcached(t, "-m", "24")
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}}, false)
	var all []*store.Response
	for i := range 12 {
		all = append(all, storetest.Sample(fmt.Sprint(i), 2_500_000+i))
	}
	rounds := 3
	if testing.Short() {
		rounds = 1
	}

	there, gone := 0, 0
	for range rounds {
		for i, r := range all {
			m.Put(t.Context(), r, time.Hour)
			for _, r := range all[:i+1] {
				if got, _, ok := m.Get(t.Context(), r.Key); !ok {
					gone++
				} else if there++; !got.Body.Equal(r.Body) {
					t.Fatalf("%s is another", r.Key)
				}
			}
		}
	}
	if there == 0 || gone == 0 || m.Stats().Errors != 0 {
		t.Errorf("%d there, %d gone, %+v", there, gone, m.Stats())
	}
}

// Sequences of 10 MB and incompressible bodies are stored in chunks below memcached's item limit.
func TestTenMegabytes(t *testing.T) {
	race.SkipCostly(t)

	p := plant(t)
	for _, tc := range []struct {
		r             *store.Response
		least, chunks int
	}{{storetest.Sequence("sequence", 10_000_000), 2, 4}, {storetest.Sample("random", 10_000_000), 11, 11}} {
		p.Put(t.Context(), tc.r, time.Hour)
		storetest.Present(t, p, tc.r)
		manifest := p.value(p.name(tc.r.Key))
		size := int(binary.BigEndian.Uint32(manifest[12:]))
		chunks := (size + 999_999) / 1_000_000
		if chunks < tc.least || chunks > tc.chunks {
			t.Errorf("%s: %d bytes stored, in %d chunks", tc.r.Key, size, chunks)
		}
		for i := range chunks {
			value := p.value(fmt.Sprintf("%s:%x:%02d", p.name(tc.r.Key), manifest[4:12], i))
			if size -= len(value); len(value) > 1_000_000 {
				t.Errorf("%s: chunk %d of %d bytes", tc.r.Key, i, len(value))
			}
		}
		if size != 0 {
			t.Errorf("%s: %d bytes are in no chunk", tc.r.Key, size)
		}
	}
}

// memcached reads an expiry beyond 30 days as a Unix time, so a plain 31 days would expire at once.
func TestExpiryBeyondThirtyDays(t *testing.T) {
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{storetest.Memcached(t).Socket}}, false)
	const day = 24 * time.Hour
	for _, keep := range []time.Duration{time.Hour, day, 30*day - time.Second, 30 * day, 30*day + 1,
		30*day + time.Second, 31 * day, 400 * day, 100 * 365 * day} {
		r := storetest.Sample(keep.String(), 10)
		m.Put(t.Context(), r, keep)
		storetest.Present(t, m, r)
	}
}

// A full memcached without eviction rejects writes. It still responds, so it stays in use.
func TestMemcachedWithoutRoom(t *testing.T) {
	d := storetest.Memcached(t, "-M", "-m", "8")
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}}, false)
	first := storetest.Sample("first", 1000)
	m.Put(t.Context(), first, time.Hour)
	for i := range 40 {
		m.Put(t.Context(), storetest.Sample(fmt.Sprint(i), 700_000), time.Hour)
	}
	storetest.Present(t, m, first)
	storetest.Present(t, m, first)
	if st := m.Stats(); st.Refused == 0 || st.Errors != 0 || st.Servers[0].Open {
		t.Errorf("%+v", st)
	}
}

// A server that is not memcached yields misses and is soon skipped.
func TestNotMemcached(t *testing.T) {
	address := constantServer(t, "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n")
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{address}}, false)
	for range 20 {
		m.Put(t.Context(), storetest.Sample("k", 10), time.Hour)
		storetest.Absent(t, m, "k")
	}
	if st := m.Stats(); st.Errors < 5 || st.Open == 0 || !st.Servers[0].Open {
		t.Errorf("%+v", st)
	}
}

func TestMemcachedOverTCP(t *testing.T) {
	d := storetest.MemcachedTCP(t)
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}}, true)
	for _, size := range []int{10, 2_000_000} {
		r := storetest.Sample(fmt.Sprint(size), size)
		written(t, m, r)
		storetest.Present(t, m, r)
	}
}

// constantServer sends the same reply to every connection.
func constantServer(t *testing.T, answer string) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				if _, err := c.Read(make([]byte, 1)); err == nil {
					_, _ = io.WriteString(c, answer)
				}
			}()
		}
	}()
	return l.Addr().String()
}
