package genetable

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/cdna"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/lists"
)

func (p *page) divideExons(context.Context) error {
	for _, t := range p.transcripts {
		t.divideExons()
	}
	return nil
}

// divideExons sets the parts of the exons, and the length of the CDS. Positions count the bases of the genome, without
// RNA edits.
func (t *Transcript) divideExons() {
	cds := cdna.Locate(t.translation, t.Exons, func(e *Exon) (int64, int64) { return e.key, e.Length() })
	if cds.Start != 0 && cds.End >= cds.Start {
		t.CDSLength = cds.End - cds.Start + 1
	}

	parts := make([]ExonParts, len(t.Exons))
	var before int64
	for i := range t.Exons {
		e := &t.Exons[i]
		e.Parts = &parts[i]
		if t.CDSLength == 0 {
			continue
		}

		length := e.Length()
		first, last := max(cds.Start-before, 1), min(cds.End-before, length) // the coding bases of the exon

		e.Parts.UTR5 = e.onGenome(1, min(first-1, length))
		e.Parts.Coding = e.onGenome(first, last)
		e.Parts.UTR3 = e.onGenome(max(last+1, 1), length)

		if first <= last {
			e.Parts.InCDNA = Span{before + first, before + last}
			e.Parts.InCDS = Span{before + first - cds.Start + 1, before + last - cds.Start + 1}
		}
		before += length
	}
}

// onGenome returns the place of some bases of an exon. Like a feature, it ends before it starts if it crosses the
// origin of a circular sequence.
func (e *Exon) onGenome(first, last int64) Span {
	if first > last {
		return Span{}
	}
	if e.Strand < 0 {
		first, last = e.Length()-last+1, e.Length()-first+1
	}

	s := Span{e.Start + first - 1, e.Start + last - 1}
	if e.Start > e.End {
		s = Span{(s.Start-1)%e.On.Length + 1, (s.End-1)%e.On.Length + 1}
	}
	return s
}

// analysesNamed returns the analyses of protein features with some names, by key.
func analysesNamed(ctx context.Context, db *genomedb.Database, names []string) (map[int64]string, error) {
	summary, err := SummaryOf(ctx, db)
	if err != nil {
		return nil, err
	}

	found := map[int64]string{}
	for _, a := range summary.Analyses {
		if lists.ContainsFold(names, a.Name) {
			found[a.key] = a.Name
		}
	}
	return found, nil
}

func (l *loader) readAnalysisNames(ctx context.Context) (err error) {
	if len(l.analyses) > 0 {
		l.analysisNames, err = analysesNamed(ctx, l.DB, l.analyses)
	}
	return err
}

const domainsOfTranscripts = `{transcript} t
	CROSS JOIN {protein_feature} f ON f.translation_id = t.canonical_translation_id`

func (p *page) readDomains(ctx context.Context) error {
	var key, analysis int64
	var d Domain
	s := statement{from: domainsOfTranscripts}
	s.add("t.transcript_id", &key)
	s.add("f.analysis_id", &analysis)
	s.addText("f.hit_name", &d.ID)
	s.add("f.seq_start", &d.Start)
	s.add("f.seq_end", &d.End)

	wanted, args := oneOf("f.analysis_id", p.analysisNames)
	err := s.each(ctx, p.DB, wanted+" AND "+p.scope, args, p.keys, func() {
		t := p.transcripts[key]
		if t != nil {
			d.Analysis = p.analysisNames[analysis]
			t.Domains = append(t.Domains, d)
		}
	})

	for _, t := range p.transcripts {
		t.Domains = distinctDomains(t.Domains)
	}
	return err
}

// DomainsOf returns the protein's features of one analysis.
func (t *Transcript) DomainsOf(analysis string) []Domain {
	return run(t.Domains, func(d *Domain) bool { return strings.EqualFold(d.Analysis, analysis) })
}

func hasInterPro(db *genomedb.Database) bool {
	return db.HasTable("protein_feature") && db.HasTable("interpro")
}

func (p *page) readInterPro(ctx context.Context) error {
	if !hasInterPro(p.DB) {
		return nil
	}

	var key int64
	var d Domain
	s := statement{from: domainsOfTranscripts + ` CROSS JOIN {interpro} i ON i.id = f.hit_name
		LEFT JOIN {xref} x ON x.dbprimary_acc = i.interpro_ac`}
	s.add("t.transcript_id", &key)
	s.addText("i.interpro_ac", &d.ID)
	s.addText("x.display_label", &d.Name)
	s.addText("x.description", &d.Description)
	s.add("f.seq_start", &d.Start)
	s.add("f.seq_end", &d.End)

	err := s.each(ctx, p.DB, p.scope, nil, p.keys, func() {
		t := p.transcripts[key]
		if t != nil {
			t.InterPro = append(t.InterPro, d)
		}
	})

	for _, t := range p.transcripts {
		t.InterPro = distinctDomains(t.InterPro)
	}
	return err
}

// distinctDomains sorts domains, and keeps one for each ID and place. It prefers one with a description.
func distinctDomains(domains []Domain) []Domain {
	order := func(a, b Domain) int {
		return cmp.Or(cmp.Compare(a.Analysis, b.Analysis), cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End),
			cmp.Compare(a.ID, b.ID))
	}

	slices.SortFunc(domains, func(a, b Domain) int {
		return cmp.Or(order(a, b), cmp.Compare(b.Description, a.Description), cmp.Compare(a.Name, b.Name))
	})
	return slices.CompactFunc(domains, func(a, b Domain) bool { return order(a, b) == 0 })
}
