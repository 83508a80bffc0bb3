package vepflags

// treatment is what origin annotate does with a flag.
type treatment int

const (
	followed treatment = iota // the flag has its effect, or asks for what is always done
	idle                      // it means nothing here, and the results are the same without it
	differs                   // no field is missing, but something is done otherwise than in VEP
	unmet                     // the results lack what it asks for, which is a warning
	refused                   // the results would pass for something else
)

// group is some flags with one treatment.
type group struct {
	// flags lists VEP's names. A name may be followed by |ALIAS, and by = if it takes a value. With =A,B, only these
	// values are followed, and the treatment is that of the others.
	flags     string
	treatment treatment
	why       string // the note or the error, after the names of the flags
	needsData bool   // see [Data.WhyUnmet]
	own       bool   // origin annotate declares the flags itself
}

// everything lists the flags that --everything stands for.
const everything = `sift polyphen ccds hgvs symbol numbers domains regulatory canonical protein biotype af af_1kg
	af_gnomade af_gnomadg max_af pubmed uniprot mane tsl appris variant_class gene_phenotype mirna`

// groups has the flags of VEP 116, and those of earlier releases that vcf2maf passes. It leaves out those that
// origin annotate declares itself, unless they need data.
var groups = []group{
	{flags: `input_file|i= input_data|id= output_file= vcf tab json output_format= compress_output= fields=
		assembly|a= grch37 dir= dir_cache= full_cache_dir= cache_version= everything|e total_length no_escape
		coding_only no_intergenic hgvsg vcf_info_field= config= show_ref_allele most_severe summary`},
	{flags: `symbol hgnc biotype allele_number allow_non_variant dont_skip force_overwrite|force no_stats no_progress
		no_check_variants_order check_allele`},
	{flags: "plugin= custom= custom_multi_allelic custom_suppress_filter"}, // scores.go follows them, or warns

	{needsData: true, flags: `check_existing af|gmaf af_1kg|maf_1kg af_gnomad af_gnomade af_gnomadg max_af pubmed
		filter_common`},
	{needsData: true, flags: "sift=b polyphen=b", treatment: differs,
		why: "the field has the prediction and the score, as with the value b"},
	{needsData: true, flags: "gene_phenotype regulatory mane_select"},
	{needsData: true, own: true, flags: "ccds uniprot xref_refseq mane tsl appris merged domains mirna"},

	{treatment: idle, flags: "cache offline", why: "the data is that of --db, and no server is asked"},
	{treatment: idle, flags: "fork= buffer_size=", why: "the work is spread over all cores; GOMAXPROCS=N limits them"},
	{treatment: idle, flags: "mask_header_cache_path", why: "the header names no folder"},
	{treatment: idle, flags: "verbose|v debug safe sereal tmpdir= dir_plugins= no_fasta ucsc_assembly= ucsc_data_root=",
		why: "there is nothing of this kind to set"},

	{treatment: differs, flags: `database host= port= user|u= password|pass= registry= db_version= genomes
		is_multispecies=`, why: "no database server is asked unless --dsn names it"},
	{treatment: differs, flags: "stats_file|sf= stats_text stats_html warning_file= skipped_variants_file=",
		why: "no such file is written; the summary goes to standard error"},
	{treatment: unmet, flags: "gff= gtf= fasta_dir= synonyms= bam=",
		why: "this is not read. The genome is that of --db, which origin load --annotation writes"},
	{treatment: unmet, flags: "bigwig= phyloP= phastCons=",
		why: "this is not read, and its fields are missing. List such a table in the file of --scores"},
	{treatment: unmet, flags: `hgvsg_use_accession spdi nearest= overlaps check_svs var_synonyms cell_type= condel=
		clinvar_somatic_classification flag_gencode_primary uploaded_allele shift_length individual_zyg=
		af_esp|maf_esp af_exac|maf_exac`, why: "the output has no such field"},
	{treatment: differs, flags: `gene_version remove_hgvsp_version hgvsp_use_prediction humdiv old_maf clin_sig_allele=1
		shift_hgvs=1 terms|t=SO no_check_alleles exclude_null_alleles use_given_ref use_transcript_ref`,
		why: "the fields are written as without it"},
	{treatment: unmet, flags: "all_refseq lrg", why: "these transcripts are not added"},
	{treatment: differs, flags: "keep_csq|keep_ann", why: "an earlier CSQ is replaced"},
	{treatment: differs, flags: "delimiter=", why: "tabs, spaces, commas and semicolons all separate columns"},
	{treatment: differs, flags: "check_ref lookup_ref",
		why: "a variant with another reference allele than the genome's always gets an error"},

	{treatment: refused, flags: "check_frequency freq_filter= freq_freq= freq_gt_lt= freq_pop=",
		why: "write --filter_common, or filter the output with bcftools +split-vep"},
	{treatment: refused, flags: "transcript_filter= exclude_predicted",
		why: "filter the output with bcftools +split-vep"},
	{treatment: refused, flags: "individual= process_ref_homs phased chr= gp",
		why: "select the samples and the lines of the input with bcftools view"},
	{treatment: refused, flags: "no_headers solr convert= show_cache_info", why: "remove it"},
}

// builtInPlugins are the plugins that are parameters of /vep.
var builtInPlugins = []string{"Blosum62", "NMD"}

// inputFormats are VEP's values of --format. The format of each line is recognised, so none has an effect.
var inputFormats = []string{"vcf", "ensembl", "hgvs", "id", "spdi", "region", "guess"}

// numericSwitches are switches of origin annotate that VEP follows with 0 or 1.
var numericSwitches = []string{"failed", "shift_3prime", "shift_genomic"}

// sharedFlags are the flags of VEP that origin annotate declares itself, and that groups leaves out.
const sharedFlags = `format species fasta quiet max_sv_size ambiguity ambiguous_hgvs canonical distance failed flag_pick
	flag_pick_allele flag_pick_allele_gene ga4gh_vrs gencode_basic gencode_primary hgvs minimal numbers per_gene pick
	pick_allele pick_allele_gene pick_order protein refseq shift_3prime shift_genomic transcript_version variant_class`

// formerNames are the names in groups that VEP no longer has. They make no abbreviation ambiguous.
const formerNames = "gmaf maf_1kg af_esp maf_esp af_exac maf_exac check_allele"

// unrecorded lists the flags that the header leaves out, because they may hold secrets or a patient's variants.
var unrecorded = []string{"password", "user", "input_data", "dsn", "dsn-password-file", "dsn-connections"}

// ownAliases are VEP's other names for flags of origin annotate.
var ownAliases = map[string]string{"s": "species", "fa": "fasta"}
