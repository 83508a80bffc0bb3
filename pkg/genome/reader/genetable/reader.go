package genetable

import (
	"context"
	"maps"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// Reader reads whole genes. Each gene has its ID, version, place, name, biotype and source. Each transcript has its ID,
// place, biotype and Canonical. All else is read on request.
type Reader struct {
	DB       *genomedb.Database
	Assembly *assembly.Assembly
	Details  Details

	// Databases are the external databases to read for [Gene.XrefsOf]. The Reader finds out which features have them,
	// so Details needs only XrefDescription and XrefEvidence.
	Databases []string
	// Attributes are the codes to read for [Transcript.AttributesOf], such as [SupportLevel].
	Attributes []string
	// Analyses are those to read for [Transcript.DomainsOf].
	Analyses []string

	// Keep drops genes before their details and transcripts are read. If it is nil, all are kept. Its calls
	// never overlap. In the mart, which reads ahead, they may run while an earlier page is in use.
	Keep func(*Gene) bool

	// WholeGenes asks [Reader.PagesByName] for [Named.Whole].
	WholeGenes bool
}

// ofTranscripts are the details that need the transcripts of a gene.
const ofTranscripts = GeneTranscripts | TranscriptName | TranscriptNameSource | TranscriptSource | TranscriptProtein |
	TranscriptMANE | TranscriptFlags | TranscriptExons | TranscriptCoding | TranscriptXrefs | ProteinXrefs |
	ProteinInterPro | TranscriptLength | TranscriptPlace

// Pages calls use with the chosen genes, some dozens at a time. A gene has only its chosen transcripts. A nil choice
// stands for all genes. A page may be empty. use may retain it, and no open query waits for use.
func (r Reader) Pages(ctx context.Context, chosen *Choice, use func([]*Gene) error) error {
	pages, keys, err := r.list(ctx, chosen)
	if err != nil {
		return err
	}

	return pages.eachPage(ctx, keys, chosen, use)
}

// Samples is like [Reader.Pages], but spreads each page evenly over the chosen genes. share is the part of them that
// the pages so far stand for, up to 1.
func (r Reader) Samples(ctx context.Context, chosen *Choice, use func(genes []*Gene, share float64) error) error {
	pages, keys, err := r.list(ctx, chosen)
	if err != nil {
		return err
	}

	count := (len(keys) + pages.size() - 1) / pages.size()
	for first := range count {
		var page []int64
		for i := first; i < len(keys); i += count {
			page = append(page, keys[i])
		}

		genes, err := pages.loadChosen(ctx, page, chosen)
		if err != nil {
			return err
		}
		if err := use(genes, float64(first+1)/float64(count)); err != nil {
			return err
		}
	}
	return nil
}

// list returns a loader, and the keys of the chosen genes.
func (r Reader) list(ctx context.Context, chosen *Choice) (*loader, []int64, error) {
	pages, err := r.loader(ctx)
	if err != nil {
		return nil, nil, err
	}
	if chosen != nil {
		return pages, slices.Sorted(maps.Keys(chosen.genes)), nil
	}

	keys, err := pages.geneKeys(ctx)
	pages.listedGenes = len(keys)
	return pages, keys, err
}

// loadChosen returns the current ones of some genes, in order, with their chosen transcripts.
func (l *loader) loadChosen(ctx context.Context, keys []int64, chosen *Choice) ([]*Gene, error) {
	byKey, err := l.load(ctx, keys, chosen.transcriptsOf(keys))
	if err != nil {
		return nil, err
	}

	genes := make([]*Gene, 0, len(byKey))
	for _, key := range keys {
		g := byKey[key]
		if g != nil {
			chosen.trim(g)
			genes = append(genes, g)
		}
	}
	return genes, nil
}

func (r Reader) loader(ctx context.Context) (*loader, error) {
	x := &Export{DB: r.DB, Assembly: r.Assembly, Level: Genes, Databases: r.Databases,
		Details:    r.Details &^ (GeneXrefs | TranscriptXrefs | ProteinXrefs),
		attributes: r.Attributes, analyses: r.Analyses, keep: r.Keep}

	for _, name := range r.Databases {
		owners, err := ownersOf(ctx, r.DB, name)
		if err != nil {
			return nil, err
		}
		x.Details |= owners
	}

	if x.Details&TranscriptCoding != 0 {
		x.Details |= TranscriptExons | TranscriptProtein
	}
	if x.Details&ofTranscripts != 0 || len(r.Attributes) > 0 || len(r.Analyses) > 0 {
		x.Level = Transcripts
	}
	return newLoader(ctx, x)
}
