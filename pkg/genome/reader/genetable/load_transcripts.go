package genetable

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// usualTranscripts is about the number that a human gene has.
const usualTranscripts = 8

func (p *page) readTranscripts(ctx context.Context) error {
	var t Transcript
	s := statement{from: "{transcript} t"}
	s.add("COALESCE(t.gene_id, 0)", &t.geneKey)

	if p.wants(BareTranscripts) && !p.wants(TranscriptPlace|TranscriptExons) {
		s.add("t.transcript_id", &t.key)
		s.addText("t.stable_id", &t.ID)
		t.sequence = None
	} else {
		s.addFeature("t", "transcript_id", &t.Feature)
		s.addText("t.biotype", &t.Biotype)
	}
	if p.wants(TranscriptSource) {
		s.addText("t.source", &t.Source)
		s.addVersion("t", &t.Version)
	}
	if p.wants(TranscriptName | TranscriptNameSource) {
		s.from += " LEFT JOIN {xref} x ON x.xref_id = t.display_xref_id"
		s.addText("x.display_label", &t.Name)
	}
	if p.wants(TranscriptNameSource) {
		s.addNameSource(&t.NameSource)
	}
	if p.wants(ProteinXrefs) {
		s.add("COALESCE(t.canonical_translation_id, -1)", &t.proteinKey)
	}
	if p.wants(TranscriptProtein) {
		s.from += " LEFT JOIN {translation} p ON p.translation_id = t.canonical_translation_id"
		s.add("p.translation_id IS NOT NULL", &t.hasProtein)
		s.addText("p.stable_id", &t.Protein)
		s.addVersion("p", &t.ProteinVersion)
	}
	if p.wants(TranscriptCoding) {
		s.add("COALESCE(p.start_exon_id, 0)", &t.translation.First)
		s.add("COALESCE(p.seq_start, 0)", &t.translation.Start)
		s.add("COALESCE(p.end_exon_id, 0)", &t.translation.Last)
		s.add("COALESCE(p.seq_end, 0)", &t.translation.End)
	}

	condition := "t.is_current = 1 AND " + p.scope
	if p.wants(TranscriptLength) && !p.wants(TranscriptExons) {
		s.from += " LEFT JOIN {exon_transcript} l ON l.transcript_id = t.transcript_id LEFT JOIN {exon} e USING (exon_id)"
		s.add(sumOfExons, &t.SplicedLength)
		condition += " GROUP BY " + strings.Fields(p.scope)[0] + ", t.transcript_id" // the order of the scope's index
	}

	expected := usualTranscripts * len(p.genes)
	if p.scope == listedTranscripts {
		expected = len(p.keys)
	}

	all := make([]Transcript, 0, expected)
	err := s.each(ctx, p.DB, condition, nil, p.keys, func() { all = append(all, t) })
	if err != nil {
		return err
	}

	p.transcripts = make(map[int64]*Transcript, len(all))
	for i := range all {
		if err := p.addTranscript(ctx, &all[i]); err != nil {
			return err
		}
	}

	for _, g := range p.genes {
		slices.SortFunc(g.transcripts, func(a, b *Transcript) int { return cmp.Compare(a.key, b.key) })
	}
	return nil
}

func (p *page) addTranscript(ctx context.Context, t *Transcript) error {
	g := p.genes[t.geneKey]
	if g == nil {
		return nil
	}

	t.Canonical = t.key == g.canonicalKey
	g.transcripts = append(g.transcripts, t)
	p.transcripts[t.key], t.page = t, p.transcripts
	return p.place(ctx, &t.Feature, &g.Feature)
}

// The codes of transcript attributes.
const (
	MANESelect       = "MANE_Select"
	MANEPlusClinical = "MANE_Plus_Clinical"
	SupportLevel     = "TSL"
	APPRIS           = "appris"
	GencodeBasic     = "gencode_basic"
	GencodePrimary   = "gencode_primary"
	IsCanonical      = "is_canonical"
)

func (l *loader) readAttributeCodes(ctx context.Context) error {
	codes := slices.Clone(l.attributes)
	if l.wants(TranscriptMANE) {
		codes = append(codes, MANESelect, MANEPlusClinical)
	}
	if l.wants(TranscriptFlags) {
		codes = append(codes, SupportLevel, APPRIS, GencodeBasic, GencodePrimary)
	}
	if len(codes) == 0 || !l.DB.HasTable("transcript_attrib") {
		return nil
	}

	l.attributeCodes = map[int64]string{}
	return l.DB.Each(ctx, "SELECT attrib_type_id, code FROM {attrib_type}", nil, func(scan scanFunc) error {
		var key int64
		var code string
		err := scan(&key, &code)

		if slices.Contains(codes, code) {
			l.attributeCodes[key] = code
		}
		return err
	})
}

// HasMANE reports whether any transcript of a database is in a MANE set.
func HasMANE(ctx context.Context, db *genomedb.Database) (bool, error) {
	if !db.HasTable("transcript_attrib") {
		return false, nil
	}

	type hasMANE struct{}
	return genomedb.Cached(ctx, db, hasMANE{}, func(ctx context.Context) (found bool, size int64, err error) {
		const query = `SELECT EXISTS (SELECT 1 FROM {attrib_type} y
			CROSS JOIN {transcript_attrib} a ON a.attrib_type_id = y.attrib_type_id WHERE y.code IN (?, ?))`
		err = db.QueryRow(ctx, query, MANESelect, MANEPlusClinical).Scan(&found)
		return found, 0, err
	})
}

func (p *page) readAttributes(ctx context.Context) error {
	var key, kind int64
	var value string
	s := statement{from: "{transcript} t CROSS JOIN {transcript_attrib} a ON a.transcript_id = t.transcript_id"}

	// The keys of transcripts need no second look into their table.
	scope := p.scope
	if scope == listedTranscripts {
		s.from, scope = "{transcript_attrib} a", "a.transcript_id IN (%s)"
	}

	s.add("a.transcript_id", &key)
	s.add("a.attrib_type_id", &kind)
	s.addText("a.value", &value)

	wanted, args := oneOf("a.attrib_type_id", p.attributeCodes)
	return s.each(ctx, p.DB, wanted+" AND "+scope, args, p.keys, func() {
		t, code := p.transcripts[key], p.attributeCodes[kind]
		if t == nil {
			return
		}

		t.setAttribute(code, value)
		if slices.Contains(p.attributes, code) {
			t.addAttribute(Attribute{code, value})
		}
	})
}

func (t *Transcript) addAttribute(a Attribute) {
	at, found := slices.BinarySearchFunc(t.Attributes, a, func(a, b Attribute) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(a.Value, b.Value))
	})
	if !found {
		t.Attributes = slices.Insert(t.Attributes, at, a)
	}
}

// AttributesOf returns the attributes with a code.
func (t *Transcript) AttributesOf(code string) []Attribute {
	return run(t.Attributes, func(a *Attribute) bool { return a.Code == code })
}

// setAttribute keeps the greatest of several values, because the order of the rows differs between databases.
func (t *Transcript) setAttribute(code, value string) {
	switch code {
	case MANESelect, MANEPlusClinical:
		if cmp.Or(cmp.Compare(code, t.MANE), cmp.Compare(value, t.MANEMatch)) > 0 {
			t.MANE, t.MANEMatch = code, value
		}
	case SupportLevel:
		level, _, _ := strings.Cut(value, " ") // a remark may follow
		t.SupportLevel = max(t.SupportLevel, strings.TrimPrefix(level, "tsl"))
	case APPRIS:
		t.APPRIS = max(t.APPRIS, value)
	case GencodeBasic:
		t.GencodeBasic = true
	case GencodePrimary:
		t.GencodePrimary = true
	}
}

func (p *page) readExons(ctx context.Context) error {
	var key int64
	var e Exon
	s := statement{from: `{transcript} t CROSS JOIN {exon_transcript} l ON l.transcript_id = t.transcript_id
		CROSS JOIN {exon} e ON e.exon_id = l.exon_id`}
	s.add("t.transcript_id", &key)
	s.addFeature("e", "exon_id", &e.Feature)
	s.addVersion("e", &e.Version)
	s.add("l.rank", &e.Rank)
	s.add("e.phase", &e.Phase)
	s.add("e.end_phase", &e.EndPhase)
	if p.wants(TranscriptCoding) {
		s.add("e.is_constitutive <> 0", &e.Constitutive)
	}

	err := s.each(ctx, p.DB, p.scope, nil, p.keys, func() {
		t := p.transcripts[key]
		if t != nil {
			t.Exons = append(t.Exons, e)
		}
	})
	if err != nil {
		return err
	}

	for _, t := range p.transcripts {
		slices.SortFunc(t.Exons, func(a, b Exon) int {
			return cmp.Or(cmp.Compare(a.Rank, b.Rank), cmp.Compare(a.key, b.key))
		})

		for i := range t.Exons {
			if err := p.place(ctx, &t.Exons[i].Feature, &t.Feature); err != nil {
				return err
			}
			t.SplicedLength += t.Exons[i].Length()
		}
	}
	return nil
}

// sumOfExons adds up what [Feature.Length] would return. It subtracts last, because a server's columns are unsigned.
const sumOfExons = `COALESCE(SUM(CASE WHEN e.seq_region_end < e.seq_region_start
	THEN (SELECT r.length + 1 FROM {seq_region} r WHERE r.seq_region_id = e.seq_region_id)
	ELSE 1 END + e.seq_region_end - e.seq_region_start), 0)`

// Length returns the number of bases, also across the origin of a circular sequence.
func (f *Feature) Length() int64 {
	if f.Start > f.End {
		return f.On.Length - f.Start + 1 + f.End
	}
	return f.End - f.Start + 1
}
