package organismsite

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// species.json has two layouts of an assembly. Their keys tell them apart, because the index may state its version
// after the species.
//
//	                 version 1                               version 2
//	a gene set, G    genebuild_providers.PROVIDER.DATE       PROVIDER.DATE
//	its DNA          assembly.files.genome_sequences         G.genome_sequence.files
//	its genes        G.paths.genebuild.files.annotations     G.genebuild.files
//	its variants     G.paths.short_variants.files.…          G.short_variants.DATE.files

// assemblyEntry is an assembly of either layout.
type assemblyEntry struct {
	name, level string
	geneSets    []GeneSet // those that have genes, in any order
}

func (a *assemblyEntry) UnmarshalJSON(text []byte) error {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(text, &members); err != nil {
		return err
	}

	var head struct {
		Name  string `json:"name"`
		Level string `json:"level"`
	}
	err := json.Unmarshal(text, &head)
	if err != nil {
		return err
	}
	a.name, a.level = head.Name, head.Level

	if members["genebuild_providers"] != nil || members["assembly"] != nil {
		a.geneSets, err = geneSetsOfVersion1(text)
	} else {
		a.geneSets, err = geneSetsOfVersion2(members)
	}

	a.geneSets = slices.DeleteFunc(a.geneSets, func(s GeneSet) bool { return len(s.annotations) == 0 })
	return err
}

func newGeneSet(provider, date string, sequences, annotations, variation paths) GeneSet {
	return GeneSet{Provider: provider, Date: date, HasVariants: len(variation) > 0,
		sequences: sequences, annotations: annotations, variation: variation}
}

func geneSetsOfVersion1(text []byte) (sets []GeneSet, err error) {
	type dataset struct {
		Files struct {
			Sequences   paths `json:"genome_sequences"`
			Annotations paths `json:"annotations"`
			Variation   paths `json:"variation_data"`
		} `json:"files"`
	}
	type geneSet struct {
		Paths struct {
			Genebuild dataset `json:"genebuild"`
			Variants  dataset `json:"short_variants"`
		} `json:"paths"`
	}

	var entry struct {
		Assembly  dataset                       `json:"assembly"`
		Providers map[string]map[string]geneSet `json:"genebuild_providers"`
	}
	if err := json.Unmarshal(text, &entry); err != nil {
		return nil, err
	}

	for provider, dates := range entry.Providers {
		for date, set := range dates {
			sets = append(sets, newGeneSet(provider, date, entry.Assembly.Files.Sequences,
				set.Paths.Genebuild.Files.Annotations, set.Paths.Variants.Files.Variation))
		}
	}
	return sets, nil
}

func geneSetsOfVersion2(members map[string]json.RawMessage) (sets []GeneSet, err error) {
	type dataset struct {
		Files paths `json:"files"`
	}
	type geneSet struct {
		Sequences dataset            `json:"genome_sequence"`
		Genebuild dataset            `json:"genebuild"`
		Variants  map[string]dataset `json:"short_variants"` // by date, as in 2026_04_09
	}

	for provider, text := range members {
		// The facts of the assembly, such as its strain, stand beside the providers.
		if text[0] != '{' {
			continue
		}

		var dates map[string]geneSet
		if err := json.Unmarshal(text, &dates); err != nil {
			return nil, fmt.Errorf("provider %.100q: %w", provider, err)
		}

		for date, set := range dates {
			var latest paths
			for _, day := range slices.Sorted(maps.Keys(set.Variants)) {
				if files := set.Variants[day].Files; len(files) > 0 {
					latest = files
				}
			}
			sets = append(sets, newGeneSet(provider, date, set.Sequences.Files, set.Genebuild.Files, latest))
		}
	}
	return sets, nil
}
