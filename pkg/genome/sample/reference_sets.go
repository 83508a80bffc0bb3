package sample

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/refset"
)

// ReferenceSets returns a GA4GH reference set with the sample genome's human chromosomes 7 and X.
func ReferenceSets(ctx context.Context, genome *genomedb.Registry) (refset.Sets, error) {
	sp := human()
	core, ok := genome.Owned(sp.name, "core")
	if !ok {
		return nil, errors.New("sample: the genome has no human core database")
	}

	a, err := assembly.New(ctx, core)
	if err != nil {
		return nil, err
	}

	set := refset.Set{ID: sp.assembly, Name: &sp.assembly, Taxon: new("9606"), IsDerived: new("true"),
		Accessions: []string{core.MetaFirst("assembly.accession")}}
	var sums []string

	for _, name := range []string{"7", "X"} {
		whole, err := a.Slice(ctx, name, assembly.System{})
		if err != nil {
			return nil, err
		}
		bases, err := a.Bases(ctx, whole)
		if err != nil {
			return nil, err
		}

		sum := fmt.Sprintf("%x", md5.Sum(bases))
		sums = append(sums, sum)
		set.Sequences = append(set.Sequences, refset.Sequence{Name: name, MD5: sum, Length: whole.Length(),
			IsPrimary: new("true"), Accessions: []string{"SAMPLE_" + name}})
	}

	slices.Sort(sums) // GA4GH defines a set's checksum over the sorted checksums of its sequences
	set.MD5 = fmt.Sprintf("%x", md5.Sum([]byte(strings.Join(sums, ""))))
	return refset.Sets{set}, nil
}
