package memcached_test

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/bradfitz/gomemcache/memcache"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/test/kit/storetest"
)

func secret(text string) func() []byte {
	key := []byte(text)
	return func() []byte { return key }
}

func sealedOn(t testing.TB, d *storetest.Daemon, secret func() []byte) *memcached.Store {
	return storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}, Secret: secret}, false)
}

// otherUser is a program without the secret on the same memcached.
type otherUser struct {
	*memcache.Client
	t      *testing.T
	socket string
}

func newOtherUser(t *testing.T, d *storetest.Daemon) otherUser {
	c := memcache.New(d.Socket)
	c.Timeout = time.Minute
	t.Cleanup(func() { c.Close() })
	return otherUser{c, t, d.Socket}
}

// items returns all that memcached has, by name.
func (u otherUser) items() map[string][]byte {
	conn, err := net.Dial("unix", u.socket)
	must(u.t, err)
	defer conn.Close()
	fmt.Fprint(conn, "lru_crawler metadump hash\r\n")

	all := map[string][]byte{}
	for lines := bufio.NewScanner(conn); lines.Scan() && lines.Text() != "END"; {
		fields, err := url.ParseQuery(strings.ReplaceAll(lines.Text(), " ", "&"))
		must(u.t, err)
		all[fields.Get("key")] = u.value(fields.Get("key"))
	}
	return all
}

func (u otherUser) value(name string) []byte {
	item, err := u.Get(name)
	must(u.t, err)
	return item.Value
}

func (u otherUser) set(name string, value []byte) {
	must(u.t, u.Set(&memcache.Item{Key: name, Value: value}))
}

// withMarker returns a response whose key, header and body have a text. The body cannot be compressed.
func withMarker(marker string, size int) *store.Response {
	r := storetest.Sample("/vep/"+marker, 0)
	r.Header.Set("X-Sample", marker)
	r.Header.Set("Content-Encoding", "identity")
	r.Body = store.NewBody(slices.Concat([]byte(marker), storetest.Noise(1, size), []byte(marker)))
	return r
}

func TestSealedConformance(t *testing.T) {
	servers := []string{storetest.Memcached(t).Socket, storetest.Memcached(t).Socket}
	storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
		return storetest.OpenMemcached(t, memcached.Config{Servers: servers, Now: now, Secret: secret("a")}, true)
	})
}

func TestOnlyTheSecretFindsAndReadsItems(t *testing.T) {
	const marker = "Patient_0042"
	for _, size := range []int{10, 2_500_000} {
		d := storetest.Memcached(t)
		r := withMarker(marker, size)

		m := sealedOn(t, d, secret("a"))
		m.Put(t.Context(), r, time.Hour)
		m.PutBlob(t.Context(), "purges", []byte(marker))

		items := newOtherUser(t, d).items()
		if len(items) < 2 {
			t.Fatalf("%d bytes: memcached has %d items", size, len(items))
		}
		for name, value := range items {
			if bytes.Contains(value, []byte(marker)) || strings.Contains(name, store.KeyOf(r.Key).String()) {
				t.Errorf("%d bytes: the item %s shows the request", size, name)
			}
		}

		for who, reader := range map[string]*memcached.Store{"a sibling": sealedOn(t, d, secret("a")),
			"another network": sealedOn(t, d, secret("b")), "a node without a key": sealedOn(t, d, nil)} {
			_, _, found := reader.Get(t.Context(), r.Key)
			_, hasBlob := reader.GetBlob(t.Context(), "purges")

			if want := who == "a sibling"; found != want || hasBlob != want || reader.Stats().Foreign > 0 {
				t.Errorf("%d bytes, %s: response %t, blob %t, %+v", size, who, found, hasBlob, reader.Stats())
			}
		}
	}
}

func TestChangedItemsAreMisses(t *testing.T) {
	d := storetest.Memcached(t)
	user := newOtherUser(t, d)
	m, plain, foreign := sealedOn(t, d, secret("a")), sealedOn(t, d, nil), sealedOn(t, d, secret("b"))

	r, other := withMarker("one", 10), withMarker("two", 10)
	for _, tier := range []*memcached.Store{m, plain, foreign} {
		tier.Put(t.Context(), r, time.Hour)
		tier.Put(t.Context(), other, time.Hour)
	}

	name := m.ItemName(r.Key)
	genuine := user.value(name)
	values := map[string][]byte{
		"a plain record":         user.value(plain.ItemName(r.Key)),
		"another network's item": user.value(foreign.ItemName(r.Key)),
		"the item of other name": user.value(m.ItemName(other.Key)),
	}
	for i := range genuine {
		changed := slices.Clone(genuine)
		changed[i] ^= 1
		values[fmt.Sprint("a change at ", i)] = changed
		values[fmt.Sprint("a cut at ", i)] = genuine[:i]
	}

	for what, value := range values {
		user.set(name, value)
		if _, _, found := m.Get(t.Context(), r.Key); found {
			t.Errorf("%s is a hit", what)
		}
	}
	if got := m.Stats(); got.Foreign != uint64(len(values)) || got.Errors > 0 {
		t.Errorf("got %+v, want %d foreign items", got, len(values))
	}

	user.set(name, genuine)
	if _, _, found := m.Get(t.Context(), r.Key); !found {
		t.Error("the genuine item is a miss")
	}
}

func TestExchangedChunksAreAMiss(t *testing.T) {
	d := storetest.Memcached(t)
	user, m := newOtherUser(t, d), sealedOn(t, d, secret("a"))
	r := withMarker("long", 3_500_000)
	m.Put(t.Context(), r, time.Hour)

	for name, second := range user.items() {
		if stem, isSecond := strings.CutSuffix(name, ":01"); isSecond {
			user.set(name, user.value(stem+":02"))
			user.set(stem+":02", second)
		}
	}
	if _, _, found := m.Get(t.Context(), r.Key); found || m.Stats().Foreign != 1 {
		t.Errorf("found: %t, %+v", found, m.Stats())
	}
}

// Such readers share one reply of memcached.
func TestConcurrentReadersOfASealedItem(t *testing.T) {
	m := sealedOn(t, storetest.Memcached(t), secret("a"))
	m.SetMaxBatches(1)
	keys := []string{"a", "b"}
	for _, key := range keys {
		m.Put(t.Context(), storetest.Sample(key, 100), time.Hour)
	}

	var readers sync.WaitGroup
	for i := range 32 {
		readers.Go(func() {
			for range 20 {
				m.Get(t.Context(), keys[i%2])
			}
		})
	}
	readers.Wait()

	if got := m.Stats(); got.Hits != 640 || got.Gets.Count >= 640 {
		t.Errorf("got %+v, want 640 hits in fewer round trips", got)
	}
}

func TestNewSecretStartsColdButKeepsBlobs(t *testing.T) {
	d := storetest.Memcached(t)
	var current atomic.Value
	current.Store([]byte("old"))

	m := sealedOn(t, d, func() []byte { return current.Load().([]byte) })
	keys := []string{"a", "b"}
	for _, key := range keys {
		m.Put(t.Context(), storetest.Sample(key, 100), time.Hour)
	}
	m.PutBlob(t.Context(), "catalogue", []byte("text"))
	storetest.RunInBackground(t, m)

	ahead := m.ReadAhead(slices.Values(keys))
	if _, _, found := ahead.Get(t.Context(), "a"); !found {
		t.Error("a miss under the old secret")
	}

	current.Store([]byte("new"))
	if _, _, found := ahead.Get(t.Context(), "b"); found || m.Stats().Foreign > 0 {
		t.Errorf("under the new secret: found %t, %+v", found, m.Stats())
	}

	successor := sealedOn(t, d, secret("new"))
	for began := time.Now(); time.Since(began) < time.Minute; {
		if data, _ := successor.GetBlob(t.Context(), "catalogue"); string(data) == "text" {
			return
		}
	}
	t.Error("the next process lacks the blob")
}
