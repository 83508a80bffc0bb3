package mapping

import (
	"context"
	"strconv"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
)

func mapRegion(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, err := c.Finder().Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return ensembl.Answer{}, err
	}

	owner, _ := c.Genome.Resolve(c.Path["species"])
	liftover, err := assembly.LiftoverOf(ctx, owner)
	if err != nil {
		return ensembl.Answer{}, err
	}

	source, destination := systemsOf(c)
	l, err := liftover.Location(ctx, c.Path["region"], source)
	if err != nil {
		return ensembl.Answer{}, err
	}

	s, ok, err := liftover.Locate(ctx, l, source)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("'No slice found for %s on coord_system %s and assembly %s'",
			l.Name, source.Name, source.Version)
	}

	parts, err := liftover.Convert(ctx, s, destination)
	if err != nil {
		return ensembl.Answer{}, err
	}

	out := make([]conversion, len(parts))
	for i, p := range parts {
		out[i] = conversion{Mapped: side(p.To), Original: side(originalOf(s, p))}
		out[i].Mapped.Strand.text = p.Same && l.StrandText
	}
	return ensembl.Answer{Value: mappings[conversion]{out}, Tags: []string{"species:" + r.DB.Owner}}, nil
}

func systemsOf(c ensembl.Call) (source, destination assembly.System) {
	source = assembly.System{Name: orChromosome(c.Query.Get(system.Name)), Version: c.Path[from.Name]}
	destination = assembly.System{Name: orChromosome(c.Query.Get(target.Name)), Version: c.Path[to.Name]}
	return source, destination
}

// regionUses is [ensembl.Endpoint.Uses]. A request that the chain files answer needs no dump.
func regionUses(c ensembl.Call) ensembl.Uses {
	owner, loaded := c.Genome.Resolve(c.Path["species"])
	if !loaded {
		return ensembl.Uses{From: ensembl.Dumps}
	}
	if _, hasChains := owner.Chains(); !hasChains {
		return ensembl.Uses{From: ensembl.Dumps}
	}

	// The assemblies are read once, and stay with their databases.
	liftover, err := assembly.LiftoverOf(context.Background(), owner)
	if err == nil && liftover.UsesChains(systemsOf(c)) {
		return ensembl.Uses{From: ensembl.Files}
	}
	return ensembl.Uses{From: ensembl.Dumps}
}

// originalOf returns the bases of s that a converted part comes from.
func originalOf(s assembly.Slice, part assembly.Converted) assembly.Slice {
	switch {
	case part.Same:
		s.Start, s.End = part.To.Start, part.To.End
	case s.Forward():
		s.Start, s.End = s.Start+part.Start-1, s.Start+part.End-1
	default:
		s.Start, s.End = s.End-part.End+1, s.End-part.Start+1
	}
	return s
}

// orChromosome returns s, or "chromosome" if s is false in Perl.
func orChromosome(s string) string {
	if s == "" || s == "0" {
		return "chromosome"
	}
	return s
}

// conversion is a part of the requested interval and its mapped location.
type conversion struct {
	Mapped   stretchOf `json:"mapped"`
	Original stretchOf `json:"original"`
}

type stretchOf struct {
	Assembly string `json:"assembly"`
	System   string `json:"coord_system"`
	End      int64  `json:"end"`
	Sequence string `json:"seq_region_name"`
	Start    int64  `json:"start"`
	Strand   strand `json:"strand"`
}

// strand is encoded as a number, or as a string if it repeats the client's input.
type strand struct {
	value int
	text  bool
}

func (s strand) MarshalJSON() ([]byte, error) {
	if s.text {
		return []byte(strconv.Quote(strconv.Itoa(s.value))), nil
	}
	return []byte(strconv.Itoa(s.value)), nil
}

func side(s assembly.Slice) stretchOf {
	return stretchOf{s.On.System.Version, s.On.System.Name, s.End, s.On.Name, s.Start, strand{value: s.Strand}}
}
