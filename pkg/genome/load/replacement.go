package load

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/chainschema"
	"mirrornet/pkg/genome/reader/assembly"
)

// replacement names what a load drops or changes. It compares the finished databases with those of the target, so it
// also finds what no flag states, such as a genetic code that was guessed.
type replacement struct {
	target   string
	before   []genomedb.Entry // the target's databases
	added    []newDatabase
	discards bool // the load keeps none of before
	note     func(format string, args ...any)
}

// newDatabase is a finished database that the target does not have yet.
type newDatabase struct {
	genomedb.Entry
	file           string
	fromAnnotation bool
}

// report writes the notes. It must precede the change of the target.
func (r replacement) report(ctx context.Context) {
	var names []string
	hadCore := map[string]bool{}
	for _, e := range r.before {
		names = append(names, e.Name)
		hadCore[e.Owner] = hadCore[e.Owner] || e.Kind == "core"
	}

	if r.discards && len(names) > 0 {
		r.note("--replace discarded the earlier databases: %s", strings.Join(names, ", "))
	}

	successors := slices.DeleteFunc(slices.Clone(r.added), func(d newDatabase) bool {
		isVariationDump := d.Kind == "variation" && !d.fromAnnotation
		return !hadCore[d.Owner] || (d.Kind != "core" && !isVariationDump)
	})
	if len(successors) == 0 {
		return
	}

	// The load may be the repair of data that cannot be read, so that is no reason to fail.
	err := r.compareAll(ctx, successors)
	if err != nil && slices.ContainsFunc(successors, func(d newDatabase) bool { return d.fromAnnotation }) {
		r.note("the genome has only what this load names; the earlier one cannot be read to tell what differs: %v", err)
	}
}

func (r replacement) compareAll(ctx context.Context, successors []newDatabase) error {
	earlier, err := genomedb.Open(ctx, genomedb.Config{SQLite: r.target})
	if err != nil {
		return err
	}
	defer earlier.Close()

	for _, d := range successors {
		old, found := earlier.Resolve(d.Owner)
		if !found {
			continue
		}

		if vcfs := loadedVCFs(earlier, d.Owner); d.Kind == "variation" && len(vcfs) > 0 {
			r.note(outdatedVariantsNote, d.Owner, strings.Join(vcfs, ", "))
		}

		// Of two dumps without additions, the names tell all.
		if d.Kind == "core" && (d.fromAnnotation || old.Core().FromAnnotation() || old.Core().HasAddedXrefs()) {
			if err := r.compare(ctx, old, d); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r replacement) compare(ctx context.Context, old *genomedb.Species, core newDatabase) error {
	finished, err := genomedb.Open(ctx, genomedb.Config{SQLite: core.file})
	if err != nil {
		return err
	}
	defer finished.Close()

	now, found := finished.Resolve(core.Owner)
	if !found {
		return nil
	}

	r.compareNames(old, now)
	if err := r.compareFiles(old, now); err != nil {
		return err
	}

	if old.Core().FromAnnotation() != now.Core().FromAnnotation() {
		r.note("replaced all genes, sequences, genetic codes, cross-references and other features of the earlier "+
			"genome of %s, because a dump and an annotation file share nothing", now.Name)
		return nil
	}
	if !now.Core().FromAnnotation() {
		return nil
	}

	if err := r.compareCounts(ctx, old, now); err != nil {
		return err
	}
	return r.compareCodes(ctx, old, now)
}

// compareValue notes a change of one property of a species.
func (r replacement) compareValue(species *genomedb.Species, property, old, now string) {
	if old != now {
		r.note("changed the %s of %s from %s to %s", property, species.Name, cmp.Or(old, "none"), cmp.Or(now, "none"))
	}
}

func (r replacement) compareNames(old, now *genomedb.Species) {
	r.compareValue(now, "release", old.Core().ReleaseName(), now.Core().ReleaseName())
	r.compareValue(now, "assembly", old.Assembly, now.Assembly)
	r.compareValue(now, "assembly's accession", old.Accession, now.Accession)
	r.compareValue(now, "taxon", old.TaxonID, now.TaxonID)
	r.compareValue(now, "common name", old.CommonName, now.CommonName)

	stays := func(alias string) bool { return slices.Contains(now.Aliases, alias) }
	lost := slices.DeleteFunc(slices.Clone(old.Aliases), stays)
	if len(lost) > 0 {
		r.note("removed these aliases of %s: %s", now.Name, strings.Join(lost, ", "))
	}

	_, hadChains := old.Chains()
	hasNewChains := slices.ContainsFunc(r.added, func(d newDatabase) bool {
		return d.Owner == now.Name && d.Kind == chainschema.Kind
	})
	chainsStay := hadChains && !hasNewChains && !r.discards

	if chainsStay && !assembly.Same(old.Assembly, now.Assembly) {
		r.note("changed the liftover of %s: its chains stay, but serve only the assembly that they lead to", now.Name)
	}
}

// roles tells what the files of each role give a genome. A role has the name of its flag.
var roles = []struct{ name, gives string }{
	{"annotation", "genes"},
	{"fasta", "sequences"},
	{"proteins", "corrections of proteins"},
	{"descriptions", "descriptions"},
	{"xrefs", "cross-references"},
	{"variants", "variants"},
}

// compareFiles notes the files of the earlier genome that the new one lacks.
func (r replacement) compareFiles(old, now *genomedb.Species) error {
	oldFiles, err := r.replacedFiles(old)
	if err != nil {
		return err
	}
	newFiles, err := now.Core().Sources()
	if err != nil {
		return err
	}

	for _, role := range roles {
		before, after := withRole(oldFiles, role.name), withRole(newFiles, role.name)
		lost := namesOutside(before, after)

		dropsDatabase := role.name == "variants" && len(after) == 0 // which has a note of its own
		if len(lost) == 0 || dropsDatabase {
			continue
		}

		verb := "removed"
		if len(namesOutside(after, before)) > 0 {
			verb = "replaced"
		}
		r.note("%s the %s of the earlier genome of %s, which came from --%s %s", verb, role.gives, now.Name, role.name,
			strings.Join(lost, ", "))
	}
	return nil
}

// replacedFiles returns the files of a species' genes, sequences and variants, except the VCF files that a later load
// has added. Those stay, or have notes of their own.
func (r replacement) replacedFiles(species *genomedb.Species) ([]genomedb.SourceFile, error) {
	ofCore, err := species.Core().Sources()
	files := slices.DeleteFunc(slices.Clone(ofCore), func(f genomedb.SourceFile) bool { return f.Role == "variants" })

	variation, hasVariants := species.Database("variation")
	if err != nil || !hasVariants {
		return files, err
	}

	variants, err := genomedb.VariantSources(species.Core(), variation)
	for _, f := range variants {
		if r.discards || hasContent(ofCore, f) {
			files = append(files, f)
		}
	}
	return files, err
}

func hasContent(files []genomedb.SourceFile, f genomedb.SourceFile) bool {
	return slices.ContainsFunc(files, func(other genomedb.SourceFile) bool { return other.SHA256 == f.SHA256 })
}

// namesOutside returns the names of the files whose content is not among others.
func namesOutside(files, others []genomedb.SourceFile) (names []string) {
	for _, f := range files {
		if !hasContent(others, f) {
			names = append(names, f.Name)
		}
	}
	return names
}

// compareCounts finds differences between loads of the same files too, as after an upgrade.
func (r replacement) compareCounts(ctx context.Context, old, now *genomedb.Species) error {
	for _, counted := range []struct{ table, noun string }{
		{"seq_region", "sequences"}, {"gene", "genes"}, {"transcript", "transcripts"}, {"translation", "proteins"},
	} {
		query := "SELECT COUNT(*) FROM {" + counted.table + "}"

		var before, after string
		err := cmp.Or(old.Core().QueryRow(ctx, query).Scan(&before), now.Core().QueryRow(ctx, query).Scan(&after))
		if err != nil {
			return err
		}
		r.compareValue(now, "number of "+counted.noun, before, after)
	}
	return nil
}

func (r replacement) compareCodes(ctx context.Context, old, now *genomedb.Species) error {
	before, err := geneticCodes(ctx, old.Core())
	if err != nil {
		return err
	}
	after, err := geneticCodes(ctx, now.Core())
	if err != nil {
		return err
	}

	changed := map[string][]string{} // the names of sequences, by their change
	for name, was := range before {
		if code, stays := after[name]; stays && code != was {
			change := fmt.Sprintf("from %s to %s", was, code)
			changed[change] = append(changed[change], name)
		}
	}

	for _, change := range slices.Sorted(maps.Keys(changed)) {
		slices.Sort(changed[change])
		r.note("changed the genetic code of %s %s, and so its proteins, on %s; --genetic-code sets it", now.Name, change,
			firstOf(changed[change]))
	}
	return nil
}

// geneticCodes returns NCBI's number of each sequence's code, by the sequence's name.
func geneticCodes(ctx context.Context, core *genomedb.Database) (map[string]string, error) {
	const query = `SELECT r.name, COALESCE(a.value, '1') FROM {seq_region} r
		LEFT JOIN {seq_region_attrib} a ON a.seq_region_id = r.seq_region_id
		AND a.attrib_type_id = (SELECT attrib_type_id FROM {attrib_type} WHERE code = 'codon_table')`

	codes := map[string]string{}
	err := core.Each(ctx, query, nil, func(scan func(...any) error) error {
		var name, code string
		err := scan(&name, &code)
		codes[name] = code
		return err
	})
	return codes, err
}
