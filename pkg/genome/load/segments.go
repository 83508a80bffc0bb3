package load

import (
	"context"
	"fmt"
	"strconv"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/protocol/manifest"
)

// This file writes the segments of a folder's variation database. Package vcfscan decides which rows they get.

// stagedSegment is a segment that the folder has, or else the path of a finished one.
type stagedSegment struct {
	kept *manifest.File
	path string
}

// writeSegments writes the new segments of an index, and returns all.
func (g *genomeLoader) writeSegments(ctx context.Context, e genomedb.Entry,
	index *vcfscan.Index) ([]stagedSegment, error) {
	staged := make([]stagedSegment, len(index.Segments))

	for i, s := range index.Segments {
		staged[i].kept = s.Kept
		if s.Kept != nil {
			continue
		}

		tables, err := index.SegmentTables(s)
		if err != nil {
			return nil, err
		}

		err = g.inOwnFile(ctx, "segment"+strconv.Itoa(i), e.Kind, func() error {
			if err := g.generateAll(ctx, e.Name, tables); err != nil {
				return err
			}

			s.Fingerprint = fmt.Sprintf("%x", g.partial.contentOf(e.Name).Sum(nil))
			staged[i].path = g.partial.path(fileName)
			return g.complete(ctx, g.partial, e)
		})
		if err != nil {
			return nil, err
		}
	}
	return staged, nil
}

// addSegments moves the new segments of a database into the folder, and returns all.
func (c *change) addSegments(ctx context.Context, s stagedFile) (files []manifest.File, err error) {
	for _, segment := range s.segments {
		if segment.kept != nil {
			files = append(files, *segment.kept)
			continue
		}

		added, err := c.writer.AddDatabase(ctx, segment.path, s.name)
		if err != nil {
			return nil, err
		}
		files = append(files, added)
	}
	return files, nil
}

// fitSegments returns the segments of a database for new genes. Only one whose sequences get other IDs is written anew.
func (c *change) fitSegments(ctx context.Context, old manifest.Database,
	fit variantFit) (files []manifest.File, err error) {
	for i, file := range old.Segments {
		if fit.renumbered[i+1] {
			fit.file = c.writer.Path(file)

			p, err := c.amendCopy(ctx, fit.file, fit.renumber)
			if err != nil {
				return nil, err
			}
			file, err = c.writer.AddDatabase(ctx, p, old.Name)
			if err != nil {
				return nil, err
			}
		}
		files = append(files, file)
	}
	return files, nil
}
