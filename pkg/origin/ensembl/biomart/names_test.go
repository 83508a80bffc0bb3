package biomart

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/test/kit/goldentest"
)

// externalNames has a line for each external database. The attributes of its accession, label and description follow
// its name. "-" stands for no attribute, and old names follow a comma.
const externalNames = `HGNC hgnc_id hgnc_symbol
MGI mgi_id mgi_symbol mgi_description
RGD rgd_id,rgd rgd_symbol
ZFIN_ID zfin_id_id,zfin_id zfin_id_symbol,zfin_symbol
EntrezGene entrezgene_id,entrezgene entrezgene_accession entrezgene_description
Uniprot_gn uniprot_gn_id,uniprot_gn uniprot_gn_symbol,uniprot_genename
WikiGene wikigene_id wikigene_name wikigene_description
miRBase mirbase_accession mirbase_id
MIM_GENE mim_gene_accession - mim_gene_description
MIM_MORBID mim_morbid_accession - mim_morbid_description
HPA hpa_id hpa_accession
DBASS3 dbass3_id dbass3_name
DBASS5 dbass5_id dbass5_name
FlyBaseName_gene - flybasename_gene
RefSeq_mRNA refseq_mrna,refseq_dna
RefSeq_mRNA_predicted refseq_mrna_predicted,refseq_dna_predicted
RefSeq_ncRNA refseq_ncrna
Uniprot/SWISSPROT uniprotswissprot,uniprot_swissprot,uniprot_swissprot_accession
Uniprot/SPTREMBL uniprotsptrembl,uniprot_sptrembl
HGNC_trans_name hgnc_trans_name,hgnc_transcript_name
MGI_trans_name mgi_trans_name,mgi_transcript_name
miRBase_trans_name mirbase_trans_name,mirbase_transcript_name
RFAM_trans_name rfam_trans_name,rfam_transcript_name
EntrezGene_trans_name entrezgene_trans_name,entrezgene_transcript_name
goslim_goa goslim_goa_accession - goslim_goa_description`

// featureNames is like externalNames for the ID, start and end of the features of proteins.
const featureNames = `tmhmm transmembrane_domain transmembrane_domain_start transmembrane_domain_end
signalp signal_domain signal_domain_start signal_domain_end
scanprosite prosite scanprosite_start scanprosite_end
pfscan profile pfscan_start pfscan_end`

// The transcript T4 gets a record of each source, whose parts all differ.
func TestEachAttributeReadsItsSource(t *testing.T) {
	added, want := map[string]string{}, map[string]string{}
	add := func(table, format string, values ...any) { added[table] += "\n" + fmt.Sprintf(format, values...) }
	expect := func(attributes []string, parts ...string) {
		for i, names := range attributes {
			for name := range strings.SplitSeq(names, ",") {
				want[name] = parts[i]
			}
		}
	}

	for i, line := range strings.Split(externalNames, "\n") {
		words, id := strings.Fields(line), 100+i
		parts := []string{words[0] + " accession", words[0] + " label", words[0] + " description"}

		add("external_db", `%d|%s|1|%[2]s|\N`, id, words[0])
		add("xref", "%d|%[1]d|%s|%s|0|%s", id, parts[0], parts[1], parts[2])
		add("object_xref", "%d|4|Transcript|%[1]d", id)
		expect(words[1:], parts...)
	}
	for i, line := range strings.Split(featureNames, "\n") {
		words, id := strings.Fields(line), 100+i

		add("analysis", "%d|%s|%[2]s", id, words[0])
		add("protein_feature", "%d|2|%[1]d|%d|%s|%[1]d", id, 2*id, words[0])
		expect(words[1:], words[0], fmt.Sprint(id), fmt.Sprint(2*id))
	}
	delete(want, "-")

	tables := strings.Split(fileText(t, "testdata/awkward_core.txt"), "\n\n")
	for i, table := range tables {
		definition, _, _ := strings.Cut(table, "\n")
		if rows := added[strings.Fields(definition)[0]]; rows != "" {
			tables[i] = definition + rows
		}
	}
	genome := goldentest.FolderOf(t, map[string]string{"homo_sapiens_core_115_1": strings.Join(tables, "\n\n")})
	s := humanSchema(t, genome)

	var names, values []string
	filters := "; ensembl_transcript_id=T4"
	for name, value := range want {
		names, values = append(names, name), append(values, value)
		if s.filter(name) != nil {
			filters += ";" + name + "=" + value
		}
	}

	got, err := resultOf(t, genome, shortQuery(t, strings.Join(names, " ")+filters))
	if got != strings.Join(values, "\t")+"\n" {
		t.Errorf("%q: got %q and the error %v, want %q", names, got, err, values)
	}

	for filter, attribute := range map[string]string{
		"with_ox_refseq_mrna": "refseq_mrna", "with_ox_refseq_ncrna": "refseq_ncrna",
		"with_goslim_goa":           "goslim_goa_accession",
		"with_transmembrane_domain": "tmhmm", "with_signal_domain": "signalp", "with_mirbase": "mirbase_id",
	} {
		if s.filter(filter).table != s.attribute(attribute).table {
			t.Errorf("%s does not ask for the records of %s", filter, attribute)
		}
	}
}

// biomaRt refuses what the metadata lacks, so a species lists its own databases and arrays even if they are not loaded.
func TestAttributesOfOneSpecies(t *testing.T) {
	namesOf := func(species string) (names []string) {
		s := &schema{dataset: &dataset{species: &genomedb.Species{Name: species}}, summary: &genetable.Summary{}}
		if err := declareExternalIDs(t.Context(), s); err != nil {
			t.Fatal(err)
		}

		for _, a := range s.attributes {
			names = append(names, a.name)
		}
		return names
	}
	common := namesOf("avis_ficta")

	for species, want := range map[string]string{
		"homo_sapiens": "hgnc_symbol hgnc_id mim_gene_accession mim_gene_description mim_morbid_accession " +
			"mim_morbid_description hpa_id hpa_accession dbass3_id dbass3_name dbass5_id dbass5_name " +
			"hgnc_trans_name genecards ens_lrg_gene ens_lrg_transcript",
		"mus_musculus":             "mgi_symbol mgi_id mgi_description mgi_trans_name",
		"rattus_norvegicus":        "rgd_symbol rgd_id",
		"danio_rerio":              "zfin_id_symbol zfin_id_id",
		"drosophila_melanogaster":  "flybase_gene_id flybase_transcript_id flybasename_gene",
		"caenorhabditis_elegans":   "wormbase_gene",
		"saccharomyces_cerevisiae": "sgd_gene",
		"arabidopsis_thaliana":     "tair_locus tair_symbol",
	} {
		own := slices.DeleteFunc(namesOf(species), func(name string) bool { return slices.Contains(common, name) })
		if got := strings.Join(own, " "); got != want {
			t.Errorf("%s: got %s, want %s", species, got, want)
		}
	}
}

func TestMartsOfASpecies(t *testing.T) {
	const usual = "ENSEMBL_MART_ENSEMBL ensembl"

	for _, c := range []struct{ name, division, want string }{
		{"homo_sapiens", unassigned, usual},
		{"mus_musculus", unassigned, usual},
		{"rattus_norvegicus", unassigned, usual},
		{"danio_rerio", unassigned, usual},
		{"saccharomyces_cerevisiae", unassigned, usual + " fungi_mart"},
		{"drosophila_melanogaster", unassigned, usual + " metazoa_mart"},
		{"caenorhabditis_elegans", unassigned, usual + " metazoa_mart"},
		{"gallus_gallus", unassigned, usual},
		{"zea_mays", unassigned, usual + " plants_mart"},
		{"zea_mays", "EnsemblPlants", "plants_mart"},
		{"neurospora_crassa", "EnsemblFungi", "fungi_mart"},
		{"apis_mellifera", "EnsemblMetazoa", "metazoa_mart"},
		{"leishmania_major", "EnsemblProtists", "protists_mart"},
	} {
		var names []string
		for _, m := range marts {
			if !m.has(&genomedb.Species{Name: c.name, Division: c.division}) {
				continue
			}

			names = append(names, m.name)
			if (m.suffix == "_gene_ensembl") != strings.Contains(usual, m.name) {
				t.Errorf("the datasets of %s end in %s", m.name, m.suffix)
			}
		}

		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%s is in %s, want %s", c.name, got, c.want)
		}
	}
}

func TestNamesOfADataset(t *testing.T) {
	genome := goldentest.SampleGenome(t)

	for name, want := range map[string]bool{"hsapiens_gene_ensembl": true, "hsapiens_eg_gene": true,
		"homo_sapiens_gene_ensembl": true, "hsapiens": false, "sapiens_gene_ensembl": false} {
		d := findDataset(ensembl.Call{Genome: genome}, name)
		if got := d != nil && d.species.Name == human; got != want {
			t.Errorf("%s is the human dataset: %v", name, got)
		}
	}
}

func TestRefusalsOfWhatNoMartHas(t *testing.T) {
	s := humanSchema(t, goldentest.SampleGenome(t))

	for reason, names := range map[string]string{
		noProbes: "affy_x agilent_x codelink efg_x illumina_x nimblegen_x with_phalanx_x",
		noVariants: "variation_name germ_line_variation_source source_description allele validated mapweight " +
			"minor_allele minor_allele_freq minor_allele_count clinical_significance transcript_location " +
			"snp_chromosome_strand peptide_location chromosome_start chromosome_end peptide_shift synonymous_status " +
			"with_validated_snp so_mini_parent_name so_parent_name refsnp_id snp_filter somatic_x sift_score_2076",
		retired: "status transcript_status family family_description mmusculus_homolog_dn mmusculus_homolog_ds " +
			"hsapiens_paralog_paralogy_confidence",
	} {
		for name := range strings.FieldsSeq(names) {
			if err := s.notFound("Attribute", name); !strings.Contains(err.Error(), reason) {
				t.Errorf("%v; want %s", err, reason)
			}
		}
	}
}
