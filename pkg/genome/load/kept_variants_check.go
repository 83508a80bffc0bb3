package load

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load/organism"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/util/lists"
)

// This file decides whether new genes can keep the variants from VCF files. A load compares the sequences that have
// variants. A dry run reads no sequence, so it compares the names of the assemblies.

// comparedBases is how much of a sequence is compared at a time.
const comparedBases = 1 << 20

// variantMove names the variants of a species in a target, and the genome that they are to join.
type variantMove struct {
	target, species string
	variationFile   string
	newCoreFile     string
}

// lostVariantsError refuses new genes for the reason that they cannot keep the variants.
func lostVariantsError(target, species string, reason error) error {
	return fmt.Errorf("the new genome of %s cannot keep the variants from its VCF files, because %w. First %s",
		species, reason, advice.RemoveVariants(species, target))
}

// coreAndVariants selects the databases that decide. Damage to any other must not stop the load.
func coreAndVariants(species string) func(owner, kind string) bool {
	return func(owner, kind string) bool { return owner == species && (kind == "core" || kind == "variation") }
}

// fitVariants fails unless each sequence with variants has the same name and bases in the new genome.
func fitVariants(ctx context.Context, m variantMove) (variantFit, error) {
	before, err := genomedb.OpenPart(ctx, m.target, coreAndVariants(m.species))
	if err != nil {
		return variantFit{}, lostVariantsError(m.target, m.species, fmt.Errorf("the earlier one cannot be read: %w", err))
	}
	defer before.Close()

	after, err := genomedb.OpenPart(ctx, m.newCoreFile, coreAndVariants(m.species))
	if err != nil {
		return variantFit{}, err
	}
	defer after.Close()

	oldCore, hadCore := before.Owned(m.species, "core")
	variation, hadVariants := before.Owned(m.species, "variation")
	newCore, hasCore := after.Owned(m.species, "core")
	if !hadCore || !hadVariants || !hasCore {
		return variantFit{}, lostVariantsError(m.target, m.species, fmt.Errorf("no genome has the name %s", m.species))
	}

	fit := variantFit{database: variation.Name, file: m.variationFile, release: variantRelease(newCore)}
	err = fit.matchAllSequences(ctx, variation, oldCore, newCore)
	if ctx.Err() != nil {
		return fit, ctx.Err()
	}
	if err != nil {
		return fit, lostVariantsError(m.target, m.species, err)
	}

	listed, err := variation.Sources()
	if err != nil {
		return fit, err
	}
	fit.isNeeded = len(fit.newIDs) > 0 || fit.release != variation.ReleaseName() || len(listed) == 0

	fit.sources, err = genomedb.VariantSources(oldCore, variation)
	return fit, err
}

// matchAllSequences sets the new IDs, and the segments that they concern.
func (f *variantFit) matchAllSequences(ctx context.Context, variation, oldCore, newCore *genomedb.Database) error {
	bySegment := make([][]int64, 1+len(variation.SegmentFiles()))
	for number := range bySegment {
		ids, err := vcfstore.Home{Segment: number}.Sequences(ctx, variation, 1, vcfstore.MaxChunk)
		if err != nil {
			return err
		}
		bySegment[number] = ids
	}

	now, err := readLoadedGenome(ctx, newCore)
	if err != nil {
		return err
	}
	f.newIDs, err = matchSequences(ctx, lists.SortedSet(slices.Concat(bySegment...)), oldCore, now)

	f.renumbered = map[int]bool{}
	for number, ids := range bySegment {
		f.renumbered[number] = slices.ContainsFunc(ids, func(id int64) bool { return f.newIDs[id] != 0 })
	}
	return err
}

// matchSequences returns the new IDs of those of some sequences whose IDs have changed.
func matchSequences(ctx context.Context, ids []int64, oldCore *genomedb.Database,
	now *variantGenome) (map[int64]int64, error) {
	old, err := assembly.Of(ctx, oldCore)
	if err != nil {
		return nil, err
	}

	newIDs := map[int64]int64{}
	for _, id := range ids {
		was, err := old.Sequence(ctx, id)
		if err != nil {
			return nil, err
		}

		// A variant without an ID is named after its sequence, so another spelling would change its name.
		is := now.Find(was.Name)
		if is == nil || is.Name != was.Name {
			return nil, fmt.Errorf("it has no sequence named %s", was.Name)
		}
		if err := compareBases(ctx, old, was, now, is); err != nil {
			return nil, err
		}

		if is.ID != id {
			newIDs[id] = is.ID
		}
	}
	return newIDs, nil
}

// compareBases fails unless two sequences have the same bases. Soft masking is no difference.
func compareBases(ctx context.Context, old *assembly.Assembly, was *assembly.Sequence, now *variantGenome,
	is *assembly.Sequence) (err error) {
	if is.Length != was.Length {
		return fmt.Errorf("its sequence %s has %d bases instead of %d", is.Name, is.Length, was.Length)
	}

	var before []byte
	for start := int64(1); start <= was.Length; start += comparedBases {
		end := min(start+comparedBases-1, was.Length)

		before, err = old.AppendUpper(ctx, before[:0], assembly.Slice{On: was, Start: start, End: end, Strand: 1})
		if err != nil {
			return err
		}
		after, err := now.Bases(is, start, end)
		if err != nil {
			return err
		}

		if !bytes.Equal(before, after) {
			return fmt.Errorf("its sequence %s has other bases between %d and %d", is.Name, start, end)
		}
	}
	return nil
}

// variantRelease returns the release of the variants that are added to a core database.
func variantRelease(core *genomedb.Database) string {
	if core.Release() == 0 {
		return genomedb.NoRelease
	}
	return strconv.Itoa(core.Release())
}

// CheckKeepsVariants fails if [Genome] would probably fail, because the species has variants of another assembly.
func CheckKeepsVariants(ctx context.Context, c GenomeConfig) error {
	// Its own VCF files may replace all loaded ones.
	id, keeps := c.keeperOfVariants()
	if !keeps || len(c.variantFiles()) > 0 {
		return nil
	}
	id, err := fitName(ctx, c.DB, id)
	if err != nil {
		return err
	}

	earlier, err := genomedb.Open(ctx, genomedb.Config{SQLite: c.DB})
	if err != nil {
		return nil // the target is new, or this load may repair it
	}
	defer earlier.Close()

	species, found := earlier.Resolve(id.Name)
	if !found || len(loadedVCFs(earlier, id.Name)) == 0 || assembly.Same(species.Assembly, id.Assembly) {
		return nil
	}
	return lostVariantsError(c.DB, id.Name, fmt.Errorf("its assembly is %s instead of %s", id.Assembly, species.Assembly))
}

// keeperOfVariants names the genome by the flags and the starts of the files. It reports false if the load discards
// the variants, or if only the whole files may tell the names.
func (c GenomeConfig) keeperOfVariants() (id organism.Identity, keeps bool) {
	if c.Replace {
		return id, false
	}

	annotation, _ := readSample(c.Annotation)
	fasta, _ := readSample(c.FASTA)
	first, _ := fastatext.NewReader(bytes.NewReader(fasta.text), c.FASTA, fastatext.DNA).Next() // the load explains it

	id, err := organism.Identify(c.clues(gff.HeaderOf(annotation.wholeLines()), first))
	return id, err == nil
}

// checkAssemblyOfDump is like [CheckKeepsVariants] for a core dump. The name of a dump ends in the version of its
// assembly, as homo_sapiens_core_116_38 does. Without two such names, only the load can tell.
func checkAssemblyOfDump(target string, species *genomedb.Species, dump string) error {
	was, is := assemblyVersion(species.Core().Name), assemblyVersion(dump)
	if was == "" || is == "" || was == is {
		return nil
	}
	return lostVariantsError(target, species.Name, fmt.Errorf("%s has another assembly than %s", dump,
		species.Core().Name))
}

func assemblyVersion(core string) string {
	_, numbers, _ := strings.Cut(core, "_core_")

	_, last, _ := strings.CutLast(numbers, "_")
	return last
}

// keptVariantBytes returns the size of the copies that a folder needs to keep the variants of some species.
// Segments stay, unless the sequences come in another order.
func keptVariantBytes(target string, species ...string) (size int64) {
	snapshot, err := folder.Open(target)
	if err != nil {
		return 0 // the target is new, or a single file, which is copied whole
	}
	defer snapshot.Close()

	for _, d := range snapshot.Manifest.Databases {
		if d.VCF != "" && slices.Contains(species, d.Owner) {
			size += d.File.Size
		}
	}
	return size
}
