package dataset

import (
	"fmt"
	"strings"

	"mirrornet/pkg/bench/internal/dumps"
	"mirrornet/pkg/bench/internal/genemodel"
	"mirrornet/pkg/genome"
)

const date = "2025-01-01 00:00:00"

// The rows of coord_system.
const (
	chromosomeSystem = iota + 1
	contigSystem
)

// The rows of attrib_type.
const (
	toplevelAttrib = iota + 1
	karyotypeAttrib
	canonicalAttrib
	basicAttrib
	supportAttrib
	maneAttrib
	gcAttrib
)

var attribCodes = []string{"toplevel", "karyotype_rank", "is_canonical", "gencode_basic", "TSL", "MANE_Select",
	"GeneGC"}

// The rows of analysis.
const (
	geneAnalysis = iota + 1
	repeatAnalysis
	pfamAnalysis
	xrefAnalysis
)

var analysisNames = []string{"ensembl", "repeatmask", "pfam", "xrefs"}

// The rows of external_db.
const (
	hgncDB = iota + 1
	transcriptNameDB
	entrezDB
	refseqDB
	swissProtDB
	uniParcDB
	goDB
	interProDB
	ucscDB
)

var externalDBNames = []string{"HGNC", "HGNC_trans_name", "EntrezGene", "RefSeq_mRNA", "Uniprot/SWISSPROT", "UniParc",
	"GO", "Interpro", "UCSC"}

var biotypes = []struct{ name, group, accession, term string }{
	{genemodel.Coding, "coding", "SO:0000234", "mRNA"},
	{"nonsense_mediated_decay", "coding", "SO:0000234", "mRNA"},
	{"retained_intron", "lnoncoding", "SO:0001877", "lnc_RNA"},
	{"processed_transcript", "lnoncoding", "SO:0001877", "lnc_RNA"},
	{longNonCoding, "lnoncoding", "SO:0001877", "lnc_RNA"},
	{"snRNA", "snoncoding", "SO:0000274", "snRNA"},
	{"processed_pseudogene", "pseudogene", "SO:0000516", "pseudogenic_transcript"},
}

// core writes a core database.
type core struct {
	*dumps.Writer
	species species
	random  genemodel.Random

	// terms is the number of GO terms, which are the first rows of xref. There are as many protein families.
	terms   int
	contigs int
}

// firstContigID is above the seq_region_id of every chromosome.
const firstContigID = 100

func newCore(w *dumps.Writer, s species) *core {
	db := &core{Writer: w, species: s, random: s.random(0, coreStream), terms: 10}
	if s == human {
		db.terms = 10_000
	}

	db.addMeta()
	db.addLookupTables()
	return db
}

func (db *core) close() error {
	db.AddMetaCoord(chromosomeSystem)
	return db.Close()
}

func (db *core) addMeta() {
	s := db.species
	scientific := strings.ToUpper(s.name[:1]) + strings.ReplaceAll(s.name[1:], "_", " ")

	addMeta(db.Writer, "core")
	for _, m := range [][2]string{
		{"species.production_name", s.name}, {"species.scientific_name", scientific},
		{"species.display_name", scientific}, {"species.alias", s.alias}, {"species.common_name", s.alias},
		{"species.taxonomy_id", fmt.Sprint(s.taxon)}, {"species.division", "EnsemblVertebrates"},
		{"species.stable_id_prefix", s.prefix}, {"assembly.default", s.assembly}, {"assembly.name", s.assembly},
		{"assembly.mapping", "chromosome:" + s.assembly + "#contig"}, {"genebuild.last_geneset_update", "2025-01"},
	} {
		db.Add("meta", metaColumns, 1, m[0], m[1])
	}
}

func (db *core) addLookupTables() {
	const systemColumns = "name version rank attrib"
	db.Add("coord_system", systemColumns, "chromosome", db.species.assembly, 1, "default_version")
	db.Add("coord_system", systemColumns, "contig", nil, 2, "default_version,sequence_level")

	for _, code := range attribCodes {
		db.Add("attrib_type", "code name", code, code)
	}
	for _, name := range analysisNames {
		id := db.Add("analysis", "created logic_name db gff_source", date, name, name, name)
		db.Add("analysis_description", "analysis_id display_label", id, name)
	}
	for i, name := range externalDBNames {
		db.Add("external_db", "external_db_id db_name db_release status priority db_display_name type",
			i+1, name, "1", "KNOWNXREF", 100, name, "MISC")
	}
	for _, b := range biotypes {
		for _, object := range []string{"gene", "transcript"} {
			db.Add("biotype", "name object_type biotype_group so_acc so_term", b.name, object, b.group, b.accession, b.term)
		}
	}

	db.Add("repeat_consensus", "repeat_name repeat_class repeat_type", "AluY", "SINE/Alu", "Type I Transposons/SINE")
	db.Add("mapping_session", "old_db_name new_db_name old_release new_release old_assembly new_assembly created",
		"previous", "current", release-1, release, db.species.assembly, db.species.assembly, date)

	for i := range db.terms {
		accession := fmt.Sprintf("GO:%07d", i)
		db.addXref(goDB, accession, accession, "an invented biological process")
	}
	for i := range db.terms {
		accession := fmt.Sprintf("IPR%06d", i)
		db.addXref(interProDB, accession, fmt.Sprint("Domain", i), "an invented protein domain")
		db.Add("interpro", "interpro_ac id", accession, fmt.Sprintf("PF%05d", i))
	}
}

// addChromosome adds a chromosome with its features. It gives the genes their IDs and symbols.
func (db *core) addChromosome(c *chromosome) {
	db.addSeqRegion(c.number, c.name, chromosomeSystem, len(c.bases))
	db.Add("seq_region_attrib", "seq_region_id attrib_type_id value", c.number, toplevelAttrib, 1)
	db.Add("seq_region_attrib", "seq_region_id attrib_type_id value", c.number, karyotypeAttrib, c.number)
	db.Add("seq_region_synonym", "seq_region_id synonym external_db_id", c.number, "chr"+c.name, ucscDB)

	const bandLength = 3_500_000
	for from := 0; from < len(c.bases); from += bandLength {
		db.Add("karyotype", "seq_region_id seq_region_start seq_region_end band stain",
			c.number, from+1, min(from+bandLength, len(c.bases)), fmt.Sprint("q", 11+from/bandLength), "gneg")
	}

	db.addContigs(c)
	for _, g := range c.genes {
		db.addGene(c, g)
	}
	if c.number == 1 {
		db.addRepeats(c)
	}
}

func (db *core) addSeqRegion(id int, name string, system, length int) {
	db.Add("seq_region", "seq_region_id name coord_system_id length", id, name, system, length)
}

// addContigs stores the bases in contigs of about 100 kb. Every third is reversed.
func (db *core) addContigs(c *chromosome) {
	for from := c.sequenced.From; from < c.sequenced.To; db.contigs++ {
		to := min(from+20_000+db.random.IntN(170_000), c.sequenced.To)
		bases, orientation := c.bases[from:to], 1
		if db.contigs%3 == 2 {
			bases, orientation = genome.ReverseComplement(bases), -1
		}

		id := firstContigID + db.contigs
		db.addSeqRegion(id, fmt.Sprintf("AC%06d.1", id), contigSystem, len(bases))
		db.Add("dna", "seq_region_id sequence", id, bases)
		db.Add("assembly", "asm_seq_region_id cmp_seq_region_id asm_start asm_end cmp_start cmp_end ori",
			c.number, id, from+1, to, 1, len(bases), orientation)
		from = to
	}
}

// addRepeats covers half of a chromosome with repeats, one in 500 bases.
func (db *core) addRepeats(c *chromosome) {
	for from := c.usable.From; from < c.usable.To-400; from += 400 + db.random.IntN(200) {
		length := 100 + db.random.IntN(300)
		db.Add("repeat_feature", "seq_region_id seq_region_start seq_region_end seq_region_strand "+
			"repeat_start repeat_end repeat_consensus_id analysis_id score",
			c.number, from+1, from+length, db.random.Strand(), 1, length, 1, repeatAnalysis, 7*length)
	}
}
