package genetable

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/workahead"
)

type scanFunc = func(...any) error

// loader loads pages of genes with the details that one export needs. It can load several pages at once.
type loader struct {
	*Export
	details Details // those of the columns, the level and the filters

	attributeCodes map[int64]string // by attrib_type_id; only the needed ones
	databaseNames  map[int64]string // by external_db_id; only the needed ones
	analysisNames  map[int64]string // by analysis_id; only the needed ones

	listedGenes          int          // the genes of the genome or of Intervals; 0 for a list or a choice
	seenGenes, keptGenes atomic.Int64 // the genes so far, before and after the filters
	built                sync.Map     // by objectXrefsKey, a channel that is closed when a page has built them

	keepMu sync.Mutex // held during calls of keep, which may have state
}

func newLoader(ctx context.Context, ex *Export) (*loader, error) {
	l := &loader{Export: ex, details: ex.Details}

	switch ex.Level {
	case Exons:
		l.details |= TranscriptExons
	case Xrefs:
		l.details |= GeneXrefs | TranscriptXrefs | ProteinXrefs
	}
	if ex.Coding {
		l.details |= TranscriptProtein
	}
	// A sum would come before the filters, and a server with ONLY_FULL_GROUP_BY would refuse it.
	if l.wants(TranscriptLength) && (ex.hasFilters() || ex.DB.OnServer()) {
		l.details |= TranscriptExons
	}
	if ex.MANE {
		l.details |= TranscriptMANE
	}

	if err := ex.findPlaces(ctx); err != nil {
		return nil, err
	}
	if err := l.readAttributeCodes(ctx); err != nil {
		return nil, err
	}
	if err := l.readAnalysisNames(ctx); err != nil {
		return nil, err
	}
	if !l.wants(GeneXrefs | TranscriptXrefs | ProteinXrefs) {
		return l, nil
	}

	var err error
	l.databaseNames, err = databasesNamed(ctx, ex.DB, ex.Databases)
	return l, err
}

// wants reports whether any of the details is needed.
func (l *loader) wants(d Details) bool { return l.details&d != 0 }

// size returns the genes of a page. A gene may have thousands of exons or cross-references.
func (l *loader) size() int {
	if l.Level == Xrefs || l.wants(TranscriptExons) {
		return 32
	}
	return 128
}

// eachPage passes some genes to use, in order and a page at a time. It reads ahead if ctx offers idle cores.
func (l *loader) eachPage(ctx context.Context, keys []int64, chosen *Choice, use func([]*Gene) error) error {
	pages := slices.Collect(slices.Chunk(keys, l.size()))
	if len(pages) == 0 {
		return nil
	}
	load := func(ctx context.Context, page []int64) ([]*Gene, error) { return l.loadChosen(ctx, page, chosen) }

	// A preview ends within the first page. Canceling further pages would close their connections to a database server.
	if err := workahead.Each(ctx, pages[:1], load, use); err != nil {
		return err
	}
	return workahead.Each(ctx, pages[1:], load, use)
}

// page is the genes that are being loaded.
type page struct {
	*loader
	genes       map[int64]*Gene
	transcripts map[int64]*Transcript

	// scope is the condition that selects the page's rows of the transcript table t. keys are the values of its list.
	scope string
	keys  []int64
}

// The scopes of a page.
const (
	transcriptsOfGenes = "t.gene_id IN (%s)"
	listedTranscripts  = "t.transcript_id IN (%s)"
)

// load returns the current ones of some genes, by key. If transcriptKeys is not nil, the genes get only those
// transcripts.
func (l *loader) load(ctx context.Context, geneKeys, transcriptKeys []int64) (map[int64]*Gene, error) {
	l.seenGenes.Add(int64(len(geneKeys)))
	p := &page{loader: l, genes: make(map[int64]*Gene, len(geneKeys)), scope: transcriptsOfGenes, keys: geneKeys}
	if transcriptKeys != nil {
		p.scope, p.keys = listedTranscripts, transcriptKeys
	}

	steps := []struct {
		needed bool
		run    func(context.Context) error
	}{
		{l.keep != nil, p.dropUnwanted},
		{l.wants(GeneSynonyms | GeneXrefSynonyms), p.readSynonyms},
		{l.wants(GeneBand), p.readBands},
		{l.wants(GeneGC), p.readGC},
		{l.wants(GeneTranscriptCount), p.countTranscripts},
		{l.Level != Genes || l.MANE, p.readTranscripts},
		{len(l.attributeCodes) > 0, p.readAttributes},
		{l.hasFilters(), p.dropFiltered},
		{l.wants(TranscriptExons), p.readExons},
		{l.wants(TranscriptCoding), p.divideExons},
		{len(l.databaseNames) > 0, p.readXrefs},
		{len(l.analysisNames) > 0, p.readDomains},
		{l.wants(ProteinInterPro), p.readInterPro},
	}

	if err := p.readGenes(ctx, geneKeys); err != nil {
		return nil, err
	}
	for _, step := range steps {
		if !step.needed {
			continue
		}
		if err := step.run(ctx); err != nil {
			return nil, err
		}
	}
	return p.genes, nil
}

// dropUnwanted removes the genes that a [Reader] does not keep, so that nothing more of them is read.
func (p *page) dropUnwanted(context.Context) error {
	p.keepMu.Lock()
	defer p.keepMu.Unlock()

	maps.DeleteFunc(p.genes, func(_ int64, g *Gene) bool { return !p.keep(g) })

	if p.scope == transcriptsOfGenes {
		p.keys = p.geneKeys()
	}
	return nil
}

// dropFiltered removes what the filters reject, so that its exons and cross-references are not read.
func (p *page) dropFiltered(context.Context) error {
	maps.DeleteFunc(p.genes, func(_ int64, g *Gene) bool { return !p.keepsGene(g) })
	maps.DeleteFunc(p.transcripts, func(_ int64, t *Transcript) bool {
		return p.genes[t.geneKey] == nil || !p.keepsTranscript(t)
	})

	p.scope, p.keys = listedTranscripts, slices.Sorted(maps.Keys(p.transcripts))
	return nil
}

// statement collects the parts of a query, and the variables that receive a row.
type statement struct {
	columns []string
	targets []any
	from    string
}

func (s *statement) add(column string, target any) {
	s.columns = append(s.columns, column)
	s.targets = append(s.targets, target)
}

func (s *statement) addText(column string, target *string) { s.add("COALESCE("+column+", '')", target) }

func (s *statement) addVersion(alias string, target *int64) {
	s.add(fmt.Sprintf("COALESCE(%s.version, %d)", alias, None), target)
}

// addNameSource adds the external database of the cross-reference x.
func (s *statement) addNameSource(target *string) {
	s.from += " LEFT JOIN {external_db} d ON d.external_db_id = x.external_db_id"
	s.addText("d.db_display_name, d.db_name", target)
}

// addFeature adds all fields of a feature but its version.
func (s *statement) addFeature(alias, key string, f *Feature) {
	s.add(alias+"."+key, &f.key)
	s.addText(alias+".stable_id", &f.ID)
	s.add(alias+".seq_region_id", &f.sequence)
	s.add(alias+".seq_region_start", &f.Start)
	s.add(alias+".seq_region_end", &f.End)
	s.add(alias+".seq_region_strand", &f.Strand)
}

// each fills the targets and calls use for each row. The condition has a list for keys, after the placeholders of args.
func (s *statement) each(ctx context.Context, db *genomedb.Database, condition string, args []any, keys []int64,
	use func()) error {
	query := "SELECT " + strings.Join(s.columns, ", ") + " FROM " + s.from + " WHERE " + condition

	return genomedb.EachOf(ctx, db, query, args, keys, func(scan scanFunc) error {
		if err := scan(s.targets...); err != nil {
			return err
		}
		use()
		return nil
	})
}

// oneOf returns the condition that a column has one of the keys of a map. It keeps the database from using the column's
// index, which would select a large share of the table.
func oneOf(column string, names map[int64]string) (condition string, args []any) {
	for _, key := range slices.Sorted(maps.Keys(names)) {
		args = append(args, key)
	}
	return column + " + 0 IN (?" + strings.Repeat(", ?", len(args)-1) + ")", args
}

// place sets a feature's sequence. It may run a query, so no other may be open.
func (p *page) place(ctx context.Context, f, parent *Feature) (err error) {
	if parent != nil && (parent.sequence == f.sequence || f.sequence == None) {
		f.On = parent.On
		return nil
	}

	f.On, err = p.Assembly.Sequence(ctx, f.sequence)
	return err
}

func (p *page) readGenes(ctx context.Context, keys []int64) error {
	var g Gene
	s := statement{from: "{gene} g LEFT JOIN {xref} x ON x.xref_id = g.display_xref_id"}
	s.addFeature("g", "gene_id", &g.Feature)
	s.addVersion("g", &g.Version)
	s.addText("x.display_label", &g.Name)
	s.addText("g.biotype", &g.Biotype)
	s.addText("g.source", &g.Source)
	s.add("COALESCE(g.canonical_transcript_id, 0)", &g.canonicalKey)

	if p.wants(GeneDescription) {
		s.addText("g.description", &g.Description)
	}
	if p.wants(GeneNameSource) {
		s.addNameSource(&g.NameSource)
	}
	if p.wants(GeneCanonical) {
		s.from += " LEFT JOIN {transcript} c ON c.transcript_id = g.canonical_transcript_id"
		s.addText("c.stable_id", &g.Canonical)
	}

	err := s.each(ctx, p.DB, "g.is_current = 1 AND g.gene_id IN (%s)", nil, keys, func() { p.genes[g.key] = new(g) })
	if err != nil {
		return err
	}

	for _, g := range p.genes {
		if err := p.place(ctx, &g.Feature, nil); err != nil {
			return err
		}
		g.Reference = p.Assembly.Reference(g.On)
	}
	return nil
}

func (p *page) geneKeys() []int64 { return slices.Sorted(maps.Keys(p.genes)) }
