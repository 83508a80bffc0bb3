package load

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/protocol/advice"
)

// errMultiSpecies rejects collection databases, in which Ensembl keeps its bacteria and most fungi and protists.
var errMultiSpecies = errors.New("databases of several species cannot be loaded; load each genome from its GFF3 and " +
	"FASTA files (--species with its name gives the command), or mirror Ensembl's server")

// isCollection reports whether the owner in a database's name is a collection, such as bacteria_0_collection.
func isCollection(owner string) bool { return strings.HasSuffix(owner, "_collection") }

// member is one genome of a collection.
type member struct{ species, assembly, accession string }

// refuseCollections returns an error if all that was found is collections, or if only a collection has a selected
// species. The error has the command that loads the genome.
func (l *loader) refuseCollections(ctx context.Context, found []dumpFolder, from string, want selection) error {
	species := want.missing(found)
	if species != "" {
		return l.searchCollections(ctx, from, species, want)
	}

	loadable := slices.ContainsFunc(found, func(d dumpFolder) bool { return !d.multiSpecies })
	if loadable || len(found) == 0 {
		return nil
	}

	var example member
	members := l.members(ctx, found[0])
	if len(members) > 0 {
		example = members[0]
	}
	return collectionError(found[0], example, want.target)
}

// searchCollections returns the error for a species in a collection, or nil if none has it.
func (l *loader) searchCollections(ctx context.Context, from, species string, want selection) error {
	collections, err := l.find(ctx, from, selection{release: want.release, kinds: []string{"core"}, collections: true})
	if err != nil {
		return ctx.Err() // the caller reports the missing species
	}

	for _, collection := range collections {
		for _, m := range l.members(ctx, collection) {
			if m.species == species {
				return collectionError(collection, m, want.target)
			}
		}
	}
	return ctx.Err()
}

// collectionError names the files of a genome as Ensembl Genomes does. Capitals stand for what is unknown.
func collectionError(collection dumpFolder, m member, target string) error {
	species, assembly := cmp.Or(m.species, "SPECIES"), cmp.Or(m.assembly, "ASSEMBLY")
	stem := strings.ToUpper(species[:1]) + species[1:] + "." + assembly
	folder := collection.entry.Owner + "/" + species

	genomes := "RELEASE"
	if collection.genomes != 0 {
		genomes = fmt.Sprint(collection.genomes)
	}

	files := advice.Genome{Annotation: stem + "." + genomes + ".gff3.gz", FASTAStem: stem, Species: species,
		Assembly: assembly, Release: collection.release}

	remedy := fmt.Sprintf("To load %[1]s, fetch its files from gff3/%[2]s/ and fasta/%[2]s/dna/ in the folder of the "+
		"release, and run:\n  %[3]s", species, folder, advice.LoadFiles(files, target))
	remedy += "\nThe * is for the shell: some FASTA files have an underscore after the assembly."

	if m.accession != "" {
		remedy += "\nIf Ensembl's site of genomes lists it, this command fetches and loads it:\n  " +
			advice.LoadAccession(m.accession, species, target)
	}
	return fmt.Errorf("%s is a collection: %w\n%s", collection.dir, errMultiSpecies, remedy)
}

var plainName = regexp.MustCompile(`^\w[\w.+-]*$`)

// maxCollectionMeta limits the text of a collection's meta table, which describes a few hundred genomes.
const maxCollectionMeta = 16 << 20

// members lists the genomes of a collection by name. They only improve an error message, so a meta table that cannot be
// read has none.
func (l *loader) members(ctx context.Context, collection dumpFolder) []member {
	meta, ok := collection.tables["meta"]
	if !ok {
		return nil
	}

	var raw io.Reader
	if meta.from != nil {
		body, _, err := l.site.Get(ctx, meta.from, maxCollectionMeta)
		if err != nil {
			return nil
		}
		raw = bytes.NewReader(body)
	} else {
		f, err := os.Open(meta.path)
		if err != nil {
			return nil
		}
		defer f.Close()
		raw = f
	}

	text, err := decoded(raw)
	if err != nil {
		return nil
	}
	return readMembers(io.LimitReader(text, maxCollectionMeta))
}

// readMembers reads rows of meta_id, species_id, meta_key and meta_value. It ignores values unfit for a command.
func readMembers(meta io.Reader) []member {
	byID := map[string]member{}

	for rows := mysqldump.NewRows("meta", meta); rows.Next(); {
		fields := rows.Fields()
		if len(fields) < 4 || !plainName.Match(fields[3].Data) {
			continue
		}

		id, value := string(fields[1].Data), string(fields[3].Data)
		m := byID[id]
		switch string(fields[2].Data) {
		case metaProduction:
			m.species = value
		case "assembly.default":
			m.assembly = value
		case "assembly.accession":
			m.accession = value
		}
		byID[id] = m
	}

	members := slices.SortedFunc(maps.Values(byID), func(a, b member) int { return cmp.Compare(a.species, b.species) })
	return slices.DeleteFunc(members, func(m member) bool { return m.species == "" })
}
