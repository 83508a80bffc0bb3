package respond

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
)

// longBody is the length above which a body is transcoded while it is sent. Otherwise each slow client would hold a
// full copy in memory.
const longBody = 256 << 10

// stream writes a long body, in the negotiated coding if coded is true.
func (resp *response) stream(coded bool) (status int, written int64, err error) {
	if coded { // the length is not known in advance
		resp.setCoding(int64(resp.body.Len()))
	} else {
		resp.set("Content-Length", strconv.Itoa(resp.body.Len()))
	}
	resp.w.WriteHeader(resp.status)
	if resp.r.Method == http.MethodHead {
		return resp.status, 0, nil
	}
	to := &counter{to: resp.w}
	if coded {
		coder := newCoder(resp.coding, to)
		// A corrupt body must not end like a complete one.
		if _, err = resp.body.WriteTo(coder); err == nil {
			err = coder.Close()
		}
	} else {
		_, err = resp.body.WriteTo(to)
	}
	if err != nil {
		err = fmt.Errorf("respond: body: %w", err)
	}
	return resp.status, to.n, err
}

// counter counts the bytes written.
type counter struct {
	to io.Writer
	n  int64
}

func (c *counter) Write(b []byte) (int, error) {
	n, err := c.to.Write(b)
	c.n += int64(n)
	return n, err
}
