// Package coregroup divides the large tables of a core database into groups, which a load may defer. The other tables
// are always loaded. They hold the genes, transcripts and proteins with their names.
package coregroup

import (
	"maps"
	"regexp"
	"slices"

	"mirrornet/pkg/util/lists"
)

// The groups that readers name.
const (
	GeneXrefs = "gene-xrefs"
	Xrefs     = "xrefs" // includes GeneXrefs
	Exons     = "exons"
	DNA       = "dna"
	Domains   = "domains"
)

// GeneXrefs makes these tables from the file of object_xref. They are stored beside the record of loads, so that they
// do not count for the fingerprint of a completed database.
const (
	GeneObjectXrefs  = "gene_links_1"  // the rows of genes
	OtherObjectXrefs = "other_links_1" // a bit for each xref_id of the other rows, in blocks of 64
)

var tables = map[string][]string{
	"genes":    nil, // all other tables
	GeneXrefs:  {GeneObjectXrefs},
	Xrefs:      {"object_xref", "ontology_xref", "identity_xref"},
	Exons:      {"exon", "exon_transcript", "transcript_attrib", "translation_attrib"},
	DNA:        {"dna"},
	Domains:    {"protein_feature"},
	"history":  {"stable_id_event", "gene_archive", "peptide_archive"},
	"features": {"simple_feature", "misc_feature", "misc_attrib", "misc_feature_misc_set", "unmapped_object"},
}

// All returns the sorted names of all groups.
func All() []string { return slices.Sorted(maps.Keys(tables)) }

// Of returns the sorted groups of some tables.
func Of(names ...string) []string {
	return slices.DeleteFunc(All(), func(group string) bool { return !Covers([]string{group}, names...) })
}

// Covers reports whether any of the groups has any of the tables.
func Covers(groups []string, names ...string) bool {
	return slices.ContainsFunc(groups, func(group string) bool {
		return slices.ContainsFunc(tables[group], func(table string) bool { return lists.ContainsFold(names, table) })
	})
}

var ofGenes = regexp.MustCompile(
	`(?i)^(HGNC|VGNC|MGI|RGD|ZFIN_ID|Uniprot_gn|GeneCards|ArrayExpress|miRBase|(MIM_|TAIR_|DBASS).*|.*gene(_id)?)$`)

// OfExternal guesses the group with the object xrefs of an external database. A wrong guess costs time, and changes no
// answer.
func OfExternal(name string) string {
	if ofGenes.MatchString(name) {
		return GeneXrefs
	}
	return Xrefs
}

// UnsearchedExons, followed by a production name, is what a request's trace wants if an unknown ID might be among the
// deferred exons of that species.
const UnsearchedExons = "unsearched-exons:"
