package coredb

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/genome/reader/omitted"
)

func (d *Database) fillMeta(rows *generate.Rows) error {
	rows.Add(mysqldump.Value{}, text("schema_type"), text("core"))
	rows.Add(mysqldump.Value{}, text("schema_version"), text(strconv.Itoa(SchemaVersion)))

	add := func(key, value string) {
		if value != "" {
			rows.Add(number(1), text(key), text(value))
		}
	}

	id := d.Identity
	add("species.production_name", id.Name)
	add("species.scientific_name", id.ScientificName)
	add("species.display_name", id.ScientificName)
	add("species.common_name", id.CommonName)
	for _, alias := range id.Aliases {
		add("species.alias", alias)
	}
	add("species.division", "Unassigned") // without the key, the API would claim EnsemblVertebrates
	add("species.url", strings.ReplaceAll(id.ScientificName, " ", "_"))
	add("species.taxonomy_id", digits(id.TaxonID))

	add("assembly.default", id.Assembly)
	add("assembly.name", id.AssemblyName)
	add("assembly.accession", id.Accession)
	add("assembly.date", d.Header.AssemblyDate)
	add("genebuild.method", "import")
	add("genebuild.last_geneset_update", d.Header.GeneSetDate)

	add(genomedb.ReleaseKey, cmp.Or(digits(d.Release), genomedb.NoRelease))

	add(genomedb.StatedKey, "genes")
	if d.Set.HasCanonicalTags {
		add(genomedb.StatedKey, genomedb.StatedCanonical)
	}
	if d.Set.HasGeneBiotypes {
		add(genomedb.StatedKey, genomedb.StatedGeneBiotypes)
	}
	if d.Set.HasTranscriptBiotypes {
		add(genomedb.StatedKey, genomedb.StatedTranscriptBiotypes)
	}

	if len(d.Set.Omitted) > 0 {
		encoded, err := json.Marshal(d.Set.Omitted)
		if err != nil {
			return err
		}
		add(omitted.MetaKey, string(encoded))
	}

	return d.addSources(rows)
}

// metaColumns are the values of a row of meta.
const metaColumns = "species_id meta_key meta_value"

func (d *Database) addSources(rows *generate.Rows) error {
	for _, source := range d.Sources {
		encoded, err := json.Marshal(source)
		if err != nil {
			return err
		}
		rows.Add(number(1), text(genomedb.SourceKey), text(string(encoded)))
	}
	return nil
}

// digits returns "" for 0.
func digits(n int) string {
	if n == 0 {
		return ""
	}
	return strconv.Itoa(n)
}
