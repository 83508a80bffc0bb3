package biomart

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/genome/reader/holdings"
)

// This file holds one rule for genomes from annotation files. If Ensembl has the species and the assembly, a column
// has Ensembl's value or is refused. Any other genome is a lab's own, and keeps what its files say.

// geneSet is what a sample of an annotation's genes tells about all.
type geneSet struct {
	idPrefix string // such as ENS or ENSMUS, if the genes have Ensembl's IDs

	hasOwnExonIDs, hasOwnProteinIDs bool // the loader made them up for a gene with Ensembl's ID
}

// ensemblID matches an ID of Ensembl, with what GENCODE appends. Its groups are the prefix and the kind of feature.
var ensemblID = regexp.MustCompile(`^(ENS[A-Z]*)([GTPE])\d{11}(?:[._]|$)`)

func isEnsemblID(id, kind string) bool {
	match := ensemblID.FindStringSubmatch(id)
	return match != nil && match[2] == kind
}

// anyGene reports whether any gene passes a test. Its first pages are spread over the genome. If isSample is set, it
// reads only one.
func anyGene(ctx context.Context, core *genomedb.Database, details genetable.Details, isSample bool,
	passes func(*genetable.Gene) bool) (found bool, err error) {
	reader := genetable.Reader{DB: core, Details: details}
	reader.Assembly, err = assembly.Of(ctx, core)
	if err != nil {
		return false, err
	}

	err = reader.Samples(ctx, nil, func(genes []*genetable.Gene, _ float64) error {
		found = slices.ContainsFunc(genes, passes)
		if found || isSample {
			return errEnough
		}
		return nil
	})
	if errors.Is(err, errEnough) {
		return found, nil
	}
	return false, err
}

func readGeneSet(ctx context.Context, core *genomedb.Database) (set geneSet, err error) {
	const details = genetable.TranscriptExons | genetable.TranscriptProtein

	_, err = anyGene(ctx, core, details, true, func(g *genetable.Gene) bool {
		match := ensemblID.FindStringSubmatch(g.ID)
		if match == nil {
			return false
		}
		set.idPrefix = match[1]

		for _, t := range g.Transcripts() {
			isOwn := func(x genetable.Exon) bool { return !isEnsemblID(x.ID, "E") }
			set.hasOwnExonIDs = set.hasOwnExonIDs || slices.ContainsFunc(t.Exons, isOwn)

			if t.Protein != "" && !isEnsemblID(t.Protein, "P") {
				set.hasOwnProteinIDs = true
			}
		}
		return false
	})
	return set, err
}

// isAtEnsembl reports whether Ensembl has the species and assembly of a genome from annotation files.
func isAtEnsembl(s *genomedb.Species, set geneSet) (bool, error) {
	if knownspecies.HasAssembly(s.Name, s.Assembly) {
		return true, nil
	}

	// Labs lift the genes of popular species onto their own assemblies, with their IDs.
	_, isListed := renamedSpecies[s.Name]
	isOfRareSpecies := set.idPrefix != "" && set.idPrefix != "ENS" && set.idPrefix != "ENSMUS"
	if isOfRareSpecies && !isListed {
		return true, nil
	}

	// Ensembl names its files like Triticum_aestivum.IWGSC.62.gff3.gz.
	files, err := s.Core().Sources()
	return slices.ContainsFunc(files, func(f genomedb.SourceFile) bool {
		rest, hasName := strings.CutPrefix(strings.ToLower(f.Name), s.Name+"."+strings.ToLower(s.Assembly)+".")
		return f.Role == "annotation" && hasName && strings.IndexAny(rest, "0123456789") == 0
	}), err
}

// declareEnsemblValues applies this file's rule to what the earlier declarers have added.
func declareEnsemblValues(ctx context.Context, s *schema) error {
	core := s.species.Core()
	if !core.FromAnnotation() {
		return nil
	}

	set, err := genomedb.Derived(ctx, core, readGeneSet)
	if err != nil {
		return err
	}
	applies, err := isAtEnsembl(s.species, set)
	if !applies || err != nil {
		return err
	}

	naming, err := namingOf(ctx, s.species)
	if err != nil {
		return err
	}
	s.renameSequences(naming)
	s.correctNames()
	s.refuseGuesses()

	if set.idPrefix == "" {
		return nil
	}
	s.hidesCopiesOnY = true
	s.refuseOwnIDs(set)
	return s.refuseOwnSources(ctx)
}

// refuse adds a check to the attributes and filters with some names. The check may be nil.
func (s *schema) refuse(unless check, names ...string) {
	if unless == nil {
		return
	}

	for _, name := range names {
		if a := s.attribute(name); a != nil {
			a.provider = a.withCheck(unless)
		}
		if f := s.filter(name); f != nil {
			f.provider = f.withCheck(unless)
		}
	}
}

// realName returns "" for the ID that GENCODE writes in place of a missing name.
func realName(name string) string {
	if strings.HasPrefix(name, "ENS") && ensemblID.MatchString(name) {
		return ""
	}
	return name
}

// unknownNameSource is the source that the loader gives a name if the file does not tell its authority.
const unknownNameSource = "Gene name"

func (s *schema) correctNames() {
	for name, value := range map[string]func(*row) string{
		"external_gene_name":       func(r *row) string { return realName(r.gene.Name) },
		"external_transcript_name": func(r *row) string { return realName(r.transcript.Name) },
	} {
		s.attribute(name).cell = textCell(value)
		s.filter(name).cell = textCell(value)
	}

	s.attribute("external_gene_source").cell = textCell(func(r *row) string {
		if realName(r.gene.Name) == "" {
			return ""
		}
		return r.gene.NameSource
	})

	s.refuse(func(ctx context.Context, d *dataset) error {
		type lacksSource bool

		lacks, err := genomedb.Derived(ctx, d.species.Core(),
			func(ctx context.Context, core *genomedb.Database) (lacksSource, error) {
				found, err := anyGene(ctx, core, genetable.GeneNameSource, false, func(g *genetable.Gene) bool {
					return realName(g.Name) != "" && g.NameSource == unknownNameSource
				})
				return lacksSource(found), err
			})
		if !lacks {
			return err
		}
		return needsDump(false, "sources for all gene names")(ctx, d)
	}, "external_gene_source")

	s.refuse(needsDump(false, "sources for the transcript names"), "external_transcript_source_name")
}

// refuseGuesses refuses what the loader has worked out because the file does not say it.
func (s *schema) refuseGuesses() {
	unmarked := needsDump(false, "Ensembl_canonical tags (Ensembl's and GENCODE's files have them since 2021) for the genes")

	stated := s.species.Core().Meta(genomedb.StatedKey)
	if len(stated) == 0 { // an earlier version loaded the genome
		s.refuse(func(ctx context.Context, d *dataset) error {
			isTagged, err := genomedb.Derived(ctx, d.species.Core(), readCanonicalTagged)
			if bool(isTagged) || err != nil {
				return err
			}
			return unmarked(ctx, d)
		}, "transcript_is_canonical")
		return
	}

	if !slices.Contains(stated, genomedb.StatedCanonical) {
		s.refuse(unmarked, "transcript_is_canonical")
	}
	s.refuse(needsDump(slices.Contains(stated, genomedb.StatedGeneBiotypes), "biotypes for the genes"),
		"gene_biotype", "biotype")
	s.refuse(needsDump(slices.Contains(stated, genomedb.StatedTranscriptBiotypes), "biotypes for the transcripts"),
		"transcript_biotype")
}

// canonicalTagged tells whether the canonical transcripts of a genome without [genomedb.StatedKey] are no guesses.
type canonicalTagged bool

// readCanonicalTagged looks for a canonical transcript that the loader would not have chosen: it takes one with a
// protein, or else the longest. If no gene has two transcripts, there was no choice.
func readCanonicalTagged(ctx context.Context, core *genomedb.Database) (canonicalTagged, error) {
	const details = genetable.TranscriptExons | genetable.TranscriptProtein | genetable.TranscriptMANE
	hadChoice := false

	found, err := anyGene(ctx, core, details, false, func(g *genetable.Gene) bool {
		all := g.Transcripts()
		hadChoice = hadChoice || len(all) > 1

		i := slices.IndexFunc(all, func(t *genetable.Transcript) bool { return t.Canonical })
		if i < 0 || all[i].Protein != "" {
			return false
		}

		// The loader also follows the tags of MANE and RefSeq.
		hasOtherTag := all[i].MANE != "" || strings.HasPrefix(all[i].ID, "NR_") || strings.HasPrefix(all[i].ID, "NM_")

		return !hasOtherTag && slices.ContainsFunc(all, func(t *genetable.Transcript) bool {
			return t.Protein != "" || t.SplicedLength > all[i].SplicedLength
		})
	})
	return canonicalTagged(found || !hadChoice), err
}

// refuseOwnIDs refuses the IDs that a file with Ensembl's genes lacks, or has without their versions.
func (s *schema) refuseOwnIDs(set geneSet) {
	s.refuse(needsDump(!set.hasOwnExonIDs, "IDs for the exons"), "ensembl_exon_id")
	s.refuse(needsDump(!set.hasOwnProteinIDs, "IDs for the proteins"), "ensembl_peptide_id", "ensembl_peptide_id_version")

	s.refuse(s.attribute("version").check, "ensembl_gene_id_version")
	s.refuse(s.attribute("transcript_version").check, "ensembl_transcript_id_version")
	s.refuse(s.attribute("peptide_version").check, "ensembl_peptide_id_version")
}

// otherSources are what other files than Ensembl's have in the column source: GENCODE's two words, UCSC's tables, the
// loader's word for none, and the biotype of Ensembl's early GTF files.
var otherSources = []string{"HAVANA", "ENSEMBL", "ensGene", "knownGene", "annotation", "protein_coding"}

// refuseOwnSources refuses what GENCODE and UCSC shorten. They write HAVANA for ensembl_havana too, and a support level
// without its remark, as in "tsl1 (assigned to previous version 8)".
func (s *schema) refuseOwnSources(ctx context.Context) error {
	sources, err := holdings.Sources(ctx, s.species.Core(), "gene")
	isOther := func(source string) bool { return slices.Contains(otherSources, source) }
	if !slices.ContainsFunc(sources, isOther) {
		return err
	}

	s.refuse(needsDump(false, "sources in Ensembl's words for the genes"), "source", "transcript_source")
	s.filter("source").options = nil
	s.filter("transcript_source").options = nil

	level := s.attribute("transcript_tsl")
	level.provider = level.withCheck(needsDump(false, "support levels in Ensembl's words for the transcripts"))
	return nil
}
