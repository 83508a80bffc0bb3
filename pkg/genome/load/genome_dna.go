package load

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/geneset"
)

// storedDNA is the dna table of a genome. Its bases are read back from the new file, so no chromosome is held in memory.
type storedDNA struct {
	sequences []*geneset.Sequence
	root      uint32
	rows      *sqlitefile.Reader
	encoder   dnaEncoder
	record    []byte
	recent    [256]storedPiece // enough for the longest gene
}

type storedPiece struct {
	place int64
	bases []byte
}

// storeDNA writes the sequences of some files as the dna table.
func (g *genomeLoader) storeDNA(ctx context.Context, files []gff.File) (err error) {
	dna := &storedDNA{encoder: dnaEncoder{packed: g.compact}}
	w := dnaWriter{
		encoder:  &dna.encoder,
		tree:     g.partial.file.Table(),
		progress: func() { g.step("reading the sequences") },
	}

	for _, f := range files {
		file, err := g.open(ctx, "fasta", f.Name)
		if err != nil {
			return err
		}

		w.path, w.fasta = f.Name, fastatext.NewReader(file, f.Name, fastatext.DNA)
		w.fasta.SkipTo(f.FASTALine)

		dna.sequences, err = w.appendAll(dna.sequences)
		if err == nil {
			err = g.recordSource(file)
		}
		if err := errors.Join(err, file.Close()); err != nil {
			return err
		}
	}

	if dna.root, err = w.tree.Finish(); err != nil {
		return err
	}
	if dna.rows, err = g.partial.file.Reader(dna.root); err != nil {
		return err
	}

	g.dna = dna
	return nil
}

// dnaWriter copies the sequences of a FASTA file into a table, piece by piece.
type dnaWriter struct {
	path     string
	fasta    *fastatext.Reader
	tree     *sqlitefile.Table
	encoder  *dnaEncoder
	progress func()
	piece    [genomedb.DNAPiece]byte
	record   []byte
}

// appendAll writes the sequences of the current file, and appends them to those of the earlier ones.
func (w *dnaWriter) appendAll(sequences []*geneset.Sequence) ([]*geneset.Sequence, error) {
	earlier := len(sequences)
	for {
		header, err := w.fasta.Next()
		switch {
		case errors.Is(err, io.EOF) && len(sequences) == earlier:
			return nil, fmt.Errorf("%s has no sequence: give --fasta the genome's FASTA file", w.path)
		case errors.Is(err, io.EOF):
			return sequences, nil
		case err != nil:
			return nil, err
		}

		sequence := &geneset.Sequence{Header: header, ID: len(sequences) + 1}
		if err := w.write(sequence); err != nil {
			return nil, err
		}

		if sequence.Length == 0 || sequence.Length > math.MaxInt32 {
			return nil, fmt.Errorf("%s:%d: the sequence %q has %d bases, and must have 1 to %d: remove or split it", w.path,
				header.Line, header.Name, sequence.Length, math.MaxInt32)
		}
		sequences = append(sequences, sequence)
	}
}

func (w *dnaWriter) write(sequence *geneset.Sequence) error {
	id := int64(sequence.ID)
	for {
		n, err := w.fasta.Read(w.piece[:])
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if n == 0 {
			return nil
		}

		place := genomedb.DNAPlaceOf(id, int64(sequence.Length))
		w.record = w.encoder.appendRecord(w.record[:0], place, w.piece[:n])
		if err := w.tree.Add(place, w.record); err != nil {
			return err
		}

		sequence.Length += n
		w.progress()
	}
}

// table names the table. The database's name may depend on the FASTA file, so it comes late.
func (d *storedDNA) table(database string) tableState {
	return tableState{Database: database, Table: "dna", Rows: int64(len(d.sequences)),
		Objects: []object{{"table", database + ".dna", d.root, d.encoder.create(database)}}}
}

// AppendBases implements [geneset.DNA].
func (d *storedDNA) AppendBases(to []byte, sequenceID, start, end int) ([]byte, error) {
	if start < 1 || end > d.sequences[sequenceID-1].Length {
		return nil, fmt.Errorf("%d-%d lies outside the sequence %q", start, end, d.sequences[sequenceID-1].Name)
	}

	for offset := start - 1; offset < end; {
		piece, err := d.piece(genomedb.DNAPlaceOf(int64(sequenceID), int64(offset)))
		if err != nil {
			return nil, err
		}

		piece = piece[offset%genomedb.DNAPiece:]
		piece = piece[:min(len(piece), end-offset)]
		to = append(to, piece...)
		offset += len(piece)
	}
	return to, nil
}

func (d *storedDNA) piece(place int64) ([]byte, error) {
	cached := &d.recent[place%int64(len(d.recent))]
	if cached.place == place {
		return cached.bases, nil
	}

	var err error
	if d.record, err = d.rows.AppendRecord(d.record[:0], place); err != nil {
		return nil, err
	}

	id := genomedb.DNAOwner(place)
	before := int(place-genomedb.DNAPlaceOf(id, 0)) * genomedb.DNAPiece
	length := min(d.sequences[id-1].Length-before, genomedb.DNAPiece)

	bases := slices.Grow(cached.bases[:0], length)[:length]
	if err := d.encoder.decode(bases, place, d.record); err != nil {
		return nil, err
	}
	*cached = storedPiece{place, bases}
	return bases, nil
}
