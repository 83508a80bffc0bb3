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

// yieldToFile reports whether a record may leave a pack, because a file that can be read counts in its place.
func (w *diskWriter) yieldToFile(pack fileName, packed *store.Response) bool {
	name := fileNameOf(packed.Key)
	if !usageAt(w.folder.recordPath(name)).regular {
		return false
	}

	own, _, err := w.fileHeadOf(name, make([]byte, diskBlock))
	if err != nil || w.supersedes(packed, own.Response) {
		return false
	}

	// This copy hides an older one that would supersede the file, so that one goes first.
	if w.hasLaterCopy(name, own.Response) {
		marks, c := clearingOfCopies(name)
		return w.clearOlder(pack, marks, c)
	}
	return true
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

// hasLaterCopy reports whether any packed copy of a record supersedes own, or would once the newer copies are gone.
// Unless packs were copied in, that happens only when the clock has been set back.
func (d *Store) hasLaterCopy(name fileName, own *store.Response) bool {
	return d.isMirror() && slices.ContainsFunc(d.packs.copies(name.mark()), func(c packedCopy) bool {
		found, err := d.folder.readCopy(c, name.mark())
		return err == nil && d.supersedes(found.response, own)
	})
}

// wouldReviveCopy reports whether a record's present file hides a copy that would supersede the file of a write.
func (d *Store) wouldReviveCopy(write *diskWrite) bool {
	isHidden := usageAt(d.folder.recordPath(write.name)).regular && !d.hasOutdatedFile(write.name)
	if !isHidden {
		return false
	}

	newest, _, err := d.packedHeadOf(write.name)
	return err == nil && d.supersedes(newest.Response, write.response)
}

// removeCopies removes a record from all packs. It reports whether the copies are gone.
func (w *diskWriter) removeCopies(name fileName) bool {
	copies := w.packs.copies(name.mark())
	if len(copies) == 0 {
		return true
	}

	marks, c := clearingOfCopies(name)
	return w.clearUpTo(copies[0].pack, marks, c)
}

// clearingOfCopies returns the clearing that removes a record from packs, and keeps its file.
func clearingOfCopies(name fileName) (map[mark]bool, clearing) {
	marks := map[mark]bool{name.mark(): true}
	c := clearingOf(marks)
	c.sparesFiles = true
	return marks, c
}
