package memcached

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
)

// scriptedConn records commands, and has all replies ready.
type scriptedConn struct {
	net.Conn
	sent    strings.Builder
	replies strings.Reader
}

func (c *scriptedConn) Write(b []byte) (int, error) { return c.sent.Write(b) }
func (c *scriptedConn) Read(b []byte) (int, error)  { return c.replies.Read(b) }
func (c *scriptedConn) SetDeadline(time.Time) error { return nil }
func (c *scriptedConn) Close() error                { return nil }

// scriptedMemcached returns a tier whose clock stands at Unix time 1000.
func scriptedMemcached(t *testing.T, replies string) (*Store, *strings.Builder) {
	socket := t.TempDir() + "/absent"
	m, err := New(Config{Servers: []string{socket}, Timeout: time.Minute,
		Now: func() time.Time { return time.Unix(1000, 0) }})
	if err != nil {
		t.Fatal(err)
	}

	conn := new(scriptedConn)
	conn.replies.Reset(replies)
	m.servers[socket].client.DialContext = func(context.Context, string, string) (net.Conn, error) { return conn, nil }
	return m, &conn.sent
}

func TestCommandsForMemcached(t *testing.T) {
	const aYear = " 0 31537000 "
	ctx, blob := t.Context(), store.KeyOf(store.BlobKey("a")).String()

	for _, c := range []struct {
		do            func(*Store)
		replies, want string
	}{
		{func(m *Store) { m.PutBlob(ctx, "a", nil) }, "STORED\r\n", "set " + blob + aYear},
		{func(m *Store) { m.SaveBlob(ctx, "a", nil) }, "STORED\r\n", "set " + blob + aYear},
		{func(m *Store) {
			m.Put(ctx, &store.Response{Key: "a", Body: store.LongBody(new(disk.BodyWriter), 1)}, time.Hour)
		},
			"DELETED\r\n", "delete " + store.KeyOf("a").String()},
		{func(m *Store) { m.Put(ctx, &store.Response{Key: "a"}, time.Second) },
			"STORED\r\n", "set " + store.KeyOf("a").String() + " 0 1 "},
		{func(m *Store) { m.SuspendReads(); m.Get(ctx, "a"); m.GetBlob(ctx, "a") }, "END\r\n", "gets " + blob},
		{func(m *Store) { (&Counters{servers: m.servers, names: m.names}).Add(ctx, "n", 90*time.Second) },
			"NOT_FOUND\r\nSTORED\r\n", "incr n 1\r\nadd n 0 90 1\r\n1\r\n"},
	} {
		m, sent := scriptedMemcached(t, c.replies)
		c.do(m)

		if !strings.HasPrefix(sent.String(), c.want) {
			t.Errorf("sent %q, want %q", sent, c.want)
		}
	}
}

func TestMemcachedTellsOfDamagedBlobs(t *testing.T) {
	record := string(store.Marshal(store.BlobRecord("a", []byte("data"))))

	for item, want := range map[string]string{
		record:                 "data",
		"of another program":   "",
		"MNR\x09" + record[4:]: "",
		record + "x":           "",
		string(store.Marshal(store.BlobRecord("b", nil))): "",
	} {
		m, _ := scriptedMemcached(t, fmt.Sprintf("VALUE %s 0 %d 1\r\n%s\r\nEND\r\n", store.KeyOf(store.BlobKey("a")),
			len(item), item))

		got, err := m.LoadBlob(t.Context(), "a")
		if err != nil || got == nil || string(got) != want {
			t.Errorf("%q: got %#v, %v", item, got, err)
		}
	}
}
