package biomart

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
)

// externalDatabase says how the mart names an external database and its attributes.
type externalDatabase struct {
	name   string // as in the core database
	title  string
	only   string // the species that lists it even if it is not loaded; "" for all
	fields []externalField
}

// externalField is an attribute of an external database.
type externalField struct {
	name string
	word string // ends the display name
	part xrefPart
}

// xrefPart is a part of a cross-reference.
type xrefPart int

const (
	accessionPart xrefPart = iota
	labelPart
	descriptionPart
)

const (
	human = "homo_sapiens"
	mouse = "mus_musculus"
)

// knownDatabases are those that scripts commonly ask for. Without fields, a database has one attribute for its
// accession, under its own name. The loaded databases that are not listed here follow the same rule.
var knownDatabases = []externalDatabase{
	{"HGNC", "HGNC Symbol", human, []externalField{
		{"hgnc_symbol", "symbol", labelPart}, {"hgnc_id", "ID", accessionPart}}},
	{"MGI", "MGI Symbol", mouse, []externalField{{"mgi_symbol", "symbol", labelPart}, {"mgi_id", "ID", accessionPart},
		{"mgi_description", "description", descriptionPart}}},
	{"RGD", "RGD Symbol", "rattus_norvegicus", []externalField{
		{"rgd_symbol", "symbol", labelPart}, {"rgd_id", "ID", accessionPart}}},
	{"ZFIN_ID", "ZFIN", "danio_rerio", []externalField{
		{"zfin_id_symbol", "symbol", labelPart}, {"zfin_id_id", "ID", accessionPart}}},
	{"EntrezGene", "NCBI gene (formerly Entrezgene)", "", []externalField{{"entrezgene_id", "ID", accessionPart},
		{"entrezgene_accession", "accession", labelPart}, {"entrezgene_description", "description", descriptionPart}}},
	{"Uniprot_gn", "UniProtKB Gene Name", "", []externalField{
		{"uniprot_gn_id", "ID", accessionPart}, {"uniprot_gn_symbol", "symbol", labelPart}}},
	{"WikiGene", "WikiGene", "", []externalField{{"wikigene_id", "ID", accessionPart},
		{"wikigene_name", "name", labelPart}, {"wikigene_description", "description", descriptionPart}}},
	{"miRBase", "miRBase", "", []externalField{
		{"mirbase_id", "ID", labelPart}, {"mirbase_accession", "accession", accessionPart}}},
	{"MIM_GENE", "MIM gene", human, []externalField{{"mim_gene_accession", "accession", accessionPart},
		{"mim_gene_description", "description", descriptionPart}}},
	{"MIM_MORBID", "MIM morbid", human, []externalField{{"mim_morbid_accession", "accession", accessionPart},
		{"mim_morbid_description", "description", descriptionPart}}},
	{"HPA", "Human Protein Atlas", human, []externalField{
		{"hpa_id", "ID", accessionPart}, {"hpa_accession", "accession", labelPart}}},
	{"DBASS3", "DataBase of Aberrant 3' Splice Sites", human, []externalField{
		{"dbass3_id", "ID", accessionPart}, {"dbass3_name", "name", labelPart}}},
	{"DBASS5", "DataBase of Aberrant 5' Splice Sites", human, []externalField{
		{"dbass5_id", "ID", accessionPart}, {"dbass5_name", "name", labelPart}}},

	{"RefSeq_mRNA", "RefSeq mRNA", "", nil},
	{"RefSeq_mRNA_predicted", "RefSeq mRNA predicted", "", nil},
	{"RefSeq_ncRNA", "RefSeq ncRNA", "", nil},
	{"RefSeq_ncRNA_predicted", "RefSeq ncRNA predicted", "", nil},
	{"RefSeq_peptide", "RefSeq peptide", "", nil},
	{"RefSeq_peptide_predicted", "RefSeq peptide predicted", "", nil},
	{"Uniprot/SWISSPROT", "UniProtKB/Swiss-Prot", "", nil},
	{"Uniprot/SPTREMBL", "UniProtKB/TrEMBL", "", nil},
	{"Uniprot_isoform", "UniProtKB isoform", "", nil},
	{"UniParc", "UniParc", "", nil},
	{"ArrayExpress", "Expression Atlas", "", nil},
	{"BioGRID", "BioGRID Interaction data, The General Repository for Interaction Datasets", "", nil},
	{"CCDS", "CCDS", "", nil},
	{"ChEMBL", "ChEMBL", "", nil},
	{"EMBL", "European Nucleotide Archive", "", nil},
	{"protein_id", "INSDC protein ID", "", nil},
	{"MEROPS", "MEROPS - the Peptidase Database", "", nil},
	{"PDB", "PDB", "", nil},
	{"Reactome", "Reactome", "", nil},
	{"Reactome_gene", "Reactome gene", "", nil},
	{"Reactome_transcript", "Reactome transcript", "", nil},
	{"RFAM", "RFAM", "", nil},
	{"RNAcentral", "RNAcentral", "", nil},
	{"STRING", "STRING", "", nil},
	{"UCSC", "UCSC Stable ID", "", nil},
	{"EntrezGene_trans_name", "EntrezGene transcript name", "", nil},
	{"miRBase_trans_name", "miRBase transcript name", "", nil},
	{"RFAM_trans_name", "RFAM transcript name", "", nil},

	{"HGNC_trans_name", "Transcript name", human, nil},
	{"GeneCards", "GeneCards", human, nil},
	{"ENS_LRG_gene", "LRG display in Ensembl gene", human, nil},
	{"ENS_LRG_transcript", "LRG display in Ensembl transcript", human, nil},
	{"MGI_trans_name", "MGI transcript name", mouse, nil},
	{"flybase_gene_id", "FlyBase gene ID", "drosophila_melanogaster", nil},
	{"flybase_transcript_id", "FlyBase transcript ID", "drosophila_melanogaster", nil},
	{"FlyBaseName_gene", "FlyBase gene name", "drosophila_melanogaster", []externalField{
		{"flybasename_gene", "ID", labelPart}}},
	{"wormbase_gene", "WormBase Gene", "caenorhabditis_elegans", nil},
	{"SGD_GENE", "SGD gene name", "saccharomyces_cerevisiae", nil},
	{"TAIR_LOCUS", "TAIR locus", "arabidopsis_thaliana", nil},
	{"TAIR_SYMBOL", "TAIR gene name", "arabidopsis_thaliana", nil},
}

// nomenclatures are the databases whose symbols are the names of a species' genes.
var nomenclatures = []string{"HGNC", "MGI", "RGD", "ZFIN_ID"}

// besideSequences are the external IDs that Ensembl lists on the page of sequences. biomaRt converts the others to
// gene IDs before it asks for sequences.
var besideSequences = []string{"uniparc", "uniprotswissprot", "uniprotsptrembl"}

// declaredElsewhere are the databases that other attributes read. The last two hold the names that an annotation file
// gives its genes and transcripts. The accession of a gene's name is the gene's ID, which would pass for its name.
var declaredElsewhere = []string{geneOntology, goSlim, "gene_name", "transcript_name"}

// declareExternalIDs declares the attributes and filters of the known and the loaded external databases.
func declareExternalIDs(_ context.Context, s *schema) error {
	var elsewhere []externalDatabase

	for _, known := range knownDatabases {
		_, isLoaded := s.summary.Database(known.name)
		if isLoaded || known.only == "" || known.only == s.species.Name {
			s.declareDatabase(known)
		} else {
			elsewhere = append(elsewhere, known)
		}
	}

	for _, loaded := range s.summary.Databases {
		isIt := func(name string) bool { return strings.EqualFold(name, loaded.Name) }
		isKnown := slices.ContainsFunc(knownDatabases, func(known externalDatabase) bool { return isIt(known.name) })

		if !isKnown && !slices.ContainsFunc(declaredElsewhere, isIt) {
			s.declareDatabase(s.nameDatabase(loaded))
		}
	}

	s.explainers = append(s.explainers, func(name string) error {
		for _, known := range elsewhere {
			hasName := func(f externalField) bool { return f.name == name }
			if slices.ContainsFunc(known.attributes(), hasName) || name == known.presenceFilter() {
				return s.lacksDatabase(known.name)(context.Background(), s.dataset)
			}
		}
		return nil
	})
	return nil
}

// identifier turns the name of a database or an analysis into that of an attribute.
func identifier(name string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '/':
			return -1
		case ('a' <= r && r <= 'z') || ('0' <= r && r <= '9'):
			return r
		}
		return '_'
	}, strings.ToLower(name))
}

func (d *externalDatabase) attributes() []externalField {
	if d.fields == nil {
		return []externalField{{identifier(d.name), "ID", accessionPart}}
	}
	return d.fields
}

func (d *externalDatabase) presenceFilter() string {
	if len(d.fields) == 1 {
		return "with_" + d.fields[0].name
	}
	return "with_" + identifier(d.name)
}

// display returns the display name of an attribute.
func (d *externalDatabase) display(f externalField) string {
	return strings.TrimSuffix(strings.TrimSuffix(d.title, " Symbol"), " ID") + " " + f.word
}

// nameDatabase names a loaded database so that no other attribute or filter has its name or its display name. Clients
// tell columns apart by both.
func (s *schema) nameDatabase(loaded genetable.ExternalDatabase) externalDatabase {
	f := externalField{name: identifier(loaded.Name), word: "ID"}
	for s.attribute(f.name) != nil || s.filter(f.name) != nil || s.filter("with_"+f.name) != nil {
		f.name += "_xref"
	}

	d := externalDatabase{name: loaded.Name, title: loaded.DisplayName, fields: []externalField{f}}
	if s.hasDisplayName(d.display(f)) {
		d.title += " (" + f.name + ")"
	}
	return d
}

func (s *schema) hasDisplayName(display string) bool {
	return slices.ContainsFunc(s.attributes, func(a *attribute) bool { return a.display == display })
}

func (s *schema) declareDatabase(d externalDatabase) {
	records := s.recordsOf(d.name)
	s.addPresenceFilter(d.presenceFilter(), "With "+d.title+" ID(s)", records)

	for _, f := range d.attributes() {
		what := [...]string{accessionPart: "Accession", labelPart: "Name", descriptionPart: "Description"}[f.part]
		a := s.add(f.name, d.display(f), what+" of a linked record of "+d.name, featurePage,
			s.withPart(records, d.name, f.part), f.part.cell)
		if slices.Contains(besideSequences, f.name) {
			a.pages |= sequencePage
		}

		switch f.part {
		case accessionPart:
			s.addIDFilter(a, a.display+"(s)", genetable.ByAccession, d.name)
		case labelPart:
			s.addIDFilter(a, a.display+"(s)", genetable.ByLabel, d.name)
		}
	}
}

func (p xrefPart) cell(b []byte, r *row) []byte {
	x := r.record.(*genetable.Xref)

	switch p {
	case labelPart:
		return append(b, cmp.Or(x.Label, x.Accession)...)
	case descriptionPart:
		return append(b, x.Description...)
	}
	return append(b, x.Accession...)
}

// recordsOf returns a new side table for an external database. Its records are of the type *genetable.Xref.
func (s *schema) recordsOf(database string) provider {
	loaded, isLoaded := s.summary.Database(database)
	if !isLoaded {
		return provider{table: &sideTable{}, check: s.lacksDatabase(database)}
	}

	records := provider{level: transcriptLevel}
	if loaded.Level == genetable.GeneXrefs {
		records.level = geneLevel
	}

	// The row has no transcript while the records of its gene are collected.
	records.table = coreTable(func(r *genetable.Reader) { r.Databases = append(r.Databases, loaded.Name) },
		func(r *row) []genetable.Xref { return r.gene.XrefsOf(r.transcript, loaded.Name) })
	return records
}

func (s *schema) lacksDatabase(database string) check {
	add := advice.Data.NoExternalIDs
	if slices.Contains(nomenclatures, database) {
		add = func(d advice.Data) advice.Lack {
			lack := d.NoExternalIDs()
			lack.Remedy = "For symbols, ask for external_gene_name. " + lack.Remedy
			return lack
		}
	}
	return s.needsPart(datakind.External(database), false, "cross-references to "+database+" for the genes", add)
}

// withPart returns the source of a part of a database's records. Some tables of cross-references have only accessions.
func (s *schema) withPart(records provider, database string, part xrefPart) provider {
	loaded, isLoaded := s.summary.Database(database)
	if !isLoaded || part == accessionPart {
		return records
	}

	what, has := "names", genetable.HasLabels
	if part == descriptionPart {
		what, has = "descriptions", genetable.HasDescriptions
		records.details |= genetable.XrefDescription
	}

	records.check = func(ctx context.Context, d *dataset) error {
		found, err := has(ctx, d.species.Core(), loaded)
		if found || err != nil {
			return err
		}

		lacking := what + " for the " + database + " records"
		return s.needsPart(datakind.External(database), false, lacking, advice.Data.NoExternalIDs)(ctx, d)
	}
	return records
}
