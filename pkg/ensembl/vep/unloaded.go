package vep

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/internal/unloaded"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/hgvs"
)

// unloadedName is the error of an HGVS name that can be parsed, but whose reference is not in the data.
type unloadedName struct{ why *hgvs.Error }

func (e unloadedName) Error() string { return e.why.Sentence }
func (e unloadedName) Unwrap() error { return e.why }

// unknownReference returns the error of a c., n. or p. name whose reference was not found.
func (r *reader) unknownReference(ctx context.Context, in hgvs.Input) error {
	why := &hgvs.Error{Contradiction: !strings.HasPrefix(in.Head, in.Reference)} // the gene before it is no substitute
	core, name := r.species.Core(), in.Reference

	lack, err := unloaded.Name(ctx, core, name)
	switch {
	case err != nil:
		return err
	case lack != nil:
		why.Sentence = lack.Message()
		return unloadedName{why}
	case core.FromAnnotation() && refSeqAccession.MatchString(name):
		why.Sentence = fmt.Sprintf("This server cannot find '%.100s' among its RefSeq IDs of %s; write the gene's symbol "+
			"or ID in its place", name, r.species.Name)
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
func (r *reader) unknownSequence(name string) error {
	if !sequenceAccession.MatchString(name) {
		return invalid("Could not find the sequence '%s'", name)
	}

	return unloadedName{&hgvs.Error{Sentence: fmt.Sprintf("This server cannot find the sequence '%.100s' in %s; write "+
		"the change on a chromosome or a transcript", name, r.version)}}
}

// lacksVariation returns the error for a variant's ID in a species without known variants. Its first words are those of
// the Perl server.
func (s *speciesData) lacksVariation(ctx context.Context) error {
	type adviceKey struct{} // each line of a stream may ask
	core := s.species.Core()

	remedy, err := genomedb.Cached(ctx, core, adviceKey{}, func(context.Context) (string, int64, error) {
		text := core.Advice().AddVariants(s.species.Name)
		return text, int64(len(text)), nil
	})
	if err != nil {
		return err
	}

	return ensembl.BadRequest("Species %s does not have a variation database here, so no rsIDs are loaded; write the "+
		"variant's position and alleles, or its HGVS name. %s", s.species.Name, remedy)
}
