package hostroute

import (
	"bytes"
	"io"
	"net/http"
	"strings"
)

// nullKnown is in a result of /vep whose known variants are not loaded. Ensembl never sends it, so many scripts fail on
// it. No header tells of it, because it can begin at any line of a stream.
var nullKnown = []byte(`"colocated_variants":null`)

// watchForNull has the summary explain a null in a response of /vep.
func (rt *Router) watchForNull(ex *exchange, a *answer) {
	if a.StatusCode != http.StatusOK || !strings.HasPrefix(ex.request.URL.Path, "/vep/") {
		return
	}

	watchBody(a, &nullWatcher{report: func() {
		rt.tally.withGaps(ex.server, func(g *gaps) { g.null = ex.explainNull() })
	}})
}

// explainNull returns the ways to get rid of a null.
func (ex *exchange) explainNull() note {
	const cause = "Some results had null for colocated_variants, because their known variants are not loaded. " +
		"Many scripts fail on that."

	without := "If the command needs no known variants, run it with --no-known-variants."
	if ex.request.URL.Query().Get("known_variants") == "0" {
		without = "The server has ignored known_variants=0, so its operator must upgrade it."
	}

	with := "To get them, load their VCF files with --variants, or repeat the run when the upstream server answers."
	if upstream := ex.upstream(); upstream != "" {
		with = "To get them, load their VCF files with --variants, or add --upstream " + upstream
	}
	return note{causes: []string{cause}, remedy: without + " " + with}
}

// nullWatcher reports the first nullKnown in a body.
type nullWatcher struct {
	report func()
	text   []byte // the end of the earlier chunks, in which a null may begin
}

func (w *nullWatcher) Write(chunk []byte) (int, error) {
	w.text = append(w.text, chunk...)
	if bytes.Contains(w.text, nullKnown) {
		w.report()
		return 0, io.EOF // the rest need not be unpacked
	}

	end := w.text[max(len(w.text)-len(nullKnown), 0):]
	w.text = append(w.text[:0], end...)
	return len(chunk), nil
}
