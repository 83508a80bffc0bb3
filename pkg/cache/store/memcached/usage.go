package memcached

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
)

// usageTimeout is the timeout of the stats command. It is generous because no client waits for it and a busy server
// should not appear to be down.
const usageTimeout = time.Second

// maxStats limits the size of a stats reply. Memcached 1.6 sends 3 kB.
const maxStats = 64 << 10

// Usage is the total usage of a tier's servers, including the items of other programs.
type Usage struct {
	Bytes, Limit, Items int64
}

var errStats = errors.New("store: malformed stats reply from memcached")

// Usage queries each server and returns the sum, or the first error. The timeout per server is one second or the
// configured Timeout, whichever is longer.
func (m *Store) Usage(ctx context.Context) (sum Usage, err error) {
	for _, name := range m.names {
		u, err := usageOf(ctx, m.servers[name].dialer, max(usageTimeout, m.timeout))
		if err != nil {
			return Usage{}, fmt.Errorf("store: %s: %w", name, err)
		}
		sum.Bytes += u.Bytes
		sum.Limit += u.Limit
		sum.Items += u.Items
	}
	return sum, nil
}

func usageOf(ctx context.Context, d *dialer, timeout time.Duration) (Usage, error) {
	end := time.Now().Add(timeout)
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	c, err := d.dial(ctx)
	if err != nil {
		return Usage{}, err
	}
	defer c.Close()
	if err := c.SetDeadline(end); err != nil {
		return Usage{}, err
	}
	if _, err := io.WriteString(c, "stats\r\n"); err != nil {
		return Usage{}, err
	}
	return readUsage(c)
}

// readUsage parses a stats reply: "STAT name value" lines followed by END.
func readUsage(r io.Reader) (u Usage, err error) {
	want := map[string]*int64{"bytes": &u.Bytes, "limit_maxbytes": &u.Limit, "curr_items": &u.Items}
	lines := bufio.NewScanner(io.LimitReader(r, maxStats))
	for lines.Scan() {
		word := strings.Fields(lines.Text())
		switch {
		case len(word) == 1 && word[0] == "END":
			if len(want) > 0 {
				return Usage{}, errStats
			}
			return u, nil
		case len(word) < 3 || word[0] != "STAT":
			return Usage{}, errStats
		case want[word[1]] != nil:
			n, err := strconv.ParseInt(word[2], 10, 64)
			if err != nil || n < 0 {
				return Usage{}, errStats
			}
			*want[word[1]] = n
			delete(want, word[1])
		}
	}
	return Usage{}, errors.Join(errStats, lines.Err())
}
