package respond

import (
	"fmt"
	"io"
	"net/http"

	"mirrornet/pkg/cache/store"
)

// piece is a text, followed by a span of the body. Either may be empty.
type piece struct {
	text string
	span
}

// sendPieces writes a response to GET that consists of pieces.
func (resp *response) sendPieces(status int, pieces ...piece) (int, int64, error) {
	blocks, err := resp.body.Open()
	if err != nil {
		return 0, 0, err
	}
	defer blocks.Close()

	length := 0
	for _, p := range pieces {
		length += len(p.text) + p.length
	}
	resp.head(status, length)

	if resp.body.Source() != nil { // its bytes may not have arrived yet
		_ = http.NewResponseController(resp.w).Flush() // after a failure, the first write fails too
	}

	to := &counter{to: resp.w}
	for _, p := range pieces {
		if p.text != "" {
			_, err = io.WriteString(to, p.text)
		}
		if err == nil {
			_, err = store.CopyBlocks(to, blocks, int64(p.start), int64(p.length))
		}
		if err != nil {
			return status, to.n, fmt.Errorf("respond: body: %w", err)
		}
	}
	return status, to.n, nil
}
