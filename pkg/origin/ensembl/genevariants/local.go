package genevariants

import (
	"context"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
)

// module holds what the requests share.
type module struct {
	predictor vep.Predictor
	databases database.Cache
}

func (m *module) serveLocal(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	species, ok := c.Genome.Resolve(c.Path["species"])
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("Can not find internal name for species '%s'", c.Path["species"])
	}
	if _, ok := species.Database("variation"); !ok {
		return ensembl.Answer{}, c.Genome.RefuseWithoutVariants(species.Name)
	}

	t, err := m.localTable(ctx, c, species)
	if err != nil {
		return ensembl.Answer{}, err
	}
	return t.answer(c.Format, species.Name), nil
}

func (m *module) localTable(ctx context.Context, c ensembl.Call, species *genomedb.Species) (*table, error) {
	core, err := c.Finder().Reader(ctx, species.Name, "core")
	if err != nil {
		return nil, err
	}
	gene, onName, err := findGene(ctx, core, strings.TrimSpace(c.Path["gene"]))
	if err != nil {
		return nil, err
	}

	head := table{GeneID: gene.StableID, GeneName: gene.Name, Sequence: gene.At.On.Name, Start: int(gene.At.Start),
		End: int(gene.At.End), Strand: gene.At.Strand, Assembly: core.DB.MetaFirst("assembly.default"),
		ConsequenceIn: "gene"}
	if err := head.checkExtent(c.Limits); err != nil {
		return nil, err
	}

	predictor, err := m.predictor.ForGene(ctx, vep.Sources{Genome: c.Genome, Species: species.Name}, head.GeneID,
		head.Sequence, effect.Range{Start: head.Start, End: head.End})
	if err != nil {
		return nil, err
	}
	transcripts, onTranscripts, err := transcriptsOf(ctx, core, gene, predictor)
	if err != nil {
		return nil, err
	}
	head.Notes = append(onName, onTranscripts...)

	t, listed, err := newTable(c, head, transcripts)
	if err != nil {
		return nil, err
	}

	known, err := m.databases.Source(ctx, c.Genome, species, annotation.Ensembl)
	if err != nil {
		return nil, err
	}
	if err := t.addRows(ctx, known, gene.At.On, listed, predictor); err != nil {
		return nil, err
	}
	return t, t.countIntronic(ctx, known, gene.At.On, listed)
}

// findGene returns the gene with an ID or symbol, and a note if other genes have that symbol too.
func findGene(ctx context.Context, core *feature.Reader, name string) (gene *feature.Gene, notes []string, err error) {
	byID, err := core.GenesByID(ctx, []string{name})
	if byID[name] != nil || err != nil {
		return byID[name], nil, err
	}

	bySymbol, err := core.GenesByLabel(ctx, []string{name})
	if err != nil {
		return nil, nil, err
	}
	gene = bySymbol[name]
	if gene == nil {
		genomedb.TraceOf(ctx).Miss(name)
		return nil, nil, unknownGene(name)
	}

	namesakes, err := core.AllGenesByLabel(ctx, []string{name})
	return gene, sharedSymbolNote(gene, namesakes[name]), err
}

// sharedSymbolNote names the other genes with a gene's symbol. Hundreds of human genes are called Y_RNA.
func sharedSymbolNote(gene *feature.Gene, namesakes []*feature.Gene) []string {
	const named = 10

	var others []string
	for _, g := range namesakes {
		if g.ID != gene.ID {
			others = append(others, g.StableID)
		}
	}
	if len(others) == 0 {
		return nil
	}

	list := strings.Join(others[:min(len(others), named)], ", ")
	if len(others) > named {
		list += fmt.Sprintf(" and %d more", len(others)-named)
	}
	return []string{fmt.Sprintf("%d genes have the symbol %s. This table is of %s. For another, write its ID: %s.",
		len(others)+1, gene.Name, gene.StableID, list)}
}

// transcriptsOf returns the transcripts of a gene that have consequences, and a note on each other one.
func transcriptsOf(ctx context.Context, core *feature.Reader, gene *feature.Gene,
	predictor *vep.GenePredictor) (list []transcript, notes []string, err error) {
	byGene, err := core.TranscriptsOf(ctx, []*feature.Gene{gene})
	if err != nil {
		return nil, nil, err
	}

	for _, t := range byGene[gene.ID] {
		if predictor.Has(t.StableID) {
			list = append(list, describe(t))
		} else {
			notes = append(notes, fmt.Sprintf("Consequences for transcript %s cannot be predicted.", t.StableID))
		}
	}

	if len(list) == 0 && len(notes) > 0 {
		return nil, nil, ensembl.BadRequest("Consequences cannot be predicted for any transcript of %s. /overlap/id "+
			"lists its variants", gene.StableID)
	}
	return list, notes, nil
}

func describe(t *feature.Transcript) transcript {
	d := transcript{ID: t.StableID, Name: t.Name, Canonical: t.Canonical}
	for _, exon := range t.Exons {
		d.Exons = append(d.Exons, interval{int(exon.At.Start), int(exon.At.End)})
	}

	if mane, ok := t.MANE(); ok {
		d.setMANE(mane.Code, mane.Value)
	}
	if parts := t.CodingParts(); len(parts) > 0 {
		first, last := parts[0], parts[len(parts)-1]
		d.CDS = &interval{int(min(first.Start, last.Start)), int(max(first.End, last.End))}
	}
	return d
}

// addRows reads the variants of the listed intervals. It predicts only when all are read, so that a refusal is quick.
func (t *table) addRows(ctx context.Context, known *database.Source, on *assembly.Sequence, listed []interval,
	predictor *vep.GenePredictor) error {
	set := newRowSet(t.GeneID)
	set.leftmost = predictor.Leftmost

	for i, at := range listed {
		found, err := known.Displayed(ctx, sliceOf(on, at))
		if err != nil {
			return err
		}

		for _, k := range found {
			if firstOverlapped(listed, k.Start, k.End) != i { // a long deletion is found at several exons
				continue
			}
			if err := set.add(k, unknownConsequence); err != nil {
				return err
			}
		}
	}

	rows := set.sorted()
	for _, r := range rows {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if !r.hasBases {
			continue
		}

		p, err := predictor.Predict(r.allele(), t.Transcript.ID)
		if err != nil {
			return err
		}
		if p.Term != "" {
			r.Consequence = p.Term
			r.Transcript = p.Transcript
			r.HGVSc = p.HGVSc
			r.HGVSp = p.HGVSp
		}
	}

	frequencies, clinical, err := known.HasEvidence(ctx)
	t.setRows(rows, frequencies, clinical)
	return err
}

// countIntronic counts the variants between the listed intervals.
func (t *table) countIntronic(ctx context.Context, known *database.Source, on *assembly.Sequence,
	listed []interval) error {
	t.IntronicCount = new(0)

	for i := 1; i < len(listed); i++ {
		count, err := known.CountDisplayed(ctx, sliceOf(on, interval{listed[i-1].End + 1, listed[i].Start - 1}))
		if err != nil {
			return err
		}
		*t.IntronicCount += count
	}
	return nil
}

func sliceOf(on *assembly.Sequence, at interval) assembly.Slice {
	return assembly.Slice{On: on, Start: int64(at.Start), End: min(int64(at.End), on.Length), Strand: 1}
}
