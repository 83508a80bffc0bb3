package revision

import (
	"crypto/ed25519"
	"maps"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
)

// A Draft is the change that an operator wants.
type Draft struct {
	Files Files
	// Remove names announced regions to remove. A region with a file is removed by leaving the file out.
	Remove []region.Name
	// Readmit names removed regions that may announce themselves again.
	Readmit         []region.Name
	Author, Message string
	Time            time.Time
}

// Sign returns the records for [Store.Apply]. If the current revision says the same, they are that revision alone.
func (b *Base) Sign(key ed25519.PrivateKey, d Draft) ([]Signed, error) {
	network := b.overview.Trust.Network
	next := Revision{Number: 1, Parent: b.Current.ID, Time: d.Time.UTC().Truncate(time.Second), Author: d.Author,
		Message: d.Message, Files: d.Files, Removed: b.removedBy(d), Settled: b.grants()}

	var records []Signed
	switch current := b.Current.Revision; {
	case current != nil && current.sameContent(next) && b.Current.Signer.Equal(PublicKey(key)):
		return []Signed{b.Current.Signed}, nil

	case current != nil:
		next.Number = current.Number + 1

	case !maps.Equal(b.Files, d.Files), len(d.Remove) > 0: // the first revision can be rolled back too
		before := Revision{Time: next.Time, Author: d.Author, Message: "the files before the first revision",
			Files: b.Files, Settled: next.Settled}

		record, err := before.Sign(key, network)
		if err != nil {
			return nil, err
		}
		records, next.Parent = append(records, record.Signed), record.ID
	}

	record, err := next.Sign(key, network)
	return append(records, record.Signed), err
}

func (r *Revision) sameContent(other Revision) bool {
	return maps.Equal(r.Files, other.Files) && slices.Equal(r.Removed, other.Removed) &&
		slices.Equal(r.Settled, other.Settled)
}

// removedBy returns all regions that are removed after the change.
func (b *Base) removedBy(d Draft) []region.Name {
	names := slices.Concat(b.Files.Regions(), d.Remove)
	if b.Current.ID != "" {
		names = append(names, b.Current.Revision.Removed...)
	}

	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name region.Name) bool {
		return d.Files.Has(name) || slices.Contains(d.Readmit, name)
	})
}

// Return drafts the return to an earlier revision. Regions that have joined since, or that have nodes, stay. The return
// to the current revision's parent also undoes the removal of regions for which the parent had no file.
func (b *Base) Return(earlier Record) (Draft, error) {
	d := Draft{Files: maps.Clone(earlier.Revision.Files), Message: "return to " + string(earlier.ID)}

	m, err := b.Map(d.Files)
	if err != nil {
		return d, err
	}

	current := b.AllFiles()
	for _, name := range b.Stranded(m) {
		d.Files[FileName(name)] = current[FileName(name)]
	}

	m, err = d.Files.Map()
	if err != nil || b.Current.ID == "" || b.Current.Revision.Parent != earlier.ID {
		return d, err
	}

	_, joined := b.history.withJoins(m, earlier.Revision.Settled)
	for _, name := range b.Current.Revision.Removed {
		if d.Files.Has(name) || slices.Contains(earlier.Revision.Removed, name) {
			continue
		}

		if joined.Has(name) {
			d.Files[FileName(name)] = joined[FileName(name)]
		} else {
			d.Readmit = append(d.Readmit, name)
		}
	}
	return d, nil
}

// grants returns all grants that the operator has seen the effect of.
func (b *Base) grants() (list []string) {
	if b.Current.ID != "" {
		list = slices.Clone(b.Current.Revision.Settled)
	}
	for _, r := range b.history.joins {
		list = append(list, r.join.grant)
	}

	slices.Sort(list)
	return slices.Compact(list)
}
