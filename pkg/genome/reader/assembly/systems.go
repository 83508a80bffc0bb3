package assembly

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// CoordSystem is a coordinate system: chromosome, scaffold, contig …
type CoordSystem struct {
	ID            int64
	Name          string
	Version       string // may be empty
	Rank          int64  // 1 is the highest
	Default       bool   // the default version of its name
	SequenceLevel bool   // the dna table stores its sequences
}

// coordSystems holds a database's coordinate systems and the mappings between them.
type coordSystems struct {
	db       *genomedb.Database
	byRank   []*CoordSystem
	byID     map[int64]*CoordSystem
	mappings []mapping
}

func (cs *coordSystems) read(ctx context.Context) error {
	return cs.db.Each(ctx, "SELECT coord_system_id, name, coalesce(version, ''), `rank`, coalesce(attrib, '') FROM "+
		"{coord_system} ORDER BY `rank`", nil,
		func(scan func(...any) error) error {
			var c CoordSystem
			var attrib string
			if err := scan(&c.ID, &c.Name, &c.Version, &c.Rank, &attrib); err != nil {
				return err
			}
			for flag := range strings.SplitSeq(attrib, ",") {
				switch flag {
				case "default_version":
					c.Default = true
				case "sequence_level":
					c.SequenceLevel = true
				}
			}
			cs.byRank = append(cs.byRank, &c)
			cs.byID[c.ID] = &c
			return nil
		})
}

func (cs *coordSystems) named(name, version string) *CoordSystem {
	var first *CoordSystem
	if version == "0" {
		version = ""
	}
	for _, c := range cs.byRank {
		if !strings.EqualFold(c.Name, name) {
			continue
		}

		switch {
		case version != "" && strings.EqualFold(c.Version, version), version == "" && c.Default:
			return c
		case version == "" && first == nil:
			first = c
		}
	}
	return first
}

// versions returns the names of the assemblies, highest first.
func (cs *coordSystems) versions() (all []string) {
	for _, c := range cs.byRank {
		if c.Version != "" && !slices.Contains(all, c.Version) {
			all = append(all, c.Version)
		}
	}
	return all
}

// tableSystems returns the coordinate systems that hold the features of a table of db.
func (cs *coordSystems) tableSystems(ctx context.Context, db *genomedb.Database,
	table string) ([]featureSystem, error) {
	type metaCoordKey struct{}
	all, err := genomedb.Cached(ctx, db, metaCoordKey{}, func(ctx context.Context) ([]metaCoord, int64, error) {
		return readMetaCoord(ctx, db)
	})

	var out []featureSystem
	for _, row := range all {
		if row.table == table && cs.byID[row.system] != nil {
			out = append(out, featureSystem{cs.byID[row.system], longestOf(row, all)})
		}
	}
	return out, err
}

// longestOf returns the greatest length that a feature of a row's table can have, or 0 if that is unknown. A dump may
// understate it for transcripts, which would hide the long ones. But none is longer than its gene.
func longestOf(row metaCoord, all []metaCoord) int64 {
	genes := slices.IndexFunc(all, func(m metaCoord) bool { return m.table == "gene" && m.system == row.system })
	if row.table != "transcript" || row.maxLength == 0 || genes < 0 {
		return row.maxLength
	}
	return max(row.maxLength, all[genes].maxLength)
}

// metaCoord is a row of meta_coord.
type metaCoord struct {
	table             string // in lower case
	system, maxLength int64
}

func readMetaCoord(ctx context.Context, db *genomedb.Database) (rows []metaCoord, size int64, err error) {
	if !db.HasTable("meta_coord") {
		return nil, 0, nil
	}

	err = db.Each(ctx, `SELECT table_name, coord_system_id, COALESCE(max_length, 0) FROM {meta_coord}
		ORDER BY coord_system_id`, nil,
		func(scan func(...any) error) error {
			var row metaCoord
			err := scan(&row.table, &row.system, &row.maxLength)
			row.table = strings.ToLower(row.table)
			rows = append(rows, row)
			return err
		})

	const rowSize = 80
	return rows, rowSize * int64(len(rows)), err
}
