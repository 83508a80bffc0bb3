package input

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/unloaded"
)

// unloadedName is the error of an HGVS name that can be parsed, but whose reference is not in the data.
type unloadedName struct {
	why  *hgvs.Error
	lack *ensembl.Error // set if a load can help
}

func (e unloadedName) Error() string { return e.why.Sentence }
func (e unloadedName) Unwrap() error { return e.why }

// unknownReference returns the error of a c., n. or p. name whose reference was not found.
func (r *Reader) unknownReference(ctx context.Context, in hgvs.Input) error {
	why := &hgvs.Error{Contradiction: !strings.HasPrefix(in.Head, in.Reference)} // the gene before it is no substitute
	core, name := r.Data.Species.Core(), in.Reference

	isRefSeq := refSeqAccession.MatchString(name)
	if isRefSeq {
		genomedb.TraceOf(ctx).Want(string(datakind.OtherFeatures))
		genomedb.TraceOf(ctx).Want(datakind.RefSeqModels)
	}

	// RefSeq has genes that Ensembl lacks.
	if !strings.HasPrefix(name, "ENS") {
		datakind.ConsultRefSeq(ctx, r.Data.OnDemand)
	}

	lack, err := unloaded.Name(ctx, core, name)

	// Any other cross-reference would give the name no position.
	needsMANE := isRefSeq && datakind.EnsemblMayHave(r.Data.Species, datakind.MANE)
	if lack != nil && needsMANE {
		lack = genomedb.RefuseFor(core.Advice().NoMANEPairs(), "%s", lack.Unloaded.Cause)
	}

	switch {
	case err != nil:
		return err
	case lack != nil:
		why.Sentence = lack.Message
		return unloadedName{why, lack}
	case core.FromAnnotation() && isRefSeq:
		why.Sentence = fmt.Sprintf("This server cannot find '%.100s' among its RefSeq IDs of %s; write the gene's symbol "+
			"or ID in its place", name, r.Data.Species.Name)
		return unloadedName{why: why}
	}

	if strings.HasPrefix(name, "ENS") {
		name, _, _ = strings.Cut(name, ".")
	}
	why.Sentence = "Could not get a Transcript object for '" + name + "'"

	refSeq := datakind.Lack{Data: datakind.OtherFeatures, Species: r.Data.Species}
	isLacking, err := datakind.Lacks(ctx, r.Data.Registry, refSeq.Species, refSeq.Data)
	if !isRefSeq || !isLacking {
		return cmp.Or(err, error(why))
	}

	genomedb.TraceOf(ctx).Miss(name)
	lack = refSeq.Refusal(r.Data.Registry).After("%s.", why.Sentence)
	why.Sentence = lack.Message
	return unloadedName{why, lack}
}

// SkipError returns the error of a request that fails because of its skipped inputs. One that a download ends is best.
func (r *Reader) SkipError() error {
	canPass := func(e *ensembl.Error) bool { return e.Unloaded != nil && e.Unloaded.Missing[0].IsDownloadable() }
	return r.Skipped[max(slices.IndexFunc(r.Skipped, canPass), 0)]
}

var sequenceAccession = regexp.MustCompile(`(?i)^(?:N[CGTW]|LRG)_\d+(?:\.\d+)?$`)

// unknownSequence returns the error of a g. or m. name whose sequence was not found.
func (r *Reader) unknownSequence(name string) error {
	if !sequenceAccession.MatchString(name) {
		return invalid("Could not find the sequence '%s'", name)
	}

	return unloadedName{why: &hgvs.Error{Sentence: fmt.Sprintf("This server cannot find the sequence '%.100s' in %s; "+
		"write the change on a chromosome or a transcript", name, r.Data.Version)}}
}
