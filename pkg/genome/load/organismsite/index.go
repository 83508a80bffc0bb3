// Package organismsite finds and downloads genomes on a site laid out like Ensembl's "ensemblorganisms" folder. The
// file species.json lists species, their assemblies, and the gene sets of each assembly by provider and date.
package organismsite

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// Genome is one assembly of a species.
type Genome struct {
	Accession      string    `json:"accession"`
	Assembly       string    `json:"assembly"`
	Level          string    `json:"level"`
	Species        string    `json:"species"`             // a name in the API's paths; it may end with a strain
	StrainOf       string    `json:"strain_of,omitempty"` // the species' name without that strain
	ScientificName string    `json:"scientific_name"`
	CommonName     string    `json:"common_name"`
	TaxonID        int       `json:"taxon_id"`
	GeneSets       []GeneSet `json:"gene_sets"` // the default comes first
}

// GeneSet is one annotation of an assembly.
type GeneSet struct {
	Provider    string `json:"provider"`
	Date        string `json:"date"`
	HasVariants bool   `json:"has_variants"`

	sequences, annotations, variation paths
}

func (s GeneSet) String() string { return s.Provider + "/" + s.Date }

// paths maps file names to paths below the site's URL.
type paths map[string]string

type speciesEntry struct {
	TaxonID        json.Number              `json:"taxid"`
	SpeciesTaxonID json.Number              `json:"species_taxonomy_id"`
	ScientificName string                   `json:"scientific_name"`
	CommonName     string                   `json:"common_name"`
	Assemblies     map[string]assemblyEntry `json:"assemblies"`
}

// readIndex calls visit for each assembly that has a gene set. It holds one species in memory at a time.
func readIndex(r io.Reader, visit func(Genome)) error {
	decoder := json.NewDecoder(textfile.NewReader(r))
	genomes := 0

	readSpecies := func(name string) error {
		var species speciesEntry
		if err := decoder.Decode(&species); err != nil {
			return fmt.Errorf("species %.100q: %w", name, err)
		}

		for accession := range species.Assemblies {
			genome := species.genome(name, accession)
			if len(genome.GeneSets) > 0 {
				genomes++
				visit(genome)
			}
		}
		return nil
	}

	err := eachMember(decoder, func(key string) error {
		if key == "species" {
			return eachMember(decoder, readSpecies)
		}
		return decoder.Decode(new(json.RawMessage))
	})
	if err != nil {
		return fmt.Errorf("byte %d: %w", decoder.InputOffset(), err)
	}
	if genomes == 0 {
		return errors.New("it lists no gene set below species.NAME.assemblies")
	}
	return nil
}

// eachMember reads a JSON object. member must consume the value of each key.
func eachMember(decoder *json.Decoder, member func(key string) error) error {
	opening, err := decoder.Token()
	if err != nil {
		return err
	}
	if opening != json.Delim('{') {
		return errors.New("expected a JSON object")
	}

	for decoder.More() {
		key, err := decoder.Token()
		if err != nil {
			return err
		}
		if err := member(fmt.Sprint(key)); err != nil {
			return err
		}
	}

	_, err = decoder.Token()
	return err
}

func (s speciesEntry) genome(name, accession string) Genome {
	assembly := s.Assemblies[accession]
	taxon, _ := strconv.Atoi(s.TaxonID.String()) // 0 if the index has none
	g := Genome{
		Accession:      accession,
		Assembly:       assembly.name,
		Level:          assembly.level,
		Species:        strings.Trim(notInName.ReplaceAllString(strings.ToLower(name), "_"), "_"),
		StrainOf:       s.strainOf(),
		ScientificName: cmp.Or(s.ScientificName, strings.ReplaceAll(name, "_", " ")),
		CommonName:     s.CommonName,
		TaxonID:        taxon,
		GeneSets:       assembly.geneSets,
	}

	// Ensembl's own gene sets come first, because the API's clients expect their IDs.
	slices.SortFunc(g.GeneSets, func(a, b GeneSet) int {
		return cmp.Or(
			trueFirst(a.Provider == "ensembl", b.Provider == "ensembl"),
			cmp.Compare(b.Date, a.Date),
			cmp.Compare(a.Provider, b.Provider))
	})
	return g
}

var (
	notInName = regexp.MustCompile(`[^a-z0-9]+`)
	// belowSpecies matches a binomial with more words after it. "sp." and "cf." name no species.
	belowSpecies = regexp.MustCompile(`^([A-Z][a-z]+) ([a-z]{3,}) \S`)
)

// strainOf returns the species of a strain or subspecies, or "". The index lists those under their whole scientific
// names, such as Saccharomyces cerevisiae S288C.
func (s speciesEntry) strainOf() string {
	words := belowSpecies.FindStringSubmatch(s.ScientificName)
	isHybrid := strings.Contains(s.ScientificName, " x ")

	if words == nil || isHybrid || s.TaxonID == s.SpeciesTaxonID {
		return ""
	}
	return strings.ToLower(words[1]) + "_" + words[2]
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// GeneSet selects a gene set by PROVIDER, DATE or PROVIDER/DATE. "" selects the default.
func (g Genome) GeneSet(choice string) (GeneSet, error) {
	wanted := normalize(choice)
	var names []string

	for _, set := range g.GeneSets {
		switch wanted {
		case "", normalize(set.Provider), normalize(set.Date), normalize(set.String()):
			return set, nil
		}
		names = append(names, set.String())
	}
	return GeneSet{}, fmt.Errorf("%s has no gene set %q; write one of %s", g.Accession, choice, strings.Join(names, ", "))
}
