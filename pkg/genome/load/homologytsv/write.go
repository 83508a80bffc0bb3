package homologytsv

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/util/words"
)

const (
	blockSize  = 256 << 10 // of the lines of a full block
	maxPending = 16 << 20  // of all unfinished blocks
)

// BlockColumns are the columns that a [Writer] gives to its Blocks.
var BlockColumns = []string{"species", "other_species", "collection", "data"}

// Writer fills the tables of package homologyschema. Call Add for each file, then Keep, then FillMeta.
type Writer struct {
	Blocks *generate.Rows

	parts  []homologyschema.Part
	paths  []string // of the parts that are new
	packer homologyschema.Packer
}

// Input is a file for [Writer.Add].
type Input struct {
	Path    string
	Species string // of a file without rows; the default is the name of its folder
	Text    io.Reader

	SkipsOdd    bool // the file is from a site or a copy of one, so its odd rows are skipped and counted
	WholeFolder bool // as in [homologyschema.Part]

	Source   func() genomedb.SourceFile // is called after Text is read
	Progress func()
	Note     func(format string, args ...any)
}

// pair is the two species of a block.
type pair struct{ species, other string }

// unfinished holds the lines of a pair's next block.
type unfinished struct {
	pair
	lines []byte
	rows  int64 // also of its finished blocks
}

// Add stores the rows of a file, and returns its parts.
func (w *Writer) Add(in Input) ([]homologyschema.Part, error) {
	name := filepath.Base(in.Path)
	collection := ""
	ensemblIDs := map[string]bool{}

	var blocks []*unfinished
	byPair := map[pair]*unfinished{}
	pending := 0

	finish := func(blocks ...*unfinished) {
		for _, b := range blocks {
			if len(b.lines) > 0 {
				w.addBlock(b.pair, collection, w.packer.Pack(b.lines))
				pending -= len(b.lines)
				b.lines = nil
			}
		}
		in.Progress()
	}

	file, err := read(in.Text, in.Path, in.SkipsOdd, func(r *Record) error {
		if collection == "" {
			collection = Collection(name, r.Row[homologyschema.Protein])
		}

		b := byPair[pair{r.Species, r.OtherSpecies}]
		if b == nil {
			b = &unfinished{pair: pair{r.Species, r.OtherSpecies}}
			blocks, byPair[b.pair] = append(blocks, b), b
			ensemblIDs[r.Species] = strings.HasPrefix(r.Row[homologyschema.Gene], "ENS")
		}

		pending -= len(b.lines)
		b.lines = r.Row.AppendLine(b.lines)
		pending += len(b.lines)
		b.rows++

		switch {
		case len(b.lines) >= blockSize:
			finish(b)
		case pending >= maxPending:
			finish(blocks...)
		}
		return w.Blocks.Err()
	})
	if err != nil {
		return nil, err
	}
	finish(blocks...)

	if file.Unended {
		in.Note("%s ends without a line end: if it is cut off, fetch it and load it again", in.Path)
	}
	if file.Skipped > 0 {
		in.Note("%s of %s: skipped %s; the first is %s", name, in.Species, words.Count(file.Skipped, "odd row"),
			file.FirstOdd)
	}

	source, err := json.Marshal(in.Source())
	if err != nil {
		return nil, err
	}
	model := homologyschema.Part{Collection: cmp.Or(collection, Collection(name, "")), Release: Release(name),
		Lacks: file.Lacks, Source: source, WholeFolder: in.WholeFolder}

	species, err := speciesOf(in, blocks)
	if err != nil {
		return nil, err
	}
	if len(species) > 1 {
		model.Among = species
	}

	first := len(w.parts)
	for _, name := range species {
		part := model
		part.Species = name
		part.EnsemblIDs = ensemblIDs[name]
		part.Rows = map[string]int64{}

		for _, b := range blocks {
			if b.species == name {
				part.Rows[b.other] = b.rows
			}
		}

		if twin := w.find(name, part.Collection); twin >= 0 {
			return nil, fmt.Errorf("%s and %s both have the %s homologies of %s: give one of them, under Ensembl's name",
				w.paths[twin], in.Path, part.Collection, name)
		}
		w.parts, w.paths = append(w.parts, part), append(w.paths, in.Path)
	}
	return w.parts[first:], nil
}

// speciesOf returns the species whose shares a file holds.
func speciesOf(in Input, blocks []*unfinished) ([]string, error) {
	first, named := map[string]bool{}, map[string]bool{}
	for _, b := range blocks {
		first[b.species] = true
		named[b.species] = true
		named[b.other] = true
	}

	switch {
	case len(first) > 1:
		return slices.Sorted(maps.Keys(named)), nil
	case len(first) == 1:
		return []string{blocks[0].species}, nil
	}

	path, err := filepath.Abs(in.Path)
	species := cmp.Or(in.Species, filepath.Base(filepath.Dir(path)))

	isSpecies := IsProductionName(species) && strings.Contains(species, "_")
	if err == nil && !isSpecies {
		err = fmt.Errorf("%s has no rows, so it does not tell its species: put it in a folder of that name, such as "+
			"homo_sapiens", in.Path)
	}
	return []string{species}, err
}

func (w *Writer) addBlock(p pair, collection string, data []byte) {
	w.Blocks.Add(generate.Text(p.species), generate.Text(p.other), generate.Text(collection),
		mysqldump.Value{Kind: mysqldump.IsBlob, Data: data})
}

// find returns the position of a part, or -1.
func (w *Writer) find(species, collection string) int {
	return slices.IndexFunc(w.parts, func(p homologyschema.Part) bool {
		return p.Species == species && p.Collection == collection
	})
}

// Keep copies the parts of earlier that no new file replaces. earlier may be nil.
func (w *Writer) Keep(ctx context.Context, earlier *genomedb.Registry, note func(string, ...any)) error {
	if earlier == nil {
		return nil
	}
	db, found := earlier.Owned(homologyschema.Owner, homologyschema.Kind)
	if !found {
		return nil
	}

	parts, err := homologyschema.Parts(db.Meta)
	if err != nil {
		return err
	}

	stays := map[[2]string]bool{}
	for _, part := range parts {
		successor := w.find(part.Species, part.Collection)
		if successor >= 0 {
			note("%s replaces the earlier %s homologies of %s", w.paths[successor], part.Collection, part.Species)
			continue
		}
		if w.outdates(part) {
			note("dropped the %s homologies of %s of release %d, because the loaded release has no such file",
				part.Collection, part.Species, part.Release)
			continue
		}

		w.parts = append(w.parts, part)
		stays[[2]string{part.Species, part.Collection}] = true
	}

	const query = `SELECT species, other_species, collection, data FROM {homology_block} ORDER BY block_id`
	return db.Each(ctx, query, nil, func(scan func(...any) error) error {
		var p pair
		var collection string
		var data []byte
		if err := scan(&p.species, &p.other, &collection, &data); err != nil {
			return err
		}

		if stays[[2]string{p.species, collection}] {
			w.addBlock(p, collection, data)
		}
		return w.Blocks.Err()
	})
}

// outdates reports whether the species of an earlier part now has its whole folder of another release. Requests that
// need files of two releases are refused, and no load of that folder would replace the part.
func (w *Writer) outdates(earlier homologyschema.Part) bool {
	return slices.ContainsFunc(w.parts[:len(w.paths)], func(p homologyschema.Part) bool {
		isOfOtherRelease := earlier.Release != 0 && p.Release != earlier.Release
		return p.WholeFolder && p.Species == earlier.Species && isOfOtherRelease
	})
}

// FillMeta adds the rows of the table meta.
func (w *Writer) FillMeta(rows *generate.Rows) error {
	add := func(key, value string) { rows.Add(generate.Text(key), generate.Text(value)) }
	add(homologyschema.FormatKey, homologyschema.Format)
	add(genomedb.ReleaseKey, genomedb.NoRelease)

	listed := map[string]bool{}
	for _, part := range w.parts {
		text, err := json.Marshal(part)
		if err != nil {
			return err
		}
		add(homologyschema.PartKey, string(text))

		if !listed[string(part.Source)] {
			listed[string(part.Source)] = true
			add(genomedb.SourceKey, string(part.Source))
		}
	}
	return nil
}

// NoteGaps tells what the loaded files lack for the usual queries.
func (w *Writer) NoteGaps(note func(string, ...any)) {
	const coding = homologyschema.Coding + "_" + homologyschema.DefaultSet
	const nonCoding = homologyschema.NonCoding + "_" + homologyschema.DefaultSet
	var species, withoutNonCoding []string

	for _, part := range w.parts {
		if slices.Contains(species, part.Species) {
			continue
		}

		species = append(species, part.Species)
		isOutsideDefault := part.WholeFolder && w.find(part.Species, coding) < 0
		if part.EnsemblIDs && !isOutsideDefault && w.find(part.Species, nonCoding) < 0 {
			withoutNonCoding = append(withoutNonCoding, part.Species)
		}
	}

	if len(species) == 1 {
		note("only the files of %s are loaded: its orthologues in another species also need the files of that species",
			species[0])
	}
	if withoutNonCoding != nil {
		note("the homologues of vertebrates also need the file %s, which is not loaded for %s", nonCoding,
			strings.Join(withoutNonCoding, ", "))
	}
}
