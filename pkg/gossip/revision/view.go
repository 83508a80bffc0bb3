package revision

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
)

// A view is the result of a node's records and its regions folder. It is immutable.
type view struct {
	authority
	keyProblems []problem.Problem

	history History
	digest  string
	folder  *region.Map

	applied  Record // the best revision that the node can use; its ID is empty if there is none
	unusable error  // why a better revision is not applied
	joined   Files
	own      Files // the node's own region from its folder, if nothing else describes it
	m        *region.Map
}

// A Node is what a view needs to know of the node that it belongs to.
type Node struct {
	Region region.Name
	// Accept returns an error if the node could not start with these defaults.
	Accept func(region.Defaults) error
}

// newView combines the sources.
func newView(a authority, history History, folder *region.Map, self Node) *view {
	v := &view{authority: a, history: history, folder: folder, m: folder}
	v.digest = history.digest() + string(a.handover.id())

	var settled []string
	for _, r := range history.revisions {
		if r.Revision.Number == 0 { // it holds one node's folder, and that node could spread it without its successor
			break
		}

		m, err := self.open(r)
		if err == nil {
			v.applied = r
			v.m = m
			settled = r.Revision.Settled
			break
		}
		v.unusable = cmp.Or(v.unusable, err)
	}

	v.m, v.joined = history.withJoins(v.m, settled)
	v.addOwnRegion(self.Region)
	return v
}

// open returns the regions of a revision, or the reason why the node refuses it.
func (n Node) open(r Record) (*region.Map, error) {
	m, err := r.Revision.Files.Map()
	if err != nil {
		return nil, fmt.Errorf("this version cannot read revision %s; upgrade the node: %w", r.ID, err)
	}

	if err := n.Accept(m.Network().Defaults); err != nil {
		return nil, fmt.Errorf("this node could not start with revision %s, so it keeps its previous files: %w", r.ID, err)
	}
	return m, nil
}

// A Start describes the region files with which a node would start.
type Start struct {
	Applied ID // empty while the regions folder applies
	Map     *region.Map
	Refusal error // why a later revision is not applied, if there is one
}

// Saved finds the region files with which a node would start. It only reads the state folder.
func Saved(state, network, keyFile string, folder *region.Map, self Node) Start {
	keys, err := ReadPublicKeys(keyFile)
	ring, history := openKeyring(state, Trust{network, keys}, err)

	v := newView(ring.state.authority(network), history, folder, self)
	return Start{v.applied.ID, v.m, v.unusable}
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
