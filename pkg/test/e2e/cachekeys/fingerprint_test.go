package cachekeys

import (
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/sim/rig"
)

// If the mouse genes change within a release, the edge fetches them again, also in batches. Human genes stay cached.
func TestChangedSpecies(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		before := fixture.OpenSample(t)
		core, _ := before.Owned("mus_musculus", "core")
		after := sampleFile(t, "UPDATE "+genomedb.Physical(core.Name, "gene")+" SET description = 'corrected'")

		h := newBatchOrigin(t, origin.Config{Genome: before})
		addOrigin(t, n, h)
		e := n.Edge("europe-1")

		human, mouse := "ENSG00000157764", read(t, core, "SELECT stable_id FROM {gene} ORDER BY 1")[0]
		expect(t, e, lookupID, idList(human, mouse, "unknown"), "3 origin", 3)

		switchGenome(t, n, h, fixture.Open(t, after))
		expect(t, e, lookupID+"/"+human, "", "; hit")
		expect(t, e, lookupID, idList(human, mouse, "unknown"), "1 store + 0 peer + 2 origin", 2)
		expect(t, e, lookupID+"/"+mouse, "", "; hit")
	})
}
