package revision

import (
	"fmt"
	"maps"
	"slices"

	"mirrornet/pkg/protocol/region"
)

// A view is the result of a node's records and its regions folder. It is immutable.
type view struct {
	authority
	keyWarnings []string

	history History
	digest  string
	folder  *region.Map

	applied  Record // the best revision that this version can parse; its ID is empty if there is none
	unusable error  // why a better revision is not applied
	joined   Files
	own      Files // the node's own region from its folder, if nothing else describes it
	m        *region.Map
}

// newView combines the sources. The node's own region is named self.
func newView(a authority, history History, folder *region.Map, self region.Name) *view {
	v := &view{authority: a, history: history, folder: folder, m: folder}
	v.digest = history.digest() + string(a.handover.id())

	var settled []string
	for _, r := range history.revisions {
		if r.Revision.Number == 0 { // it holds one node's folder, and that node could spread it without its successor
			break
		}

		m, err := r.Revision.Files.Map()
		if err == nil {
			v.applied = r
			v.m = m
			settled = r.Revision.Settled
			break
		}
		if v.unusable == nil {
			v.unusable = fmt.Errorf("this version cannot read revision %s; upgrade the node: %w", r.ID, err)
		}
	}

	v.m, v.joined = history.withJoins(v.m, settled)
	v.addOwnRegion(self)
	return v
}

// Saved returns the revision and the regions that a node would start with. It only reads the state folder. The ID is
// empty while the regions folder applies.
func Saved(state, network, keyFile string, folder *region.Map, self region.Name) (ID, *region.Map) {
	keys, err := ReadPublicKeys(keyFile)
	ring, history := openKeyring(state, Trust{network, keys}, err)

	v := newView(ring.state.authority(network), history, folder, self)
	return v.applied.ID, v.m
}

// addOwnRegion lets a node announce its region, as it does in a network without revisions.
func (v *view) addOwnRegion(self region.Name) {
	_, described := v.m.Region(self)
	own, hasFile := v.folder.Region(self)
	if described || !hasFile || v.removed(self) {
		return
	}

	m, err := extend(v.m, own)
	if err == nil {
		v.m, v.own = m, Files{FileName(self): own.Text()}
	}
}

func (v *view) removed(name region.Name) bool {
	_, described := v.m.Region(name)
	return !described && v.applied.ID != "" && slices.Contains(v.applied.Revision.Removed, name)
}

// folderFiles returns the files from which the view's folder was parsed. If dir has changed since, they lack comments.
func (v *view) folderFiles(dir string) Files {
	files, m, err := ReadFolder(dir)
	if err != nil || m.Revision() != v.folder.Revision() {
		return canonicalFiles(v.folder)
	}
	return files
}

// files returns the files of v.m.
func (v *view) files(dir string) Files {
	var files Files
	if v.applied.ID != "" {
		files = maps.Clone(v.applied.Revision.Files)
	} else {
		files = v.folderFiles(dir)
	}

	maps.Copy(files, v.joined)
	maps.Copy(files, v.own)
	return files
}
