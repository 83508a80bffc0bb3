package assembly

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/chainschema"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/util/lists"
)

// Liftover maps between all assemblies of a species: those of its core database, and those of its chain files. It
// knows an assembly by its usual names, such as hg19.
type Liftover struct {
	species *genomedb.Species
	core    *Assembly
	chains  *Assembly // nil without chain files
}

// LiftoverOf returns the Liftover of a species.
func LiftoverOf(ctx context.Context, species *genomedb.Species) (*Liftover, error) {
	core, err := Of(ctx, species.Core())
	if err != nil {
		return nil, err
	}

	l := &Liftover{species: species, core: core}
	db, ok := species.Chains()
	if !ok {
		return l, nil
	}

	chains, err := Of(ctx, db)
	if err != nil {
		return nil, err
	}

	format := db.MetaFirst(chainschema.FormatKey)
	if format != chainschema.Format {
		return nil, fmt.Errorf("%s has layout %q, and this program reads %s: upgrade it", db.Name, format,
			chainschema.Format)
	}

	// The species may have been loaded again with another assembly.
	if Same(chains.SystemNamed(chainschema.Loaded, "").Version, species.Assembly) {
		l.chains = chains
	}
	return l, nil
}

// Assemblies returns the names of the assemblies. Those of the core database come first.
func (l *Liftover) Assemblies() []string {
	all := l.core.systems.versions()
	for _, c := range l.chainSystems() {
		all = lists.AppendNew(all, c.Version)
	}
	return all
}

// chainSystems returns the coordinate system of each chain file.
func (l *Liftover) chainSystems() []*CoordSystem {
	if l.chains == nil {
		return nil
	}
	return l.chains.systems.byRank[1:]
}

// UsesChains reports whether both systems are known, and one of them comes from a chain file.
func (l *Liftover) UsesChains(from, to System) bool {
	source, target := l.resolve(from), l.resolve(to)
	return !source.unknown && !target.unknown && (source.chain != nil || target.chain != nil)
}

// resolvedSystem is a requested system under its loaded name.
type resolvedSystem struct {
	System
	chain   *CoordSystem // nil if the system is left to the core database
	unknown bool         // the request is for chromosomes of an assembly that the species lacks
}

// topSystems are the names of the systems that a chain file stands for.
var topSystems = []string{"chromosome", "primary_assembly", "toplevel"}

// resolve prefers an exact name to an alias, and then a chain file to the core database.
func (l *Liftover) resolve(want System) resolvedSystem {
	if falsy(want.Version) {
		return resolvedSystem{System: want}
	}

	whole := slices.Contains(topSystems, sqltext.FoldASCII(want.Name))
	for _, same := range []func(a, b string) bool{sameName, l.isAlias} {
		for _, c := range l.chainSystems() {
			if whole && same(want.Version, c.Version) {
				return resolvedSystem{System: System{c.Name, c.Version}, chain: c}
			}
		}

		for _, c := range l.core.systems.byRank {
			if same(want.Version, c.Version) {
				return resolvedSystem{System: System{want.Name, c.Version}}
			}
		}
	}

	// The top level of the core database has no version.
	return resolvedSystem{System: want, unknown: whole && !sameName(want.Name, "toplevel")}
}

func (l *Liftover) isAlias(name, version string) bool {
	isUCSCName := version == l.species.Assembly && sameName(name, l.core.db.MetaFirst("assembly.ucsc_alias"))
	return isUCSCName || Same(name, version)
}

// refuseAssembly returns the end of an error about an unknown assembly.
func (l *Liftover) refuseAssembly() *genomedb.Refusal {
	lack := advice.No("assembly", l.species.Name, "Its operator can add an assembly from a chain file")
	return genomedb.RefuseFor(lack, "For %s, this server has only %s.", l.species.Name,
		strings.Join(l.Assemblies(), ", "))
}

// Location is like [Assembly.Location] for the sequences of any of the assemblies.
func (l *Liftover) Location(ctx context.Context, text string, on System) (Location, error) {
	if l.resolve(on).chain != nil {
		return l.chains.Location(ctx, text)
	}
	return l.core.Location(ctx, text)
}

// Locate is like [Assembly.Locate] for any of the assemblies.
func (l *Liftover) Locate(ctx context.Context, at Location, want System) (s Slice, ok bool, err error) {
	source := l.resolve(want)
	if source.unknown {
		return Slice{}, false, l.refuseAssembly().After("Cannot map from the unknown assembly %s.", want.Version)
	}

	holder := l.core
	if source.chain != nil {
		holder = l.chains
	}

	s, ok, err = holder.Locate(ctx, at, source.System)
	if err != nil || !ok {
		return Slice{}, false, err
	}
	return s, true, checkMitochondrion(s.On, want.Version, at.Name)
}

// Convert is like [Assembly.Convert] for a slice from [Liftover.Locate]. Bases that several chains align are in
// several parts.
func (l *Liftover) Convert(ctx context.Context, s Slice, to System) (parts []Converted, err error) {
	target := l.resolve(to)
	fromChain := slices.Contains(l.chainSystems(), s.On.System)

	switch {
	case target.unknown:
		err = l.refuseAssembly().After("Cannot project to unknown coordinate system [%s %s].", to.Name, to.Version)
	case target.chain == s.On.System:
		parts = l.chains.identity(s)
	case fromChain || target.chain != nil:
		parts, err = l.throughLoaded(ctx, s, fromChain, target)
	default:
		parts, err = l.core.Convert(ctx, s, target.System)
	}
	if err != nil {
		return nil, err
	}

	for _, part := range parts {
		if !IsMitochondrion(part.To.On.Name) {
			continue
		}
		if err := checkMitochondrion(part.To.On, to.Version, ""); err != nil {
			return nil, err
		}
	}
	return parts, nil
}

// throughLoaded maps s onto the loaded assembly, to which every chain leads, and from there onto the target.
func (l *Liftover) throughLoaded(ctx context.Context, s Slice, fromChain bool,
	target resolvedSystem) (out []Converted, err error) {
	if s.Start > s.End+1 {
		return nil, genomedb.Refuse("Cannot map a slice whose start is greater than its end. Start: %d. End: %d",
			s.Start, s.End)
	}

	var firsts []Converted
	if fromChain {
		firsts, err = l.fromChain(ctx, s)
	} else {
		firsts, err = l.core.Convert(ctx, s, System{Name: "toplevel"})
	}
	if err != nil {
		return nil, err
	}

	isLoaded := target.Version == l.species.Assembly && slices.Contains(topSystems, sqltext.FoldASCII(target.Name))
	if target.chain == nil && isLoaded {
		return firsts, nil
	}

	for _, first := range firsts {
		var seconds []Converted
		if target.chain != nil {
			seconds, err = l.toChain(ctx, first.To, target.chain)
		} else {
			seconds, err = l.core.Convert(ctx, first.To, target.System)
		}
		if err != nil {
			return nil, err
		}

		skipped := first.within(s).Start - 1
		for _, second := range seconds {
			span := second.within(first.To)
			out = append(out, Converted{Start: skipped + span.Start, End: skipped + span.End, To: second.To})
		}
	}
	return out, nil
}

// within returns the part's bases, counted along the strand of the slice s that it comes from.
func (c Converted) within(s Slice) Span {
	if c.Same {
		return s.Within(c.To.Start, c.To.End)
	}
	return Span{c.Start, c.End}
}

// fromChain maps a slice of a chain's assembly onto the sequences of the core database.
func (l *Liftover) fromChain(ctx context.Context, s Slice) (out []Converted, err error) {
	parts, err := l.lift(ctx, s, l.chains.systems.byRank[0])
	if err != nil {
		return nil, err
	}

	for _, part := range parts {
		on, err := l.core.Find(ctx, part.To.On.Name, nil)
		if err != nil {
			return nil, err
		}

		if sameSequence(on, part.To.On) {
			part.To.On = on
			out = append(out, part)
		}
	}
	return out, nil
}

// toChain maps a slice of the core database onto a chain's assembly.
func (l *Liftover) toChain(ctx context.Context, s Slice, to *CoordSystem) ([]Converted, error) {
	on, err := l.chains.Find(ctx, s.On.Name, l.chains.systems.byRank[0])
	if err != nil || !sameSequence(s.On, on) {
		return nil, err
	}

	s.On = on
	return l.lift(ctx, s, to)
}

// sameSequence reports whether two sequences of one name are the same sequence of the loaded assembly.
func sameSequence(inCore, inChains *Sequence) bool {
	return inCore != nil && inChains != nil && inCore.System.Default && inCore.Length == inChains.Length
}

// lift maps a slice within the database of the chains. It projects, because a [Mapper] loses bases where pairs overlap.
// The point between two bases maps if one block holds both.
func (l *Liftover) lift(ctx context.Context, s Slice, to *CoordSystem) (out []Converted, err error) {
	isPoint := s.Start == s.End+1
	if isPoint {
		s.Start, s.End = s.End, s.Start
	}

	segments, err := l.chains.Project(ctx, s, to)
	for _, segment := range segments {
		switch {
		case !isPoint:
			out = append(out, Converted{Start: segment.Start, End: segment.End, To: segment.To})
		case segment.To.Length() == 2:
			segment.To.Start, segment.To.End = segment.To.End, segment.To.Start
			out = append(out, Converted{Start: 1, End: 0, To: segment.To})
		}
	}
	return out, err
}
