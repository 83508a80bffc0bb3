package gather

import (
	"cmp"
	"context"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/cache/httpcache"
)

// SourceField says who has answered at an origin with local data and an upstream server.
const SourceField = "Ensembl-Source"

// MissingField lists the data that an origin's response lacks.
const MissingField = "Ensembl-Missing"

// IsProvisional reports whether a response lacks what an earlier or later one may have. An origin that never forwards a
// request lets caches store its partial response.
func IsProvisional(h http.Header) bool {
	return h.Get(MissingField) != "" && strings.Contains(h.Get("Cache-Control"), "no-store")
}

// OutcomeOf returns the outcome of a fetch that has got a response.
func OutcomeOf(status int, h http.Header) httpcache.Outcome {
	switch {
	case httpcache.Unusable(status):
		return httpcache.Failed
	case IsProvisional(h):
		return httpcache.Provisional
	}
	return httpcache.Answered
}

// length returns about the length of the joined response.
func (r *Results) length() int {
	return r.Batch.JoinedLength(func(i int) int { return r.Elements[i].Length })
}

// Join returns the body that the origin would give to the batch. It treats a missing element as absent. The body is
// either short, or long and joined while it is read. Closing that closes the Results.
func (r *Results) Join(ctx context.Context) (short []byte, long io.ReadCloser, err error) {
	ctx = context.WithoutCancel(ctx)

	joiner, err := r.Batch.NewJoiner(func(i int) ([]byte, error) { return r.content(ctx, i) })
	if err != nil {
		return nil, nil, ErrWhole
	}

	length := r.length()
	isLong := length > elements.MaxBytes || !r.reserve(length)
	if isLong && r.HasAnswer() {
		return nil, joining{joiner, r}, nil
	}

	short, err = joiner.AppendAll(make([]byte, 0, length))
	if err != nil {
		return nil, nil, ErrWhole
	}
	return short, nil, nil
}

// joining is a long body that is joined while it is read.
type joining struct {
	io.Reader
	results *Results
}

func (j joining) Close() error {
	j.results.Close()
	return nil
}

// HasAnswer reports whether the batch has a result that is no absence.
func (r *Results) HasAnswer() bool {
	return slices.ContainsFunc(r.Elements, func(e Element) bool { return e.From != Missing && e.Length > 0 })
}

// Header returns the header of the joined response, without validators. It is that of the newest answer, with
// the labels of all results and the age of the oldest. idTags are too many for a header. They omit the elements
// themselves, which a purge finds in the request.
func (r *Results) Header() (h http.Header, idTags []string) {
	var age time.Duration
	var release, data, source string
	var tags []string
	var unstored bool

	newest, seen := &r.Elements[0], map[string]bool{"": true}
	for i := range r.Elements {
		e := &r.Elements[i]
		own := e.Entry.Header

		age = max(age, e.Reuse.Age)
		unstored = unstored || strings.Contains(own.Get("Cache-Control"), "no-store")
		source = shared(source, own.Get(SourceField), "local, upstream")

		if e.Length > 0 { // as at the origin, an absence has no release
			release = shared(release, own.Get(apispec.ReleaseField), r.Release)
			data = cmp.Or(data, own.Get(apispec.DataField))
		}
		if e.Length > 0 && (newest.Length == 0 || e.Reuse.Age < newest.Reuse.Age) {
			newest = e
		}

		for tag := range strings.SplitSeq(own.Get("Cache-Tag"), ", ") {
			switch id, isID := strings.CutPrefix(tag, "id:"); {
			case isID && id == r.Batch.IDs[i], seen[tag]:
				continue
			case isID:
				idTags = append(idTags, tag)
			default:
				tags = append(tags, tag)
			}
			seen[tag] = true
		}
	}

	h = newest.Entry.Header.Clone()
	h.Set("Date", r.Began.UTC().Format(http.TimeFormat))
	for _, name := range [...]string{"Age", "Cache-Tag", "Content-Length", "Etag"} {
		delete(h, name)
	}

	for name, value := range map[string]string{apispec.ReleaseField: release, apispec.DataField: data,
		SourceField: source, MissingField: r.lacking(), "Cache-Tag": strings.Join(tags, ", ")} {
		if value != "" {
			h.Set(name, value)
		}
	}
	if unstored {
		h.Set("Cache-Control", "no-store")
	}
	if age > 0 || r.Split().Store > 0 {
		h.Set("Age", Seconds(age))
	}
	return h, idTags
}

// lacking returns the value of [MissingField] for all results together.
func (r *Results) lacking() string {
	var all []string

	for i := range r.Elements {
		for value := range strings.SplitSeq(r.Elements[i].Entry.Header.Get(MissingField), ", ") {
			if value != "" {
				all = append(all, value)
			}
		}
	}

	slices.Sort(all)
	return strings.Join(slices.Compact(all), ", ")
}

// shared returns the label of two results. That is mixed if they have different ones.
func shared(a, b, mixed string) string {
	if a != "" && b != "" && a != b {
		return mixed
	}
	return cmp.Or(a, b)
}

// Seconds returns the value of an Age field.
func Seconds(d time.Duration) string { return strconv.FormatInt(int64(d/time.Second), 10) }

// Encode returns the results for another edge, as many as one list may hold. request is that edge's header. Each result
// also gets the fields of extra.
func (r *Results) Encode(ctx context.Context, request, extra http.Header) *elements.Encoder {
	out := elements.NewEncoder(request)

	for i := range r.Elements {
		e := &r.Elements[i]
		if e.From == Missing {
			continue
		}
		if !out.HasRoom(e.Length) {
			out.Cut = true
			continue
		}

		content, err := r.content(ctx, i)
		if err != nil { // the other edge asks its next source
			continue
		}

		h := maps.Clone(e.Entry.Header)
		maps.Copy(h, extra)
		if e.Reuse.Age > 0 {
			h.Set("Age", Seconds(e.Reuse.Age))
		}
		out.Add(elements.Result{ID: r.Batch.IDs[i], BatchOnly: e.BatchOnly, Header: h, Body: content})
	}
	return &out
}
