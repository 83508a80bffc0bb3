package overlap

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// errNoList is returned by a source if the Perl server has no list, not even an empty one. JSON treats it as empty.
// GFF3 and BED requests fail.
var errNoList = errors.New("no list of features")

// featureGroup holds the features of one type.
type featureGroup struct {
	kind string
	all  features
}

// features calls yield for each feature and stops at the first error. Repeated calls yield the same features. A nil
// value is empty.
type features func(ctx context.Context, yield func(Feature) error) error

func (all features) each(ctx context.Context, yield func(Feature) error) error {
	if all == nil {
		return nil
	}
	return all(ctx, yield)
}

var errEnough = errors.New("no more features are needed")

// any reports whether there is at least one feature.
func (all features) any(ctx context.Context) (bool, error) {
	err := all.each(ctx, func(Feature) error { return errEnough })
	if errors.Is(err, errEnough) {
		return true, nil
	}
	return false, err
}

// answer returns the requested features, grouped by type, as a streamed response.
func (m *module) answer(ctx context.Context, q *query) (ensembl.Answer, error) {
	all, err := m.find(ctx, q)
	if err != nil {
		return ensembl.Answer{}, err
	}

	a := ensembl.Answer{Tags: []string{"species:" + q.Core.DB.Owner}}
	switch q.Format {
	case apispec.GFF3:
		a.Stream = &ensembl.Stream{Length: -1, Write: func(ctx context.Context, w io.Writer) error {
			return writeGFF3(ctx, w, q, all)
		}}
	case apispec.BED:
		a.Stream = &ensembl.Stream{Length: -1, Write: func(ctx context.Context, w io.Writer) error {
			return writeBED(ctx, w, q, all)
		}}
	default:
		a.Series = &ensembl.Series{Each: func(ctx context.Context, add func(string, any) error) error {
			e := typed{fields: new(Fields)}
			for _, group := range all {
				e.kind = group.kind
				err := group.all.each(ctx, func(f Feature) error {
					e.feature = f
					return add("", &e)
				})
				if err != nil {
					return err
				}
			}
			return nil
		}}
	}

	return a, nil
}

func (m *module) find(ctx context.Context, q *query) ([]featureGroup, error) {
	wanted := q.Query.All("feature")
	if len(wanted) == 0 || (len(wanted) == 1 && (wanted[0] == "" || wanted[0] == "0")) {
		return nil, ensembl.BadRequest("No feature given. Please specify a feature to retrieve from this service")
	}

	var all []featureGroup
	done := make([]string, 0, len(wanted))
	for _, kind := range wanted {
		kind = strings.ToLower(kind)
		if kind == "cds" && q.BED() {
			kind = "transcript" // a transcript's BED line includes its CDS
		}
		if kind == "none" || slices.Contains(done, kind) {
			continue
		}

		source := m.sources[kind]
		if source == nil {
			return nil, ensembl.BadRequest("The feature type %s is not understood", kind)
		}

		features, err := source(ctx, q)
		if err == nil && q.trims() {
			features, err = q.trim(ctx, features)
		}
		switch {
		case errors.Is(err, errNoList) && (q.GFF3() || q.BED()):
			return nil, ensembl.BadRequest("There are no features of type %s here", kind)
		case err != nil && !errors.Is(err, errNoList):
			return nil, err
		}

		done = append(done, kind)
		all = append(all, featureGroup{kind, features})
	}

	return all, nil
}

func (q *query) trims() bool {
	return q.Query.Bool("trim_upstream") || q.Query.Bool("trim_downstream")
}

// trim drops features that extend past an end of the slice. For GFF3 and BED it returns errNoList if nothing remains.
func (q *query) trim(ctx context.Context, all features) (features, error) {
	if q.Core.Assembly.Circular(q.Slice.On) {
		if some, err := all.any(ctx); some || err != nil {
			return nil, cmp.Or(err, error(ensembl.BadRequest("Features of a circular sequence cannot be trimmed")))
		}
	}
	low, high := q.Query.Bool("trim_upstream"), q.Query.Bool("trim_downstream")
	if !q.Slice.Forward() {
		low, high = high, low
	}
	var kept features = func(ctx context.Context, yield func(Feature) error) error {
		return all.each(ctx, func(f Feature) error {
			p := f.Place()
			if (low && p.Start < q.Slice.Start) || (high && p.End > q.Slice.End) {
				return nil
			}
			return yield(f)
		})
	}
	if q.GFF3() || q.BED() {
		if some, err := kept.any(ctx); !some {
			return nil, cmp.Or(err, errNoList)
		}
	}
	return kept, nil
}

// typed encodes a feature and its type as JSON.
type typed struct {
	kind    string
	feature interface{ Fields(*Fields) }
	fields  *Fields // optional scratch space; without it, AppendJSON is safe for concurrent use
}

// AppendJSON implements [ensembl.JSONAppender].
func (t *typed) AppendJSON(b []byte) []byte {
	f := t.fields
	if f == nil {
		f = new(Fields)
	}
	f.json, f.first = append(b, '{'), true
	t.feature.Fields(f)
	f.Text("feature_type", t.kind)
	return append(f.json, '}')
}
