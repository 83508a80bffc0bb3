package genetable

import (
	"context"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/util/lists"
)

func (p *page) readSynonyms(ctx context.Context) error {
	if !p.DB.HasTable("external_synonym") {
		return nil
	}

	sources := []string{"{gene} g CROSS JOIN {external_synonym} y ON y.xref_id = g.display_xref_id"}
	if p.wants(GeneXrefSynonyms) && hasXrefs(p.DB) {
		sources = append(sources, `{gene} g
			CROSS JOIN `+p.DB.ObjectXrefsOf("Gene")+` o ON o.ensembl_object_type = 'Gene' AND o.ensembl_id = g.gene_id
			CROSS JOIN {external_synonym} y ON y.xref_id = o.xref_id`)
	}

	for _, from := range sources {
		var key int64
		var synonym string
		s := statement{from: from}
		s.add("g.gene_id", &key)
		s.addText("y.synonym", &synonym)

		err := s.each(ctx, p.DB, "g.gene_id IN (%s)", nil, p.geneKeys(), func() {
			p.genes[key].Synonyms = append(p.genes[key].Synonyms, synonym)
		})
		if err != nil {
			return err
		}
	}

	for _, g := range p.genes {
		g.Synonyms = lists.SortedSet(g.Synonyms) // databases differ in their collations
	}
	return nil
}

func (p *page) countTranscripts(ctx context.Context) error {
	var key, count int64
	s := statement{from: "{transcript} t"}
	s.add("t.gene_id", &key)
	s.add("COUNT(*)", &count)

	const condition = "t.is_current = 1 AND " + transcriptsOfGenes + " GROUP BY t.gene_id"
	return s.each(ctx, p.DB, condition, nil, p.geneKeys(), func() { p.genes[key].TranscriptCount = count })
}

func (p *page) readBands(ctx context.Context) error {
	if !p.DB.HasTable("karyotype") {
		return nil
	}

	type allBands struct{}
	read := func(ctx context.Context) (bands map[int64][]holdings.Band, size int64, err error) {
		const bandSize = 96

		bands, err = holdings.Bands(ctx, p.DB)
		for _, list := range bands {
			size += bandSize * int64(len(list))
		}
		return bands, size, err
	}
	bands, err := genomedb.Cached(ctx, p.DB, allBands{}, read)

	for _, g := range p.genes {
		fivePrime := g.Start
		if g.Strand < 0 {
			fivePrime = g.End
		}

		for _, band := range bands[g.sequence] {
			if band.Start <= fivePrime && fivePrime <= band.End {
				g.Band = band.Name
				break
			}
		}
	}
	return err
}

// gcCode is the gene attribute in which Ensembl stores the GC content.
const gcCode = "GeneGC"

// readGC counts the bases of the genes that have no stored value.
func (p *page) readGC(ctx context.Context) error {
	summary, err := SummaryOf(ctx, p.DB)
	if err != nil {
		return err
	}

	if summary.gcKey != 0 {
		var key int64
		var value string
		s := statement{from: "{gene_attrib} a"}
		s.add("a.gene_id", &key)
		s.addText("a.value", &value)

		const condition = "a.attrib_type_id + 0 = ? AND a.gene_id IN (%s)"
		err := s.each(ctx, p.DB, condition, []any{summary.gcKey}, p.geneKeys(), func() {
			percent, err := strconv.ParseFloat(strings.TrimSpace(value), 64)
			if err == nil {
				p.genes[key].GC = percentage(percent)
			}
		})
		if err != nil {
			return err
		}
	}

	var buffer []byte
	for _, key := range p.geneKeys() {
		g := p.genes[key]
		if g.GC != "" || !summary.DNA {
			continue
		}
		if err := p.countGC(ctx, g, &buffer); err != nil {
			return err
		}
	}
	return nil
}

// countGC leaves out the bases that are not A, C, G or T, as Ensembl does.
func (p *page) countGC(ctx context.Context, g *Gene, buffer *[]byte) (err error) {
	const basesAtOnce = 1 << 18

	var counts [256]int64
	for _, part := range g.Slice().Parts() {
		for start := part.Start; start <= part.End; start += basesAtOnce {
			piece := assembly.Slice{On: g.On, Start: start, End: min(start+basesAtOnce-1, part.End), Strand: 1}
			*buffer, err = p.Assembly.AppendUpper(ctx, (*buffer)[:0], piece)
			if err != nil {
				return err
			}

			for _, base := range *buffer {
				counts[base]++
			}
		}
	}

	strong, weak := counts['G']+counts['C'], counts['A']+counts['T']
	if strong+weak > 0 {
		g.GC = percentage(100 * float64(strong) / float64(strong+weak))
	}
	return nil
}

func percentage(percent float64) string {
	return strconv.FormatFloat(percent, 'f', 2, 64)
}
