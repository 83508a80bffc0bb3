package dbserver_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"mirrornet/pkg/genome/genomedb/dbserver"
	"mirrornet/pkg/test/sim/simnet"
)

func TestSilentServer(t *testing.T) {
	greeting := "\x0a8.4.0\x00\x01\x00\x00\x00abcdefgh\x00\xff\xf7\xff\x02\x00\xff\xdf\x15" + strings.Repeat("\x00", 10) +
		"ijklmnopqrst\x00mysql_native_password\x00"

	for want, serve := range map[string]func(net.Conn){
		"db:3306 did not greet within 200 ms": func(net.Conn) {},
		"db:3306 did not answer after the login within 200 ms": func(c net.Conn) {
			c.Write(append([]byte{byte(len(greeting)), 0, 0, 0}, greeting...))
			c.Read(make([]byte, 1024))                                      // the login
			c.Write([]byte("\x07\x00\x00\x02\x00\x00\x00\x02\x00\x00\x00")) // OK
		},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			l := n.Host("db").Listen(3306)
			go func() {
				for c, err := l.Accept(); err == nil; c, err = l.Accept() {
					serve(c)
				}
			}()
			mysql.RegisterDialContext("simnet", func(ctx context.Context, address string) (net.Conn, error) {
				return n.Host("origin").Dial(ctx, "tcp", address)
			})

			db := open(t, dbserver.Config{DSN: "anyone@simnet(db:3306)/", Greeting: 200 * time.Millisecond})
			_, err := db.QueryContext(t.Context(), "SHOW DATABASES")
			if !errors.Is(err, dbserver.ErrUnavailable) || !strings.Contains(err.Error(), want) {
				t.Errorf("error %v, want %s", err, want)
			}
		})
	}
}
