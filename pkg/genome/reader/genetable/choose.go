package genetable

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// Choice is a set of genes, each with all or some of its transcripts. A nil Choice has all genes.
type Choice struct {
	genes map[int64][]int64 // the sorted keys of the transcripts, by the key of the gene; nil for all

	// Only a result of [Choose] has these.
	names []string  // folded and sorted
	hits  []nameHit // sorted and distinct
}

// Len returns the number of genes. The Choice must not be nil.
func (c *Choice) Len() int { return len(c.genes) }

// And returns what both choices have.
func (c *Choice) And(other *Choice) *Choice {
	if c == nil {
		return other
	}
	if other == nil {
		return c
	}

	both := &Choice{genes: map[int64][]int64{}}
	for gene, ours := range c.genes {
		theirs, shared := other.genes[gene]
		if !shared {
			continue
		}

		switch {
		case ours == nil:
			both.genes[gene] = theirs
		case theirs == nil:
			both.genes[gene] = ours
		default:
			common := slices.DeleteFunc(slices.Clone(ours), func(key int64) bool { return !hasKey(theirs, key) })
			if len(common) > 0 {
				both.genes[gene] = common
			}
		}
	}
	return both
}

func hasKey(sorted []int64, key int64) bool {
	_, found := slices.BinarySearch(sorted, key)
	return found
}

// add adds a transcript, or the whole gene if transcript is 0.
func (c *Choice) add(gene, transcript int64) {
	keys, known := c.genes[gene]
	at, found := slices.BinarySearch(keys, transcript)
	whole := known && keys == nil

	switch {
	case transcript == 0:
		c.genes[gene] = nil
	case !whole && !found:
		c.genes[gene] = slices.Insert(keys, at, transcript)
	}
}

// transcriptsOf returns the chosen transcripts of some genes, or nil if any of the genes is chosen whole.
func (c *Choice) transcriptsOf(genes []int64) (keys []int64) {
	if c == nil {
		return nil
	}

	for _, gene := range genes {
		if c.genes[gene] == nil {
			return nil
		}
		keys = append(keys, c.genes[gene]...)
	}
	return keys
}

// trim removes the transcripts that are not chosen.
func (c *Choice) trim(g *Gene) {
	if c != nil && c.genes[g.key] != nil {
		g.transcripts = slices.DeleteFunc(g.transcripts, func(t *Transcript) bool { return !hasKey(c.genes[g.key], t.key) })
	}
}

// By is a kind of name that [Choose] can look up.
type By int

// The names of genes choose whole genes. Those of transcripts, proteins and exons choose transcripts.
const (
	ByGeneID By = iota + 1
	ByTranscriptID
	ByProteinID
	ByExonID

	// These match what [Versioned] returns.
	ByVersionedGeneID
	ByVersionedTranscriptID
	ByVersionedProteinID
	ByVersionedExonID

	ByGeneName
	ByTranscriptName
	BySynonym // as GeneXrefSynonyms reads them

	// These choose whole genes if the Level of the external database is GeneXrefs.
	ByAccession
	ByLabel

	ByDomain // the ID of a protein feature
	ByInterPro
)

// Choose finds the features that have any of some names. It ignores the case of ASCII letters, and nothing else.
// source is the external database for ByAccession and ByLabel, and the analysis for ByDomain. The result is not nil.
func Choose(ctx context.Context, db *genomedb.Database, by By, source string, names []string) (*Choice, error) {
	search, err := searchBy(ctx, db, by, source)
	if err != nil {
		return nil, err
	}

	wanted := make(map[string]int, len(names)) // the index of each folded name
	asked := make(map[string]bool, len(names))
	for _, name := range names {
		if name == "" || len(name) > longestName {
			continue
		}
		wanted[sqltext.FoldASCII(name)] = 0
		asked[name] = true

		// The dot may also belong to the ID, as in AT1G01010.1.
		stem, _, hasDot := strings.CutLast(name, ".")
		if search.versioned && hasDot && stem != "" {
			asked[stem] = true
		}
	}

	chosen := &Choice{genes: map[int64][]int64{}, names: slices.SortedFunc(maps.Keys(wanted), compareNames)}
	for i, name := range chosen.names {
		wanted[name] = i
	}

	var version sql.NullString
	var h hit
	add := func(scan scanFunc) error {
		err := scan(&h.name, &version, &h.gene, &h.transcript, &h.exon, &h.sequence)

		name := strings.TrimRight(h.name, " ")
		if search.versioned {
			name = Versioned(name, versionNumber(version))
		}
		if search.wholeGenes {
			h.transcript = 0
		}

		// MySQL also returns names that differ in accents or in final spaces.
		index, isWanted := wanted[sqltext.FoldASCII(name)]
		if h.gene != 0 && isWanted {
			chosen.add(h.gene, h.transcript)
			chosen.hits = append(chosen.hits, nameHit{index, h.gene, h.transcript})
		}
		return err
	}

	values := slices.Sorted(maps.Keys(asked))
	for _, query := range search.queries {
		if err := genomedb.EachOf(ctx, db, query, search.args, values, add); err != nil {
			return nil, err
		}
	}

	slices.SortFunc(chosen.hits, func(a, b nameHit) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.gene, b.gene), cmp.Compare(a.transcript, b.transcript))
	})
	chosen.hits = slices.Compact(chosen.hits)
	return chosen, nil
}

// nameSearch holds queries with the columns that [resolver.collect] expects.
type nameSearch struct {
	queries               []string
	args                  []any
	versioned, wholeGenes bool
}

var plainSearches = map[By]nameSearch{
	ByGeneID:                {queries: []string{genesByID}},
	ByTranscriptID:          {queries: []string{transcriptsByID}},
	ByProteinID:             {queries: []string{proteinsByID}},
	ByExonID:                {queries: []string{exonsByID}},
	ByVersionedGeneID:       {queries: []string{genesByID}, versioned: true},
	ByVersionedTranscriptID: {queries: []string{transcriptsByID}, versioned: true},
	ByVersionedProteinID:    {queries: []string{proteinsByID}, versioned: true},
	ByVersionedExonID:       {queries: []string{exonsByID}, versioned: true},
	ByGeneName:              {queries: []string{genesByName}},
	ByTranscriptName:        {queries: []string{transcriptsByName}},
}

// transcriptsOfDomains leads from the protein features f to their transcripts.
const transcriptsOfDomains = ` CROSS JOIN {translation} p ON p.translation_id = f.translation_id
	CROSS JOIN {transcript} t ON t.transcript_id = p.transcript_id AND t.is_current = 1 WHERE `

// searchBy returns no queries if the database lacks that kind of name.
func searchBy(ctx context.Context, db *genomedb.Database, by By, source string) (s nameSearch, err error) {
	switch by {
	case ByAccession:
		return xrefSearch(ctx, db, source, "x.dbprimary_acc")

	case ByLabel:
		return xrefSearch(ctx, db, source, "x.display_label")

	case BySynonym:
		if db.HasTable("external_synonym") && hasXrefs(db) {
			s.queries = []string{genesBySynonymOfName, xrefQueries(db, xrefsOfSynonyms, "y.synonym", "x.version", "")[0]}
		}
		return s, nil

	case ByDomain:
		analyses, err := analysesNamed(ctx, db, []string{source})
		if len(analyses) > 0 {
			var wanted string
			wanted, s.args = oneOf("f.analysis_id", analyses)
			s.queries = []string{"SELECT f.hit_name, NULL, " + transcriptHit + " FROM {protein_feature} f" +
				transcriptsOfDomains + wanted + " AND f.hit_name IN (%s)"}
		}
		return s, err

	case ByInterPro:
		if hasInterPro(db) {
			s.queries = []string{"SELECT i.interpro_ac, NULL, " + transcriptHit +
				" FROM {interpro} i CROSS JOIN {protein_feature} f ON f.hit_name = i.id" +
				transcriptsOfDomains + "i.interpro_ac IN (%s)"}
		}
		return s, nil
	}
	return plainSearches[by], nil
}

func xrefSearch(ctx context.Context, db *genomedb.Database, database, column string) (s nameSearch, err error) {
	summary, err := SummaryOf(ctx, db)
	if err != nil {
		return s, err
	}
	found, known := summary.Database(database)
	if !known {
		return s, nil
	}

	owners, err := ownersOf(ctx, db, database)
	s.wholeGenes = found.Level == GeneXrefs

	var wanted string
	wanted, s.args = oneOf("x.external_db_id", found.keys)
	for i, query := range xrefQueries(db, "{xref} x", column, "x.version", wanted+" AND ") {
		if owners&xrefOwners[i].detail != 0 {
			s.queries = append(s.queries, query)
		}
	}
	return s, err
}
