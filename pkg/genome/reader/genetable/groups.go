package genetable

import (
	"context"
	"fmt"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
)

// Groups returns the groups of tables that the Reader needs, if its database is incomplete.
func (r Reader) Groups(ctx context.Context) (groups []string, err error) {
	summary, err := SummaryOf(ctx, r.DB)
	if err != nil {
		return nil, err
	}

	for _, name := range r.Databases {
		d, _ := summary.Database(name)
		groups = append(groups, d.awaits...)
	}

	var countsGC bool
	if r.Details&GeneGC != 0 && r.DB.Defers("dna") {
		countsGC, err = summary.lacksSomeGC(ctx, r.DB)
	}

	const ofExons = TranscriptExons | TranscriptCoding | TranscriptLength | TranscriptMANE | TranscriptFlags
	for group, isRead := range map[string]bool{
		coregroup.GeneXrefs: r.Details&GeneXrefSynonyms != 0,
		coregroup.Xrefs:     r.Details&(XrefEvidence|XrefNegation) != 0,
		coregroup.Exons:     r.Details&ofExons != 0 || len(r.Attributes) > 0,
		coregroup.Domains:   r.Details&ProteinInterPro != 0 || len(r.Analyses) > 0,
		coregroup.DNA:       countsGC,
	} {
		if isRead {
			groups = append(groups, group)
		}
	}
	return groups, err
}

// lacksSomeGC reports whether a gene has no stored GC content.
func (s *Summary) lacksSomeGC(ctx context.Context, db *genomedb.Database) (bool, error) {
	if s.gcKey == 0 {
		return true, nil
	}

	type key struct{}
	return genomedb.Cached(ctx, db, key{}, func(ctx context.Context) (lacks bool, _ int64, err error) {
		const query = `SELECT EXISTS (SELECT 1 FROM {gene} WHERE is_current = 1 AND biotype <> 'LRG_gene'
			AND gene_id NOT IN (SELECT a.gene_id FROM {gene_attrib} a WHERE a.attrib_type_id = ?))`
		err = db.QueryRow(ctx, query, s.gcKey).Scan(&lacks)
		return lacks, 0, err
	})
}

// mayHaveDomains is the condition for an analysis a, while the table protein_feature is deferred.
const mayHaveDomains = "NOT EXISTS (SELECT 1 FROM {gene} g WHERE g.analysis_id = a.analysis_id)"

// firstUsed tells whether other objects than genes have any of a database's first used records. These include the
// records of firstOwners. It gives NULL if no record is used.
var firstUsed = `SELECT MAX(of_others) FROM (SELECT COALESCE((b.bits >> (x.xref_id & 63)) & 1, 0) AS of_others
	FROM {xref} x LEFT JOIN ` + genomedb.Physical(loadlog.Prefix, coregroup.OtherObjectXrefs) + ` b
	ON b.block = x.xref_id >> 6
	WHERE x.external_db_id = ? AND (of_others OR EXISTS (SELECT 1 FROM %s o WHERE o.xref_id = x.xref_id)) LIMIT 100)`

// guessOwners is owners while the table object_xref is deferred. It sets d.awaits unless the result is certain.
func (d *ExternalDatabase) guessOwners(ctx context.Context, db *genomedb.Database) (owners Details, err error) {
	query, group := fmt.Sprintf(firstUsed, db.ObjectXrefsOf("Gene")), coregroup.Xrefs
	if db.Defers(coregroup.GeneObjectXrefs) {
		query, group = "SELECT (SELECT 1 FROM {xref} WHERE external_db_id = ? LIMIT 1)", coregroup.OfExternal(d.Name)
	}

	for key := range d.keys {
		var isUncertain *bool
		err := db.QueryRow(ctx, query, key).Scan(&isUncertain)

		switch {
		case err != nil:
			return 0, err
		case isUncertain == nil:
			continue
		case *isUncertain:
			d.awaits = []string{group}
		}
		owners = GeneXrefs
	}
	return owners, nil
}
