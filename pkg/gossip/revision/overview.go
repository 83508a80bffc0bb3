package revision

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"

	"mirrornet/pkg/protocol/region"
)

// An Overview is what a command needs to know of a node to make the next revision.
type Overview struct {
	Trust   Trust    `json:"trust"`
	Records []Signed `json:"records"`          // the current revision and the joins
	Folder  Files    `json:"folder,omitempty"` // only before the first revision
	History []Entry  `json:"history"`
	Dir     string   `json:"dir,omitempty"` // absolute path of the node's regions folder
	// Announced holds the regions that apply only because their nodes announce them.
	Announced Files `json:"announced,omitempty"`
	// Inhabited lists the regions of the known nodes.
	Inhabited []region.Name `json:"inhabited"`

	Handover *Signed `json:"handover,omitempty"`
	// Kept lists the node's records whose key signs no more. Unvouched is set if the handover lacks one of them.
	Kept      Kept `json:"kept,omitempty"`
	Unvouched bool `json:"unvouched,omitempty"`
}

// Overview describes the node. withAnnounced is the Map with the regions that other nodes announce.
func (st *Store) Overview(withAnnounced *region.Map) Overview {
	v := st.view.Load()
	o := Overview{Trust: v.trust, History: v.history.entries(), Announced: Files{},
		Handover: v.handover.signed, Kept: keptOf(v.history, v.trust.Keys)}
	o.Dir, _ = filepath.Abs(st.config.Dir) // without it, a command only omits a note
	o.Unvouched = slices.ContainsFunc(v.history.records(), func(record Record) bool { return !v.vouchesFor(record) })

	for _, record := range v.history.recordsInForce() {
		o.Records = append(o.Records, record.Signed)
	}
	if v.history.Current().ID == "" {
		o.Folder = v.folderFiles(st.config.Dir)
	}

	maps.Copy(o.Announced, v.own)
	for _, announced := range withAnnounced.Regions() {
		if _, described := v.m.Region(announced.Name); !described {
			o.Announced[FileName(announced.Name)] = announced.Text()
		}
	}

	o.Inhabited = []region.Name{region.Name(st.config.Self.Region)}
	if st.config.Network != nil {
		for _, peer := range st.config.Network.Peers() {
			o.Inhabited = append(o.Inhabited, region.Name(peer.Region))
		}
	}
	slices.Sort(o.Inhabited)
	o.Inhabited = slices.Compact(o.Inhabited)

	return o
}

// A Base is a verified Overview. The next revision starts from it.
type Base struct {
	Current Record // its ID is empty before the first revision
	Files   Files  // with the joined regions, but without the announced ones

	overview Overview
	history  History
}

// AllKeys returns the keys that may sign, and then the others that signed the node's records.
func (o Overview) AllKeys() Keys {
	keys := slices.Clone(o.Trust.Keys)
	for _, hash := range slices.Sorted(maps.Keys(o.Kept)) {
		if !keys.Has(o.Kept[hash]) {
			keys = append(keys, o.Kept[hash])
		}
	}
	return keys
}

// Verifier returns the node's own word on what is valid.
func (o Overview) Verifier() Verifier { return Verifier{o.Trust, o.Kept} }

// Verify checks the records, so that a node cannot make the operator sign files of its own.
func (o Overview) Verify(trusted Verifier) (*Base, error) {
	var records []Record
	for _, signed := range o.Records {
		record, err := trusted.Open(signed)
		if err != nil {
			return nil, err
		}
		records = append(records, record)
	}

	b := &Base{overview: o, history: History{}.With(records...)}
	b.Current = b.history.Current()

	current := cmp.Or(b.Current.Revision, &Revision{Files: o.Folder})
	m, err := current.Files.Map()
	if err != nil {
		return nil, err
	}

	_, joined := b.history.withJoins(m, current.Settled)
	b.Files = maps.Clone(current.Files)
	maps.Copy(b.Files, joined)
	return b, nil
}

// Announced returns the canonical files of the regions that are only announced.
func (b *Base) Announced() Files { return b.overview.Announced }

// AllFiles returns the files in force with those of the announced regions.
func (b *Base) AllFiles() Files {
	files := Files{}
	maps.Copy(files, b.overview.Announced)
	maps.Copy(files, b.Files)
	return files
}

// Map returns the regions that nodes would route to with these files, including the announced ones that remain.
func (b *Base) Map(files Files, removed ...region.Name) (*region.Map, error) {
	m, err := files.Map()
	if err != nil {
		return nil, err
	}

	var announcements []region.Announcement
	for _, name := range b.overview.Announced.Regions() {
		if !files.Has(name) && !slices.Contains(removed, name) {
			text := b.overview.Announced[FileName(name)]
			announcements = append(announcements, region.Announcement{Node: string(name), Region: name, Text: text})
		}
	}

	m, _ = region.Overlay(m, announcements)
	return m, nil
}

// Stranded returns the regions that next lacks, although they have joined or have nodes.
func (b *Base) Stranded(next *region.Map) (names []region.Name) {
	for _, name := range slices.Concat(b.Files.Regions(), b.overview.Announced.Regions()) {
		_, kept := next.Region(name)
		joined := slices.ContainsFunc(b.history.joins, func(r Record) bool { return r.join.region.Name == name })

		if !kept && (joined || slices.Contains(b.overview.Inhabited, name)) {
			names = append(names, name)
		}
	}
	return names
}
