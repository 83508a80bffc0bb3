package input

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl/vep/internal/variant"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/hgvs"
	"mirrornet/pkg/spdi"
)

// addSPDI adds a variant given in SPDI notation. SPDI counts from 0, but people write chromosome:position:REF:ALT with
// the positions of VCF, which count from 1. That reading is taken if it alone fits the genome.
func (r *Reader) addSPDI(ctx context.Context, text string) error {
	name, err := r.Data.Assembly.LeadingName(ctx, text)
	if err != nil {
		return err
	}

	v, wrong, err := r.resolveSPDI(ctx, name, text)
	if err != nil {
		return err
	}
	other, err := r.asOneBased(ctx, name, text)
	if err != nil {
		return err
	}

	switch {
	case v != nil && other != nil:
		v.Warn(variant.AmbiguousInput,
			"'%s' was read as SPDI, which counts from 0. Its bases also fit one position earlier. "+
				"If it counts from 1, as VCF does, write %s", text, name+strings.ReplaceAll(text[len(name):], ":", "-"))
	case other != nil:
		v = r.readRecord(text, other)
		if v != nil && refSeqGenomic.MatchString(text) {
			v.Warn(variant.AmbiguousInput, "'%s' does not fit the genome as SPDI, which counts from 0. It was read as "+
				"counting from 1", text)
		}
	case v == nil:
		genomedb.TraceOf(ctx).Miss(text)
		r.Skipped = append(r.Skipped, "Unable to parse SPDI notation '"+text+"': "+wrong)
	}

	r.Add(v)
	return nil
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

// refSeqGenomic matches the accessions with which real SPDI names start.
var refSeqGenomic = regexp.MustCompile(`^N[CGTW]_`)

// asOneBased returns the VCF columns of a name whose deleted bases are the genome's if its position counts from 1. It
// returns nil for any other name.
func (r *Reader) asOneBased(ctx context.Context, sequence, text string) ([]string, error) {
	n, err := parseSPDI(sequence, text)
	hasAlleles := err == nil && variant.IsACGT(n.Deleted) && n.Inserted != "" && n.Inserted != n.Deleted
	if !hasAlleles || n.Position < 1 || n.Length > hgvs.MaxBases {
		return nil, nil
	}

	name := storedName(n.Sequence)
	on, err := r.Data.Assembly.Find(ctx, name, nil)
	if on == nil || err != nil {
		return nil, err
	}

	there, err := r.Data.Reference(ctx, on, variant.RangeOf(n.Position, n.Position+n.Length-1), 1)
	if there != n.Deleted || err != nil {
		return nil, err
	}
	return []string{name, strconv.Itoa(n.Position), text, n.Deleted, n.Inserted}, nil
}

// storedName removes the version from the names that the databases store without one.
func storedName(sequence string) string {
	if strings.HasPrefix(sequence, "LRG_") || strings.HasPrefix(sequence, "NT_") {
		sequence, _, _ = strings.Cut(sequence, ".")
	}
	return sequence
}

// resolveSPDI returns the variant for an SPDI name, or the reason why the name is invalid.
func (r *Reader) resolveSPDI(ctx context.Context, sequence, text string) (v *variant.Variant, wrong string, err error) {
	n, err := parseSPDI(sequence, text)
	if err != nil {
		return nil, err.Error(), nil
	}

	name := storedName(n.Sequence)
	on, err := r.Data.Assembly.Find(ctx, name, nil)
	at := effect.Range{Start: n.Position + 1, End: n.Position + n.Length}
	switch {
	case err != nil:
		return nil, "", err
	case on == nil:
		return nil, fmt.Sprintf("Sequence name %s not valid", n.Sequence), nil
	case int64(at.End) > on.Length:
		return nil, fmt.Sprintf("%s has %d bases: write a position before its end", n.Sequence, on.Length), nil
	case n.Length > hgvs.MaxBases:
		return nil, fmt.Sprintf("it deletes %d bases, but the limit is %d: write a region with DEL, as in %s:%d-%d:1/DEL",
			n.Length, hgvs.MaxBases, n.Sequence, at.Start, at.End), nil
	}
	there, err := r.Data.Reference(ctx, on, at, 1)
	if err != nil {
		return nil, "", err
	}
	if n.Deleted != "" && n.Deleted != there {
		return nil, fmt.Sprintf("Reference allele extracted from %s:%d-%d (%s) does not match reference allele given "+
			"by SPDI notation %s (%s)",
			name, at.Start, at.End, there, text, n.Deleted), nil
	}
	if there == n.Inserted {
		return nil, fmt.Sprintf("Reference allele given by SPDI notation %[1]s (%[2]s) matches alt allele given by "+
			"SPDI notation %[1]s (%[2]s)", text, there), nil
	}
	return r.named(text, on.Name, 1, effect.Variant{Range: at, Ref: there, Alt: n.Inserted}), "", nil
}
