package genomes

import (
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/test/kit/vepfault"
)

// The names of the corrections in TestEdges.
const (
	flagsOnly    = "VEP has no FLAGS from a GTF"
	ignoredTags  = "VEP ignores cds_start_NF and cds_end_NF in a GTF"
	ignoredSec   = "VEP ignores selenocysteine in a GTF"
	mirrored     = "VEP reads the UTRs of the reverse strand at mirrored positions"
	otherPlace   = "VEP judges the spelling of an allele"
	hiddenShift  = "VEP calls a frameshift before the stop codon an in-frame insertion"
	hiddenStop   = "VEP calls an early stop retained"
	untranslated = "VEP does not translate an allele that crosses the border of a CDS or exon"
	deletedStop  = "VEP misses the loss of a stop codon that is deleted with the codons before it"
	deletedStart = "VEP misses the loss of a start codon that is deleted with the transcript's start"
)

// edgeCorrections lists the deliberate differences from the recordings. A row counts for the first that matches.
func edgeCorrections(e engine) []correction {
	return append([]correction{
		{flagsOnly, func(c comparison) bool { return c.differsOnlyIn("FLAGS") && c.want["FLAGS"] == "" }},
		{intronAsUTR, namesIntronAsUTR},
		{unnamedExtension, e.hidesExtension},
		{otherSpelling, e.namesOtherSpelling},
		{otherPlace, e.isJudgedElsewhere},
		{ignoredTags, e.explains(withoutTags)},
		{ignoredSec, e.explains(withoutTags, withoutSelenocysteine)},
		{mirrored, e.explains(withoutTags, withoutSelenocysteine, mirroredUTRs)},
		{hiddenShift, e.isHiddenFrameshift},
		{hiddenStop, e.isHiddenStop},
		{untranslated, isUntranslatedTruncation},
		{deletedStop, e.isDeletedStop},
		{deletedStart, e.isDeletedStart},
	}, translationCorrections()...)
}

// translationCorrections lists the terms and protein names in which VEP contradicts the edited protein.
func translationCorrections() (all []correction) {
	for _, fault := range vepfault.Terms {
		all = append(all, correction{fault.Name, func(c comparison) bool {
			return c.differsOnlyInProtein() && fault.Matches(c.want.coding(), c.got.coding())
		}})
	}

	for _, fault := range vepfault.Names {
		all = append(all, correction{fault.Name, func(c comparison) bool {
			return c.differsOnlyIn("HGVSp", "FLAGS") && fault.Matches(c.want["HGVSp"], c.got["HGVSp"])
		}})
	}
	return all
}

func (c comparison) differsOnlyInProtein() bool {
	return c.differsOnlyIn("Consequence", "IMPACT", "HGVSp", "FLAGS")
}

func (r row) coding() vepfault.Row {
	return vepfault.Row{Terms: strings.Split(r["Consequence"], "&"), Codons: r["Codons"], AminoAcids: r["Amino_acids"],
		HGVSp: r["HGVSp"]}
}

// raisesTo reports whether a row differs only in that the origin adds a term of high impact, and what follows from it.
func raisesTo(c comparison, term string) bool {
	return c.differsOnlyIn("Consequence", "IMPACT", "HGVSp", "HGVS_OFFSET", "FLAGS") && c.want["FLAGS"] == "" &&
		strings.Contains(c.got["Consequence"], term) && !strings.Contains(c.want["Consequence"], term)
}

// basesBeforeStop returns the number of bases from the first CDS position of VEP's row to the stop codon.
func (e engine) basesBeforeStop(c comparison) int {
	first, _, _ := strings.Cut(c.want["CDS_position"], "-")
	position, err := strconv.Atoi(first)
	if err != nil {
		return 0
	}
	return 3*len(e.transcript(c).Protein) - position + 1
}

func (e engine) isHiddenFrameshift(c comparison) bool {
	_, v := variantOf(c.variant)
	return raisesTo(c, "frameshift_variant") && strings.Contains(c.want["Consequence"], "stop_retained_variant") &&
		(len(v.Alt)-len(v.Ref))%3 != 0 && e.basesBeforeStop(c) > 0
}

func (e engine) isHiddenStop(c comparison) bool {
	_, residues, _ := strings.Cut(c.want["Amino_acids"], "/")
	return raisesTo(c, "stop_gained") && strings.Contains(residues, "*") && e.basesBeforeStop(c) > 0
}

func isUntranslatedTruncation(c comparison) bool {
	truncates := raisesTo(c, "stop_gained") || raisesTo(c, "frameshift_variant")
	crossesBorder := c.want["Codons"] == "" && c.want["CDS_position"] != ""
	return truncates && crossesBorder && c.want["IMPACT"] != "HIGH"
}

func (e engine) isDeletedStop(c comparison) bool {
	return raisesTo(c, "stop_lost") && strings.Contains(c.want["Consequence"], "3_prime_UTR_variant") &&
		e.basesBeforeStop(c) > 0
}

// isDeletedStart ignores the names, which also depend on the spelling at a transcript's end.
func (e engine) isDeletedStart(c comparison) bool {
	raised := strings.Contains(c.got["Consequence"], "start_lost") && c.want["IMPACT"] != "HIGH"
	if !raised || !c.differsOnlyIn("Consequence", "IMPACT", "HGVSc", "HGVSp", "HGVS_OFFSET", "FLAGS") {
		return false
	}

	_, v := variantOf(c.variant)
	t := e.transcript(c)
	crossesEnd := v.Start < t.Start || v.End > t.End
	return v.Alt == "" && crossesEnd && c.want["Consequence"] == "coding_sequence_variant&5_prime_UTR_variant"
}

// isJudgedElsewhere reports whether the origin takes the terms from another spelling of the allele than VEP does.
func (e engine) isJudgedElsewhere(c comparison) bool {
	if c.transcript == "" || c.got == nil || c.want == nil {
		return false
	}

	terms, elsewhere := e.judge(c.rowKey)
	return elsewhere && equalValues("Consequence", c.got["Consequence"], strings.ReplaceAll(terms.String(), ",", "&"))
}

// judge returns the terms of a row, and whether they are those of another spelling.
func (e engine) judge(key rowKey) (terms effect.Terms, elsewhere bool) {
	const flank = 1000
	sequence, v := variantOf(key.variant)
	v.Rules = e.rules
	t := e.transcript(comparison{rowKey: key})

	asWritten := t.Predict(&v)
	judged := asWritten
	t.Judge(&judged, &v, effect.Stretch{Start: v.Start - flank, Seq: e.bases(sequence, v.Start-flank, v.End+flank)})

	return judged.Terms, judged.Terms != asWritten.Terms
}

// differsInSplicing reports whether an allele of several bases differs only in its splice and intron terms.
func differsInSplicing(c comparison) bool {
	others := func(r row) []string {
		return slices.DeleteFunc(slices.Sorted(strings.SplitSeq(r["Consequence"], "&")), func(term string) bool {
			return strings.HasPrefix(term, "splice_") || term == "intron_variant"
		})
	}

	_, v := variantOf(c.variant)
	return max(len(v.Ref), len(v.Alt)) > 1 && c.differsOnlyIn("Consequence", "IMPACT", "FLAGS") &&
		slices.Equal(others(c.got), others(c.want))
}
