package load

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/internal/loadlog"
	"mirrornet/pkg/genomedb/load/dump"
	"mirrornet/pkg/words"
)

// requiredTables are the tables that the API needs for correct responses. A dump in a species/kind folder needs only
// these, because Ensembl's test databases lack files for newer tables.
var requiredTables = map[string][]string{
	"core": {"meta", "coord_system", "seq_region", "assembly", "gene", "transcript", "exon", "exon_transcript",
		"translation",
		"analysis", "xref", "object_xref", "external_db", "attrib_type"},
	"variation": {"variation", "variation_feature", "source", "attrib"},
	"funcgen":   {"regulatory_feature", "feature_type"},
	"compara":   {"genome_db", "method_link", "method_link_species_set"},
	"ontology":  {"ontology", "term", "relation", "closure"},
}

// lostWithout tells what cannot work without a table, by kind and table.
var lostWithout = map[[2]string]string{
	{"core", "dna"}:             "without dna, no sequences are served, and /vep does not work",
	{"core", "karyotype"}:       "without karyotype, no bands are served",
	{"core", "protein_feature"}: "without protein_feature, no protein domains are served",
	{"core", "repeat_feature"}:  "without repeat_feature, no repeats are served",

	{"variation", "variation"}: "without the table variation, no variant is found by its ID, so /variation, " +
		"/vep/SPECIES/id and the recoder report every rs number as unknown, but /overlap still lists variants",
}

// missing rejects a dump with missing table files. The tables would be empty, and the API would report that existing
// genes do not exist. An official dump usually has a file for every table. If the load allows such tables, missing
// plans a mark for each.
func (l *loader) missing(planned *plannedDump) error {
	var absent, refused []string
	lost := ""

	for _, t := range planned.tables {
		if t.has {
			continue
		}
		table := strings.ToLower(t.Name)

		absent = append(absent, t.Name)
		if t.published || slices.Contains(requiredTables[planned.entry.Kind], table) {
			refused = append(refused, t.Name)
		}
		if consequence := lostWithout[[2]string{planned.entry.Kind, table}]; consequence != "" {
			lost += "; " + consequence
		}
	}

	if len(refused) > 0 && !l.lenient {
		cause := adviceOn(planned.files, refused[0])
		if planned.complete && len(renamed(planned.files, refused[0])) == 0 {
			cause = "the dump was published that way"
		}
		return fmt.Errorf("%s has no file for %s: %s%s; --allow-missing-tables loads the rest, with such tables empty",
			planned.dir, shortList(refused), cause, lost)
	}

	for _, table := range refused {
		planned.tables = append(planned.tables, markOf(planned.dumpFolder, loadlog.MissingPrefix, table))
	}

	if len(absent) > 0 {
		l.note("%s: these tables have no file and stay empty: %s%s", planned.dir, shortList(absent), lost)
	}
	return nil
}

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

	{"transcript", "genes without transcripts", false,
		`{gene} WHERE gene_id NOT IN (SELECT t.gene_id FROM {transcript} t WHERE t.gene_id > 0)`},
	{"gene", "transcripts without their genes", false,
		`{transcript} WHERE gene_id > 0 AND gene_id NOT IN (SELECT g.gene_id FROM {gene} g)`},
	{"translation", "transcripts without their proteins", false, `{transcript} WHERE canonical_translation_id > 0
		AND canonical_translation_id NOT IN (SELECT translation_id FROM {translation})`},
	{"xref", "genes without their names", false,
		`{gene} WHERE display_xref_id > 0 AND display_xref_id NOT IN (SELECT xref_id FROM {xref})`},
}

// checkReferences fails for a damaged core database. It looks only at tables that the load has a file for. A dump
// without Ensembl's name and form may be an excerpt, so its damage is only noted.
func (s *sqlite) checkReferences(ctx context.Context, d plannedDump, note func(string, ...any)) error {
	if d.converted != nil || d.entry.Kind != "core" {
		return nil
	}
	isPublished := published.MatchString(d.entry.Name) && (d.complete || isCompressedName(d.schemas[0].name))

	var present []string
	for _, t := range d.tables {
		if t.has {
			present = append(present, "{"+t.Name+"}", genomedb.Physical(d.entry.Name, t.Name))
		}
	}

	for _, r := range references {
		from := strings.NewReplacer(present...).Replace(r.unmet)
		isNew := func(t plannedTable) bool { return !d.earlier.has(t.Name) && strings.Contains(r.unmet, "{"+t.Name+"}") }
		if strings.Contains(from, "{") || !slices.ContainsFunc(d.tables, isNew) {
			continue
		}

		var unmet int
		err := s.conn.QueryRowContext(ctx, "SELECT count(*) FROM "+from).Scan(&unmet)

		switch {
		case err != nil && !strings.Contains(err.Error(), "column"): // a dump may have a schema of its own
			return err
		case unmet > 0 && r.isVital && isPublished:
			i := slices.IndexFunc(d.tables, func(t plannedTable) bool { return t.Name == r.table })
			return &dump.Error{File: d.tables[i].file.place(), Line: 1,
				Err: fmt.Errorf("the table %s is damaged (%s: %d); load another copy or release", r.table, r.lacks, unmet)}
		case unmet > 0 && (r.isVital || isPublished):
			note("%s: the table %s may be damaged (%s: %d)", d.entry.Name, r.table, r.lacks, unmet)
		}
	}
	return nil
}

// shortList joins the first few names and counts the rest.
func shortList(tables []string) string {
	const most = 8
	if len(tables) > most {
		return fmt.Sprintf("%s and %s", strings.Join(tables[:most], ", "), words.Count(len(tables)-most, "more table"))
	}
	return strings.Join(tables, ", ")
}
