//go:build linux

package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/release/dataset"
)

// key holds the values that fill the placeholders of a request.
type key = dumps.Row

// keyring is the data from which keys are drawn.
type keyring struct {
	dumps   string           // the folder with SPECIES/KIND
	summary *dataset.Summary // nil for the test databases
}

func generatedKeys(g generated) keyring { return keyring{g.path(dataset.Dumps), g.Summary} }

func (k keyring) isTest() bool { return k.summary == nil }

// keySource returns about n keys.
type keySource func(k keyring, n int) ([]key, error)

// rowsOf samples a table of a human database. Keys with a position also get the values of [locate].
func rowsOf(kind, table string) keySource {
	return func(k keyring, n int) ([]key, error) {
		keys, err := dumps.Sample(filepath.Join(k.dumps, "homo_sapiens", kind), table, n)
		if err != nil || len(keys) == 0 || keys[0]["seq_region_id"] == "" {
			return keys, err
		}

		names, err := dumps.Names(filepath.Join(k.dumps, "homo_sapiens", "core"), "seq_region")
		for _, own := range keys {
			start, _ := strconv.Atoi(own["seq_region_start"])
			locate(own, names[own["seq_region_id"]], start)
		}
		return keys, err
	}
}

// locate adds the values chromosome, start, before (the 0-based start) and farther (10 kb on), and intervals such as
// 1kb that begin at start.
func locate(k key, chromosome string, start int) key {
	k["chromosome"] = chromosome
	k["start"] = strconv.Itoa(start)
	k["before"] = strconv.Itoa(start - 1)
	k["farther"] = strconv.Itoa(start + 10_000)

	for name, length := range map[string]int{"30b": 30, "100b": 100, "1kb": 1000, "10kb": 10_000} {
		k[name] = fmt.Sprintf("%s:%d-%d", chromosome, start, start+length-1)
	}
	return k
}

// sharedRowsOf samples a table of a database of several species.
func sharedRowsOf(kind, table string) keySource {
	return func(k keyring, n int) ([]key, error) {
		return dumps.Sample(filepath.Join(k.dumps, "multi", kind), table, n)
	}
}

// familyRowsOf samples a table of the database with gene trees. It adds the value compara, which selects the database,
// and species, which names the row's genome.
func familyRowsOf(table string) keySource {
	return func(k keyring, n int) ([]key, error) {
		owner := "multi"
		if k.isTest() {
			owner = "homology"
		}
		dir := filepath.Join(k.dumps, owner, "compara")

		species, err := dumps.Names(dir, "genome_db")
		if err != nil {
			return nil, err
		}

		keys, err := dumps.Sample(dir, table, n)
		for _, own := range keys {
			own["compara"], own["species"] = owner, species[own["genome_db_id"]]
		}
		return keys, err
	}
}

// where keeps the keys whose column is not NULL and has a prefix. It draws more until it has enough, or has read all.
func (source keySource) where(column, prefix string) keySource {
	return func(k keyring, n int) ([]key, error) {
		for drawn := n; ; drawn = 4*drawn + 1 {
			keys, err := source(k, drawn)
			readAll := len(keys) < drawn/2

			keys = slices.DeleteFunc(keys, func(own key) bool {
				return own[column] == "" || !strings.HasPrefix(own[column], prefix)
			})
			if err != nil || len(keys) >= n || readAll {
				return spread(keys, n), err
			}
		}
	}
}

// spread returns up to n items from all parts of a list.
func spread[T any](list []T, n int) (picked []T) {
	n = min(n, len(list))
	for i := range n {
		picked = append(picked, list[i*len(list)/n])
	}
	return picked
}

// orInTests uses another source for the test databases.
func (source keySource) orInTests(other keySource) keySource {
	return func(k keyring, n int) ([]key, error) {
		if k.isTest() {
			return other(k, n)
		}
		return source(k, n)
	}
}

// stableIDs returns keys with the value stable_id.
func stableIDs(ids []string) (keys []key) {
	for _, id := range ids {
		keys = append(keys, key{"stable_id": id})
	}
	return keys
}

func variantKey(v dataset.Variant) key {
	return locate(key{"name": v.Name, "ref": v.Ref, "alt": v.Alt, "assembly": "GRCh38"}, v.Chromosome, v.At)
}

// knownSNVs returns the values name, ref, alt and assembly, and those of [locate]. In generated data, the variants
// lie among others at one in 3 bp.
func knownSNVs(k keyring, n int) (keys []key, err error) {
	if !k.isTest() {
		for _, v := range k.summary.Probes[:min(n, len(k.summary.Probes))] {
			keys = append(keys, variantKey(v))
		}
		return keys, nil
	}

	rows, err := rowsOf("variation", "variation_feature")(k, n)
	for _, row := range rows {
		ref, alt, _ := strings.Cut(row["allele_string"], "/")
		if len(ref) == 1 && len(alt) == 1 {
			row["name"] = row["variation_name"]
			row["ref"] = ref
			row["alt"] = alt
			row["assembly"] = "GRCh37"
			keys = append(keys, row)
		}
	}
	return keys, err
}

func storedProteins(k keyring, n int) ([]key, error) {
	if k.isTest() {
		return proteins(k, n)
	}
	return stableIDs(spread(k.summary.StoredProteins, n)), nil
}

var genomicName = regexp.MustCompile(`^(\w+):g\.(\d+)[ACGT]>`)

// storedSNVs returns the values of [locate] for variants with stored consequences.
func storedSNVs(k keyring, n int) (keys []key, err error) {
	rows, err := rowsOf("variation", "transcript_variation")(k, n)
	for _, row := range rows {
		match := genomicName.FindStringSubmatch(row["hgvs_genomic"])
		if match != nil && row["display"] == "1" {
			start, _ := strconv.Atoi(match[2])
			keys = append(keys, locate(row, match[1], start))
		}
	}
	return keys, err
}

func transcriptsWithGenotypes(k keyring, n int) ([]key, error) {
	if k.isTest() {
		return mRNAs(k, n)
	}
	return stableIDs(spread(k.summary.CohortTranscripts, n)), nil
}

// sitesWithGenotypes returns the values of [locate] for positions before records of the collection 1.
func sitesWithGenotypes(k keyring, n int) (keys []key, err error) {
	if !k.isTest() {
		return linkedVariants(k, n)
	}

	for start := 16_050_000; start < 16_070_000; start += 1000 {
		keys = append(keys, locate(key{}, "22", start))
	}
	return keys, nil
}

// testCohort lists common variants in the genotypes of the test databases.
var testCohort = []struct {
	chromosome string
	at         int
	name       string
}{
	{"9", 22124504, "rs1333047"}, {"9", 22124630, "rs10757279"}, {"9", 22124744, "rs4977575"},
	{"9", 22125032, "rs72655407"}, {"9", 22125347, "rs1333048"}, {"9", 22125503, "rs1333049"},
	{"9", 22125913, "rs1333050"},
}

// linkedVariants returns common variants with genotypes, with the values name and population, and those of [locate].
func linkedVariants(k keyring, n int) (keys []key, _ error) {
	if k.isTest() {
		for _, v := range testCohort {
			keys = append(keys, locate(key{"name": v.name, "population": "1000GENOMES:phase_1_ASW"}, v.chromosome, v.at))
		}
		return keys, nil
	}

	const inLastKilobase = 7
	for _, v := range spread(k.summary.Cohort[:len(k.summary.Cohort)-inLastKilobase], n) {
		own := variantKey(v)
		own["population"] = dataset.Population
		keys = append(keys, own)
	}
	return keys, nil
}

// alignedIntervals returns the values species and group, and those of [locate].
func alignedIntervals(k keyring, n int) (keys []key, err error) {
	if k.isTest() {
		for start := 106_040_050; start < 106_041_300; start += 150 {
			keys = append(keys, locate(key{"species": "taeniopygia_guttata", "group": "birds"}, "2", start))
		}
		return keys, nil
	}

	starts, err := repeats(k, n+1) // they cover chromosome 1
	if err != nil {
		return nil, err
	}

	last, _ := strconv.Atoi(starts[len(starts)-1]["start"])
	for _, own := range starts {
		start, _ := strconv.Atoi(own["start"])
		if start+dataset.UnalignedEnd < last {
			own["species"], own["group"] = "homo_sapiens", "mammals"
			keys = append(keys, own)
		}
	}
	return keys, nil
}
