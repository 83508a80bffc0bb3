package load

import (
	"context"
	"errors"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder/sharing"
	"mirrornet/pkg/genome/load/geneset"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/util/lists"
)

// addVariants writes the variation database of a loaded species with further VCF files, if there are any. The core
// database stays as it is, so the variation database lists its sources itself.
func (a *addition) addVariants(ctx context.Context) (loaded []Loaded, err error) {
	if len(a.config.variantFiles())+len(a.unwanted) == 0 {
		return nil, nil
	}

	a.step("reading the variants")
	index, err := a.scanVariants(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, index.Close()) }()

	sources, err := a.describeVariants(ctx, index)
	if err != nil {
		return nil, err
	}
	a.keptVariants = keptNames(index)

	database := vcfscan.Database{Release: variantRelease(a.species.Core()), Sources: sources}
	return a.writeVariantTables(ctx, a.species.Name, database, index, sources)
}

// planVariants decides which loaded VCF files stay, and fails if that is unclear.
func (a *addition) planVariants(ctx context.Context) (err error) {
	if len(a.config.variantFiles())+len(a.unwanted) == 0 {
		return nil
	}

	a.genome, err = readLoadedGenome(ctx, a.species.Core())
	if err != nil {
		return err
	}

	a.plan, err = a.planRemoval(ctx)
	if err != nil || a.plan == nil {
		return err
	}
	return a.plan.Add(ctx, a.scanConfig(a.species.Assembly, a.genome, ""), a.config.Older, nil)
}

// planRemoval returns a plan in which only the unwanted files go. It is nil if the species has no VCF files.
func (a *addition) planRemoval(ctx context.Context) (*vcfscan.Plan, error) {
	variation, _ := a.species.Database("variation")
	if !vcfstore.Holds(variation) {
		return nil, nil
	}

	plan, err := a.newPlan(ctx, a.species.Core(), variation, a.unwanted)
	if err != nil {
		return nil, err
	}
	return plan, lists.Each(a.unwanted, plan.Drop)
}

// scanVariants returns the index of the new files and of the loaded ones that stay.
func (a *addition) scanVariants(ctx context.Context) (*vcfscan.Index, error) {
	tempDir, err := a.tempDir()
	if err != nil {
		return nil, err
	}
	config := a.scanConfig(a.species.Assembly, a.genome, tempDir)

	if a.plan == nil {
		return vcfscan.Scan(ctx, config)
	}
	return a.plan.Extend(ctx, config, nil)
}

// tempDir returns a directory that the end of the load removes.
func (a *addition) tempDir() (string, error) {
	if !a.compact {
		return a.partial.dir, nil
	}

	dir := a.change.path(a.change.ownScratch)
	return dir, sharing.MkdirAll(dir)
}

// readLoadedGenome returns the sequences on which variants can lie. A dump also has the contigs that they are made of,
// and the chromosomes of earlier assemblies.
func readLoadedGenome(ctx context.Context, core *genomedb.Database) (*variantGenome, error) {
	const query = `SELECT r.seq_region_id, r.name, r.length, COALESCE(s.synonym, '')
		FROM {seq_region} r JOIN {coord_system} c USING (coord_system_id)
		LEFT JOIN {seq_region_synonym} s USING (seq_region_id)
		WHERE ? OR r.seq_region_id IN (SELECT a.seq_region_id FROM {seq_region_attrib} a
			JOIN {attrib_type} t USING (attrib_type_id) WHERE t.code = 'toplevel')
		ORDER BY c.rank, r.seq_region_id`

	var sequences []*geneset.Sequence
	byName := map[string]*geneset.Sequence{} // as in a request, a name stands for the sequence of the highest rank

	err := core.Each(ctx, query, []any{core.FromAnnotation()}, func(scan func(...any) error) error {
		var s geneset.Sequence
		var synonym string
		if err := scan(&s.ID, &s.Name, &s.Length, &synonym); err != nil {
			return err
		}

		if byName[s.Name] == nil {
			byName[s.Name] = &s
			sequences = append(sequences, &s)
		}
		if named := byName[s.Name]; named.ID == s.ID && synonym != "" {
			named.Synonyms = append(named.Synonyms, synonym)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	set, err := geneset.OfLoaded(sequences, core.Name)
	if err != nil {
		return nil, err
	}

	bases, err := assembly.Of(ctx, core)
	return &variantGenome{set: set, dna: &loadedDNA{ctx: ctx, assembly: bases}}, err
}

// loadedDNA implements [geneset.DNA] for a loaded genome. It reads ahead, because most records follow each other.
type loadedDNA struct {
	ctx      context.Context
	assembly *assembly.Assembly
	window   assembly.Slice
	bases    []byte // of window
}

const readAhead = 4096

func (d *loadedDNA) AppendBases(to []byte, sequenceID, start, end int) ([]byte, error) {
	id := int64(sequenceID)
	first, last := int64(start), int64(end)

	inWindow := d.window.On != nil && d.window.On.ID == id && d.window.Start <= first && last <= d.window.End
	if !inWindow {
		on, err := d.assembly.Sequence(d.ctx, id)
		if err != nil {
			return nil, err
		}

		d.window = assembly.Slice{On: on, Start: first, End: min(last+readAhead, on.Length), Strand: 1}
		d.bases, err = d.assembly.AppendUpper(d.ctx, d.bases[:0], d.window)
		if err != nil {
			return nil, err
		}
	}

	return append(to, d.bases[first-d.window.Start:last-d.window.Start+1]...), nil
}
