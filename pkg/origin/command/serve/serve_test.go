package serve

import (
	"context"
	"io"
	"log/slog"
	"strings"
	"testing"
)

func TestSignalDuringTheStartIsNoFailure(t *testing.T) {
	defer slog.SetDefault(slog.Default())

	ctx, signal := context.WithCancel(t.Context())
	signal()

	var out strings.Builder
	c := Command()
	c.SetArgs([]string{"--sample", "--listen", "127.0.0.1:0"})
	c.SetOut(&out)
	c.SetErr(io.Discard)

	if err := c.ExecuteContext(ctx); err != nil || out.Len() > 0 {
		t.Errorf("got %v and the output %q, want neither", err, out.String())
	}
}
