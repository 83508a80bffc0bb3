package load

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/genome/load/homologytsv"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/words"
)

// probedTables names the table whose first rows stand for a kind of database.
var probedTables = map[string]string{"core": "gene", "ontology": "term", "variation": "variation_feature"}

// Probe tests what a load of c assumes about the site at c.From. It plans the load as [Run] does, and reads the first
// rows of one table of each database, and of up to two files of each species' homologies. It does not touch c.DB.
//
// report gets each assumption with what was seen, or with the error that refutes it. Their wording may change.
func Probe(ctx context.Context, c Config, report func(claim, seen string, err error)) {
	client := *cmp.Or(c.Site, &sitefetch.Client{})
	sender := *cmp.Or(client.HTTP, http.DefaultClient)
	sender.Transport = &oneHEAD{next: cmp.Or(sender.Transport, http.DefaultTransport)}
	client.HTTP = &sender
	c.Site = &client

	l := newLoader(c)
	p := prober{client: &sender, report: report}

	want, err := newSelection(c)
	if err == nil && !isSite(c.From) {
		err = errors.New("only a site can be probed: give an http or https URL")
	}

	var dumps []dumpFolder
	if err == nil {
		dumps, err = l.sources(ctx, c.From, want)
	}

	// A load only notes that it lacks the ontology.
	hasOntology := slices.ContainsFunc(dumps, func(d dumpFolder) bool { return d.entry.Kind == "ontology" })
	if err == nil && slices.Contains(want.kinds, "ontology") && !hasOntology {
		err = fmt.Errorf("there is no dump of the kind ontology in or below %s", c.From)
	}

	claim := fmt.Sprintf("the listings lead to %s of %s in release %d", strings.Join(c.Kinds, " and "),
		strings.Join(c.Species, " and "), c.Release)
	report(claim, l.describeSources(dumps), err)
	if err != nil {
		return
	}

	for _, d := range dumps {
		p.dump(ctx, l, d)
	}
	p.homologies(ctx, l.homologySources)
}

// ProbeListing returns the databases that a load of c selects in c.From, a release's folder mysql. It reads only that.
func ProbeListing(ctx context.Context, c Config) ([]string, error) {
	want, selectionErr := newSelection(c)
	at, urlErr := folderURL(c.From)
	listed, err := newLoader(c).list(ctx, c.From)
	if err := cmp.Or(selectionErr, urlErr, err); err != nil {
		return nil, err
	}
	return (&crawler{want: want}).follow(at, listed.Folders)
}

func (l *loader) describeSources(dumps []dumpFolder) string {
	var names []string
	for _, d := range dumps {
		names = append(names, d.entry.Name)
	}

	if len(l.homologySources) > 0 {
		names = append(names, words.Count(len(l.homologySources), "file"))
	}
	return strings.Join(names, ", ")
}

// oneHEAD sends only the first HEAD request, and responds to the others without a size. A plan may ask for the size of
// every file, which a probe does not need.
type oneHEAD struct {
	next http.RoundTripper
	sent atomic.Bool
}

func (o *oneHEAD) RoundTrip(req *http.Request) (*http.Response, error) {
	isRedirected := req.Response != nil
	if req.Method != http.MethodHead || isRedirected || !o.sent.Swap(true) {
		return o.next.RoundTrip(req)
	}

	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, ContentLength: -1, Body: http.NoBody,
		Request: req}, nil
}

// dump tests the folder of one database.
func (p prober) dump(ctx context.Context, l *loader, d dumpFolder) {
	name := d.entry.Name

	files := slices.Clone(d.schemas)
	for _, f := range d.tables {
		files = append(files, f)
	}
	p.report(name+" has a checksum for each file", words.Count(len(files), "file"), checkListed(d.dir, files))

	tables, err := l.planAlone(ctx, d)
	p.report(name+" has an intact schema, and a file for each table", words.Count(len(tables), "table"), err)

	probed := probedTables[d.entry.Kind]
	if err != nil || probed == "" {
		return
	}

	i := slices.IndexFunc(tables, func(t plannedTable) bool { return t.has && t.Name == probed })
	if i < 0 {
		p.report(name+" has the table "+probed, "", fmt.Errorf("the schema in %s does not define it", d.dir))
		return
	}

	p.file(ctx, name, tables[i].file, func(text []byte) (string, error) { return probeTable(tables[i], text) })
}

// planAlone returns the planned tables of one dump.
func (l *loader) planAlone(ctx context.Context, d dumpFolder) (_ []plannedTable, err error) {
	l.work, err = os.MkdirTemp("", "origin-schemas-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(l.work)

	l.planned = nil
	if err := l.plan(ctx, []dumpFolder{d}); err != nil {
		return nil, err
	}

	if len(l.planned) == 0 {
		return nil, fmt.Errorf("%s: %w", d.dir, errMultiSpecies)
	}
	return l.planned[0].tables, nil
}

// checkListed fails if a file has no checksum.
func checkListed(dir string, files []file) error {
	var unlisted []string
	for _, f := range files {
		if !f.hasSum() {
			unlisted = append(unlisted, f.name)
		}
	}

	if len(unlisted) == 0 {
		return nil
	}
	slices.Sort(unlisted)
	return fmt.Errorf("%s has none for %s", dir, shortList(unlisted))
}

func probeTable(t plannedTable, text []byte) (seen string, err error) {
	rows := newRowReader(t, &dumpReader{Reader: bytes.NewReader(text)}, maxProbedRow)
	for rows.next() {
	}

	if err := cmp.Or(rows.err, rows.checkTotals()); err != nil {
		return "", err
	}

	seen, err = counted(t.file, rows.count, "row")
	if rows.short > 0 {
		seen += fmt.Sprintf(", %d with fewer fields than the schema", rows.short)
	}
	return seen, err
}

// homologies reads one file of proteins and one of non-coding genes for each species.
func (p prober) homologies(ctx context.Context, sources []homologySource) {
	type group struct{ species, genes string }
	isRead := map[group]bool{}

	for _, h := range sources {
		dir := strings.TrimSuffix(h.file.place(), h.file.name)
		p.report(h.species+"/"+h.file.name+" has a checksum in its folder", "", checkListed(dir, []file{h.file}))

		g := group{h.species, homologyName.FindStringSubmatch(h.file.name)[2]}
		if !isRead[g] {
			isRead[g] = true
			p.file(ctx, h.species, h.file, func(text []byte) (string, error) { return probeHomologies(h, text) })
		}
	}
}

// probeHomologies accepts a file without rows, because a species' pairs may all be in the files of others.
func probeHomologies(h homologySource, text []byte) (seen string, err error) {
	rows := 0

	_, err = homologytsv.Read(bytes.NewReader(text), h.file.place(), func(r *homologytsv.Record) error {
		if r.Species != h.species {
			return fmt.Errorf("the column species has %s, and not the folder's name", r.Species)
		}
		rows++
		return nil
	})
	return words.Count(rows, "row"), err
}
