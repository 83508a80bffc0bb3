// Package organism works out which species and assembly a genome's files describe.
package organism

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/util/lists"
)

// Clues is what the user and the files say about a genome. The user's word wins.
type Clues struct {
	Species, CommonName string
	StrainOf            string // the species, if Species names a strain or subspecies
	Assembly, Accession string
	TaxonID             int

	Annotation gff.Header
	FASTA      fastatext.Header // of the first sequence
	Paths      []string
}

// Identity names a genome. Only Name, ScientificName, Assembly and AssemblyName are always known.
type Identity struct {
	Name              string // homo_sapiens
	LongName          string // with the strain or breed, if Name lacks it; see [Identity.WithLongName]
	Aliases           []string
	ScientificName    string
	CommonName        string
	TaxonID           int
	Assembly          string // GRCh38
	AssemblyName      string // GRCh38.p14
	Accession         string
	Prokaryote        bool
	MitochondrialCode int
}

var (
	// ensemblFile matches Homo_sapiens.GRCh38.115.gtf.gz and Homo_sapiens.GRCh38.dna.toplevel.fa.gz.
	ensemblFile = regexp.MustCompile(`^([A-Z][a-z]+(?:_[a-z0-9]+)+)\.(.+?)_?\.(?:\d{2,3}[._][a-z]|dna(?:_[sr]m)?\.)`)
	// ncbiFile matches GCF_000005845.2_ASM584v2_genomic.gff.gz.
	ncbiFile = regexp.MustCompile(`^(GC[AF]_\d{9}\.\d+)_(.+)_genomic\.`)

	separators    = regexp.MustCompile(`[\s\pZ_.,()/-]+`)
	validSpecies  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[a-z][a-z0-9_]{0,199}$`) })
	validAssembly = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[\w.+-]{1,200}$`) })
)

// CheckNames returns an error if a species or an assembly cannot stand in a URL. Either may be empty.
func CheckNames(species, assembly string) error {
	name := speciesName(species)
	onlyDots := strings.Trim(assemblyName(assembly), ".") == "" // a client would shorten the path
	reserved := name == "multi" || name == "ancestral_sequences"

	switch {
	case reserved:
		return fmt.Errorf("the species name %q is reserved: give --species another one", species)
	case species != "" && !validSpecies().MatchString(name):
		return fmt.Errorf("the species is %q: give --species a name that begins with a letter and has only a to z, "+
			"digits and _, such as homo_sapiens", species)
	case assembly != "" && (onlyDots || !validAssembly().MatchString(assemblyName(assembly))):
		return fmt.Errorf("the assembly is %q: give --assembly a name of letters, digits and . _ - +, such as GRCh38",
			assembly)
	}
	return nil
}

func speciesName(text string) string {
	name := separators.ReplaceAllString(strings.ToLower(text), "_")
	return byCommonName(strings.Trim(name, "_"))
}

func assemblyName(text string) string { return strings.Join(strings.Fields(text), "_") }

// Identify names a genome. It fails if nothing tells the species or the assembly.
func Identify(c Clues) (Identity, error) {
	fileNames := readFileNames(c.Paths)
	filesAssembly := cmp.Or(c.Annotation.Assembly, c.FASTA.Assembly(), fileNames.Assembly)
	filesSpecies := cmp.Or(c.Annotation.Species, fileNames.Species)

	id := Identity{
		Name:       speciesName(cmp.Or(c.Species, filesSpecies)),
		CommonName: c.CommonName,
		TaxonID:    cmp.Or(c.TaxonID, c.Annotation.TaxonID),
		Assembly:   assemblyName(cmp.Or(c.Assembly, filesAssembly)),
		Accession:  cmp.Or(c.Accession, c.Annotation.Accession, fileNames.Accession),
	}

	known := recognize(id.Name, id.TaxonID, id.Assembly, filesAssembly)
	id.Name = cmp.Or(id.Name, known.name, speciesName(c.FASTA.Organism()))
	if err := id.check(); err != nil {
		return Identity{}, err
	}

	id.AssemblyName = id.Assembly
	if strings.HasPrefix(c.Annotation.AssemblyName, id.Assembly) {
		id.AssemblyName = c.Annotation.AssemblyName
	}

	id.MitochondrialCode = known.mitochondrialCode
	id.Prokaryote = c.Annotation.Prokaryote || known.name == "escherichia_coli"

	id.addUsualNames(c, known, cmp.Or(c.Species, filesSpecies))
	id.ScientificName = scientificName(id.Name)
	return id, nil
}

// addUsualNames adds the names of the genome's species. written is the name as the user or the files gave it.
func (id *Identity) addUsualNames(c Clues, known species, written string) {
	former := FormerName(commonName(known.name))
	strainOf := speciesName(c.StrainOf)
	id.Aliases = []string{strainOf, c.CommonName}

	isStrain := strainOf != "" && strainOf == known.name

	switch {
	case isStrain && slices.Contains(known.taxa, id.TaxonID): // the reference strain
		id.Name, id.LongName = known.name, id.Name
	case id.Name == known.name && strings.EqualFold(written, commonName(known.name)):
		id.LongName = former
	case written == "" && strings.HasPrefix(id.Assembly, "Oar_rambouillet"):
		id.LongName = former
	}

	// A second genome under a name of the user's must not take the first one's aliases.
	if id.Name == known.name || id.Name == former || isStrain {
		id.CommonName = cmp.Or(commonName(known.name), id.CommonName)
		id.TaxonID = cmp.Or(id.TaxonID, cmp.Or(known.taxa...))
	}

	id.Aliases = append(id.Aliases, id.CommonName, id.LongName, strings.ReplaceAll(id.LongName, "_", " "))
	if strainOf != "" {
		id.Aliases = append(id.Aliases, strings.ReplaceAll(strainOf, "_", " "))
	}

	id.Aliases = slices.DeleteFunc(id.Aliases, func(alias string) bool { return alias == "" })
	for i, alias := range id.Aliases {
		id.Aliases[i] = strings.ToLower(alias)
	}
	id.Aliases = lists.SortedSet(id.Aliases)
}

// WithLongName returns the identity under its LongName, for data in which Name means another genome.
func (id Identity) WithLongName() Identity {
	if !slices.Contains(id.Aliases, id.Name) {
		id.Aliases = append(slices.Clip(id.Aliases), id.Name)
	}

	id.Name, id.LongName = id.LongName, ""
	id.ScientificName = scientificName(id.Name)
	return id
}

func scientificName(name string) string {
	return strings.ToUpper(name[:1]) + strings.ReplaceAll(name[1:], "_", " ")
}

func (id Identity) check() error {
	var missing, flags []string
	if id.Name == "" {
		missing = append(missing, "species")
		flags = append(flags, "--species NAME")
	}
	if id.Assembly == "" {
		missing = append(missing, "assembly")
		flags = append(flags, "--assembly NAME")
	}

	if len(missing) > 0 {
		return fmt.Errorf("the files do not name the %s: add %s", strings.Join(missing, " or the "),
			strings.Join(flags, " "))
	}
	return CheckNames(id.Name, id.Assembly)
}

// readFileNames returns what the names of Ensembl's and NCBI's files tell.
func readFileNames(paths []string) gff.Header {
	for _, path := range paths {
		name := filepath.Base(path)

		ensembl := ensemblFile.FindStringSubmatch(name)
		if ensembl != nil {
			return gff.Header{Species: ensembl[1], Assembly: ensembl[2]}
		}

		ncbi := ncbiFile.FindStringSubmatch(name)
		if ncbi != nil {
			return gff.Header{Accession: ncbi[1], Assembly: ncbi[2]}
		}
	}
	return gff.Header{}
}
