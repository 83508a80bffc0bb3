package phenotype

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/partialindex"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/util/lists"
)

// OfGene finds the significant annotations of a gene.
func (r *Reader) OfGene(ctx context.Context, stableID string, wanted Classes) ([]*Annotation, error) {
	classFilter, classes := r.lookups.classFilter(wanted)
	found := r.rows()
	err := r.DB.Each(ctx, columns+" FROM {phenotype_feature} x"+tables+"x.object_id = ? AND x.type = 'Gene' AND "+
		significant+classFilter,
		append([]any{stableID}, classes...), func(scan func(...any) error) error { return found.read(scan) })
	if err != nil {
		return nil, err
	}
	return found.newestFirst(ctx)
}

// Naming finds significant annotations that list gene as an associated gene. It excludes annotations of genes.
func (r *Reader) Naming(ctx context.Context, gene string, wanted Classes) ([]*Annotation, error) {
	kind, ok := r.lookups.code("associated_gene")
	if !ok {
		return nil, nil
	}
	values, err := r.listing(ctx, kind, gene)
	if err != nil {
		return nil, err
	}
	classFilter, classes := r.lookups.classFilter(wanted)
	found := r.rows()
	err = genomedb.EachOf(ctx, r.DB, columns+`, a.value FROM {phenotype_feature_attrib} a
		JOIN {phenotype_feature} x ON x.phenotype_feature_id = a.phenotype_feature_id`+tables+
		"a.attrib_type_id = ? AND x.type <> 'Gene' AND "+significant+classFilter+" AND a.value IN (%s)",
		append([]any{kind}, classes...), values,
		func(scan func(...any) error) error {
			var genes string
			n := len(found.all)
			err := found.read(scan, &genes)
			if len(found.all) > n {
				found.all[n].Genes = genes
			}
			return err
		})
	if err != nil {
		return nil, err
	}
	return found.newestFirst(ctx)
}

func (tables *lookupTables) code(name string) (int64, bool) {
	for id, code := range tables.codes {
		if code == name {
			return id, true
		}
	}
	return 0, false
}

// listing returns the attribute values that name a gene: the name itself and each list that contains it. No
// index covers the members of lists, so all lists are read and cached.
func (r *Reader) listing(ctx context.Context, kind int64, gene string) ([]string, error) {
	type listsKey int64
	lists, err := genomedb.Cached(ctx, r.DB, listsKey(kind), func(ctx context.Context) (geneLists, int64, error) {
		return r.readLists(ctx, kind)
	})
	if err != nil {
		return nil, err
	}
	return append([]string{gene}, lists[sqltext.Fold(gene)]...), nil
}

// geneLists holds comma-separated lists of genes, by member gene.
type geneLists map[string][]string

func (r *Reader) readLists(ctx context.Context, kind int64) (lists geneLists, size int64, err error) {
	const geneSize, memberSize = 80, 24

	hint, err := partialindex.Lists.Hint(ctx, r.DB, "phenotype_feature_attrib")
	if err != nil {
		return nil, 0, err
	}

	lists = geneLists{}
	err = r.DB.Each(ctx,
		"SELECT DISTINCT value FROM {phenotype_feature_attrib}"+hint+" WHERE attrib_type_id = ? AND "+
			partialindex.Lists.Where,
		[]any{kind}, func(scan func(...any) error) error {
			var list string
			err := scan(&list)
			size += 2 * int64(len(list)) // the keys retain the folded list

			for name := range strings.SplitSeq(sqltext.Fold(list), ",") {
				all := lists[name]
				if len(all) == 0 || all[len(all)-1] != list {
					lists[name] = append(all, list)
					size += memberSize
				}
			}
			return err
		})
	return lists, size + geneSize*int64(len(lists)), err
}

// batch is the largest number of annotations that EachOfTerms passes in one call.
const batch = 4096

// EachOfTerms finds the annotations of ontology terms, in the order of accessions. A non-empty source selects
// one source. use receives batches of one accession each. No query is open while use runs.
func (r *Reader) EachOfTerms(ctx context.Context, accessions []string, source string,
	use func(accession string, all []*Annotation) error) error {
	phenotypes := map[string][]int64{}
	keys := make([]string, len(accessions))
	for i, a := range accessions {
		keys[i] = sqltext.Fold(a)
	}

	err := genomedb.EachOf(ctx, r.DB,
		"SELECT accession, phenotype_id FROM {phenotype_ontology_accession} WHERE mapping_type = 'is' AND accession "+
			"IN (%s)", nil, lists.SortedSet(slices.Clone(keys)),
		func(scan func(...any) error) error {
			var accession string
			var id int64
			err := scan(&accession, &id)
			phenotypes[sqltext.Fold(accession)] = append(phenotypes[sqltext.Fold(accession)], id)
			return err
		})
	if err != nil {
		return err
	}

	for i, key := range keys {
		slices.Sort(phenotypes[key])
		for _, phenotype := range phenotypes[key] {
			if err := r.eachOfPhenotype(ctx, phenotype, sqltext.Fold(source),
				func(all []*Annotation) error { return use(accessions[i], all) }); err != nil {
				return err
			}
		}
	}
	return nil
}

// eachOfPhenotype reads the IDs first. A phenotype may have a million annotations, and some databases cannot
// sort them with an index.
func (r *Reader) eachOfPhenotype(ctx context.Context, phenotype int64, source string,
	use func([]*Annotation) error) error {
	var ids []int64
	err := r.DB.Each(ctx, "SELECT phenotype_feature_id, source_id FROM {phenotype_feature} WHERE phenotype_id = ?",
		[]any{phenotype}, func(scan func(...any) error) error {
			var id int64
			var from *int64
			err := scan(&id, &from)
			if source == "" || (from != nil && sqltext.Fold(r.lookups.sources[*from]) == source) {
				ids = append(ids, id)
			}
			return err
		})
	if err != nil {
		return err
	}
	slices.SortFunc(ids, func(a, b int64) int { return cmp.Compare(b, a) })
	for part := range slices.Chunk(ids, batch) {
		all, err := r.withIDs(ctx, part)
		if err != nil {
			return err
		}
		if err := use(all); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reader) withIDs(ctx context.Context, ids []int64) ([]*Annotation, error) {
	found := r.rows()
	err := genomedb.EachOf(ctx, r.DB, columns+" FROM {phenotype_feature} x"+tables+"x.phenotype_feature_id IN (%s)", nil,
		ids,
		func(scan func(...any) error) error { return found.read(scan) })
	if err != nil {
		return nil, err
	}
	return found.newestFirst(ctx)
}
