package vep

import (
	"context"
	"slices"
	"sync"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/output"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// worker joins the three stages of a request: the reader makes variants of text, the annotator predicts their
// consequences, and a writer encodes those. Each stage reuses its buffers, so a worker serves one goroutine.
type worker struct {
	request *request

	reader    input.Reader
	annotator annotate.Annotator
	writer    output.Writer

	genome    source.Window // the reader and the annotator need the same bases
	inputs    []inputLine   // of a group of lines
	oversized bool          // a result exceeded maxPooledJSON
}

func newWorker(req *request) *worker {
	w := new(worker)
	w.serve(req)
	return w
}

// serve points the stages at a request, and drops what they remember of another.
func (w *worker) serve(req *request) {
	if w.request == req {
		return
	}

	w.request = req
	w.reader = req.newReader(&w.genome)

	an := &w.annotator
	an.Data, an.Genome = &req.data, &w.genome
	an.Filter = req.filter
	an.Options = req.annotate
	an.SetPlugins(req.plugins)

	out := &w.writer
	out.Forget()
	out.Data, out.Genome = &req.data, &w.genome
	out.Options = req.outputOptions()
	out.Annotator = an
	out.Result, out.Size = &an.Result, &an.Size
}

// newReader returns a reader of the request's inputs.
func (req *request) newReader(genome *source.Window) input.Reader {
	return input.Reader{Data: &req.data, Filter: req.filter, Options: req.input, Genome: genome}
}

// idleWorkers passes buffers from one group of lines to the next.
var idleWorkers = sync.Pool{New: func() any { return new(worker) }}

// maxPooledJSON keeps the buffers of exceptionally large results out of idleWorkers.
const maxPooledJSON = 1 << 20

// respond returns the results of the variants that were read as a JSON response.
func (w *worker) respond(ctx context.Context) (ensembl.Answer, error) {
	variants, err := w.reader.FinishBatch(ctx)
	if err != nil {
		return ensembl.Answer{}, err
	}

	list := make([]encoded, len(variants))
	var b []byte
	for i, v := range variants {
		b, err = w.writer.AppendResult(ctx, b[:0], v)
		if err != nil {
			return ensembl.Answer{}, err
		}

		if len(b) > result.LongResult { // a copy would double the memory
			list[i], b = b, nil
		} else {
			list[i] = slices.Clone(b)
		}
	}

	overLimit := slices.ContainsFunc(variants, func(v *variant.Variant) bool { return v.TooLarge })
	return ensembl.Answer{Value: list, Tags: []string{"species:" + w.request.data.Species.Name}, OverLimit: overLimit}, nil
}

// respondToOne is like respond for a request of one variant, whose status can tell that it does not fit.
func (w *worker) respondToOne(ctx context.Context) (ensembl.Answer, error) {
	a, err := w.respond(ctx)
	all := w.reader.All

	mayFit := len(all) == 0 || slices.ContainsFunc(all, func(v *variant.Variant) bool { return v.Misfit == "" })
	if err != nil || mayFit {
		return a, err
	}
	return ensembl.Answer{}, ensembl.BadRequest("%s", all[0].WhyNotAnnotated())
}

// encoded is a result in JSON.
type encoded []byte

func (e encoded) AppendJSON(b []byte) []byte { return append(b, e...) }
