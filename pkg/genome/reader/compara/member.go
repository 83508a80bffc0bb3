package compara

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/cigar"
	"mirrornet/pkg/genome/genomedb"
)

// Member is the protein or non-coding transcript that represents a gene in homologies and gene trees.
type Member struct {
	ID       int64 // seq_member_id
	StableID string
	Label    string // may be empty
	Coding   bool   // it is a protein
	TaxonID  int64
	Genome   *Genome

	GeneID    string // stable ID
	GeneLabel string // may be empty
	Location  string // of the gene: 7:100-200
}

// MemberSize is the approximate size of a Member in bytes.
const MemberSize = 256

// MemberOfGene returns the ID of a gene's canonical member, or 0. The stable ID may have a version.
func (db *DB) MemberOfGene(ctx context.Context, g *Genome, stableID string) (int64, error) {
	return db.findMember(ctx, "gene_member", "canonical_member_id", g, stableID)
}

// MemberOfProtein is like MemberOfGene for a protein, which need not be canonical.
func (db *DB) MemberOfProtein(ctx context.Context, g *Genome, stableID string) (int64, error) {
	return db.findMember(ctx, "seq_member", "seq_member_id", g, stableID)
}

func (db *DB) findMember(ctx context.Context, table, column string, g *Genome, stableID string) (int64, error) {
	type key struct {
		genome          int64
		table, stableID string
	}
	stableID = strings.Clone(stableID)
	return Cached(ctx, db, key{g.ID, table, stableID}, func(ctx context.Context) (id, size int64, err error) {
		if err := db.Require(table); err != nil {
			return 0, 0, err
		}
		query := "SELECT COALESCE(" + column + ", 0) FROM {" + table + "} WHERE genome_db_id = ? AND stable_id = ?"
		read := func(scan func(...any) error) error { return scan(&id) }
		err = db.Each(ctx, query, []any{g.ID, stableID}, read)
		stem, suffix, _ := strings.CutLast(stableID, ".")
		version, bad := strconv.Atoi(suffix)
		hasVersion := stem != "" && bad == nil
		if id == 0 && err == nil && hasVersion {
			err = db.Each(ctx, query+" AND version = ?", []any{g.ID, stem, version}, read)
		}
		return id, int64(len(stableID)), err
	})
}

// Members reads members by ID. It omits members whose gene or genome is missing.
func (db *DB) Members(ctx context.Context, ids []int64) (map[int64]*Member, error) {
	if err := db.Require("seq_member", "gene_member", "dnafrag"); err != nil {
		return nil, err
	}
	members := make(map[int64]*Member, len(ids))
	return members, genomedb.EachOf(ctx, db.Database, `SELECT s.seq_member_id, s.stable_id, s.display_label,
		s.source_name, s.taxon_id, s.genome_db_id, g.stable_id, g.display_label, d.name, g.dnafrag_start, g.dnafrag_end
		FROM {seq_member} s JOIN {gene_member} g ON g.gene_member_id = s.gene_member_id
		LEFT JOIN {dnafrag} d ON d.dnafrag_id = g.dnafrag_id WHERE s.seq_member_id IN (%s)`, nil, ids,
		func(scan func(...any) error) error {
			m := new(Member)
			var label, source, geneLabel, sequence sql.NullString
			var genome, start, end sql.NullInt64
			err := scan(&m.ID, &m.StableID, &label, &source, &m.TaxonID, &genome, &m.GeneID, &geneLabel, &sequence,
				&start, &end)
			m.Label = label.String
			m.GeneLabel = geneLabel.String
			m.Coding = strings.HasSuffix(source.String, "PEP")
			m.Location = fmt.Sprintf("%s:%d-%d", sequence.String, start.Int64, end.Int64)
			m.Genome = db.Genome(genome.Int64)
			if m.Genome != nil {
				members[m.ID] = m
			}
			return err
		})
}

// MaxLetters limits the total length of the member sequences in one response, including gaps.
const MaxLetters = 128_000_000

// Sequences holds the sequences of some members.
type Sequences struct {
	byID map[int64]string
	cds  bool
}

// Sequences reads the sequences of members, and returns their size in bytes. If cds is set, a protein's sequence is
// its coding DNA.
func (db *DB) Sequences(ctx context.Context, members []*Member, cds bool) (s Sequences, size int64, err error) {
	var own, coding []int64
	for _, m := range members {
		if cds && m.Coding {
			coding = append(coding, m.ID)
		} else {
			own = append(own, m.ID)
		}
	}
	s = Sequences{make(map[int64]string, len(members)), cds}
	read := func(table, query string, ids []int64) error {
		if err := db.Require(table); err != nil && len(ids) > 0 {
			return err
		}
		return genomedb.EachOf(ctx, db.Database, query, nil, ids, func(scan func(...any) error) error {
			var id int64
			var text string
			err := scan(&id, &text)
			s.byID[id], size = text, size+int64(len(text))+64
			return err
		})
	}
	err = read("sequence", `SELECT m.seq_member_id, s.sequence FROM {seq_member} m
		JOIN {sequence} s ON s.sequence_id = m.sequence_id WHERE m.seq_member_id IN (%s)`, own)
	if err == nil {
		err = read("other_member_sequence", `SELECT seq_member_id, sequence FROM {other_member_sequence}
			WHERE seq_type = 'cds' AND seq_member_id IN (%s)`, coding)
	}
	return s, size, err
}

// Of returns a member's sequence. If cigarLine is not empty, the sequence has the gaps of that alignment.
func (s Sequences) Of(m *Member, cigarLine string) (string, error) {
	text, ok := s.byID[m.ID]
	if !ok {
		return "", genomedb.Refuse("The compara database lacks this sequence of %s. Try sequence=none", m.StableID)
	}
	if cigarLine == "" {
		return text, nil
	}
	line, err := cigar.Parse(cigarLine)
	if err != nil {
		return "", fmt.Errorf("alignment of %s: %w", m.StableID, err)
	}
	if s.cds && m.Coding {
		return line.Expand(text, 3), nil
	}
	return line.Expand(text, 1), nil
}
