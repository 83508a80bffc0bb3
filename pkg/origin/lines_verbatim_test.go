package origin

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/simnet"
)

// copyFormat marks errors in a copy of the input.
type copyFormat struct{}

func (copyFormat) AppendError(dst []byte, line ensembl.Line, message string) []byte {
	return fmt.Appendf(dst, "%s: %s\n", line.Text, message)
}

func (copyFormat) AppendAbort(dst []byte, message string) []byte {
	return fmt.Appendf(dst, "aborted: %s\n", message)
}

// copyInput makes the test endpoint respond with its input, as VCF.
func copyInput(cfg *Config) {
	e := &cfg.Modules[0].Endpoints[0]
	e.Spec.Formats = append(e.Spec.Formats, apispec.VCF)

	e.Lines = func(context.Context, ensembl.Call) (ensembl.Lines, error) {
		l := ensembl.Lines{Format: copyFormat{}, Verbatim: true}
		l.Header = func(_ context.Context, comments []string, _ ensembl.Line) ([]byte, error) {
			return []byte(strings.Join(comments, "\n") + "\n"), nil
		}
		l.Prepare = func(_ context.Context, lines []ensembl.Line) (ensembl.Group, error) {
			return ensembl.Group{Append: func(ctx context.Context, dst []byte, i int, _ bool) ([]byte, error) {
				if _, err := echo(ctx, lines[i]); err != nil {
					return nil, err
				}
				return append(append(dst, max(lines[i].Text, lines[i].Whole)...), '\n'), nil
			}}, nil
		}
		return l, nil
	}
}

func TestOneLongResultAtATime(t *testing.T) {
	var done, early atomic.Int64
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, func(cfg *Config) {
			cfg.Modules[0].Endpoints[0].Lines = func(context.Context, ensembl.Call) (l ensembl.Lines, _ error) {
				l.Prepare = func(_ context.Context, lines []ensembl.Line) (ensembl.Group, error) {
					return ensembl.Group{Append: func(_ context.Context, dst []byte, i int, deferLong bool) ([]byte, error) {
						if deferLong {
							return nil, ensembl.ErrLongResult
						}
						if done.Add(1) != int64(lines[i].Number) {
							early.Add(1)
						}
						return append(dst, "1\n"...), nil
					}}, nil
				}
				return l, nil
			}
		})

		body := strings.Repeat("1\n", 8*groupLines)
		_, got, err := send(t, n, "/echo?content-type="+apispec.NDJSON, strings.NewReader(body))
		if err != nil || got != body || early.Load() > 0 {
			t.Errorf("%d of %d bytes, %d results out of turn: %v", len(got), len(body), early.Load(), err)
		}
	})
}

func TestVerbatimLines(t *testing.T) {
	race.SkipCostly(t)

	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, copyInput)
		wide, tooWide := strings.Repeat("x", 2*ensembl.MaxLine)+"\n", strings.Repeat("x", maxVerbatim+1)+"\n"
		many := strings.Repeat("a\n", 3*groupLines)

		for _, c := range []struct {
			name, body string
			status     int
			end        string // of the response; empty if it equals the body
			aborted    bool
		}{
			{"wide lines", "#a\n#" + wide + wide + "#b\n" + many + wide + wide + "z\n", 200, "", false},
			{"only a header", "#a\n#b\n", 200, "", false},
			{"an error", "#a\nwrong\n", 200, "#a\nwrong: It is wrong\n", false},
			{"a failure", "#a\n" + many + "lost\n", 200, "again in a few seconds.\n", true},
			{"a line beyond the limit", "#a\nb\n" + tooWide, 200, "b\naborted: The body has a line of more than 16 MiB, " +
				"at line 3. Remove samples or header lines, or use the command origin annotate\n", true},
			{"BCF", zipped("BCF\x02\x02"), 400, `bcftools view"}`, false},
			{"old line ends", "#a\rb\rc\r", 200, "#a\nb\nc\n", false},
			{"too many short comments", strings.Repeat("#\n", maxVerbatim/minCommentBytes+1), 400, `origin annotate"}`, false},
			{"too many fields", strings.Repeat("x\t", maxVerbatim/fieldBytes) + "x\n", 400, `origin annotate"}`, false},
			{"a header beyond the limit", strings.Repeat("#"+wide, 9), 400, `origin annotate"}`, false},
		} {
			status, got, err := send(t, n, "/echo?content-type="+apispec.VCF, strings.NewReader(c.body))

			right := got == c.body || (c.end != "" && strings.HasSuffix(got, c.end))
			if status != c.status || (err != nil) != c.aborted || !right {
				t.Errorf("%s: %d, %v, %d bytes that end with %q", c.name, status, err, len(got), got[max(len(got)-200, 0):])
			}
		}
	})
}

// A file of bgzip that is cut between two blocks is valid gzip.
func TestBGZFWithoutItsLastBlock(t *testing.T) {
	block := func(text string) string {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		w.Extra = []byte("BC\x02\x00\x00\x00")
		io.WriteString(w, text)
		w.Close()
		return b.String()
	}

	files := map[string]bool{block("a\n") + block(""): true, block("a\n"): false, zipped("a\n"): true}
	for file, complete := range files {
		_, err := io.ReadAll(&bgzfChecker{in: iotest.OneByteReader(strings.NewReader(file))})
		if errors.Is(err, io.ErrUnexpectedEOF) == complete {
			t.Errorf("%q: %v", file, err)
		}
	}

	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, nil)
		_, got, err := send(t, n, "/echo", strings.NewReader(block("a\nb\n")))
		if !strings.Contains(got, "The body is incomplete") {
			t.Errorf("the response is %q, %v", got, err)
		}
	})
}
