package gff

import (
	"bytes"
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
)

var (
	gencodeDescription = regexp.MustCompile(`annotation of the (\w+) genome \(([^)]+)\)(?:.*mapped to (\w+))?`)
	taxonInURL         = regexp.MustCompile(`(?:^|[=/:_])(\d+)/?$`)
	patchSuffix        = regexp.MustCompile(`\.p\d+$`)
	americanDate       = regexp.MustCompile(`^(\d\d)/\d\d/(\d{4}).*`)
	prodigalTable      = regexp.MustCompile(`transl_table=(\d+)`)
	prokaryoteSource   = regexp.MustCompile(`(?i)^(prokka|bakta|prodigal|pyrodigal|dfast|genemarks|protein homology)`)
)

// HeaderOf returns what the comments at the start of an annotation say about the genome.
func HeaderOf(start []byte) Header {
	r := &reader{result: &Annotation{}, scopes: map[string]*scope{}}

	for line := range bytes.Lines(bytes.TrimPrefix(start, []byte("\uFEFF"))) {
		line = bytes.TrimSpace(line)
		if len(line) > 0 && line[0] != '#' {
			break
		}
		_ = r.readComment(line) // Read reports a file of another format
	}
	return r.result.Header
}

// readComment reads what a directive or comment says about the genome.
func (r *reader) readComment(line []byte) error {
	words := strings.Fields(withoutControls(string(bytes.Trim(line, "#!\" \t"))))
	if len(words) == 0 {
		return nil
	}

	name := strings.ToLower(words[0])
	isDirective := bytes.HasPrefix(line, []byte("##")) || bytes.HasPrefix(line, []byte("#!"))

	switch {
	case strings.HasPrefix(name, "fileformat=vcf"):
		return errors.New("this is a VCF file, which holds variants: give a GFF3 or GTF file")
	case isDirective && name == "fasta" && len(words) == 1:
		r.result.FASTALine = r.line
	case name == "annotated" && slices.Contains(words, "Bakta"):
		r.bakta = true
		r.result.Header.Prokaryote = true
	case name == "model":
		table := prodigalTable.FindSubmatch(line)
		if table != nil {
			r.geneticCode = int(number(table[1]))
		}
	case isDirective && name == "sequence-region" && len(words) == 4:
		r.enterScope([]byte(words[1]))

		if words[2] == "1" {
			r.setLength(number(words[3]))
		}
	case len(words) > 1 && (isDirective || strings.HasSuffix(name, ":")):
		r.result.Header.read(name, words[1:])
	}

	return nil
}

func (h *Header) read(directive string, words []string) {
	value := strings.Join(words, " ")
	last := words[len(words)-1]

	switch directive {
	case "genome-build":
		h.AssemblyName = last

		// The first words usually name the maker, but "Release 6 plus ISO1 MT" is one name.
		isWholeName := strings.ContainsAny(last, "0123456789") && strings.Trim(last, "v.0123456789") != ""
		if !isWholeName {
			h.AssemblyName = strings.Join(words, "_")
		}

		h.Assembly = cmp.Or(h.Assembly, patchSuffix.ReplaceAllString(h.AssemblyName, ""))
	case "genome-version":
		h.Assembly = strings.Join(words, "_")
	case "genome-date":
		h.AssemblyDate = value
	case "genome-build-accession":
		h.Accession = last[strings.LastIndexByte(last, ':')+1:]
	case "genebuild-last-updated", "annotation-date", "date:":
		h.GeneSetDate = americanDate.ReplaceAllString(value, "$2-$1")
	case "species":
		taxon := taxonInURL.FindStringSubmatch(value)
		if taxon != nil {
			h.TaxonID = int(number(taxon[1]))
		} else if !strings.Contains(value, "://") {
			h.Species = value
		}
	case "description:":
		match := gencodeDescription.FindStringSubmatch(value)
		if match != nil {
			h.Species = match[1]
			h.Assembly = cmp.Or(match[3], match[2])
		}
	}
}

func (r *reader) setLength(length uint32) {
	if int(length) > r.scope.Length {
		r.scope.Length = int(length)
		r.scope.Line = r.line
	}
}

// describesSequence tells a row about a whole sequence from one about a stretch of it.
func (r *reader) describesSequence() bool {
	row := &r.row
	if row.Start != 1 || row.has(keyParent) {
		return false
	}

	id := row.text(keyID, keyName)
	namesSequence := id == r.scope.Name || strings.HasSuffix(id, ":"+r.scope.Name)
	isSource := row.text(keyGenBankKey) == "Src" || row.has(keyCircular) || row.has(keyGenome) || row.has(keyOrganism)

	return namesSequence || isSource || row.typ.name == "chromosome" || int(row.End) == r.scope.Length
}

func (r *reader) readSequenceRow() {
	row := &r.row
	sequence := r.scope.Sequence
	header := &r.result.Header

	// On a circle, NCBI lets this row run on to the end of a gene that crosses the origin.
	if sequence.Length == 0 {
		r.setLength(row.End)
	}

	sequence.Circular = sequence.Circular || row.isTrue(keyCircular)
	header.Species = cmp.Or(header.Species, row.text(keyOrganism))

	for _, xref := range r.xrefs() {
		if xref.Database == "taxon" && header.TaxonID == 0 {
			header.TaxonID = int(number(xref.Accession))
		}
	}

	place := strings.ToLower(cmp.Or(row.text(keyGenome), row.typ.name))
	switch place {
	case "chromosome":
		sequence.Kind = "chromosome"
	case "mitochondrion", "chloroplast", "plastid", "plasmid":
		sequence.Kind, sequence.Location = "chromosome", place
	case "apicoplast", "chromoplast", "cyanelle", "leucoplast", "proplastid":
		sequence.Kind, sequence.Location = "chromosome", "plastid"
	case "genomic", "scaffold", "supercontig", "contig":
		sequence.Kind = "scaffold"
	}

	var aliases []string
	for alias := range row.list(keySynonym) {
		aliases = append(aliases, unescape(alias))
	}

	// NCBI names a scaffold after the chromosome that it belongs to.
	if place != "genomic" {
		aliases = append(aliases, row.text(keyChromosome), row.text(keyName))
	}

	sequence.Aliases = slices.DeleteFunc(distinct(aliases), func(alias string) bool {
		return alias == sequence.Name || alias == "ANONYMOUS" || alias == "Unknown"
	})
}

// distinct removes empty and repeated names.
func distinct(names []string) []string {
	seen := map[string]bool{"": true}

	return slices.DeleteFunc(names, func(name string) bool {
		repeated := seen[name]
		seen[name] = true

		return repeated
	})
}
