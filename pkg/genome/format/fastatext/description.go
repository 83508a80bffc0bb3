package fastatext

import (
	"regexp"
	"strings"

	"mirrornet/pkg/genome/bio/genecopies"
)

var (
	// ensemblLocation matches "chromosome:GRCh38:1:1:248956422:1", and "GRCh38:1:1:248956422:1" of the new site.
	ensemblLocation = regexp.MustCompile(`([^\s:]+):[^\s:]+:\d+:\d+:1(\s|$)`)
	// archiveAccession matches a versioned accession of INSDC or RefSeq.
	archiveAccession = regexp.MustCompile(`^([A-Z]{2}_)?[A-Z]{0,6}\d{5,}\.\d+$`)
	binomial         = regexp.MustCompile(`^(?:TPA\w*: )?([A-Z][a-z]+ [a-z]{3,})\b`)
	wholeChromosome  = regexp.MustCompile(`\bchromosome:? (\w+)(,|$)`)
	// alternativeWords matches what NCBI, UCSC's analysis sets and Ensembl's older files say of a haplotype or patch.
	alternativeWords = regexp.MustCompile(`alternate locus|ALT_REF_LOCI|genomic patch of type|\b(FIX|NOVEL) PATCH|` +
		`rl:(alt-scaffold|fix-patch|novel-patch)|:1 (HAP|PATCH_FIX|PATCH_NOVEL)$`)
)

// Alternative reports whether the header describes a haplotype or a patch, which is no part of the reference.
func (h Header) Alternative() bool {
	// Ensembl leaves the last field of such a header empty, so only the space before it remains.
	emptyField := h.endsInSpace && strings.HasSuffix(h.Description, ":1") && h.Assembly() != ""

	// GENCODE's description is the sequence's other name.
	otherName := !strings.Contains(h.Description, " ") && genecopies.RankOf(h.Description) == genecopies.Alternative

	return emptyField || otherName || genecopies.RankOf(h.Name) == genecopies.Alternative ||
		alternativeWords.MatchString(h.Description)
}

// Modifier returns the value of one of NCBI's source modifiers, such as [gcode=11], or "".
func (h Header) Modifier(name string) string {
	_, rest, _ := strings.Cut(h.Description, "["+name+"=")
	value, _, _ := strings.Cut(rest, "]")
	return strings.TrimSpace(value)
}

// Field returns the value of a field such as ID=1_1 or transcript:t1, or "".
func (h Header) Field(name string) string {
	isSeparator := func(r rune) bool { return r == ' ' || r == ';' }

	for word := range strings.FieldsFuncSeq(h.Description, isSeparator) {
		rest, hasName := strings.CutPrefix(word, name)
		if hasName && rest != "" && (rest[0] == '=' || rest[0] == ':') {
			return rest[1:]
		}
	}
	return ""
}

// Assembly returns the assembly that one of Ensembl's headers names, or "".
func (h Header) Assembly() string { return firstGroup(ensemblLocation, h.Description) }

// Organism returns the species that one of NCBI's headers names, or "".
func (h Header) Organism() string {
	isVirus := strings.Contains(h.Description, "virus") || strings.Contains(h.Description, "phage")
	if IsAccession(h.Name) && !isVirus { // the name of a virus is not binomial
		return firstGroup(binomial, h.Description)
	}
	return h.Modifier("organism")
}

// Chromosome returns the name of the chromosome that one of NCBI's headers describes, or "".
func (h Header) Chromosome() string { return firstGroup(wholeChromosome, h.Description) }

// IsAccession reports whether name is a versioned accession of INSDC or RefSeq.
func IsAccession(name string) bool { return archiveAccession.MatchString(name) }

func firstGroup(pattern *regexp.Regexp, text string) string {
	match := pattern.FindStringSubmatch(text)
	if match == nil {
		return ""
	}
	return match[1]
}
