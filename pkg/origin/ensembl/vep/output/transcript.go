package output

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/result"
)

// describeTranscript returns the fields that depend only on a transcript and the options.
func (w *Writer) describeTranscript(t *annotation.Transcript) result.Transcript {
	d := result.Transcript{ID: t.ID, GeneID: t.GeneID, Strand: t.Strand, Biotype: t.Biotype, Symbol: t.Symbol,
		SymbolSource: t.SymbolSource, HGNC: result.Scalar(t.HGNC), BAMEdit: strings.ToUpper(t.BAMEdit), Source: t.Collection}
	if w.Options.Versions && t.Version > 0 {
		d.ID += "." + strconv.Itoa(t.Version)
	}

	w.describeNames(t, &d)
	w.describeAttributes(t, &d)
	return d
}

func numbers(n effect.Numbers) string {
	switch {
	case n.Of == 0:
		return ""
	case n.First == n.Last:
		return fmt.Sprintf("%d/%d", n.First, n.Of)
	}
	return fmt.Sprintf("%d-%d/%d", n.First, n.Last, n.Of)
}

// describeNames adds the requested cross-references.
func (w *Writer) describeNames(t *annotation.Transcript, out *result.Transcript) {
	if w.Options.Protein {
		out.ProteinID = t.ProteinID
	}
	if w.Options.CCDS {
		out.CCDS = t.CCDS
	}
	if w.Options.RefSeq {
		out.RefSeq = t.RefSeq
	}
	if w.Options.UniProt {
		out.SwissProt = t.SwissProt
		out.TrEMBL = t.TrEMBL
		out.UniParc = t.UniParc
		out.Isoform = t.Isoform
	}
}

// describeAttributes adds the transcript's flags and the requested attributes.
func (w *Writer) describeAttributes(t *annotation.Transcript, out *result.Transcript) {
	if w.Options.Canonical && t.Canonical {
		out.Canonical = 1
	}
	for _, a := range t.Attributes {
		switch {
		case strings.HasPrefix(a.Code, "cds_"):
			out.Flags = append(out.Flags, a.Code)
		case strings.HasPrefix(a.Code, "rseq") && w.Data.Collection != annotation.Ensembl:
			out.RefSeqMatch = append(out.RefSeqMatch, a.Code)
		case a.Code == "MANE_Select" && w.Options.MANE:
			out.MANESelect, out.MANE = a.Value, append(out.MANE, a.Code)
		case a.Code == "MANE_Plus_Clinical" && w.Options.MANE:
			out.MANEPlus, out.MANE = a.Value, append(out.MANE, a.Code)
		case a.Code == "TSL" && w.Options.TSL:
			if n := result.Grade(a.Value); n < 100 {
				out.TSL = n
			}
		case a.Code == "appris" && w.Options.APPRIS:
			short := strings.Replace(a.Value, "principal", "P", 1)
			out.APPRIS = result.Scalar(strings.Replace(short, "alternative", "A", 1))
		}
	}
}

var (
	special = regexp.MustCompile(`[\s;=]`)
	label   = regexp.MustCompile(`(\w+):(\w+)`)
)

// domainLabels returns the protein domains that overlap at, as in Pfam:PF00250.
func domainLabels(t *annotation.Transcript, at effect.Range) (labels []string) {
	if at.Start == 0 || at.End == 0 {
		return nil
	}

	for _, d := range t.Domains {
		if at.End >= d.Start && at.Start <= d.End {
			labels = append(labels, special.ReplaceAllString(strings.Trim(d.Program+":"+d.ID, ":"), "_"))
		}
	}
	return labels
}

// domains splits the domainLabels. Like VEP, it drops a label that it cannot split, but keeps the list. VEP then
// repeats the entry before that label, which claims a second hit.
func domains(t *annotation.Transcript, at effect.Range) []result.Domain {
	labels := domainLabels(t, at)
	if labels == nil {
		return nil
	}

	list := []result.Domain{}
	for _, text := range labels {
		if m := label.FindStringSubmatch(text); m != nil {
			list = append(list, result.Domain{Database: result.Scalar(m[1]), Name: result.Scalar(m[2])})
		}
	}
	return list
}

var hairpin = regexp.MustCompile(`([.()])([0-9]*)`)

// structure returns the parts of a miRNA hairpin (loop, stem) that at overlaps. The ncRNA attribute holds the structure
// in run-length encoded dot-bracket notation, such as "1:70 ((.(((5".
func structure(t *annotation.Transcript, at effect.Range) (list []string) {
	text, _ := t.Attribute("ncRNA")
	var from, to int
	var drawn string
	if n, _ := fmt.Sscanf(strings.Replace(text, ":", " ", 1), "%d %d %s", &from, &to, &drawn); n < 3 || at.Start == 0 ||
		at.End == 0 {
		return nil
	}
	var parts []byte
	for _, m := range hairpin.FindAllStringSubmatch(drawn, -1) {
		n, err := strconv.Atoi(m[2])
		if err != nil || n < 1 || n > 10_000 {
			n = 1
		}
		parts = append(parts, strings.Repeat(m[1], n)...)
	}
	stem, loop := false, false
	for i := min(at.Start, at.End); i <= max(at.Start, at.End); i++ {
		if i >= from && i-from < len(parts) {
			stem, loop = stem || parts[i-from] != '.', loop || parts[i-from] == '.'
		}
	}
	if loop {
		list = append(list, "miRNA_loop")
	}
	if stem {
		list = append(list, "miRNA_stem")
	}
	return list
}
