package input

import (
	"context"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// locateProtein resolves a p. name on one of the transcripts of ref. The name may replace one residue, or delete
// residues within one exon.
func (r *Reader) locateProtein(in hgvs.Input, ref *hgvsReference, t annotation.Placed,
	bases *source.Window) (list []effect.Located, err error) {
	found, err := t.LocateProtein(in.Name, bases, r.Options.AmbiguousHGVS)
	if err != nil {
		several, _ := t.LocateProtein(in.Name, bases, true)
		if len(several) > 1 && ref.undecided == "" {
			ref.undecided = t.ID
		}
		return nil, err
	}

	var ambiguity string
	switch {
	case ref.undecided != "":
		ambiguity = fmt.Sprintf("Several changes of the preferred transcript %s fit the name. It was counted on %s instead",
			ref.undecided, t.ID)
	case in.MayBeBases && fitsAsBases(in.Name, t, bases):
		ambiguity = fmt.Sprintf("The name was read as a protein change, but c.%d%s>%s fits too. Write p. or c.",
			in.Start.Base, in.Ref, in.Alt)
	}

	for _, v := range found {
		located := effect.Located{Variant: v, Ambiguity: ambiguity}
		if v.Ref != "" && v.Ref[0] != bases.Base(v.Start) {
			located.Mismatch = fmt.Sprintf("%s differs from the genome, which has the new allele already. The transcript's "+
				"bases were used as the reference allele", t.ID)
		}
		list = append(list, located)
	}
	return list, nil
}

// fitsAsBases reports whether a substitution such as C677T is also valid as a c. name.
func fitsAsBases(name hgvs.Name, t annotation.Placed, bases *source.Window) bool {
	name.Numbering = 'c'
	_, err := t.Locate(name, bases)
	return err == nil
}

// checkProtein compares the protein change that a name states in brackets with the effect of its DNA change on t.
// Programs name the same indel in different ways, so those only get a warning.
func checkProtein(stated hgvs.Name, v *variant.Variant, change effect.Variant, t *annotation.Transcript,
	bases *source.Window) error {
	if stated.Numbering == 0 {
		return nil
	}

	if position, ok := wrongResidue(stated, t); ok {
		return contradiction("The name states %s, but the protein of %s lacks that residue at position %d. Check the "+
			"transcript", stated.Text, t.ID, position)
	}

	predicted, text := predictedProtein(change, t, bases)
	if sameProteinChange(stated, predicted) {
		return nil
	}

	oneResidue := func(n hgvs.Name) bool {
		return n.Numbering == 'p' && (n.Type == hgvs.Substitution || n.Type == hgvs.Same)
	}
	if len(change.Ref) == len(change.Alt) && oneResidue(stated) && oneResidue(predicted) {
		return contradiction("The name states %s, but its DNA change gives %s on %s. Correct one of them", stated.Text,
			text, t.ID)
	}

	v.Warn(variant.AmbiguousInput, "The name states %s, but its DNA change gives %s on %s. The DNA change was used",
		stated.Text,
		text, t.ID)
	return nil
}

// checkProteinNearby warns if a g. or m. name states a protein change that it causes in no transcript.
func (r *Reader) checkProteinNearby(ctx context.Context, stated hgvs.Name, v *variant.Variant, change effect.Variant,
	bases *source.Window) error {
	if stated.Numbering == 0 {
		return nil
	}

	low, high := v.Span()
	transcripts, err := r.Data.Source.Transcripts(ctx, v.Sequence, low, high)
	if err != nil {
		return err
	}

	for _, t := range transcripts {
		_, wrong := wrongResidue(stated, t)
		predicted, _ := predictedProtein(change, t, bases)
		if !wrong && sameProteinChange(stated, predicted) {
			return bases.Err
		}
	}

	v.Warn(variant.AmbiguousInput,
		"The name states %s, but its DNA change gives that on no transcript. The DNA change was used",
		stated.Text)
	return bases.Err
}

// wrongResidue returns a position at which a protein name states another residue than the protein of t has.
func wrongResidue(n hgvs.Name, t *annotation.Transcript) (position int, found bool) {
	if n.Ref == "" || t.Protein == "" {
		return 0, false
	}

	protein := t.Protein + "*"
	differs := func(position int, residue byte) bool {
		outside := position < 1 || position > len(protein)
		return outside || (protein[position-1] != residue && protein[position-1] != 'X')
	}

	if differs(n.Start.Base, n.Ref[0]) {
		return n.Start.Base, true
	}
	isRange := n.End != n.Start && len(n.Ref) > 1
	return n.End.Base, isRange && differs(n.End.Base, n.Ref[len(n.Ref)-1])
}

// predictedProtein returns the protein change of a variant and its text. Without one, the name's Numbering is 0.
func predictedProtein(change effect.Variant, t *annotation.Transcript, bases *source.Window) (hgvs.Name, string) {
	text := t.Name(&change, bases).HGVSProtein
	i := strings.LastIndex(text, ":p.")
	if i < 0 {
		return hgvs.Name{}, "no protein change"
	}

	name, err := hgvs.Parse("protein" + text[i:])
	if err != nil {
		name = hgvs.Name{Numbering: 'p', Type: hgvs.Unknown}
	}
	return name, text[i+1:]
}

// sameProteinChange reports whether a stated change can be a spelling of the predicted one.
func sameProteinChange(stated, predicted hgvs.Name) bool {
	if stated.Type == hgvs.Same && stated.Start.Base == 0 { // p.=
		return predicted.Numbering == 0 || predicted.Type == hgvs.Same
	}
	if predicted.Numbering == 0 {
		return stated.Type == hgvs.Unknown
	}

	a, b := outcomeOf(stated), outcomeOf(predicted)
	switch {
	case strings.Contains(predicted.Ref, "X"): // the genome has unknown bases here
		return true
	case a.residues == "*" && stated.Type == hgvs.Insertion: // VEP's spellings of a stop
		return b.residues == "*" && stated.End == predicted.Start
	case a.residues == "*" && stated.Type == hgvs.Replacement:
		return b.residues == "*" && stated.Start == predicted.Start
	case stated.Start != predicted.Start:
		return false
	case a.kind == hgvs.Unknown || b.kind == hgvs.Unknown:
		return true
	case stated.Ref == "*" && predicted.Ref == "*": // p.Ter110Gln is short for an extension
		return (a.kind == hgvs.Same) == (b.kind == hgvs.Same) && agreeAsStated(a.residues, b.residues)
	case a.kind == hgvs.Frameshift && b.residues == "*": // a frameshift whose first codon is a stop
		return a.residues == ""
	}
	return a.kind == b.kind && stated.End == predicted.End && agreeAsStated(a.residues, b.residues)
}

// agreeAsStated reports whether two runs of new residues agree as far as both are stated.
func agreeAsStated(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }

// proteinOutcome is the kind of a protein change and its new residues.
type proteinOutcome struct {
	kind     hgvs.Type
	residues string
}

// outcomeOf treats p.Ala2Ala as p.Ala2=, and p.Ala2TerfsTer1 as p.Ala2Ter.
func outcomeOf(n hgvs.Name) proteinOutcome {
	switch {
	case n.Type == hgvs.Substitution && n.Ref == n.Alt:
		return proteinOutcome{kind: hgvs.Same}
	case n.Type == hgvs.Frameshift && n.Alt == "*":
		return proteinOutcome{hgvs.Substitution, "*"}
	}
	return proteinOutcome{n.Type, n.Alt}
}
