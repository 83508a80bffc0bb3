package sequence

import (
	"context"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// worker builds sequences with the options of one request.
type worker struct {
	kind        string
	trim        trim
	five, three float64
	expands     bool
	mask        string
	maskFeature bool
	multiple    bool
	limit       int64
	filter      feature.Filter
	coordSystem assembly.System
	most        int64 // longer sequences are streamed
}

func newWorker(c ensembl.Call) (*worker, error) {
	if c.Query.Bool("mask") && c.Query.Bool("mask_feature") {
		return nil, ensembl.BadRequest("'You cannot mask both repeats and features on the same sequence'")
	}
	w := &worker{
		kind:        batch.Option(c, "type"),
		trim:        newTrim(batch.Option(c, "start"), batch.Option(c, "end")),
		five:        number(batch.Option(c, "expand_5prime")),
		three:       number(batch.Option(c, "expand_3prime")),
		expands:     batch.Flag(c, "expand_5prime") || batch.Flag(c, "expand_3prime"),
		mask:        batch.Option(c, "mask"),
		maskFeature: batch.Flag(c, "mask_feature"),
		multiple:    batch.Flag(c, "multiple_sequences"),
		limit:       c.Limits.WithDefaults().Sequence,
		filter: feature.NewFilter(c.Query.Get("species"), c.Query.Get("db_type"), c.Query.Get("object_type"),
			c.Query.Has("object_type")),
		most:        streamFrom,
		coordSystem: assembly.System{Name: c.Query.Get("coord_system"), Version: c.Query.Get("coord_system_version")},
	}
	if c.Endpoint.Method == http.MethodPost {
		w.most = streamEachFrom
	}
	if !isTrue(w.kind) {
		w.kind = "genomic"
	}
	if w.mask == "0" {
		w.mask = ""
	}
	return w, nil
}

// number parses the numeric prefix of s, as Perl does. It returns 0 if there is no such prefix.
func number(s string) float64 {
	v, _ := strconv.ParseFloat(numeric.FindString(strings.TrimLeft(s, " \t\r\n")), 64)
	const most = 1 << 40 // longer than any sequence, and safe to add
	return max(-most, min(v, most))
}

// integer is like number, but truncates.
func integer(s string) int64 { return int64(number(s)) }

var numeric = regexp.MustCompile(`^[-+]?[0-9]+(?:\.[0-9]*)?(?:[eE][-+]?[0-9]+)?`)

// trim is the requested range of a sequence. A start of 0 means the first position, and a nil end the last.
type trim struct {
	start  int64
	end    *int64
	wanted bool
	// before is set if start is not numeric. The Perl server takes that as position 0.
	before bool
}

// newTrim reads the options start and end.
func newTrim(start, end string) trim {
	t := trim{start: integer(start), wanted: isTrue(start) || isTrue(end)}
	t.before = isTrue(start) && t.start == 0
	if end != "" {
		t.end = new(integer(end))
	}
	return t
}

// isTrue reports whether s is true in Perl.
func isTrue(s string) bool { return s != "" && s != "0" }

// bounds returns the first and last position on a sequence of the given length.
func (t trim) bounds(length int64) (start, end int64, err error) {
	start, end = t.start, length
	if start == 0 && !t.before {
		start = 1
	}
	if t.end != nil {
		end = *t.end
	}
	switch {
	case start < 0 || start > length:
		return 0, 0, ensembl.BadRequest("Your start coordinate is not within the sequence requested")
	case end < 1 || end > length+1:
		return 0, 0, ensembl.BadRequest("Your end coordinate is not within the sequence requested")
	case start > end:
		return 0, 0, ensembl.BadRequest("Your start coordinate cannot be larger than your end")
	}
	return start, end, nil
}

// cut returns the requested range of seq.
func (t trim) cut(seq []byte) ([]byte, error) {
	start, end, err := t.bounds(int64(len(seq)))
	if err != nil {
		return nil, err
	}
	if start == 0 { // counted from the end
		return seq[len(seq)-1:], nil
	}
	return seq[start-1 : min(end, int64(len(seq)))], nil
}

// transcripts loads the genes' transcripts, by database and gene, if the request needs them.
func (w *worker) transcripts(
	ctx context.Context, found map[string]*feature.Object,
) (map[*feature.Reader]map[int64][]*feature.Transcript, error) {
	out := map[*feature.Reader]map[int64][]*feature.Transcript{}
	if w.kind == "genomic" && !w.maskFeature {
		return out, nil
	}
	genes := map[*feature.Reader][]*feature.Gene{}
	for _, o := range found {
		if o.Gene != nil {
			genes[o.Reader] = append(genes[o.Reader], o.Gene)
		}
	}
	for r, all := range genes {
		var err error
		if out[r], err = r.TranscriptsOf(ctx, all); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// object returns the sequences of one object.
func (w *worker) object(
	ctx context.Context, id string, o *feature.Object, transcripts map[*feature.Reader]map[int64][]*feature.Transcript,
) ([]piece, error) {
	switch w.kind {
	case "genomic", "cds", "cdna", "protein":
	default:
		return nil, ensembl.BadRequest("The type '%s' is not understood by this service", w.kind)
	}

	if w.trim.wanted {
		if at, ok := o.Slice(); ok && o.Reader.Assembly.Circular(at.On) {
			return nil, ensembl.BadRequest("Circular slices aren't supported for sequence trimming at this time")
		}
		if w.expands {
			return nil, ensembl.BadRequest("You may not expand the 3prime or 5prime sequence end when requesting a sub-sequence")
		}
	}

	j := job{worker: w, id: id, object: o}
	pieces, err := j.make(ctx, transcripts[o.Reader])
	if err != nil {
		return nil, err
	}

	if len(pieces) > 1 && !w.multiple {
		const rerun = "Please rerun your request and specify the multiple_sequences parameter"
		if o.Gene != nil {
			return nil,
				ensembl.BadRequest(
					`Requesting a gene and type not equal to "genomic" can result in multiple sequences. `+
						"%d sequences detected. %s", len(pieces), rerun)
		}
		return nil,
			ensembl.BadRequest(
				`Requesting a transcript and type "protein" can result in multiple sequences. `+
					"%d sequences detected. %s",
				len(pieces), rerun)
	}

	if len(pieces) == 0 {
		return nil, ensembl.BadRequest("No sequences returned, please check the type specified is compatible with the " +
			"object requested")
	}
	return pieces, nil
}

// expand adds the requested flanks to s, and validates the mask and the length.
func (w *worker) expand(s assembly.Slice) (assembly.Slice, error) {
	s, ok := s.Expand(w.five, w.three)
	if !ok {
		return s, ensembl.BadRequest("Slice start cannot be greater than slice end")
	}
	if w.mask != "" && w.mask != "hard" && w.mask != "soft" {
		return s, batchError{ensembl.BadRequest("'%s' is not an allowed value for masking", w.mask)}
	}
	if s.Length() > w.limit {
		return s, batchError{ensembl.BadRequest("%d is greater than the maximum allowed length of %d. "+
			"Request smaller regions of sequence", s.Length(), w.limit)}
	}
	return s, nil
}

// newMaskedBases returns the bases of s, with repeats masked if requested.
func (w *worker) newMaskedBases(ctx context.Context, a *assembly.Assembly, s assembly.Slice) (*maskedBases, error) {
	out := &maskedBases{slice: s}
	var err error
	if s.Length() > 0 {
		if out.layout, err = a.Layout(ctx, s); err != nil {
			return nil, err
		}
	}
	if w.mask == "" {
		return out, nil
	}
	genomedb.TraceOf(ctx).Need(string(datakind.Repeats))
	repeats, err := a.Overlapping(ctx, s, "repeat_feature")
	if w.mask == "soft" {
		out.lower = repeats
	} else {
		out.hidden = repeats
	}
	return out, err
}

// put reads a short sequence into p. For a long one it stores the source instead.
func (w *worker) put(ctx context.Context, p *piece, bases *maskedBases) (err error) {
	if bases.slice.Length() > w.most {
		p.long = bases
		return nil
	}
	p.seq, err = bases.read(ctx, 1, bases.slice.Length())
	return err
}

// region returns the sequence of an interval.
func (w *worker) region(ctx context.Context, r *feature.Reader, region string) (piece, error) {
	s, err := r.Assembly.Slice(ctx, region, w.coordSystem)
	if err != nil {
		return piece{}, err
	}
	if s, err = w.expand(s); err != nil {
		return piece{}, err
	}
	src, err := w.newMaskedBases(ctx, r.Assembly, s)
	if err != nil {
		return piece{}, err
	}
	if w.maskFeature {
		exons, err := r.Assembly.Overlapping(ctx, s, "exon")
		if err != nil {
			return piece{}, err
		}
		src.lower = append(src.lower, exons...)
		src.flip = true // leaves everything except the exons in lower case
	}
	p := piece{id: w.name(ctx, r.Assembly, s, region), query: region, molecule: "dna", region: true}
	err = w.put(ctx, &p, src)
	return p, err
}

// name returns the slice's name. Unchanged coordinates keep the client's spelling.
func (w *worker) name(ctx context.Context, a *assembly.Assembly, s assembly.Slice, region string) string {
	l, ok, err := a.ReadLocation(ctx, region)
	expanded := w.five != 0 || w.three != 0
	if !ok || err != nil || expanded {
		return s.Name()
	}
	start, end := strconv.FormatInt(s.Start, 10), strconv.FormatInt(s.End, 10)
	if l.Start.Given() && l.Start.Value == s.Start {
		start = l.Start.Text
	}
	if l.End.Given() && l.End.Value == s.End {
		end = l.End.Text
	}
	return strings.Join([]string{s.On.System.Name, s.On.System.Version, s.On.Name, start, end, strconv.Itoa(s.Strand)},
		":")
}
