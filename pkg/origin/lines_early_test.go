package origin

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/simnet"
)

// backwards is a module whose groups want their last line first. A line is the size of its result, "bad" or "long".
type backwards struct {
	calls, early atomic.Int64 // early counts the calls that came before that of the group's first line
}

func (b *backwards) install(cfg *Config) {
	cfg.Modules[0].Endpoints[0].Lines = func(context.Context, ensembl.Call) (ensembl.Lines, error) {
		return ensembl.Lines{Prepare: b.prepare}, nil
	}
}

func (b *backwards) prepare(_ context.Context, lines []ensembl.Line) (group ensembl.Group, _ error) {
	for i := range slices.Backward(lines) {
		group.Order = append(group.Order, i)
	}

	sawFirst := false
	group.Append = func(_ context.Context, dst []byte, i int, deferLong bool) ([]byte, error) {
		b.calls.Add(1)
		sawFirst = sawFirst || i == 0
		if !sawFirst {
			b.early.Add(1)
		}

		switch text := lines[i].Text; {
		case text == "bad":
			return nil, ensembl.BadRequest("No")
		case text == "long" && deferLong:
			return nil, ensembl.ErrLongResult
		}
		return append(dst, resultOf(lines[i].Text, lines[i].Number)...), nil
	}
	return group, nil
}

func resultOf(text string, number int) string {
	if text == "bad" {
		return `{"input":"bad","error":"No"}` + "\n"
	}

	size, _ := strconv.Atoi(text)
	return fmt.Sprintln(number, strings.Repeat("x", size))
}

func TestResultsKeepTheOrderOfTheInput(t *testing.T) {
	for name, c := range map[string]struct {
		lines        []string
		calls, early int64
	}{
		"short results":      {slices.Repeat([]string{"10"}, 100), 100, 99},
		"errors":             {[]string{"bad", "1", "bad", "2"}, 4, 3},
		"long results":       {[]string{"long", "1", "long", "2"}, 6, 3},
		"several chunks":     {slices.Repeat([]string{"3000"}, 100), 100, 99},
		"a full buffer":      {slices.Repeat([]string{"100000"}, 100), 100, 5},
		"one beyond it":      {[]string{"1", "2", "1000000", "3"}, 4, 2},
		"the only long line": {[]string{"long"}, 2, 0},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			module := new(backwards)
			linesServer(t, n, module.install)

			var want strings.Builder
			for i, text := range c.lines {
				want.WriteString(resultOf(text, i+1))
			}

			body := strings.NewReader(strings.Join(c.lines, "\n") + "\n")
			_, got, err := send(t, n, "/echo?content-type="+apispec.NDJSON, body)
			if err != nil || got != want.String() {
				t.Errorf("%s: got %.200q (%v), want %.200q", name, got, err, want.String())
			}
			if calls, early := module.calls.Load(), module.early.Load(); calls != c.calls || early != c.early {
				t.Errorf("%s: %d calls, %d of them early; want %d and %d", name, calls, early, c.calls, c.early)
			}
		})
	}
}

// An order concerns only the lines that have come, so a client may wait for each result.
func TestOrderWaitsForNoLine(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, new(backwards).install)

		body, in := io.Pipe()
		defer in.Close()
		go io.WriteString(in, "10\n")

		client := http.Client{Transport: &http.Transport{DialContext: n.Host("client").Dial}}
		resp, err := client.Post("http://origin/echo?content-type="+apispec.NDJSON, apispec.NDJSON, body)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()

		results := bufio.NewReader(resp.Body)
		for number := 1; number <= 3; number++ {
			if got, err := results.ReadString('\n'); got != resultOf("10", number) {
				t.Fatalf("line %d has the result %q, %v", number, got, err)
			}
			io.WriteString(in, "10\n")
		}
	})
}
