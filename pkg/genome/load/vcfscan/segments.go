package vcfscan

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strconv"

	"mirrornet/pkg/protocol/manifest"
)

// This file decides which rows go into the main file of a folder's variation database, and which into segments.
//
//  1. The files of one command get a new segment if they are large together. Otherwise they go into the main file.
//  2. A segment that loses no file stays, and is not read. The remaining files of any other segment form a group, and
//     so do those of the main file. Each group is placed as in rule 1.
//  3. The command's segment takes in the other segments, the smallest first, while each has at most twice its chunks so
//     far. Each segment costs a lookup by name one query, and 24 commands for 24 chromosomes thus leave few.
//
// Chunks count, and not bytes, because genotypes make a file large but add no rows. A file that goes is never just
// masked, because a copy of its records must leave the disk and the publication.

// isLarge reports whether some chunks get a segment. 65,536 are about 17 million short records. Tests lower that.
func (c Config) isLarge(chunks int64) bool {
	lowered, _ := strconv.ParseInt(os.Getenv("MIRRORNET_SEGMENT_CHUNKS"), 10, 64)
	return c.Folder != "" && chunks >= cmp.Or(lowered, 1<<16)
}

// Segment is a further file of the database.
type Segment struct {
	Kept        *manifest.File // nil if it must be written
	Fingerprint string         // of its rows; whoever writes it sets this

	rows *chunker // of a new one, under the database's IDs
}

// group holds the loaded files whose rows lie in one file.
type group struct {
	segment int
	files   []*loadedFile
	chunks  int64 // of the files that stay

	isIntact bool // it is a segment, and needs no change
	joins    bool // the command's segment takes it in
}

// groups applies the rules to the loaded files, for a command whose files have some chunks.
func (p *Plan) groups(c Config, newChunks int64) []*group {
	var groups []*group
	for number := range 1 + len(p.DB.SegmentFiles()) {
		groups = append(groups, &group{segment: number, isIntact: number > 0})
	}

	for _, f := range p.files {
		g := groups[f.home.Segment]
		g.files = append(g.files, f)

		if f.goes {
			g.isIntact = false
		} else {
			g.chunks += f.lastChunk - f.firstChunk + 1
		}
	}

	smallestFirst := func(a, b *group) int { return cmp.Compare(a.chunks, b.chunks) }
	for _, g := range slices.SortedStableFunc(slices.Values(groups), smallestFirst) {
		g.joins = c.isLarge(newChunks) && c.isLarge(g.chunks) && g.chunks <= 2*newChunks
		if g.joins {
			newChunks += g.chunks
		}
	}
	return groups
}

// RewrittenSegments returns the segments of which a load would write rows again, if its files have some chunks.
func (p *Plan) RewrittenSegments(c Config, newChunks int64) (files []manifest.File) {
	for _, g := range p.groups(c, newChunks)[1:] {
		if g.chunks > 0 && (g.joins || !g.isIntact) {
			files = append(files, p.DB.SegmentFiles()[g.segment-1])
		}
	}
	return files
}

// placeNew applies rule 1 to the scanned files. It returns their segment or nil, and the number of their chunks.
func (idx *Index) placeNew(c Config) (own *Segment, chunks int64) {
	for _, f := range idx.Files {
		if f.Kept == nil {
			chunks += f.lastChunk - f.firstChunk + 1
		}
	}
	if !c.isLarge(chunks) {
		return nil, chunks
	}

	own = idx.addSegment(&Segment{rows: idx.chunker})
	idx.chunker = newChunker(c.TempDir)

	for i, f := range idx.Files {
		if f.Kept == nil {
			idx.Files[i].segment = own
		}
	}
	return own, chunks
}

func (idx *Index) addSegment(s *Segment) *Segment {
	idx.Segments = append(idx.Segments, s)
	return s
}

// placeAll places the scanned files, and adds the rows of those loaded files that must move.
func (idx *Index) placeAll(ctx context.Context, c Config, p *Plan, newIDs map[int64]int64) error {
	own, newChunks := idx.placeNew(c)

	for _, g := range p.groups(c, newChunks) {
		isRenumbered, err := p.isRenumbered(ctx, g, newIDs)
		if err != nil {
			return err
		}

		var to *Segment
		switch {
		case g.joins:
			to = own
		case g.isIntact && !isRenumbered:
			idx.keepSegment(p, g)
			continue
		case c.isLarge(g.chunks):
			to = idx.addSegment(&Segment{rows: newChunker(c.TempDir)})
		}

		if err := idx.move(ctx, p, g, to, newIDs); err != nil {
			return err
		}
	}
	return nil
}

// isRenumbered reports whether a segment that could stay has chunks on a sequence that gets another ID.
func (p *Plan) isRenumbered(ctx context.Context, g *group, newIDs map[int64]int64) (bool, error) {
	if len(newIDs) == 0 || !g.isIntact {
		return false, nil
	}

	ids, err := p.sequencesOf(ctx, g.files...)
	return slices.ContainsFunc(ids, func(id int64) bool { return newIDs[id] != 0 }), err
}

func (idx *Index) keepSegment(p *Plan, g *group) {
	kept := idx.addSegment(&Segment{Kept: &p.DB.SegmentFiles()[g.segment-1]})

	for _, f := range g.files {
		kept.Fingerprint = f.home.Fingerprint
		idx.Files[f.position].segment = kept
	}
}

// move adds the rows of a group's remaining files to a segment, or to the main file if that is nil.
func (idx *Index) move(ctx context.Context, p *Plan, g *group, to *Segment, newIDs map[int64]int64) error {
	rows := idx.chunker
	if to != nil {
		rows = to.rows
	}

	from := p.DB.Segment(g.segment)
	for _, f := range g.files {
		if f.goes {
			continue
		}

		idx.Files[f.position].segment = to
		if err := rows.keepChunks(ctx, from, f, newIDs); err != nil {
			return err
		}
	}
	return rows.keepNames(ctx, from, g.files)
}

// shifts returns for each file the difference between the database's IDs of its chunks and the stored ones. A segment
// counts its chunks from 1, so the same files give the same bytes, whatever precedes them.
func (idx *Index) shifts() []int64 {
	shifts := make([]int64, len(idx.Files))
	stored := map[*Segment]int64{}

	for i, f := range idx.Files {
		if f.segment != nil {
			shifts[i] = f.firstChunk - 1 - stored[f.segment]
			stored[f.segment] = f.lastChunk - shifts[i]
		}
	}
	return shifts
}
