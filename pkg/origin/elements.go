package origin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/limit/budget"
)

// errWhole means that a batch must be handled as a whole.
var errWhole = ensembl.BadRequest("The batch cannot be split")

// declareElements completes the declaration of a batch's elements. It removes the declaration if an upstream serves
// the batch and is no [Mirror], because that server's rules for joining are unknown.
func declareElements(spec *apispec.Endpoint, e *ensembl.Endpoint, cfg *Config) error {
	if spec.Body == nil || spec.Body.Elements == nil {
		return nil
	}

	body := *spec.Body
	rule := *spec.Body.Elements
	limits := cfg.Limits.WithDefaults()
	if rule.Join != apispec.JoinObject && rule.Join != apispec.JoinList {
		return fmt.Errorf("origin: endpoint %q: Elements.Join is %q; write object or list", spec.ID, rule.Join)
	}

	rule.Limit = limits.Post
	if e.MaxElements != nil {
		rule.Limit = e.MaxElements(limits)
	}

	spec.Body, body.Elements = &body, &rule
	if _, splits := cfg.mirror(); cfg.onlyMirrors() && !splits {
		body.Elements = nil
	}
	return nil
}

// serveElements sends one result for each element of a batch, if an edge requested that. Unless it sets res.begun or
// fails, the caller sends the ordinary response.
func (d *dispatcher) serveElements(
	ctx context.Context, w http.ResponseWriter, r *http.Request, s *state, call ensembl.Call, try *localTry,
	res *result, p *permit,
) error {
	mode := r.Header.Get(header.Elements)
	if call.Body == nil || (mode != elements.Whole && mode != elements.Part) {
		return nil
	}
	out, err := d.encodeElements(ctx, s, call, try, r.Header)
	err = preferAbsence(ctx, err)

	if _, ok := errors.AsType[*ensembl.Error](err); ok {
		res.begun = mode == elements.Part
		if res.begun {
			setCommonHeaders(w, s)
			elements.Decline(w)
		}
		return nil
	}
	if err == nil {
		res.reserved, err = d.admission.reserve(ctx, budget.Response, len(out.Bytes))
	}
	res.begun = err == nil
	if res.begun {
		p.leave()
		setCommonHeaders(w, s)
		out.Respond(deadlineWriter{w, http.NewResponseController(w)})
	}
	return err
}

// encodeElements calls the batch's handler. An [*ensembl.Error] means that the batch cannot be split.
func (d *dispatcher) encodeElements(
	ctx context.Context, s *state, call ensembl.Call, try *localTry, request http.Header,
) (*elements.Encoder, error) {
	batch, spec := elements.Split(s.index, call.Request, call.Body), call.Endpoint.Body
	if batch == nil || checkParams(batch.Request) != nil {
		return nil, errWhole
	}

	list, _ := json.Marshal(batch.IDs) // encoding strings cannot fail
	call.Request = batch.Request
	call.Body = map[string]json.RawMessage{spec.ListOf: list}
	call.PerElement = true

	a, err := d.endpoints[call.Endpoint.ID].Handle(ctx, call)
	if err != nil {
		return nil, err
	}
	if a.Elements == nil {
		return nil, errWhole
	}

	out := &elementEncoder{Encoder: elements.NewEncoder(request), state: s, batch: batch, added: map[string]bool{},
		mayCut: request[header.MoreElements] != nil}

	out.missing, err = try.beforeElements(ctx)
	if err != nil {
		return nil, err
	}

	err = a.Elements(ctx, func(e ensembl.Element) error { return out.add(ctx, e) })
	if err != nil && !out.Cut {
		return nil, err
	}
	if err := try.afterElements(ctx, out.missing); err != nil {
		return nil, err
	}

	allowsEmpty := spec.Elements.Null || spec.Elements.Empty != ""
	if len(out.added) == 0 && request.Get(header.Elements) == elements.Whole && !allowsEmpty {
		return nil, errWhole // the edge needs the error message
	}

	for i, id := range batch.IDs {
		if !out.added[id] && !out.Cut {
			h := out.header(batch.GetRequest(i), ensembl.Answer{}, nil)
			h.Set("Cache-Control", batch.Get.Freshness.CacheControl(http.StatusNotFound))
			out.Add(elements.Result{ID: id, BatchOnly: true, Header: h})
		}
	}
	return &out.Encoder, nil
}

// elementEncoder renders each element as the GET endpoint does.
type elementEncoder struct {
	elements.Encoder
	state *state
	batch *elements.Batch
	added map[string]bool
	body  bytes.Buffer // of the current element

	model headerModel

	missing []string // what each element lacks
	mayCut  bool     // the edge asks again for the elements that have no room
}

// Write appends to the current element's body.
func (enc *elementEncoder) Write(p []byte) (int, error) {
	if !enc.HasRoom(enc.body.Len() + len(p)) {
		enc.Cut = enc.mayCut && len(enc.Bytes) > 0
		return 0, errWhole
	}
	return enc.body.Write(p)
}

func (enc *elementEncoder) add(ctx context.Context, e ensembl.Element) error {
	i, ok := enc.batch.Index(e.ID)
	if !ok || enc.added[e.ID] {
		return fmt.Errorf("element %q is repeated or not in the batch", e.ID)
	}
	enc.added[e.ID] = true
	req := enc.batch.GetRequest(i)
	if err := enc.render(ctx, req, e.Answer); err != nil {
		return err
	}
	body := enc.body.Bytes()
	streamed := len(body) > sendFrom && render.Incremental(req.Format, e.Answer) // the GET has another ETag
	enc.Add(elements.Result{ID: e.ID, BatchOnly: e.BatchOnly || streamed,
		Header: enc.header(req, e.Answer, body), Body: body})

	// If the batch is likely to be too long, stop early, because the work will be repeated.
	size := len(enc.Bytes)
	if !enc.mayCut && size > sendFrom && size/len(enc.added) > elements.MaxBytes/len(enc.batch.IDs) {
		return errWhole
	}
	return nil
}

func (enc *elementEncoder) render(ctx context.Context, req apispec.Request, a ensembl.Answer) error {
	enc.body.Reset()
	if a.Stream != nil || render.Incremental(req.Format, a) {
		return render.Write(ctx, enc, req, a)
	}
	body, err := render.Body(req, a)
	if err == nil {
		_, err = enc.Write(body)
	}
	return err
}

// headerModel is the header of an earlier element, with all that it depends on besides [setOwnHeaders].
type headerModel struct {
	header    http.Header
	species   string
	tags      []string
	overLimit bool
}

func (m *headerModel) fits(req apispec.Request, a ensembl.Answer) bool {
	if m.header == nil {
		return false
	}
	return m.species == req.Value("species") && slices.Equal(m.tags, a.Tags) && m.overLimit == a.OverLimit
}

// header returns the header of an element's GET response. The genes of one species differ only in ETag and Cache-Tag,
// so a copy of an earlier header saves most of the work.
func (enc *elementEncoder) header(req apispec.Request, a ensembl.Answer, body []byte) http.Header {
	tag := enc.OriginTag(body)

	if enc.model.fits(req, a) {
		h := maps.Clone(enc.model.header)
		setOwnHeaders(h, enc.state, req, a, tag)
		return h
	}

	w := &capture{header: make(http.Header, 12)}
	addMissing(w.header, enc.missing)
	setSuccessHeaders(w, enc.state, req, a, tag)

	enc.model = headerModel{header: maps.Clone(w.header), species: req.Value("species"), tags: slices.Clone(a.Tags),
		overLimit: a.OverLimit}
	return w.header
}
