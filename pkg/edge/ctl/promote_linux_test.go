package ctl

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/test/kit/edgefiles"
)

// typed returns a terminal on which a user has typed a line.
func typed(t *testing.T, line string) *os.File {
	terminal, keyboard := edgefiles.Terminal(t)
	fmt.Fprintln(keyboard, line)
	return terminal
}

func TestPromoteAsksIfSpeciesWouldVanish(t *testing.T) {
	const (
		lacking  = `{"origin": 2, "vanishing": ["danio_rerio"]}`
		complete = `{"origin": 2}`
	)
	long := `{"origin": 2, "vanishing": [` + strings.Repeat(`"a", `, 30) + `"homo_sapiens"]}`

	for _, test := range []struct {
		preview, reply, flag, want string // without a reply, there is no terminal
		promotes                   bool
	}{
		{lacking, "n", "", "danio_rerio.\nPromote it? [y/N]", false},
		{lacking, "y", "", "danio_rerio.\nPromote it? [y/N]", true},
		{lacking, "n", "--yes", "danio_rerio.\nOrigin 2 leads", true},
		{lacking, "", "", "danio_rerio.\nOrigin 2 leads", true},
		{complete, "n", "", "Origin 2 leads", true},
		{long, "", "", ": homo_sapiens" + strings.Repeat(", a", 19) + " and 11 more.", true},
	} {
		var promoted atomic.Bool
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method == http.MethodPost:
				promoted.Store(true)
				io.WriteString(w, `{"origin": 2}`)
			default:
				io.WriteString(w, test.preview)
			}
		}))
		defer node.Close()

		var out strings.Builder
		c := promoteCommand()
		c.SetArgs(strings.Fields("--config= --admin " + node.URL + " " + test.flag))
		c.SetOut(&out)
		c.SetErr(&out)
		c.SetIn(strings.NewReader(""))
		if test.reply != "" {
			c.SetIn(typed(t, test.reply))
		}

		err := executePatiently(c)
		if promoted.Load() != test.promotes || (err == nil) != test.promotes || !strings.Contains(out.String(), test.want) {
			t.Errorf("want %+v; promoted is %v, the error %v, and the output %q", test, promoted.Load(), err, out.String())
		}
	}
}
