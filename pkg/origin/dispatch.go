package origin

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/spool"
	"mirrornet/pkg/util/redact"
)

// dispatcher runs API requests through the modules.
type dispatcher struct {
	cfg       *Config
	endpoints map[string]*ensembl.Endpoint // by ID
	admission *admission
	spooled   *spool.Disk

	lineWorkers int // for one streamed batch; 0 means the server's default
}

func newDispatcher(cfg *Config, specs []apispec.Endpoint) (*dispatcher, error) {
	d := &dispatcher{cfg: cfg, endpoints: map[string]*ensembl.Endpoint{}, admission: newAdmission(*cfg, specs)}
	d.spooled = &spool.Disk{Limit: spoolBytes}
	for _, m := range cfg.Modules {
		for _, e := range m.Endpoints {
			if e.Handle == nil && (!cfg.onlyMirrors() || e.NeverForward) {
				return nil, fmt.Errorf("origin: module %s: endpoint %q has no handler", m.Name, e.Spec.ID)
			}
			if e.Lines == nil && !cfg.onlyMirrors() && e.Spec.Streams(apispec.NDJSON) {
				return nil, fmt.Errorf("origin: module %s: endpoint %q offers %s and has no Lines",
					m.Name, e.Spec.ID, apispec.NDJSON)
			}
			d.endpoints[e.Spec.ID] = &e
		}
	}
	return d, nil
}

// neverForwards reports whether the endpoint with this ID sets [ensembl.Endpoint.NeverForward].
func (d *dispatcher) neverForwards(id string) bool {
	e := d.endpoints[id]
	return e != nil && e.NeverForward
}

// serve handles one API request. try judges the response. It is nil if no upstream server will be asked.
// loadable becomes [ensembl.Call.Loadable].
func (d *dispatcher) serve(
	w http.ResponseWriter, r *http.Request, s *state, m match, try *localTry, loadable ensembl.Loadable,
) {
	if !m.ok {
		d.serveUnmatched(w, r, s, m.methods)
		return
	}
	req := m.Request

	if try == nil && s.genome != nil {
		try = &localTry{coverage: coverage.Alone(s.genome), endpoint: d.endpoints[req.Endpoint.ID], header: w.Header(),
			kept: true}
	}
	if try != nil {
		r = r.WithContext(try.traced(r.Context()))
	}

	if req.Format == apispec.HTML {
		req.Root = linkRoot(r)
	}

	res, err := d.execute(w, r, s, req, try, loadable)
	defer res.reserved.Release()
	if res.after != nil {
		defer res.after()
	}

	if !res.begun {
		err = preferAbsence(r.Context(), err)
	}
	if err != nil && !res.begun && !errors.Is(err, errCallback) {
		err = try.after(r.Context(), err)
	}

	switch {
	case errors.Is(err, errDeclined): // the caller forwards the request
	case res.begun && err != nil:
		level := slog.LevelWarn
		if errors.Is(err, errClient) || r.Context().Err() != nil {
			level = slog.LevelDebug
		}
		d.cfg.Logger.Log(r.Context(), level, "response aborted", "endpoint", req.Endpoint.ID, "err", causeOf(err))
		panic(http.ErrAbortHandler) // a truncated body must not look complete
	case res.begun: // execute has sent the response
	case err != nil:
		d.fail(w, r, s, req, err)
	case res.Stream != nil:
		d.writeStream(w, r, s, req, res)
	default:
		writeResult(w, r, s, req, res)
	}
}

// result is a module's answer, prepared for sending.
type result struct {
	ensembl.Answer
	body     []byte // nil if Stream writes the body
	tag      string
	reserved *budget.Claim // of a long response
	begun    bool          // the response header has been sent
	after    func()        // if not nil, runs after the response is sent
}

// execute waits for a worker, calls the module and renders the body.
//
// A stream of known length is generated here only to hash it. With a strong ETag, an edge can resume an interrupted
// download.
func (d *dispatcher) execute(
	w http.ResponseWriter, r *http.Request, s *state, req apispec.Request, try *localTry, loadable ensembl.Loadable,
) (res result, err error) {
	call, err := d.newCall(w.Header(), r, s, req)
	call.Loadable = loadable
	try.read(call)
	if err != nil {
		return res, err
	}
	if req.Streams() {
		err = d.serveLines(w, r, s, call, try, &res)
		return res, err
	}
	if err := try.before(r.Context(), &call); err != nil {
		return res, err
	}
	if err := coverage.CheckGroups(d.endpoints[req.Endpoint.ID], call); err != nil {
		return res, err
	}

	ctx, cancel := context.WithTimeout(r.Context(), d.cfg.Timeout)
	defer cancel()
	p := &permit{admission: d.admission, id: req.Endpoint.ID, canary: s.canaries[r.RequestURI]}
	end, err := p.start(ctx)
	defer end()
	if err != nil {
		return res, err
	}
	defer p.leave()

	if err = d.serveElements(ctx, w, r, s, call, try, &res, p); err != nil || res.begun {
		return res, err
	}
	if res.Answer, err = d.endpoints[p.id].Handle(ctx, call); err != nil {
		return res, err
	}
	if r.Context().Err() != nil { // nobody would read the body
		return res, r.Context().Err()
	}
	if err := genomedb.AbsenceIn(ctx); err != nil {
		return res, err
	}
	if err := try.after(ctx, nil); err != nil {
		return res, err
	}
	res.Elements = nil // it would keep the data in memory while the body is sent

	if req.Format == apispec.HTML { // only a page of the sample shows its banner
		req.Data = s.label(req, res.Tags).data
		call.Request.Data = req.Data
	}

	if req.Unsupported && req.Endpoint.Refuse415 { // as in the Perl server, other errors of a GET come first
		return res, errUnsupported
	}
	if render.Incremental(req.Format, res.Answer) {
		if err = d.deliver(w, r, s, call, &res, p); err == nil && !res.begun {
			res.tag = etag(req.Format, res.body)
		}
		return res, err
	}
	if res.Stream != nil {
		sum := newETagHash(req.Format)
		err = res.Stream.Write(ctx, sum)
		res.tag = entityTag(sum)
		if err == nil && res.Stream.Length > sendFrom && r.Header["Accept-Encoding"] != nil {
			res.reserved, err = d.admission.reserve(ctx, budget.Response, coderCost)
		}
		return res, err
	}
	if res.body, err = render.Body(req, res.Answer); err != nil {
		return res, err
	}
	res.Value = nil // free the memory while the body is sent
	if res.reserved, err = d.admission.reserve(ctx, budget.Response, len(res.body)); err == nil {
		res.tag = etag(req.Format, res.body)
	}
	return res, err
}

// newCall validates the request and reads its body. head is the header of the response.
func (d *dispatcher) newCall(
	head http.Header, r *http.Request, s *state, req apispec.Request,
) (call ensembl.Call, err error) {
	call = d.cfg.call(s.genome)
	call.Request = req
	if req.Callback != "" && !apispec.ValidCallback(req.Callback) {
		return call, errCallback
	}
	if err := checkParams(req); err != nil {
		return call, err
	}
	if req.Endpoint.Method != http.MethodPost {
		return call, nil
	}
	if req.Unsupported && req.Endpoint.Refuse415 {
		return call, errUnsupported
	}
	if req.Streams() { // serveLines reads the body
		return call, nil
	}
	call.Body, err = readPost(head, r, req)
	return call, err
}

var errUnsupported = &ensembl.Error{
	Status: http.StatusUnsupportedMediaType, Message: "Cannot find a Content-Type supported by your client.",
}

// errCallback is always sent as JSON, and before any refusal for missing data, as the edges send it.
var errCallback = ensembl.BadRequest(apispec.BadCallback)

// causeOf returns the text of a request's error for the log.
func causeOf(err error) string {
	// A refusal is written for the client, and may repeat its variant.
	if refusal, isRefusal := errors.AsType[*ensembl.Error](err); isRefusal {
		return fmt.Sprintf("refused with status %d", refusal.Status)
	}
	return redact.Cause(err)
}

// unfinishedImport returns the response to a request that needs an unfilled table.
func unfinishedImport(cause *genomedb.UnfilledError) *ensembl.Error {
	return &ensembl.Error{Status: http.StatusServiceUnavailable,
		Message: "This server's database is incomplete. The cause is that " + cause.Error() + "."}
}

// fail maps err to a status and writes the error response.
func (d *dispatcher) fail(w http.ResponseWriter, r *http.Request, s *state, req apispec.Request, err error) {
	absent, isAbsent := errors.AsType[*genomedb.AbsentError](err)
	unfilled, isUnfilled := errors.AsType[*genomedb.UnfilledError](err)
	refusal, isRefusal := errors.AsType[*ensembl.Error](err)

	var e *ensembl.Error
	switch {
	case isAbsent:
		e = misdirected(absent)
	case isUnfilled:
		e = unfinishedImport(unfilled)
	case isRefusal:
		e = refusal
	case r.Context().Err() == context.Canceled:
		return // the client has disconnected
	case errors.Is(err, context.DeadlineExceeded):
		w.Header().Set("Retry-After", "5")
		e = &ensembl.Error{
			Status: http.StatusServiceUnavailable, Message: "The request took too long. Request less data at a time.",
		}
	case errors.Is(err, genomedb.ErrUnavailable):
		d.cfg.Logger.Warn("request failed", "endpoint", req.Endpoint.ID, "err", causeOf(err))
		w.Header().Set("Retry-After", "5")
		e = &ensembl.Error{Status: http.StatusServiceUnavailable,
			Message: "The database cannot be reached at the moment. Try again in a few seconds."}
	default:
		d.cfg.Logger.Error("request failed", "endpoint", req.Endpoint.ID, "err", causeOf(err))
		e = &ensembl.Error{Status: http.StatusInternalServerError, Message: internalMessage}
	}

	setFreshness(w.Header(), req.Endpoint, e.Status)
	if tags := cacheTags(s, req, nil); tags != "" {
		w.Header().Set("Cache-Tag", tags)
	}

	format := req.ErrorFormat
	if e.Status == http.StatusUnsupportedMediaType || e == errCallback {
		format = apispec.JSON
	}
	if e.Status == http.StatusOK && req.Format == apispec.JSONP && req.Callback != "" {
		writeBatchError(w, r, s, req, e)
		return
	}
	writeLabelledError(w, r, s, s.label(req, nil), s.scope(req, nil), format, e)
}
