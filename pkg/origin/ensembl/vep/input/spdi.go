package input

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/bio/spdi"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// readings holds the readings of NAME:POSITION:REF:ALT that fit the genome. SPDI counts from 0, but people write the
// same form with the positions of VCF, which count from 1.
type readings struct {
	name spdi.Name
	on   *assembly.Sequence

	asSPDI *variant.Variant
	wrong  string // why asSPDI is nil
	found  string // the genome's bases if the position counts from 1, and the name states its own

	ref, alt positions // where the genome has each allele
}

// hasAlleles reports whether the name is on its sequence, and has two alleles that VCF allows.
func (fit readings) hasAlleles() bool {
	return fit.found != "" && fit.name.Inserted != "" && fit.name.Inserted != fit.name.Deleted
}

func (fit readings) hasAccession() bool {
	return fit.on != nil && spelling.IsAccession(fit.name.Sequence, fit.on.Name)
}

// convention returns how a name with this spelling usually counts.
func (fit readings) convention() counting {
	switch {
	case fit.hasAccession():
		return fromZero
	case beginsWithChr(fit.name.Sequence):
		return fromOne
	}
	return unknownCounting
}

// positionsOf returns the positions at which a name fits the genome.
func (r *Reader) positionsOf(fit readings) positions {
	if r.Options.EitherOrder {
		return fit.ref.or(fit.alt)
	}
	return fit.ref
}

// dashed writes the name as gnomAD does, which always counts from 1.
func (fit readings) dashed(position int) string {
	return fmt.Sprintf("%s-%d-%s-%s", fit.name.Sequence, position, fit.name.Deleted, fit.name.Inserted)
}

// addSPDI adds a variant given as NAME:POSITION:REF:ALT.
func (r *Reader) addSPDI(ctx context.Context, text string) error {
	if r.Data.Lift != nil {
		r.addColonsToLift(text)
		return nil
	}

	fit, err := r.readingsOf(ctx, text)
	if err != nil {
		return err
	}

	// Only SPDI has empty alleles.
	if !fit.hasAlleles() {
		r.addAsSPDI(ctx, text, fit)
		return nil
	}

	fits := r.positionsOf(fit)
	list := r.Options.Majority.outcomeFor(fit, r.line)

	// A few names in two spellings may well come from two sources, so those of one do not place the others.
	isShort, isOfOthers := r.Options.Majority.weaknesses(fit)
	if fits.both() && isShort && isOfOthers {
		list = outcome{kind: noVote}
	}
	counts := list.place(fits, fit.convention())

	switch {
	// Without a list to place it, a name that fits nowhere gets the error of SPDI, as at Ensembl.
	case fits.neither() && list.kind != settled:
		r.addAsSPDI(ctx, text, fit)
	case counts == unknownCounting:
		r.refuseUnplaced(text, fit, fits)
	default:
		isInDoubt := isShort || isOfOthers || (list.kind == noVote && counts == fromOne)
		r.addCounted(text, fit, counts, isInDoubt, list.kind != settled)
	}
	return nil
}

// addAsSPDI adds a name that counts from 0, or refuses it.
func (r *Reader) addAsSPDI(ctx context.Context, text string, fit readings) {
	if fit.asSPDI != nil {
		if fit.found != "" {
			fit.asSPDI.Evidence = variant.RefFitsEither
		}
		r.Add(fit.asSPDI)
		return
	}

	reason := fit.wrong
	if !fit.alt.neither() {
		reason += ". The genome has the alternative allele, so the two may be swapped. " + r.swapRemedy()
	}

	genomedb.TraceOf(ctx).Miss(text)
	v := r.KeepPlace(text, ensembl.BadRequest("Unable to parse SPDI notation '%s': %s", text, reason))
	if !fit.ref.one {
		v.Evidence = misfit(fit.found, fit.name.Deleted, fit.name.Inserted)
	}
	if fit.on != nil {
		v.Evidence |= evidenceOfStart(fit.name.Position, fit.on)
	}
}

// refuseUnplaced refuses a name whose position would be a guess.
func (r *Reader) refuseUnplaced(text string, fit readings, fits positions) {
	cause := "the lines of its list do not agree on how positions count"
	if fits.both() {
		cause = "its bases fit two positions"
	}

	remedy := "A file can begin with ##counts-from=1 or ##counts-from=0"
	if r.Options.Majority.states(fromOne) {
		cause = "it has an accession and fits as SPDI, but the list begins with ##counts-from=1"
		remedy = "Without that line, the accessions show by themselves how they count"
	}

	v := r.refuse(&variant.Variant{Input: text}, "%s. Write %s if it counts from 1, as VCF does, or %s if it is SPDI. %s",
		cause, fit.dashed(fit.name.Position), fit.dashed(fit.name.Position+1), remedy)
	v.Evidence = variant.RefFitsEither
}

// addCounted adds a name whose counting is known. It stays at its position even if its REF fits only the neighbour, as
// that of a swapped name often does by chance. It had two chances to fit, unless its list has settled the counting.
func (r *Reader) addCounted(text string, fit readings, counts counting, isInDoubt, hadTwoChances bool) {
	other := fromZero
	position, neighbour := fit.name.Position, fit.name.Position+1
	if counts == fromZero {
		other = fromOne
		position, neighbour = neighbour, position
	}

	v := fit.asSPDI
	if counts == fromZero && v != nil && !r.Options.EitherOrder {
		v.Evidence = variant.RefFits
		if hadTwoChances {
			v.Evidence = variant.RefFitsEither
		}
	} else {
		// SPDI has no reading with a wrong REF, so such a name is read as a record of VCF at the same base.
		v = r.readRecord(text, fit.record(text, position))
		if v == nil {
			return
		}
		v.TwoReadings = hadTwoChances
	}

	switch fits := r.positionsOf(fit); {
	case fits.only() == other:
		v.OtherCounting = fmt.Sprintf("The name was read as %s, but it fits the genome as %s. If that is meant, write %s",
			counts, other, fit.dashed(neighbour))
	case fits.both() && isInDoubt:
		v.Warn(variant.AmbiguousInput, "'%s' was read as %s. Its bases also fit as %s. If that is meant, write %s",
			text, counts, other, fit.dashed(neighbour))
	}
	r.Add(v)
}

func beginsWithChr(name string) bool { return len(name) >= 3 && strings.EqualFold(name[:3], "chr") }

// WriteSPDI returns the text of a name on a sequence. If that alone would not be read as counting from 0, it has the
// number of the deleted bases in their place, which only SPDI allows.
func WriteSPDI(n spdi.Name, sequence string, genome effect.Bases) string {
	if n.Inserted == "" || spelling.IsAccession(n.Sequence, sequence) {
		return n.String()
	}

	fitsFromOne := true
	for i := range len(n.Deleted) {
		fitsFromOne = fitsFromOne && genome.Base(n.Position+i) == n.Deleted[i]
	}

	if fitsFromOne || beginsWithChr(n.Sequence) {
		n.Deleted = ""
	}
	return n.String()
}

// readingsOf compares both readings of a name with the genome.
func (r *Reader) readingsOf(ctx context.Context, text string) (fit readings, err error) {
	sequence, err := r.Data.Assembly.LeadingName(ctx, text)
	if err != nil {
		return fit, err
	}
	if fit.name, err = parseSPDI(sequence, text); err != nil {
		return readings{wrong: err.Error()}, nil
	}

	fit.on, err = r.Data.Assembly.Find(ctx, storedName(fit.name.Sequence), nil)
	if fit.on == nil || err != nil {
		return readings{wrong: fmt.Sprintf("Sequence name %s not valid", fit.name.Sequence)}, err
	}

	var later string // the genome's bases if the position counts from 0
	if later, fit.wrong, err = r.zeroBasedBases(ctx, fit.on, fit.name); err != nil {
		return fit, err
	}
	if fit.wrong == "" {
		fit.asSPDI, fit.wrong = r.resolveSPDI(fit.on, fit.name, text, later)
	}
	if fit.found, err = r.oneBasedBases(ctx, fit.on, fit.name); err != nil || fit.found == "" {
		return fit, err
	}

	fit.ref = positions{zero: later == fit.name.Deleted, one: fit.found == fit.name.Deleted}
	if fit.hasAlleles() {
		fit.alt = positions{zero: later == fit.name.Inserted, one: fit.found == fit.name.Inserted}
	}
	return fit, nil
}

// parseSPDI parses a name that begins with sequence, which may have colons. If sequence is empty, it has none.
func parseSPDI(sequence, text string) (spdi.Name, error) {
	if sequence == "" {
		return spdi.Parse(text)
	}

	n, err := spdi.Parse("X" + text[len(sequence):])
	n.Sequence = sequence + strings.TrimPrefix(n.Sequence, "X")
	return n, err
}

// oneBasedBases returns the genome's bases in place of those that a name deletes, if its position counts from 1. It
// returns "" if the name states no bases, or is not on the sequence.
func (r *Reader) oneBasedBases(ctx context.Context, on *assembly.Sequence, n spdi.Name) (string, error) {
	if n.Deleted == "" || !variant.IsACGT(n.Deleted) || n.Length > hgvs.MaxBases {
		return "", nil
	}

	at := variant.RangeOf(n.Position, n.Position+n.Length-1)
	if at.Start < 1 || int64(at.End) > on.Length {
		return "", nil
	}
	return r.Data.Reference(ctx, on, at, 1)
}

// record returns the VCF columns of the name's alleles at a position.
func (fit readings) record(text string, position int) []string {
	n := fit.name
	return []string{storedName(n.Sequence), strconv.Itoa(position), text, n.Deleted, n.Inserted}
}

// storedName removes the version from the names that the databases store without one.
func storedName(sequence string) string {
	if strings.HasPrefix(sequence, "LRG_") || strings.HasPrefix(sequence, "NT_") {
		sequence, _, _ = strings.Cut(sequence, ".")
	}
	return sequence
}

// zeroBasedBases returns the genome's bases in place of those that an SPDI name deletes, or the reason why it has none.
func (r *Reader) zeroBasedBases(ctx context.Context, on *assembly.Sequence, n spdi.Name) (
	there, wrong string, err error) {
	at := rangeOfSPDI(n)
	switch {
	case int64(at.End) > on.Length:
		return "", fmt.Sprintf("%s has %d bases: write a position before its end", n.Sequence, on.Length), nil
	case n.Length > hgvs.MaxBases:
		return "", fmt.Sprintf("it deletes %d bases, but the limit is %d: write a region with DEL, as in %s:%d-%d:1/DEL",
			n.Length, hgvs.MaxBases, n.Sequence, at.Start, at.End), nil
	}

	there, err = r.Data.Reference(ctx, on, at, 1)
	return there, "", err
}

func rangeOfSPDI(n spdi.Name) effect.Range { return variant.RangeOf(n.Position+1, n.Position+n.Length) }

// resolveSPDI returns the variant for an SPDI name at which the genome has some bases, or why the name is invalid.
func (r *Reader) resolveSPDI(on *assembly.Sequence, n spdi.Name, text, there string) (*variant.Variant, string) {
	if isMissingValue(n.Inserted, there) {
		return nil, missingAllele
	}

	at := rangeOfSPDI(n)
	if n.Deleted != "" && n.Deleted != there {
		return nil, fmt.Sprintf("Reference allele extracted from %s:%d-%d (%s) does not match reference allele given "+
			"by SPDI notation %s (%s)",
			storedName(n.Sequence), at.Start, at.End, there, text, n.Deleted)
	}
	if there == n.Inserted {
		return nil, fmt.Sprintf("Reference allele given by SPDI notation %[1]s (%[2]s) matches alt allele given by "+
			"SPDI notation %[1]s (%[2]s)", text, there)
	}
	return r.named(text, on.Name, 1, effect.Variant{Range: at, Ref: there, Alt: n.Inserted}), ""
}
