package load

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
)

// unreadTables lists, by kind of database, the tables of Ensembl's schemas that no endpoint reads. A data folder leaves
// them out. A table that is not listed is loaded, so a new table of a later release is never lost.
var unreadTables = map[string][]string{
	"core": strings.Fields(`alt_allele alt_allele_attrib alt_allele_group associated_group associated_xref data_file
		density_feature density_type dependent_xref ditag ditag_feature dna_align_feature_attrib
		intron_supporting_evidence mapping_set marker marker_feature marker_map_location marker_synonym
		operon_transcript_gene seq_region_mapping supporting_feature transcript_intron_supporting_evidence
		transcript_supporting_feature unmapped_reason`),

	"variation": strings.Fields(`attrib_set compressed_genotype_region display_group failed_allele
		failed_variation_feature individual_synonym motif_feature_variation population_structure population_synonym
		protein_function_predictions_attrib read_coverage regulatory_feature_variation sample_genotype_multiple_bp
		sample_synonym structural_variation_sample submitter_handle subsnp_handle subsnp_map
		tmp_individual_genotype_single_bp tmp_sample_genotype_single_bp variation_attrib variation_feature_bak
		variation_genename variation_hgvs`),

	"funcgen": strings.Fields(`alignment_qc_flagstats alignment_read_file array_chip associated_feature_type
		associated_group associated_motif_feature associated_xref chance data_file epigenome_track execution_plan
		experimental_group external_feature external_feature_file fastqc feature_set frip idr mirna_target_feature
		motif_feature_peak peak peak_calling peak_calling_statistic phantom_peak probe probe_feature
		probe_feature_transcript probe_mapping probe_mapping_statistic probe_seq probe_set probe_set_transcript
		probe_transcript read_file read_file_experimental_configuration regulatory_activity regulatory_build_epigenome
		regulatory_build_statistic regulatory_evidence segmentation segmentation_cell_tables segmentation_file
		segmentation_state_assignment segmentation_state_emission segmentation_statistic unmapped_reason`),

	"compara": strings.Fields(`conservation_score dnafrag_alt_region dnafrag_region exon_boundaries family_member
		gene_align gene_member_hom_stats gene_member_qc gene_tree_node_tag gene_tree_object_store gene_tree_root_attr
		gene_tree_root_tag hmm_annot hmm_curated_annot hmm_profile member_xref peptide_align_feature
		seq_member_projection seq_member_projection_stable_id species_set_tag species_tree_node_attr
		species_tree_node_tag stable_id_history synteny_region`),
}

// kindsWithCoreSchema are the kinds of database that have the tables of a core database.
var kindsWithCoreSchema = []string{"core", "otherfeatures", "cdna", "rnaseq", "vega"}

// martPrefix begins the names of the tables that Ensembl derives for BioMart.
const martPrefix = "mtmp_"

// subsetMapPrefix begins the names of an ontology database's many maps from terms to subsets.
const subsetMapPrefix = "aux_"

// isUnread reports whether no endpoint reads a table in a database of this kind.
func isUnread(kind, table string) bool {
	if slices.Contains(kindsWithCoreSchema, kind) {
		kind = "core"
	}

	table = strings.ToLower(table)
	isSubsetMap := kind == "ontology" && strings.HasPrefix(table, subsetMapPrefix)
	return isSubsetMap || strings.HasPrefix(table, martPrefix) || slices.Contains(unreadTables[kind], table)
}

// trackTables are the tables that [Config.SkipTracks] leaves out.
var trackTables = []string{"dna_align_feature", "prediction_exon", "prediction_transcript", "protein_align_feature",
	"repeat_consensus", "repeat_feature"}

// omissions selects the tables that a load leaves out.
type omissions struct{ unread, transcriptVariation, tracks bool }

func omissionsOf(c Config) omissions {
	return omissions{unread: folder.Is(c.DB), transcriptVariation: c.SkipTranscriptVariation, tracks: c.SkipTracks}
}

func (o omissions) has(kind, table string) bool {
	isNeedless := o.unread && isUnread(kind, table)
	isConsequences := o.transcriptVariation && isTranscriptVariation(table)
	return isNeedless || isConsequences || o.hasTrack(kind, table)
}

func (o omissions) hasTrack(kind, table string) bool {
	return o.tracks && slices.Contains(kindsWithCoreSchema, kind) && slices.Contains(trackTables, strings.ToLower(table))
}

func isTranscriptVariation(table string) bool {
	return strings.EqualFold(table, "transcript_variation")
}

// leavesOut reports whether the load omits a table of a kind of database.
func (l *loader) leavesOut(kind, table string) bool {
	return l.omitted.has(kind, table)
}

// marksOfSkipped returns an empty table for each track of a schema that the load leaves out. Without that mark, a
// reader would take the species for one that has no such features.
func (l *loader) marksOfSkipped(d dumpFolder, schema []mysqldump.Table) (marks []plannedTable) {
	for _, t := range schema {
		if l.omitted.hasTrack(d.entry.Kind, t.Name) {
			marks = append(marks, markOf(d, loadlog.SkippedPrefix, t.Name))
		}
	}
	return marks
}

// markOf returns the empty table whose name tells why the rows of another are not loaded.
func markOf(d dumpFolder, prefix, table string) plannedTable {
	mark := plannedTable{Table: &mysqldump.Table{
		Name:    prefix + strings.ToLower(table),
		Columns: []mysqldump.Column{{Name: "unused", Type: "int"}},
	}}
	mark.fingerprint = tableHash(d, mark)
	return mark
}

func isMark(table string) bool {
	return strings.HasPrefix(table, loadlog.SkippedPrefix) || strings.HasPrefix(table, loadlog.MissingPrefix) ||
		strings.HasPrefix(table, loadlog.DeferredPrefix)
}

// noteDroppedTables names what the folder's dumps have, and what a flag leaves out of the dumps that replace them.
func (l *loader) noteDroppedTables(ctx context.Context, loaded []Loaded) {
	if !l.omitted.tracks && !l.omitted.transcriptVariation {
		return
	}

	earlier, err := genomedb.Open(ctx, genomedb.Config{SQLite: l.target})
	if err != nil {
		return // the folder is new, or this load may repair it
	}
	defer earlier.Close()

	const dropped = "removed the %s of the earlier %s; to get them back, load %s without %s"

	for _, d := range loaded {
		old, found := earlier.Owned(d.Owner, d.Kind)
		if !found || old.FromAnnotation() { // the replacement of such a genome has notes of its own
			continue
		}

		loses := func(table string) bool {
			return l.omitted.has(d.Kind, table) && old.HasTable(table) && old.CheckLoaded(table) == nil
		}

		if slices.ContainsFunc(trackTables, loses) {
			l.note(dropped, "repeats, alignments and predicted transcripts", old.Name, d.Name, "--skip-tracks")
		}
		if loses("transcript_variation") && len(old.VariantFiles()) == 0 {
			l.note(dropped, "stored consequences", old.Name, d.Name, "--skip-transcript-variation")
		}
	}
}
