package store

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"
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
func scriptedMemcached(t *testing.T, replies string) (*Memcached, *strings.Builder) {
	socket := t.TempDir() + "/absent"
	m, err := NewMemcached(MemcachedConfig{Servers: []string{socket}, Timeout: time.Minute,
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
	ctx, blob := t.Context(), KeyOf(blobKey("a")).String()

	for _, c := range []struct {
		do            func(*Memcached)
		replies, want string
	}{
		{func(m *Memcached) { m.PutBlob(ctx, "a", nil) }, "STORED\r\n", "set " + blob + aYear},
		{func(m *Memcached) { m.SaveBlob(ctx, "a", nil) }, "STORED\r\n", "set " + blob + aYear},
		{func(m *Memcached) { m.Put(ctx, &Response{Key: "a", Body: LongBody(new(BodyWriter), 1)}, time.Hour) },
			"DELETED\r\n", "delete " + KeyOf("a").String()},
		{func(m *Memcached) { m.Put(ctx, &Response{Key: "a"}, time.Second) },
			"STORED\r\n", "set " + KeyOf("a").String() + " 0 1 "},
		{func(m *Memcached) { m.SuspendReads(); m.Get(ctx, "a"); m.GetBlob(ctx, "a") }, "END\r\n", "gets " + blob},
		{func(m *Memcached) { (&Counters{servers: m.servers, names: m.names}).Add(ctx, "n", 90*time.Second) },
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
	record := string(Marshal(blobRecord("a", []byte("data"))))

	for item, want := range map[string]string{
		record:                                "data",
		"of another program":                  "",
		"MNR\x09" + record[4:]:                "",
		record + "x":                          "",
		string(Marshal(blobRecord("b", nil))): "",
	} {
		m, _ := scriptedMemcached(t, fmt.Sprintf("VALUE %s 0 %d 1\r\n%s\r\nEND\r\n", KeyOf(blobKey("a")), len(item), item))

		got, err := m.LoadBlob(t.Context(), "a")
		if err != nil || got == nil || string(got) != want {
			t.Errorf("%q: got %#v, %v", item, got, err)
		}
	}
}
