package assembly

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/advice"
)

// Lift maps intervals of another assembly onto the loaded one, each whole or not at all.
type Lift struct {
	Name string // of the other assembly, as it was loaded

	liftover *Liftover
	holder   *Assembly // has the system from
	from     *CoordSystem
}

// From returns the Lift from an assembly in any of its usual names, or nil if that is the loaded one.
func (l *Liftover) From(name string) (*Lift, error) {
	if l.isAlias(name, l.species.Assembly) {
		return nil, nil
	}

	source := l.resolve(System{Name: "chromosome", Version: name})
	if source.chain != nil {
		return &Lift{Name: source.Version, liftover: l, holder: l.chains, from: source.chain}, nil
	}

	inCore := l.core.SystemNamed("chromosome", source.Version)
	if inCore != nil && !inCore.Default {
		return &Lift{Name: source.Version, liftover: l, holder: l.core, from: inCore}, nil
	}

	name = fmt.Sprintf("%.40s", name)
	lack := advice.No("assembly", l.species.Name, l.species.Core().Advice().AddChain(name))
	return nil, genomedb.RefuseFor(lack, "No mapping from %s to %s is loaded, so the variants cannot be lifted. "+
		"For %s, this server has only %s.", name, l.species.Assembly, l.species.Name, strings.Join(l.Assemblies(), ", "))
}

// Find is like [Assembly.Find] for the sequences of the other assembly.
func (f *Lift) Find(ctx context.Context, name string) (*Sequence, error) {
	return f.holder.Find(ctx, name, f.from)
}

// Whole maps a slice that lies in one aligned block and in no other. For any other, it returns a [genomedb.Refusal].
func (f *Lift) Whole(ctx context.Context, s Slice) (Slice, error) {
	places, err := f.places(ctx, s)
	if err != nil {
		return Slice{}, err
	}

	// A patch repeats a part of its chromosome, and so is no second place.
	places = slices.DeleteFunc(places, func(p Slice) bool { return !f.liftover.core.Reference(p.On) })

	var aligned int64
	for _, p := range places {
		aligned += p.Length()
	}
	if len(places) == 1 && aligned == s.Length() {
		return places[0], nil
	}

	var cause string
	switch {
	case len(places) == 0:
		cause = "is not mapped to"
	case aligned > s.Length():
		cause = "has several places in"
	default:
		cause = "is split by a gap in the alignment to"
	}
	return Slice{}, genomedb.Refuse("%s:%d-%d of %s %s %s", s.On.Name, s.Start, s.End, f.Name, cause,
		f.liftover.species.Assembly)
}

// places returns all that is aligned to a slice. Unlike [Liftover.Convert], it keeps a core database's overlaps.
func (f *Lift) places(ctx context.Context, s Slice) (list []Slice, _ error) {
	core := f.liftover.core
	if f.holder == core {
		segments, err := core.Project(ctx, s, core.SystemNamed("chromosome", ""))
		for _, segment := range segments {
			list = append(list, segment.To)
		}
		return list, err
	}

	parts, err := f.liftover.fromChain(ctx, s)
	for _, part := range parts {
		list = append(list, part.To)
	}
	return list, err
}
