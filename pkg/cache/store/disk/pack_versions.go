package disk

import (
	"slices"

	"mirrornet/pkg/cache/store"
)

// This file decides between a record's own file and its copies in packs.
//
// Within one folder the file is the newer, because a record that has a file keeps it. But somebody may copy newer packs
// into a mirror's folder. A file's time tells only its last use, so the times of the responses decide. Only an edge
// itself fills its folder, so its hits and purges need not compare the two.

// supersedes reports whether a packed record counts in place of the one in its own file.
func (d *Store) supersedes(packed, own *store.Response) bool {
	return d.isMirror() && packed.ResponseTime.After(own.ResponseTime)
}

// hasOutdatedFile reports whether a record has a file that its newest packed copy supersedes.
func (d *Store) hasOutdatedFile(name fileName) bool {
	if len(d.packs.copies(name.mark())) == 0 || !usageAt(d.folder.recordPath(name)).regular {
		return false
	}

	own, _, ownErr := d.fileHeadOf(name, make([]byte, diskBlock))
	packed, _, packedErr := d.packedHeadOf(name)
	return ownErr == nil && packedErr == nil && d.supersedes(packed.Response, own.Response)
}

// hasNewerFile reports whether a packed record has been replaced by a file that can be read.
func (d *Store) hasNewerFile(packed *store.Response) bool {
	name := fileNameOf(packed.Key)
	if !usageAt(d.folder.recordPath(name)).regular {
		return false
	}

	own, _, err := d.fileHeadOf(name, make([]byte, diskBlock))
	return err == nil && !d.supersedes(packed, own.Response)
}

// removeOutdatedFiles removes the files that would be served again if these records left their pack. It reports whether
// they are gone.
func (w *diskWriter) removeOutdatedFiles(p *packFile, entries []packEntry) bool {
	if !w.isMirror() {
		return true
	}

	for _, e := range entries {
		frame, _ := p.readPart(e.offset, e.length) // a copy that cannot be read supersedes nothing
		name := fileNameOf(store.DecodeKey(recordIn(p.name, frame)))

		isGone := !w.hasOutdatedFile(name) || w.remove(name)
		if !isGone {
			return false
		}
	}
	return true
}

// hasOutdatedCopies reports whether a record has packed copies, and a file that counts in their place.
func (d *Store) hasOutdatedCopies(name fileName) bool {
	newest, _, err := d.packedHeadOf(name)
	return err == nil && d.hasNewerFile(newest.Response)
}

// isSuperseded reports whether a packed copy would count in place of a write's file. That happens when the clock has
// been set back. Other copies stay until their space is needed.
func (d *Store) isSuperseded(write *diskWrite) bool {
	m := write.name.mark()

	return slices.ContainsFunc(d.packs.copies(m), func(c packedCopy) bool {
		found, err := d.folder.readCopy(c, m)
		return err == nil && d.supersedes(found.response, write.response)
	})
}

// removeCopies removes a record from all packs, and keeps its file. It reports whether the copies are gone.
func (w *diskWriter) removeCopies(name fileName) bool {
	copies := w.packs.copies(name.mark())
	if len(copies) == 0 {
		return true
	}

	marks := map[mark]bool{name.mark(): true}
	c := clearingOf(marks)
	c.sparesFiles = true
	return w.clearUpTo(copies[0].pack, marks, c)
}
