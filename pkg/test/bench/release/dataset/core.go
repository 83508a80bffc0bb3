package dataset

import (
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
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
	nameAttrib
	remarkAttrib
	firstProteinAttrib
)

var attribCodes = []string{"toplevel", "karyotype_rank", "is_canonical", "gencode_basic", "TSL", "MANE_Select",
	"GeneGC", "name", "remark", "IsoPoint", "Charge", "MolecularWeight", "AvgResWeight", "NumResidues"}

// The rows of analysis.
const (
	geneAnalysis = iota + 1
	repeatAnalysis
	xrefAnalysis
	firstDomainAnalysis
)

var analysisNames = []string{"ensembl", "repeatmask", "xrefs", "pfam", "smart", "cdd", "gene3d", "hmmpanther",
	"pfscan", "superfamily", "prints", "seg", "mobidblite", "sifts_import", "alphafold"}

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

	contigs      int
	sources      map[string]int // external_db_id, by name
	genes        []*locus
	words, dates []string // the stock for texts
}

// firstContigID is above the seq_region_id of every chromosome.
const firstContigID = 100

func newCore(w *dumps.Writer, s species) *core {
	db := &core{Writer: w, species: s, random: s.random(0, coreStream), sources: map[string]int{}}

	db.inventTexts()
	db.addMeta()
	db.addLookupTables()
	return db
}

func (db *core) close() error {
	db.addSources()
	db.addDomains()
	db.addHistory()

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
	for _, b := range biotypes {
		for _, object := range []string{"gene", "transcript"} {
			db.Add("biotype", "name object_type biotype_group so_acc so_term", b.name, object, b.group, b.accession, b.term)
		}
	}

	db.Add("repeat_consensus", "repeat_name repeat_class repeat_type", "AluY", "SINE/Alu", "Type I Transposons/SINE")
}

// addChromosome adds a chromosome with its features. It gives the genes their IDs and symbols.
func (db *core) addChromosome(c *chromosome) {
	db.addSeqRegion(c.number, c.name, chromosomeSystem, len(c.bases))
	db.Add("seq_region_attrib", "seq_region_id attrib_type_id value", c.number, toplevelAttrib, 1)
	db.Add("seq_region_attrib", "seq_region_id attrib_type_id value", c.number, karyotypeAttrib, c.number)
	db.Add("seq_region_synonym", "seq_region_id synonym external_db_id", c.number, "chr"+c.name, db.source("UCSC"))

	const bandLength = 3_500_000
	for from := 0; from < len(c.bases); from += bandLength {
		db.Add("karyotype", "seq_region_id seq_region_start seq_region_end band stain",
			c.number, from+1, min(from+bandLength, len(c.bases)), fmt.Sprint("q", 11+from/bandLength), "gneg")
	}

	db.addContigs(c)
	for _, g := range c.genes {
		db.addGene(c, g)
	}
	db.addIslands(c)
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
			bases, orientation = bio.ReverseComplement(bases), -1
		}

		id := firstContigID + db.contigs
		db.addSeqRegion(id, fmt.Sprintf("AC%06d.1", id), contigSystem, len(bases))
		db.Add("dna", "seq_region_id sequence", id, bases)
		db.Add("assembly", "asm_seq_region_id cmp_seq_region_id asm_start asm_end cmp_start cmp_end ori",
			c.number, id, from+1, to, 1, len(bases), orientation)
		from = to
	}
}

// addIslands adds a simple feature in each 15 kb.
func (db *core) addIslands(c *chromosome) {
	for from := c.usable.From; from < c.usable.To-1000; from += 1 + db.random.IntN(30_000) {
		db.Add("simple_feature", "seq_region_id seq_region_start seq_region_end seq_region_strand display_label analysis_id",
			c.number, from+1, from+1+db.random.IntN(900), 1, "rank = 1", geneAnalysis)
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
