package edge

import (
	"net/http"

	"mirrornet/pkg/protocol/martquery"
)

// translatesMart reports whether r is a request of BioMart's web service that this node translates. It needs the whole
// body, and a catalogue with the endpoints. Any other request goes on as it is.
func (dp *dispatcher) translatesMart(r *http.Request, ex *exchange) bool {
	buffered := r.ContentLength == 0 || ex.held.content() != nil
	if !martquery.IsServiceRequest(r) || dp.mode != Auto || !buffered {
		return false
	}

	current := ex.dataset.keeper.Settled(ex.sendProcessing).Current
	if current == nil {
		return false
	}

	endpoint, _, _ := current.Index.Match(http.MethodPost, martquery.QueryPath)
	return endpoint != nil
}

// serveMart translates a request of BioMart's web service, serves it, and translates the response back. Other
// nodes get only the translation, so they need not know the client's Host.
func (dp *dispatcher) serveMart(w http.ResponseWriter, r *http.Request, ex *exchange, next http.Handler) {
	out := martquery.NewWriter(w, r)
	via := martquery.Arrival{TLS: ex.scheme == "https", Prefix: ex.prefix, Forwarded: ex.hops > 0}

	translated, body, err := martquery.Translate(r, ex.held.content(), via)
	if err == nil {
		ex.translated = true
		ex.held.translation = body
		ex.query = translated.URL.RawQuery
		dp.act(out, translated, ex, next)
	} else {
		ex.outcome.Action = "refuse"
		dp.responder.fail(out, r, &failure{status: http.StatusBadRequest, message: err.Error()})
	}

	ex.finishSending()
	out.Finish()
}
