package search

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/typedcase"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl/search/geneindex"
)

// featureRows holds the database IDs of features, by type.
type featureRows map[resultType][]int64

// featureTypes lists the types in the order of their results. Each is also the name of its table.
var featureTypes = []resultType{geneType, transcriptType, translationType, exonType}

// stableIDHit is the row that has a stable ID.
type stableIDHit struct {
	table        resultType // "" if there is none
	row, version int64
	id           string
}

// hasGeneModels reports whether the database has the tables that the queries of this file read.
func (s *localSearch) hasGeneModels() bool {
	for _, table := range featureTypes {
		if !s.core.HasColumn(string(table), "stable_id") {
			return false
		}
	}
	return s.core.HasTable("exon_transcript") && s.core.HasTable("xref")
}

func (s *localSearch) findStableID(ctx context.Context) error {
	text := s.text
	for _, prefix := range []string{"gene:", "transcript:", "CDS:"} { // as in Ensembl's GFF3 files
		text = strings.TrimPrefix(text, prefix)
	}
	return s.addStableID(ctx, text, byID)
}

func (s *localSearch) addStableID(ctx context.Context, text string, matched matchKind) error {
	if !isStorable(text) || !s.hasGeneModels() {
		return nil
	}

	// The whole text comes first, because an ID may seem to have a version, as AT1G01010.1 does.
	hit, err := s.locateStableID(ctx, text)
	if err != nil {
		return err
	}

	id, version := text, ""
	if hit.table == "" {
		id, version = cutVersion(text)
	}
	if id != text {
		hit, err = s.locateStableID(ctx, id)
	}
	if err != nil || hit.table == "" {
		return err
	}

	err = s.addFeatures(ctx, featureRows{hit.table: {hit.row}}, matched, s.text)
	if len(s.results) > 0 {
		s.noteVersion(s.results[0].ID, version, hit.version)
	}
	return err
}

func (s *localSearch) locateStableID(ctx context.Context, id string) (stableIDHit, error) {
	const query = `SELECT 'gene', gene_id, COALESCE(version, 0), stable_id FROM {gene}
			WHERE stable_id = ? AND is_current = 1
		UNION ALL SELECT 'transcript', transcript_id, COALESCE(version, 0), stable_id FROM {transcript}
			WHERE stable_id = ? AND is_current = 1
		UNION ALL SELECT 'translation', translation_id, COALESCE(version, 0), stable_id FROM {translation}
			WHERE stable_id = ?
		UNION ALL SELECT 'exon', exon_id, COALESCE(version, 0), stable_id FROM {exon}
			WHERE stable_id = ? AND is_current = 1`

	var hits []stableIDHit
	err := s.core.Each(ctx, query, []any{id, id, id, id}, func(scan func(...any) error) error {
		var h stableIDHit
		err := scan(&h.table, &h.row, &h.version, &h.id)
		hits = append(hits, h)
		return err
	})
	if err != nil || len(hits) == 0 {
		return stableIDHit{}, err
	}

	hits = typedcase.Prefer(hits, id, func(h stableIDHit) string { return h.id })

	// Some genomes give a transcript and its protein one ID. /lookup/id takes the first type too.
	return slices.MinFunc(hits, func(a, b stableIDHit) int {
		return cmp.Or(slices.Index(featureTypes, a.table)-slices.Index(featureTypes, b.table), cmp.Compare(a.row, b.row))
	}), nil
}

// findAlias looks among the further IDs that annotation files give their features.
func (s *localSearch) findAlias(ctx context.Context) error {
	if !isStorable(s.text) || !s.core.HasTable("stable_id_alias") {
		return nil
	}

	// A gene, its transcript and its protein can share an alias. /lookup/id takes them in this order too.
	const query = "SELECT alias, stable_id FROM {stable_id_alias} WHERE alias = ? ORDER BY object_type, stable_id"

	type alias struct{ name, id string }
	var aliases []alias

	err := s.core.Each(ctx, query, []any{s.text}, func(scan func(...any) error) error {
		var a alias
		err := scan(&a.name, &a.id)
		aliases = append(aliases, a)
		return err
	})
	if err != nil || len(aliases) == 0 {
		return err
	}

	aliases = typedcase.Prefer(aliases, s.text, func(a alias) string { return a.name })
	return s.addStableID(ctx, aliases[0].id, bySynonym)
}

// findXref looks for an ID of another database, or for the name of a transcript.
func (s *localSearch) findXref(ctx context.Context) error {
	hasXrefs := s.core.HasTable("object_xref") && s.core.HasTable("external_synonym")
	if !isStorable(s.text) || !hasXrefs || !s.hasGeneModels() {
		return nil
	}

	if err := s.addXref(ctx, s.text); err != nil || s.hasOutcome() {
		return err
	}

	id, version := cutVersion(s.text)
	if id == s.text {
		return nil
	}

	err := s.addXref(ctx, id)
	if version != "" && len(s.results) > 0 {
		s.note("The results are those of %s. Version %s is not recorded here.", id, version)
	}
	return err
}

// maxObjectXrefs limits the rows that are read for an external ID. A GO term has many thousands.
const maxObjectXrefs = 300

func (s *localSearch) addXref(ctx context.Context, name string) error {
	const query = `SELECT o.ensembl_object_type, o.ensembl_id FROM (SELECT xref_id FROM {xref} WHERE dbprimary_acc = ?
		UNION SELECT xref_id FROM {xref} WHERE display_label = ?
		UNION SELECT xref_id FROM {external_synonym} WHERE synonym = ?) n
		CROSS JOIN {object_xref} o ON o.xref_id = n.xref_id LIMIT ?`

	rows, read := featureRows{}, 0
	err := s.core.Each(ctx, query, []any{name, name, name, maxObjectXrefs + 1}, func(scan func(...any) error) error {
		var objectType string
		var row int64
		err := scan(&objectType, &row)

		table := resultType(strings.ToLower(objectType))
		rows[table] = append(rows[table], row)
		read++
		return err
	})
	if err != nil {
		return err
	}

	if read > maxObjectXrefs { // the rows that were read depend on the database's plan
		s.note("Too many features refer to %s. The endpoint /xrefs/symbol lists them.", name)
		return nil
	}
	return s.addFeatures(ctx, rows, byXref, name)
}

// addFeatures adds features that a name matches exactly.
func (s *localSearch) addFeatures(ctx context.Context, rows featureRows, matched matchKind, name string) error {
	for _, table := range featureTypes {
		if len(rows[table]) == 0 {
			continue
		}

		results, err := s.readFeatures(ctx, table, slices.Compact(slices.Sorted(slices.Values(rows[table]))), matched)
		if err != nil {
			return err
		}

		for _, r := range results {
			r.Matched = matched
			r.MatchedText = name
			r.Exact = true
			if matched == byID {
				r.MatchedText = r.ID
			}
			s.add(r)
		}
	}
	return nil
}

// foundGene returns the current gene with a gene_id. An LRG shares its gene's external IDs, so they do not find it.
func (s *localSearch) foundGene(row int64, matched matchKind) (geneindex.Gene, bool) {
	g, isCurrent := s.genes.Gene(row)
	return g, isCurrent && (!g.LRG || matched != byXref)
}

func (s *localSearch) readFeatures(ctx context.Context, table resultType, rows []int64,
	matched matchKind) ([]searchResult, error) {
	if table != geneType {
		return s.readParts(ctx, table, rows, matched)
	}

	var results []searchResult
	for _, row := range rows {
		g, isFound := s.foundGene(row, matched)
		if !isFound {
			continue
		}

		r, err := s.geneResult(ctx, g)
		if err != nil {
			return nil, err
		}
		results = append(results, r)
	}
	return results, nil
}

// partQueries read the parts of genes, with the columns of [genePart]. An exon has a row for each of its transcripts,
// and the canonical one is first.
var partQueries = map[resultType]string{
	transcriptType: `SELECT COALESCE(t.stable_id, ''), COALESCE(x.display_label, ''), t.biotype,
		t.seq_region_id, t.seq_region_start, t.seq_region_end, COALESCE(t.gene_id, 0), COALESCE(t.stable_id, '')
		FROM {transcript} t LEFT JOIN {xref} x ON x.xref_id = t.display_xref_id
		WHERE t.transcript_id IN (%s) AND t.is_current = 1 ORDER BY t.transcript_id`,

	translationType: `SELECT COALESCE(l.stable_id, ''), '', '', 0, 0, 0, COALESCE(t.gene_id, 0), COALESCE(t.stable_id, '')
		FROM {translation} l JOIN {transcript} t ON t.transcript_id = l.transcript_id
		WHERE l.translation_id IN (%s) AND t.is_current = 1 ORDER BY l.translation_id`,

	exonType: `SELECT e.stable_id, '', '',
		e.seq_region_id, e.seq_region_start, e.seq_region_end, g.gene_id, COALESCE(t.stable_id, '')
		FROM {exon} e JOIN {exon_transcript} j ON j.exon_id = e.exon_id
		JOIN {transcript} t ON t.transcript_id = j.transcript_id JOIN {gene} g ON g.gene_id = t.gene_id
		WHERE e.exon_id IN (%s) AND t.is_current = 1
		ORDER BY e.exon_id, g.canonical_transcript_id = t.transcript_id DESC, t.transcript_id`,
}

// genePart is a transcript, a translation or an exon.
type genePart struct {
	id, name, biotype    string
	sequence, start, end int64 // 0 for a translation
	gene                 int64
	transcriptID         string
}

func (s *localSearch) readParts(ctx context.Context, table resultType, rows []int64,
	matched matchKind) ([]searchResult, error) {
	var parts []genePart
	err := genomedb.EachOf(ctx, s.core, partQueries[table], nil, rows, func(scan func(...any) error) error {
		var p genePart
		err := scan(&p.id, &p.name, &p.biotype, &p.sequence, &p.start, &p.end, &p.gene, &p.transcriptID)
		parts = append(parts, p)
		return err
	})
	if err != nil {
		return nil, err
	}

	var results []searchResult
	for _, p := range slices.CompactFunc(parts, func(a, b genePart) bool { return a.id == b.id }) {
		g, hasGene := s.foundGene(p.gene, matched)
		if !hasGene || p.id == "" {
			continue
		}

		r := searchResult{Type: table, ID: p.id, Name: p.name, Description: g.Description, Biotype: p.biotype,
			Alternative: g.Alternative, GeneID: g.ID, GeneName: g.Symbol, TranscriptID: p.transcriptID}

		if table != translationType {
			r.Location, err = s.location(ctx, p.sequence, p.start, p.end)
			if err != nil {
				return nil, err
			}
		}
		results = append(results, r)
	}
	return results, nil
}
