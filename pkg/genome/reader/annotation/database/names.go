package database

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/refseq"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/util/boolean"
)

// placed holds the IDs and the location of the transcripts that a name has at one locus.
type placed struct {
	sequence   string
	start, end int64
	ids        []string
}

// Named implements [annotation.Names]. It tries name as a transcript ID, protein ID, gene ID, RefSeq accession, UniProt
// accession and gene symbol, in that order. Transcripts are sorted by VEP's preference: MANE Select, MANE Plus
// Clinical, APPRIS, support level, canonical, coding, CCDS, length. Those of further genes with the name follow.
//
// A RefSeq accession that is no ID here gives the transcripts that cross-reference any version of it. Those can have
// other exons, so compare their IDs with the name.
func (s *Source) Named(ctx context.Context, name string) ([]annotation.Placed, error) {
	if isRefSeqMRNA(name) {
		genomedb.TraceOf(ctx).Want("otherfeatures")
	}

	if err := s.whyUnloaded(ctx, name); err != nil {
		return nil, err
	}

	if s.prefersMANEPartner(name) {
		// RefSeq's own transcript may serve where Ensembl's is damaged. The search below meets any other error again.
		if partners, _ := s.manePartners(ctx, name); len(partners) > 0 {
			return partners, nil
		}
	}

	for _, db := range s.databasesFor(name) {
		if list, err := s.named(ctx, db, name); len(list) > 0 || err != nil {
			return list, err
		}
	}

	// The name is answered by its MANE partner without otherfeatures, so loading that database must not take it away.
	if s.refseq != nil && isRefSeqMRNA(name) {
		return s.manePartners(ctx, name)
	}
	return nil, nil
}

// prefersMANEPartner reports whether a name is first tried as that of a MANE pair. Such a name downloads nothing. It
// must not move to another version when another request loads otherfeatures.
func (s *Source) prefersMANEPartner(name string) bool {
	mayComeLater := s.OnDemand && s.collection == annotation.Ensembl
	return mayComeLater && refSeqAccession.MatchString(name)
}

// manePartners returns Ensembl's transcripts that are identical to a RefSeq accession.
func (s *Source) manePartners(ctx context.Context, accession string) ([]annotation.Placed, error) {
	named, err := s.named(ctx, s.core, accession)
	return slices.DeleteFunc(named, func(t annotation.Placed) bool { return !refseq.IsMANEPartner(t, accession) }), err
}

func isRefSeqMRNA(name string) bool {
	return refSeqAccession.MatchString(name) && name[1]|0x20 == 'm'
}

// refSeqAccession matches the accessions of RefSeq's transcripts and proteins.
var refSeqAccession = regexp.MustCompile(`(?i)^[NX][MRP]_`)

// databasesFor returns the databases to search for a name. RefSeq's transcripts come from otherfeatures if it is
// loaded, because the cross-referenced Ensembl transcripts can differ.
func (s *Source) databasesFor(name string) []*genomedb.Database {
	switch {
	case s.refseq == nil:
		return []*genomedb.Database{s.core}
	case isRefSeqMRNA(name):
		return []*genomedb.Database{s.refseq}
	case s.collection == annotation.RefSeq || refSeqAccession.MatchString(name):
		return []*genomedb.Database{s.refseq, s.core}
	}
	return []*genomedb.Database{s.core, s.refseq}
}

func (s *Source) named(ctx context.Context, db *genomedb.Database, name string) ([]annotation.Placed, error) {
	if !mayBeName(name) {
		return nil, nil
	}

	part, err := s.parts.Get(ctx, nameKey(db, name), func(ctx context.Context) (any, int64, error) {
		found, err := s.find(ctx, db, []string{name})
		return found[name], sizeOfLoci(name, found[name]), err
	})
	if err != nil {
		return nil, err
	}

	var all []annotation.Placed
	for _, locus := range part.([]placed) {
		list, err := s.transcriptsAt(ctx, db, locus)
		if err != nil {
			return nil, err
		}
		all = append(all, list...)
	}
	return all, nil
}

// transcriptsAt returns the transcripts of a locus, the preferred one first.
func (s *Source) transcriptsAt(ctx context.Context, db *genomedb.Database, n placed) ([]annotation.Placed, error) {
	if len(n.ids) == 0 {
		return nil, nil
	}

	details := s.details
	details.References = true // rank needs them
	genes, err := s.genes(ctx, geneSet{db: db, details: details}, n.sequence, int(n.start), int(n.end))
	if err != nil {
		return nil, err
	}

	var list []annotation.Placed
	for _, t := range transcriptsTouching(genes, int(n.start), int(n.end)) {
		if slices.Contains(n.ids, t.ID) {
			list = append(list, annotation.Placed{Sequence: n.sequence, Key: len(list), Transcript: t})
		}
	}
	if len(list) == 0 {
		return nil, whyMissing(genes, n)
	}

	slices.SortStableFunc(list, func(a, b annotation.Placed) int {
		return slices.Compare(rank(a.Transcript), rank(b.Transcript))
	})
	return list, nil
}

// whyMissing returns an [*Omitted] if one of the transcripts cannot be modelled.
func whyMissing(genes []*gene, n placed) error {
	for _, o := range omittedTouching(genes, int(n.start), int(n.end)) {
		if slices.Contains(n.ids, o.ID) {
			return o
		}
	}
	return nil
}

var (
	support   = regexp.MustCompile(`tsl(\d+)`)
	principal = regexp.MustCompile(`(.+?)(\d+)`)
)

// rank returns a transcript's sort key. VEP prefers the lowest.
func rank(t *annotation.Transcript) []int {
	no := func(yes bool) int {
		return boolean.Int(!yes)
	}
	has := func(code string) bool { _, ok := t.Attribute(code); return ok }

	const unranked = 100
	level, appris := unranked, unranked
	if value, ok := t.Attribute("TSL"); ok {
		if m := support.FindStringSubmatch(value); m != nil {
			n, _ := strconv.Atoi(m[1])
			level = cmp.Or(n, level)
		}
	}
	if value, ok := t.Attribute("appris"); ok {
		if m := principal.FindStringSubmatch(value); m != nil {
			n, _ := strconv.Atoi(m[2])
			if m[1] != "principal" {
				n += 10
			}
			appris = cmp.Or(n, appris)
		}
	}

	length := 0
	for _, x := range t.Exons {
		length += x.End - x.Start + 1
	}
	return []int{no(has("MANE_Select")), no(has("MANE_Plus_Clinical")), appris, level, no(t.Canonical),
		no(t.Biotype == "protein_coding"), no(t.CCDS != ""), -length}
}

// ofGeneID places the gene g, whose ID is name. Where symbols serve as IDs, the name stands for the symbol.
func (s *shared) ofGeneID(ctx context.Context, r *feature.Reader, name string, g *feature.Gene) ([]placed, error) {
	// The ID may belong to a copy, or to the gene whose symbol has another case.
	if !strings.HasPrefix(name, g.StableID) || !s.assembly.Reference(g.At.On) {
		labelled, err := r.GenesByLabel(ctx, []string{name})
		if err != nil {
			return nil, err
		}
		if other := labelled[name]; other != nil && other.Name == name {
			g = other
		}
	}

	if strings.EqualFold(g.Name, name) {
		return s.ofSymbol(ctx, r, g)
	}
	locus, err := s.ofGene(ctx, r.DB, g)
	return []placed{locus}, err
}

// bySymbol returns the gene with a symbol, or nil. In Ensembl's databases, it must be on the reference. The case of the
// symbol matters only if it tells two genes apart, as it does in the fly.
func (s *shared) bySymbol(ctx context.Context, r *feature.Reader, symbol string) (*feature.Gene, error) {
	genes, err := r.GenesByLabel(ctx, []string{symbol})
	first := genes[symbol]
	if first == nil || (!s.assembly.Reference(first.At.On) && !r.DB.FromAnnotation()) {
		return nil, err
	}
	if first.Name == symbol {
		return first, nil
	}

	ambiguous := false
	err = r.DB.Each(ctx, `SELECT x.display_label FROM {xref} x JOIN {gene} g ON g.display_xref_id = x.xref_id
		WHERE x.display_label = ? AND g.is_current = 1 AND g.stable_id IS NOT NULL`, []any{symbol},
		func(scan func(...any) error) error {
			var label string
			err := scan(&label)
			ambiguous = ambiguous || label != first.Name
			return err
		})
	if ambiguous {
		return nil, err
	}
	return first, err
}

// newest appends the highest version to an unversioned RefSeq accession. IDs in otherfeatures include the version.
func (s *shared) newest(ctx context.Context, db *genomedb.Database, name string) (string, error) {
	includesVersion := refSeqAccession.MatchString(name) || (db == s.refseq && strings.Contains(name, "_"))
	if !includesVersion || strings.Contains(name, ".") {
		return name, nil
	}

	rows := "{transcript} WHERE is_current = 1 AND"
	if refSeqAccession.MatchString(name) && name[1]|0x20 == 'p' {
		rows = "{translation} WHERE"
	}

	id, highest := name, -1
	err := db.Each(ctx, "SELECT stable_id FROM "+rows+" stable_id > ? AND stable_id < ?",
		[]any{name + ".", name + "/"},
		func(scan func(...any) error) error {
			var found string
			err := scan(&found)
			if version, bad := strconv.Atoi(found[min(len(name)+1, len(found)):]); bad == nil && version > highest {
				id, highest = found, version
			}
			return err
		})
	return id, err
}

func placeAll(all ...*feature.Transcript) (n placed) {
	for _, t := range all {
		if t == nil || (n.sequence != "" && n.sequence != t.At.On.Name) {
			continue
		}

		at := t.At.Parts()[0] // one side of the origin is enough to find it
		if n.sequence == "" {
			n.sequence = at.On.Name
			n.start, n.end = at.Start, at.End
		}
		n.start, n.end = min(n.start, at.Start), max(n.end, at.End)
		n.ids = append(n.ids, t.StableID, t.Name) // some RefSeq transcripts use their display name as ID
	}
	return n
}

// ofGene places a gene's transcripts. It reads only their own rows, without exons.
func (s *shared) ofGene(ctx context.Context, db *genomedb.Database, g *feature.Gene) (placed, error) {
	var all []*feature.Transcript
	var sequences []int64
	err := db.Each(ctx, `SELECT COALESCE(t.stable_id, ''), COALESCE(x.display_label, ''), t.seq_region_id,
		t.seq_region_start, t.seq_region_end, t.seq_region_strand
		FROM {transcript} t LEFT JOIN {xref} x ON x.xref_id = t.display_xref_id
		WHERE t.gene_id = ? ORDER BY t.transcript_id`, []any{g.ID}, func(scan func(...any) error) error {
		t := &feature.Transcript{}
		var sequence int64
		err := scan(&t.StableID, &t.Name, &sequence, &t.At.Start, &t.At.End, &t.At.Strand)

		all, sequences = append(all, t), append(sequences, sequence)
		return err
	})
	if err != nil {
		return placed{}, err
	}

	for i, t := range all {
		if t.At.On, err = s.assembly.Sequence(ctx, sequences[i]); err != nil {
			return placed{}, err
		}
	}
	return placeAll(all...), nil
}

// byXref returns the IDs of the transcripts that have name as a transcript or protein cross-reference. The version is
// optional.
func (s *shared) byXref(ctx context.Context, db *genomedb.Database, name, object, databases string) (ids []string,
	err error) {
	if !db.HasTable("object_xref") {
		return nil, nil
	}
	join := "JOIN {transcript} t ON t.transcript_id = o.ensembl_id"
	if object == "Translation" {
		join = "JOIN {translation} l ON l.translation_id = o.ensembl_id JOIN {transcript} t ON t.transcript_id = " +
			"l.transcript_id"
	}
	bare, _, _ := strings.Cut(name, ".")
	for _, column := range []string{"dbprimary_acc", "display_label"} {
		err := db.Each(ctx, `SELECT DISTINCT t.transcript_id, t.stable_id FROM {xref} x
			JOIN {external_db} d ON d.external_db_id = x.external_db_id
			JOIN {object_xref} o ON o.xref_id = x.xref_id AND o.ensembl_object_type = ? `+join+`
			WHERE x.`+column+` IN (?, ?) AND d.db_name IN (`+databases+`) AND t.is_current = 1 ORDER BY t.transcript_id`,
			[]any{object, name, bare},
			func(scan func(...any) error) error {
				var key int64
				var id string
				err := scan(&key, &id)
				ids = append(ids, id)
				return err
			})
		if err != nil || len(ids) > 0 {
			return ids, err
		}
	}
	return nil, nil
}
