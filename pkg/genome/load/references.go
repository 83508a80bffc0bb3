package load

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
)

const topLevel = `SELECT seq_region_id FROM {seq_region_attrib} JOIN {attrib_type} USING (attrib_type_id)
	WHERE code = 'toplevel'`

// references lists the rows of a core database that need rows of another table. Ensembl's dumper misses a failed
// query and computes the checksums afterwards, so only references show that a table ends early.
var references = []struct {
	table, lacks string
	isVital      bool   // answers would be wrong, and not only incomplete
	unmet        string // the SQL after FROM
}{
	{"exon_transcript", "transcripts without exons", true,
		`{transcript} WHERE transcript_id NOT IN (SELECT e.transcript_id FROM {exon_transcript} e)`},
	{"exon", "missing exons", true, `{exon_transcript} WHERE exon_id NOT IN (SELECT e.exon_id FROM {exon} e)`},
	{"assembly", "sequences with genes but without DNA", true, `{seq_region} JOIN {coord_system} USING (coord_system_id)
		WHERE attrib NOT LIKE '%sequence_level%' AND seq_region_id IN (SELECT g.seq_region_id FROM {gene} g)
		AND seq_region_id IN (` + topLevel + `) AND seq_region_id NOT IN (SELECT asm_seq_region_id FROM {assembly})
		AND seq_region_id NOT IN (SELECT x.seq_region_id FROM {assembly_exception} x)`},

	// Each sequence needs its last piece. The contigs of earlier assemblies and of clones need no DNA.
	{"dna", "sequences that lack DNA", true, fmt.Sprintf(`{seq_region} JOIN {coord_system} USING (coord_system_id)
		WHERE attrib LIKE '%%sequence_level%%' AND seq_region_id * %d + (length - 1) / %d NOT IN (SELECT place FROM {dna})
		AND seq_region_id IN (%s
			UNION SELECT cmp_seq_region_id FROM {assembly} JOIN {seq_region} ON seq_region_id = asm_seq_region_id
			JOIN {coord_system} USING (coord_system_id) WHERE attrib LIKE '%%default_version%%' AND version > '')`,
		genomedb.DNAPlaceOf(1, 0), genomedb.DNAPiece, topLevel)},

	{"xref", "genes without their names", false,
		`{gene} WHERE display_xref_id > 0 AND display_xref_id NOT IN (SELECT xref_id FROM {xref})`},
}

// A geneReference is a reference between genes, transcripts and proteins.
type geneReference struct {
	table, lacks string
	unmet        string // the SQL after FROM
}

// geneReferences lists these references by the table that makes them. A whole dump may have a few that lead nowhere.
var geneReferences = []struct {
	from       string
	references []geneReference
}{
	{"gene", []geneReference{
		{"transcript", "genes without transcripts",
			`{gene} WHERE gene_id NOT IN (SELECT t.gene_id FROM {transcript} t WHERE t.gene_id > 0)`},
		{"transcript", "genes without their canonical transcripts", `{gene} WHERE canonical_transcript_id > 0
			AND canonical_transcript_id NOT IN (SELECT t.transcript_id FROM {transcript} t)`},
	}},
	{"transcript", []geneReference{
		{"gene", "transcripts without their genes",
			`{transcript} WHERE gene_id > 0 AND gene_id NOT IN (SELECT g.gene_id FROM {gene} g)`},
		{"translation", "transcripts without their proteins", `{transcript} WHERE canonical_translation_id > 0
			AND canonical_translation_id NOT IN (SELECT translation_id FROM {translation})`},
	}},
}

// A dump is damaged if the genes, or the transcripts, with an unmet [geneReference] exceed both limits.
const (
	mostStrayRows    = 5
	mostStrayPercent = 1
)

// checkReferences fails for a damaged database. It looks only at tables that the load has a file for. A dump without
// Ensembl's name may be an excerpt, so its damage is at most noted.
func (s *sqlite) checkReferences(ctx context.Context, d plannedDump, note func(string, ...any)) error {
	if d.converted != nil {
		return nil
	}

	if d.entry.Kind == "core" {
		if err := s.checkCoreReferences(ctx, d, note); err != nil {
			return err
		}
	}

	if !published.MatchString(d.entry.Name) {
		return nil
	}
	for _, group := range geneReferences {
		if err := s.checkGeneReferences(ctx, d, group.from, group.references, note); err != nil {
			return err
		}
	}
	return nil
}

// checkCoreReferences checks the list of [references].
func (s *sqlite) checkCoreReferences(ctx context.Context, d plannedDump, note func(string, ...any)) error {
	isPublished := published.MatchString(d.entry.Name) && (d.complete || isCompressedName(d.schemas[0].name))

	for _, r := range references {
		from, isDue := d.expandCheck(r.unmet)
		if !isDue {
			continue
		}

		var unmet int
		err := s.conn.QueryRowContext(ctx, "SELECT count(*) FROM "+from).Scan(&unmet)

		switch {
		case err != nil && !lacksColumn(err):
			return err
		case unmet > 0 && r.isVital && isPublished:
			return d.damaged(r.table, fmt.Sprintf("%s: %d", r.lacks, unmet), "load another copy or release")
		case unmet > 0 && (r.isVital || isPublished):
			note(mayBeDamaged, d.entry.Name, r.table, r.lacks, unmet)
		}
	}
	return nil
}

// checkGeneReferences fails if too many rows of a table have an unmet reference. A row with several counts once.
func (s *sqlite) checkGeneReferences(ctx context.Context, d plannedDump, table string, references []geneReference,
	note func(string, ...any)) error {
	var worst geneReference
	mostUnmet := 0
	strays := map[string]bool{}

	for _, reference := range references {
		from, isDue := d.expandCheck(reference.unmet)
		if !isDue {
			continue
		}

		ids, err := s.texts(ctx, "SELECT "+table+"_id FROM "+from)
		if err != nil && !lacksColumn(err) {
			return err
		}
		if len(ids) == 0 {
			continue
		}

		note(mayBeDamaged, d.entry.Name, reference.table, reference.lacks, len(ids))
		if len(ids) > mostUnmet {
			worst = reference
			mostUnmet = len(ids)
		}
		for _, id := range ids {
			strays[id] = true
		}
	}

	if len(strays) <= mostStrayRows || d.allowsMissing {
		return nil
	}

	var all int
	err := s.conn.QueryRowContext(ctx, "SELECT count(*) FROM "+genomedb.Physical(d.entry.Name, table)).Scan(&all)
	if err != nil || 100*len(strays) <= mostStrayPercent*all {
		return err
	}
	return d.damaged(worst.table, fmt.Sprintf("%d of %d %ss refer to rows that the dump lacks", len(strays), all, table),
		"load another copy or release; --allow-missing-tables loads it as it is")
}

const mayBeDamaged = "%s: the table %s may be damaged (%s: %d)"

// lacksColumn reports whether a check has failed because the dump has a schema of its own.
func lacksColumn(err error) bool { return strings.Contains(err.Error(), "column") }

// expandCheck puts the names of the loaded tables into SQL. The check is not due if one of its tables has no file, or if
// an earlier load had all of them.
func (p plannedDump) expandCheck(query string) (text string, isDue bool) {
	var present []string
	for _, t := range p.tables {
		if t.has {
			present = append(present, "{"+t.Name+"}", genomedb.Physical(p.entry.Name, t.Name))
		}
	}
	text = strings.NewReplacer(present...).Replace(query)

	isNew := func(t plannedTable) bool { return !p.earlier.has(t.Name) && strings.Contains(query, "{"+t.Name+"}") }
	return text, !strings.Contains(text, "{") && slices.ContainsFunc(p.tables, isNew)
}

// damaged returns the error for a table's file that lacks rows.
func (p plannedDump) damaged(table, sign, remedy string) error {
	i := slices.IndexFunc(p.tables, func(t plannedTable) bool { return t.Name == table })
	return &mysqldump.Error{File: p.tables[i].file.place(), Line: 1,
		Err: fmt.Errorf("the table %s is damaged (%s); %s", table, sign, remedy)}
}
