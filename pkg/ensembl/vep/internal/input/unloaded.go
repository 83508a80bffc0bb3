package input

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"mirrornet/pkg/ensembl/internal/unloaded"
	"mirrornet/pkg/hgvs"
)

// unloadedName is the error of an HGVS name that can be parsed, but whose reference is not in the data.
type unloadedName struct{ why *hgvs.Error }

func (e unloadedName) Error() string { return e.why.Sentence }
func (e unloadedName) Unwrap() error { return e.why }

// unknownReference returns the error of a c., n. or p. name whose reference was not found.
func (r *Reader) unknownReference(ctx context.Context, in hgvs.Input) error {
	why := &hgvs.Error{Contradiction: !strings.HasPrefix(in.Head, in.Reference)} // the gene before it is no substitute
	core, name := r.Data.Species.Core(), in.Reference

	lack, err := unloaded.Name(ctx, core, name)
	switch {
	case err != nil:
		return err
	case lack != nil:
		why.Sentence = lack.Message()
		return unloadedName{why}
	case core.FromAnnotation() && refSeqAccession.MatchString(name):
		why.Sentence = fmt.Sprintf("This server cannot find '%.100s' among its RefSeq IDs of %s; write the gene's symbol "+
			"or ID in its place", name, r.Data.Species.Name)
		return unloadedName{why}
	}

	if strings.HasPrefix(name, "ENS") {
		name, _, _ = strings.Cut(name, ".")
	}
	why.Sentence = "Could not get a Transcript object for '" + name + "'"
	return why
}

var sequenceAccession = regexp.MustCompile(`(?i)^(?:N[CGTW]|LRG)_\d+(?:\.\d+)?$`)

// unknownSequence returns the error of a g. or m. name whose sequence was not found.
func (r *Reader) unknownSequence(name string) error {
	if !sequenceAccession.MatchString(name) {
		return invalid("Could not find the sequence '%s'", name)
	}

	return unloadedName{&hgvs.Error{Sentence: fmt.Sprintf("This server cannot find the sequence '%.100s' in %s; write "+
		"the change on a chromosome or a transcript", name, r.Data.Version)}}
}
