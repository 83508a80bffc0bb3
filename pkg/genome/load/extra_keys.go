package load

import (
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
)

// extraKeys are indexes on large tables that the API needs. Ensembl's schemas lack most of them, and the Perl server
// scans these tables. TestQueryPlans in pkg/origin/ensembl/all finds a missing one.
var extraKeys = []struct {
	table   string
	columns []string
}{
	// lookup
	{"prediction_transcript", []string{"display_label"}},
	// info/external_dbs
	{"xref", []string{"external_db_id"}},
	{"seq_region_synonym", []string{"external_db_id"}},
	// info/biotypes
	{"gene", []string{"biotype", "seq_region_id"}},
	{"transcript", []string{"biotype", "seq_region_id"}},
	// variation/pmid and variation/pmcid
	{"publication", []string{"pmcid"}},
	{"variation_citation", []string{"publication_id"}},
	// the samples of VCF files
	{"sample", []string{"name"}},
	// info/genomes
	{"assembly_sequence", []string{"acc"}},
	{"assembly_sequence", []string{"name"}},
	{"assembly_sequence", []string{"assembly_id"}},
	{"genome_alignment", []string{"genome_id"}},
	{"genome_annotation", []string{"genome_id"}},
	{"genome_feature", []string{"genome_id"}},
	{"genome_variation", []string{"genome_id"}},
}

// keysOf returns the table's own keys and the extra ones.
func keysOf(t *mysqldump.Table) []mysqldump.Key {
	keys := append(slices.Clone(t.Keys), positionKey(t)...)
	for _, a := range extraKeys {
		if !strings.EqualFold(t.Name, a.table) {
			continue
		}
		k := mysqldump.Key{Kind: mysqldump.Index, Name: "asked." + a.columns[0]}
		for _, name := range a.columns {
			if c, ok := t.Column(name); ok {
				k.Parts = append(k.Parts, mysqldump.KeyPart{Column: c.Name})
			}
		}
		served := slices.ContainsFunc(keys, func(o mysqldump.Key) bool {
			return len(o.Parts) >= len(k.Parts) && slices.Equal(o.Parts[:len(k.Parts)], k.Parts)
		})
		if len(k.Parts) == len(a.columns) && !served {
			keys = append(keys, k)
		}
	}
	return keys
}

// positionKey returns a position index for a feature table that lacks one, because the API queries features by
// interval.
func positionKey(t *mysqldump.Table) []mysqldump.Key {
	const sequence, start = "seq_region_id", "seq_region_start"
	for _, name := range []string{sequence, start} {
		if _, ok := t.Column(name); !ok {
			return nil
		}
	}
	for _, k := range t.Keys {
		if len(k.Parts) > 0 && k.Parts[0].Column == sequence {
			return nil
		}
	}
	return []mysqldump.Key{{Kind: mysqldump.Index, Name: "mirrornet_place_idx",
		Parts: []mysqldump.KeyPart{{Column: sequence}, {Column: start}}}}
}
