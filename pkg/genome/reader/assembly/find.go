package assembly

import (
	"context"
	"regexp"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// System names a requested coordinate system. The zero value matches any system, highest first.
type System struct{ Name, Version string }

var systemName = regexp.MustCompile(`^[A-Za-z]+$`)

// Slice parses a location and returns its slice. Bad input yields a [genomedb.Refusal].
func (a *Assembly) Slice(ctx context.Context, text string, want System) (Slice, error) {
	if l, on, ok := parseSliceName(text); ok {
		return a.SliceAt(ctx, l, on, text)
	}

	l, err := a.Location(ctx, text)
	if err != nil {
		return Slice{}, err
	}
	return a.SliceAt(ctx, l, want, text)
}

// SliceAt returns the slice of a location, clipped to its sequence. text is the original input, for error messages.
func (a *Assembly) SliceAt(ctx context.Context, l Location, want System, text string) (Slice, error) {
	if want.Name == "" && want.Version != "" {
		want.Name = "chromosome"
	}
	if want.Name != "" && !systemName.MatchString(want.Name) && a.SystemNamed(want.Name, want.Version) == nil {
		return Slice{}, genomedb.Refuse("Coord_system %s is not valid", want.Name)
	}
	if l.reversed() {
		return Slice{}, genomedb.Refuse("Cannot request a slice whose start is greater than its end. Start: %s. End: %s",
			l.Start.Text, l.End.Text)
	}
	s, ok, err := a.Locate(ctx, l, want)
	if err != nil {
		return Slice{}, err
	}
	if !ok {
		return Slice{}, genomedb.Refuse("No slice found for location %s", text)
	}
	if s.Start > s.On.Length && l.Start.Given() {
		return Slice{}, genomedb.Refuse("Cannot request a slice whose start (%s) is greater than %d for %s.",
			l.Start.Text, s.On.Length, s.On.Name)
	}
	s.End = min(s.End, s.On.Length)
	return s, nil
}

// Locate returns the slice of a location. The slice may extend past its sequence or end before it starts. If the
// sequence is unknown, ok is false.
func (a *Assembly) Locate(ctx context.Context, l Location, want System) (s Slice, ok bool, err error) {
	if err := l.Start.checkNumeric("start"); err != nil {
		return Slice{}, false, err
	}
	if err := l.End.checkNumeric("end"); err != nil {
		return Slice{}, false, err
	}
	system, err := a.resolveSystem(ctx, want, l.Name)
	if err != nil {
		return Slice{}, false, err
	}
	on, err := a.Find(ctx, l.Name, system)
	if err != nil || on == nil {
		return Slice{}, false, err
	}
	s = Slice{On: on, Start: 1, End: on.Length, Strand: l.Strand}
	if l.Start.Given() {
		s.Start = l.Start.Value
	}
	if l.End.Given() {
		s.End = l.End.Value
	}
	return s, true, nil
}

// resolveSystem returns the requested coordinate system, or nil if any system will do.
func (a *Assembly) resolveSystem(ctx context.Context, want System, name string) (*CoordSystem, error) {
	switch strings.ToLower(want.Name) {
	case "", "toplevel":
		return nil, nil
	case "seqlevel":
		return a.SequenceLevel(), nil
	}
	if c := a.SystemNamed(want.Name, want.Version); c != nil {
		return c, nil
	}
	if want.Name != "chromosome" {
		return nil, genomedb.Refuse("Unknown coordinate system:name='%s' version='%s' seq region name='%s'", want.Name,
			want.Version, name)
	}
	// Assemblies without chromosomes may still have a karyotype.
	var best *CoordSystem
	err := a.db.Each(ctx, `SELECT DISTINCT s.coord_system_id FROM {attrib_type} t
		JOIN {seq_region_attrib} x ON x.attrib_type_id = t.attrib_type_id
		JOIN {seq_region} s ON s.seq_region_id = x.seq_region_id WHERE t.code = 'karyotype_rank'`, nil,
		func(scan func(...any) error) error {
			var id int64
			if err := scan(&id); err != nil {
				return err
			}
			if c := a.systems.byID[id]; c != nil && (best == nil || c.Rank < best.Rank) {
				best = c
			}
			return nil
		})
	if best == nil && a.db.FromAnnotation() { // a draft assembly with one coordinate system
		best = a.SequenceLevel()
	}

	switch {
	case err != nil:
		return nil, err
	case best == nil:
		return nil, genomedb.Refuse("No coordinate system to create a chromosome slice from (because there is no " +
			"suitable coordinate system to create an alias to).")
	case best.Name == "chromosome", !falsy(want.Version) && !Same(want.Version, best.Version):
		return nil, genomedb.Refuse("This server has no chromosomes of the assembly %s. It has sequences of %s",
			want.Version, strings.Join(a.systems.versions(), ", "))
	}
	return best, nil
}
