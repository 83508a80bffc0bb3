package origin

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	"unicode/utf16"

	"github.com/klauspost/compress/zstd"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/pools"
	"mirrornet/pkg/test/sim/simnet"
)

// echoed is the test endpoint's result for one line.
type echoed struct {
	Input string `json:"input"`
	Pad   string `json:"pad,omitempty"`
}

// echo returns its input line. Certain words trigger special behaviour.
func echo(ctx context.Context, line ensembl.Line) ([]any, error) {
	word, number, _ := strings.Cut(line.Text, " ")
	n, _ := strconv.Atoi(number)
	switch word {
	case "wrong":
		return nil, ensembl.BadRequest("It is wrong\n")
	case "late":
		<-ctx.Done()
		return nil, ctx.Err()
	case "lost":
		return nil, fmt.Errorf("asking: %w", genomedb.ErrUnavailable)
	case "panic":
		panic("a line")
	case "twice":
		return []any{echoed{Input: line.Text}, echoed{Input: line.Text}}, nil
	case "long":
		return []any{echoed{line.Text, strings.Repeat("x", n)}}, nil
	}
	if line.Cut {
		return []any{echoed{Input: fmt.Sprint("cut at ", len(line.Text))}}, nil
	}
	return []any{echoed{Input: line.Text}}, nil
}

// linesServer serves /echo on the host origin.
func linesServer(t *testing.T, n *simnet.Network, set func(*Config)) {
	t.Helper()
	spec := apispec.Endpoint{
		ID:      "echo",
		Path:    "/echo",
		Method:  "POST",
		Group:   "Things",
		Summary: "Things",
		Formats: []string{apispec.JSON, apispec.NDJSON},
		Body:    &apispec.Body{ListOf: "things", Safe: true},
	}
	cfg := Config{Genome: tiny(t), Modules: []ensembl.Module{{Name: "things", Endpoints: []ensembl.Endpoint{{Spec: spec,
		Handle: func(context.Context, ensembl.Call) (ensembl.Answer, error) {
			return ensembl.Answer{Value: "a list"}, nil
		},
		Lines: func(_ context.Context, c ensembl.Call) (l ensembl.Lines, err error) {
			if c.Query.Get("refuse") != "" {
				return l, ensembl.BadRequest("No")
			}
			if c.Body != nil {
				err = json.Unmarshal(c.Body["things"], &l.Given)
			}
			l.Prepare = func(_ context.Context, lines []ensembl.Line) (ensembl.Group, error) {
				return ensembl.Group{Append: func(ctx context.Context, dst []byte, i int, _ bool) ([]byte, error) {
					values, err := echo(ctx, lines[i])
					if err != nil {
						return nil, err
					}
					return ensembl.AppendNDJSON(dst, values...)
				}}, nil
			}
			return l, err
		}}}}}}
	if set != nil {
		set(&cfg)
	}
	cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	h, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}

	s := &http.Server{Handler: h, ReadTimeout: 30 * time.Second, WriteTimeout: writeTimeout}
	go s.Serve(n.Host("origin").Listen(80))
}

// send posts body and returns the response, and the read error if it was aborted.
func send(
	t *testing.T, n *simnet.Network, target string, body io.Reader, fields ...string,
) (status int, answer string, cut error) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://origin"+target, body)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Accept", apispec.NDJSON)
	for i := 0; i < len(fields); i += 2 {
		r.Header.Set(fields[i], fields[i+1])
	}

	client := http.Client{Transport: &http.Transport{DialContext: n.Host("client").Dial}} // accepts gzip
	resp, err := client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(b), err
}

func zipped(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	io.WriteString(z, text)
	z.Close()
	return b.String()
}

// wide encodes text as UTF-16LE.
func wide(text string) string {
	var b []byte
	for _, u := range utf16.Encode([]rune(text)) {
		b = append(b, byte(u), byte(u>>8))
	}
	return string(b)
}

// swapped converts UTF-16LE to UTF-16BE.
func swapped(text string) string {
	b := []byte(text)
	for i := 0; i+1 < len(b); i += 2 {
		b[i], b[i+1] = b[i+1], b[i]
	}
	return string(b)
}

// TestLines covers the accepted body encodings and the errors for invalid bodies.
func TestLines(t *testing.T) {
	defer pools.Empty()

	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, nil)
		const two = `{"input":"a"}` + "\n" + `{"input":"ü b"}` + "\n"
		long := strings.Repeat("y", 10<<20)
		for name, c := range map[string]struct {
			body   string
			fields []string
			status int
			want   string // the entire body, or a substring of the error
		}{
			"line ends":             {"a\nü b\n", nil, 200, two},
			"no last line end":      {"a\nü b", nil, 200, two},
			"line ends of Windows":  {"##x\r\na\r\n\r\nü b\r\n", nil, 200, two},
			"a form's type":         {"a\nü b", []string{"Content-Type", "application/x-www-form-urlencoded"}, 200, two},
			"a byte-order mark":     {"\ufeffa\nü b", nil, 200, two},
			"UTF-16":                {"\xff\xfe" + wide("a\r\nü b\r\n"), nil, 200, two},
			"UTF-16, big end first": {"\xfe\xff" + swapped(wide("a\nü b\n")), nil, 200, two},
			"UTF-16 without a mark": {wide("a\nü b\n"), nil, 400, "in line 1, the text has a NUL byte, as UTF-16"},
			"carriage returns":      {"##x\na\rü b\r", nil, 200, two},
			"Windows-1252": {"a\nwrong \xe9", nil, 200, `{"input":"a"}` + "\n" + `{"input":"wrong �","error":` +
				`"It is wrong. The encoding of line 2 is not UTF-8, which may be the cause; save the file as UTF-8"}` + "\n"},
			"gzip":      {zipped("a\nü b\n"), []string{"Content-Encoding", "gzip"}, 200, two},
			"no coding": {"a\nü b\n", []string{"Content-Encoding", "Identity"}, 200, two},
			"zstd": {string(zstd.EncodeTo(nil, []byte("a\nü b\n"))),
				[]string{"Content-Encoding", "zstd"}, 200, two},
			"gzip file":                  {zipped("a\nü b\n"), nil, 200, two},
			"gzip file with gzip coding": {zipped(zipped("a\nü b\n")), []string{"Content-Encoding", "gzip"}, 200, two},
			"an object":                  {`{"things": ["a", "ü b"]}`, nil, 200, two},
			"an object over lines":       {"\n{\n \"things\": [\n\"a\",\n\"ü b\"]\n}\n", nil, 200, two},
			"objects on lines": {`{"x":1}` + "\n" + `{"x":`, nil, 200,
				`{"input":"{\"x\":1}"}` + "\n" + `{"input":"{\"x\":"}` + "\n"},
			"invalid element": {"wrong <\na", nil, 200, `{"input":"wrong <","error":"It is wrong"}` + "\n" +
				`{"input":"a"}` + "\n"},
			"element with two results": {"twice", nil, 200, `{"input":"twice"}` + "\n" + `{"input":"twice"}` + "\n"},
			"10 MB in a line": {"a\n" + long + "\na", nil, 200,
				`{"input":"a"}` + "\n" + `{"input":"cut at 1048576"}` + "\n" + `{"input":"a"}` + "\n"},
			"only header lines": {"##x\n#CHROM\n", nil, 200, ""},
			"lost line ends":    {"##x#CHROM1", nil, 400, "--data-binary @FILE"},
			"nothing":           {"", nil, 400, "The body is empty"},
			"workbook":          {"PK\x03\x04", nil, 400, "The body is not text, but an Excel workbook"},
			"old workbook":      {"\xd0\xcf\x11\xe0", nil, 400, "The body is not text, but an Excel workbook"},
			"no text":           {"BCF\x02\x02", nil, 400, "The body is not text: its byte 4 is 0x02"},
			"a form": {"--x", []string{"Content-Type", "multipart/form-data; boundary=x"}, 400,
				"The body is a form"},
			"truncated gzip file": {zipped("a\nb\n")[:12], nil, 400, "The body is incomplete"},
			"no gzip": {"a line of text\nb\n", []string{"Content-Encoding", "gzip"}, 400,
				"The body cannot be read"},
			"another coding":  {"a", []string{"Content-Encoding", "br"}, 415, "'br' is not supported"},
			"object too long": {`{"things": ["` + long + `"]}`, nil, 413, "POST message too large"},
			"a broken object": {"{\n" + `"things": [`, nil, 400, "The POST body is not JSON"},
		} {
			status, got, cut := send(t, n, "/echo", struct{ io.Reader }{strings.NewReader(c.body)}, c.fields...)
			if cut != nil || status != c.status || status == 200 && got != c.want ||
				status != 200 && !strings.Contains(got, c.want) {
				t.Errorf("%s: %d %.300s, %v\nwant %d %s", name, status, got, cut, c.status, c.want)
			}
		}
		if status, got, _ := send(t, n, "/echo?refuse=1", strings.NewReader("a")); status != 400 || got != `{"error":"No"}` {
			t.Errorf("a refusal: %d %s", status, got)
		}
		if status, got, _ := send(t, n, "/echo?content-type="+apispec.NDJSON, strings.NewReader("a"),
			"Accept", apispec.JSON); status != 200 || got != `{"input":"a"}`+"\n" {
			t.Errorf("by the query: %d %s", status, got)
		}
	})
}

// The encoding is detected even if the body arrives one byte at a time.
func TestLinesByteByByte(t *testing.T) {
	for body, want := range map[string]string{
		`{"x":1}` + "\n" + `{"x":2}` + "\n": `1:{"x":1} 2:{"x":2} `,
		"{\n" + `"things": [1]}`:            "object",
		`{"things": [1]}` + "\n":            "object",
		"\xff\xfe" + wide("a\nb\n"):         "1:a 2:b ",
	} {
		l, err := readLines(nil, iotest.OneByteReader(strings.NewReader(body)), &apispec.Endpoint{
			Body: &apispec.Body{ListOf: "things"},
		})
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if l.isObject {
			got = "object"
		}
		for list, err := l.next(nil, 9); !l.isObject && err == nil; list, err = l.next(nil, 9) {
			for _, line := range list {
				got += fmt.Sprintf("%d:%s ", line.Number, line.Text)
			}
		}
		if got != want {
			t.Errorf("%q is %s, want %s", body, got, want)
		}
	}
}

// Results keep the input order across groups, even if some are long.
func TestLinesInOrder(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, nil)
		var body, want bytes.Buffer
		for i := range 5000 {
			line, pad := strconv.Itoa(i), ""
			if i%500 == 3 {
				line, pad = "long 700000", `,"pad":"`+strings.Repeat("x", 700_000)+`"`
			}
			fmt.Fprintln(&body, line)
			fmt.Fprintf(&want, `{"input":"%s"%s}`+"\n", line, pad)
		}
		for _, coding := range []string{"identity", "gzip", "br", "zstd"} {
			_, got, cut := send(t, n, "/echo", bytes.NewReader(body.Bytes()), "Accept-Encoding", coding)
			if coding != "identity" {
				continue // these only need to finish
			}
			if got != want.String() || cut != nil {
				t.Errorf("%s: wrong body of %d bytes, want %d, %v", coding, len(got), want.Len(), cut)
			}
		}
	})
}

// With every content coding, a line's result arrives before the next line is sent.
func TestLinesAreStreamed(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, nil)
		for _, coding := range []string{"identity", "gzip"} {
			in, out := io.Pipe()
			r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://origin/echo", in)
			r.Header.Set("Accept", apispec.NDJSON)
			r.Header.Set("Accept-Encoding", coding)
			go io.WriteString(out, "v0\n")
			resp, err := n.Host("client").Client().Do(r)
			if err != nil {
				t.Fatal(err)
			}
			var from io.Reader = resp.Body
			if coding == "gzip" {
				if from, err = gzip.NewReader(resp.Body); err != nil {
					t.Fatal(err)
				}
			}
			lines := bufio.NewReader(from)
			for i := range 5 {
				if got, err := lines.ReadString('\n'); got != fmt.Sprintf(`{"input":"v%d"}`+"\n", i) || err != nil {
					t.Fatalf("%s: line %d is %q, %v", coding, i, got, err)
				}
				fmt.Fprintf(out, "v%d\n", i+1)
			}
			out.Close()
			if _, err := io.Copy(io.Discard, lines); err != nil {
				t.Error(err)
			}
			resp.Body.Close()
		}
	})
}

// An aborted response ends with an error line and does not look complete.
func TestLinesCut(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, nil)
		first := strings.Repeat("a\n", groupLines)
		for word, want := range map[string]string{"lost": "The database cannot be reached", "panic": internalMessage} {
			status, got, cut := send(t, n, "/echo", strings.NewReader(first+word+"\na\n"))
			if status != 200 || !errors.Is(cut, io.ErrUnexpectedEOF) || !strings.Contains(got, want) ||
				strings.Count(got, "\n") != groupLines+1 {
				t.Errorf("%s: %d %v %q", word, status, cut, got)
			}
			// A client that is waiting for results also gets the error.
			in, out := io.Pipe()
			defer out.Close()
			go io.WriteString(out, first+word+"\n")
			if _, got, cut := send(t, n, "/echo", in); cut == nil || !strings.Contains(got, want) {
				t.Errorf("%s, while the client waits: %v %q", word, cut, got)
			}
			if status, got, _ := send(t, n, "/echo", strings.NewReader(word)); status < 500 || !strings.Contains(got, want) {
				t.Errorf("%s at first: %d %s", word, status, got)
			}
		}
	})
}

// A client that sends everything before it reads gets the full response, even if that exceeds the buffers.
func TestLinesToSilentClient(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		linesServer(t, n, nil)
		c, err := n.Host("client").Dial(t.Context(), "tcp", "origin:80")
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		const count = 500
		line := "long 20000 " + strings.Repeat("z", 10_000) + "\n" // long enough to block the sender too
		fmt.Fprintf(c, "POST /echo HTTP/1.1\r\nHost: x\r\nAccept: %s\r\nContent-Length: %d\r\n\r\n",
			apispec.NDJSON, count*len(line))
		for range count {
			if _, err := io.WriteString(c, line); err != nil {
				t.Fatalf("the server stopped reading the request: %v", err)
			}
		}
		resp, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(resp.Body)
		if got := bytes.Count(b, []byte("\n")); got != count || err != nil {
			t.Errorf("%d lines, %v; want %d", got, err, count)
		}
	})
}
