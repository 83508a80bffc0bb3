package dbserver_test

import (
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/genomedb/dbserver"
	"mirrornet/pkg/internal/teststall"
)

// TestSilentServer uses a server that accepts connections and sends nothing.
func TestSilentServer(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for {
			if c, err := l.Accept(); err != nil {
				return
			} else {
				defer c.Close()
			}
		}
	}()
	db, err := dbserver.Open(dbserver.Config{DSN: "anyone@tcp(" + l.Addr().String() + ")/",
		Greeting: 100 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	_, err = db.QueryContext(t.Context(), "SHOW DATABASES")
	if !errors.Is(err, dbserver.ErrUnavailable) ||
		!strings.Contains(err.Error(), l.Addr().String()+" did not greet within 100 ms") {
		t.Errorf("error %v", err)
	}
}

// TestSilentAfterLogin uses a server that stops responding after the login.
func TestSilentAfterLogin(t *testing.T) {
	teststall.Repeat(t, testSilentAfterLogin)
}

func testSilentAfterLogin(t testing.TB) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	greeting := "\x0a8.4.0\x00\x01\x00\x00\x00abcdefgh\x00\xff\xf7\xff\x02\x00\xff\xdf\x15" + strings.Repeat("\x00",
		10) + "ijklmnopqrst\x00mysql_native_password\x00"
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			defer c.Close()
			c.Write([]byte(string([]byte{byte(len(greeting)), 0, 0, 0}) + greeting))
			c.Read(make([]byte, 1024))                                      // the login
			c.Write([]byte("\x07\x00\x00\x02\x00\x00\x00\x02\x00\x00\x00")) // OK
		}
	}()
	db, err := dbserver.Open(dbserver.Config{DSN: "anyone@tcp(" + l.Addr().String() + ")/",
		Greeting: 200 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	_, err = db.QueryContext(t.Context(), "SHOW DATABASES")
	if !errors.Is(err, dbserver.ErrUnavailable) ||
		!strings.Contains(err.Error(), l.Addr().String()+" did not answer after the login within 200 ms") {
		t.Errorf("error %v", err)
	}
}
