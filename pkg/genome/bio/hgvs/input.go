package hgvs

import (
	"regexp"
	"slices"
	"strings"
)

// Input is a name as people write it, with everything else that it states.
type Input struct {
	Name

	// Labels are the other names before the change, such as a gene, a chromosome or an assembly.
	Labels []string
	// Head is all text before the change, without spaces. It can be one name, like the fly's gene Su(H).
	Head string
	// Accession means that Reference is the accession of a transcript or protein.
	Accession bool

	// Protein is the protein change that is stated beside a DNA change. If there is none, its Numbering is 0. In p.=,
	// its position is 0.
	Protein Name
	// MayBeBases marks a protein change without "p." whose residues could be bases, such as C677T.
	MayBeBases bool
}

const (
	// maxHead and maxLabels limit the text before the change.
	maxHead, maxLabels = 600, 5
	// maxColumns is the number of a table's columns that one name can fill.
	maxColumns = 3
)

// Read parses a name in the spellings of papers, reports and databases. Its errors are of type [*Error].
//
//	NM_000484.4(APP):c.2149G>A (p.Val717Ile)
//	APP(NM_000484.4):c.2149G>A
//	chr21(GRCh38):g.25891784C>T
//	APP V717I
//
// In a row of a table, it ignores the columns after the name and its protein change.
func Read(text string) (Input, error) {
	columns := strings.SplitN(strings.TrimSpace(text), "\t", maxColumns+2)

	for n := 1; n < len(columns) && n <= maxColumns; n++ {
		in, err := readLine(text, strings.Join(columns[:n], " "))
		if err != nil {
			continue
		}

		if strings.HasPrefix(strings.TrimLeft(columns[n], " ("), "p.") {
			return readLine(text, strings.Join(columns[:n+1], " "))
		}
		return in, nil
	}
	return readLine(text, text)
}

// readLine parses line, which is text or a part of it. If no way to split it succeeds, the first gives the error.
func readLine(text, line string) (Input, error) {
	var firstErr error
	for _, p := range splits(plain(line)) {
		in, err := p.read(text)
		if err == nil {
			return in, nil
		}

		if firstErr == nil && !p.guessed {
			firstErr = err
		}
	}

	if firstErr == nil {
		firstErr = syntaxError(text)
	}
	return Input{Text: text}, firstErr
}

// read parses the parts of a name.
func (p parts) read(text string) (Input, error) {
	in := Input{Text: text, Numbering: p.numbering}

	head := strings.TrimRight(p.head, " :.")
	change := p.change
	if strings.HasSuffix(head, "(") { // APP (V717I)
		head, change = strings.TrimRight(head, " :("), strings.TrimSuffix(change, ")")
	}
	if p.head == "" && p.numbering == 'm' {
		head = "MT"
	}
	if head == "" || len(head) > maxHead {
		return in, syntaxError(text)
	}

	change, addition := cutAddition(change)
	if p.numbering == 'p' && hasNumbering(addition, 'c') { // p.Val717Ile (c.2149G>A)
		in.Numbering = 'c'
		change, addition = addition[2:], "p."+change
	}
	if err := parseChange(&in.Name, change); err != nil {
		return in, err
	}

	in.Head, in.Labels = withoutSpaces(head), labels(head)
	if !in.readAddition(addition) || !in.chooseReference() {
		return in, syntaxError(text)
	}

	if p.guessed {
		return in, in.checkGuess(p)
	}
	return in, nil
}

// checkGuess accepts a change without its numbering only if little else can be meant.
func (in *Input) checkGuess(p parts) error {
	incompleteProtein := in.Numbering == 'p' && in.Ref == ""
	if incompleteProtein || (p.substitutionOnly && in.Type != Substitution) {
		return syntaxError(in.Text)
	}

	letters := strings.Trim(p.change, "ACGT")
	in.MayBeBases = in.Numbering == 'p' && in.Type == Substitution && letters != "" && isNumber(letters)
	return nil
}

// readAddition reads the text after the change: a protein change, or a label such as an assembly.
func (in *Input) readAddition(addition string) bool {
	if addition == "" {
		return true
	}

	change, marked := addition, hasNumbering(addition, 'p')
	if marked {
		change = addition[2:]
	}

	protein := Name{Numbering: 'p', Text: addition}
	if strings.Trim(change, "() ") == "=" {
		protein.Type = Same
		in.Protein = protein
		return true
	}
	if err := parseChange(&protein, change); err == nil {
		in.Protein = protein
		return true
	}
	if marked { // such as p.? or p.0, which state nothing that can be checked
		return true
	}

	in.Labels = append(in.Labels, labels(addition)...)
	return len(addition) <= maxHead && marker(addition, 0) < 0
}

var (
	transcriptAccession = regexp.MustCompile(`(?i)^(?:ENS[A-Z]*[TP]\d+|[NX][MRP]_\d+|LRG_\d+[tp]\d+)(?:\.\d+)?$`)
	exonLabel           = regexp.MustCompile(`(?i)^(?:exon|intron)\d+$`)
)

// chooseReference moves a label to Reference: the accession of a transcript or protein, or else the first.
func (in *Input) chooseReference() bool {
	if len(in.Labels) == 0 || len(in.Labels) > maxLabels {
		return false
	}

	i := -1
	if in.Numbering != 'g' && in.Numbering != 'm' {
		i = slices.IndexFunc(in.Labels, transcriptAccession.MatchString)
	}
	in.Accession, i = i >= 0, max(i, 0)

	in.Reference = in.Labels[i]
	in.Labels = slices.DeleteFunc(slices.Delete(in.Labels, i, i+1), exonLabel.MatchString) // ANNOVAR adds exon17
	return strings.TrimRight(in.Reference, ".(") == in.Reference
}

// Resembles reports whether a line is meant as an HGVS name, even if the name is invalid. It is false for lines of
// VCF, variant IDs, SPDI, regions and gnomAD's form, also if a later column holds an HGVS name.
func Resembles(text string) bool {
	text = strings.TrimSpace(text)

	first, rest := text, ""
	if i := strings.IndexAny(text, " \t"); i >= 0 {
		first, rest = text[:i], strings.TrimLeft(text[i:], " \t")
	}

	switch {
	case text == "" || text[0] == '#':
		return false
	case marker(first, 0) >= 0:
		return true
	case rest != "" && (digit(rest[0]) || isOtherVariant(first)):
		return false
	case rest == "" && !strings.ContainsAny(text, ":.(\u00a0"):
		return false
	case marker(plain(text), 0) >= 0:
		return true
	}

	_, err := Read(text)
	return err == nil
}

// otherVariant matches dbSNP's IDs (RS1 is a gene), and a sequence with a position as in SPDI or gnomAD's form.
var otherVariant = regexp.MustCompile(`(?i)^rs\d\d+$|^[^:]+:\d|[-_]\d+[-_][ACGTN]+[-_][ACGTN]+$`)

func isOtherVariant(field string) bool { return otherVariant.MatchString(field) }
