package catalogue

import "mirrornet/pkg/status"

// maxListedSpecies limits the species of one origin in a status report. The origin's catalogue has them all.
const maxListedSpecies = 12

// summary describes the replica's folder for a status report. It returns nil if r is nil.
func (r *replica) summary() *status.Published {
	if r == nil {
		return nil
	}

	p := r.version.published()
	summary := &status.Published{Serial: p.Serial, Databases: p.Databases, Lacking: p.Lacking}
	for _, owner := range p.Owners {
		switch {
		case owner.Group:
		case len(summary.Species) == maxListedSpecies:
			summary.MoreSpecies++
		case len(owner.Lacks) == 0:
			summary.Species = append(summary.Species, status.HeldSpecies{Name: owner.Name})
		default:
			summary.Species = append(summary.Species, status.HeldSpecies{Name: owner.Name, Kinds: owner.Holds})
		}
	}
	return summary
}
