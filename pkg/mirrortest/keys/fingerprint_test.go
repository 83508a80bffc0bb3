package keys

import (
	"database/sql"
	"path/filepath"
	"testing"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/sample"
	"mirrornet/pkg/origin"
)

// If the mouse genes change within a release, the edge fetches them again, also in batches. Human genes stay cached.
func TestChangedSpecies(t *testing.T) {
	if testing.Short() {
		t.Skip("long: writes two genome files")
	}
	before, file := sampleGenome(t), filepath.Join(t.TempDir(), "changed.sqlite")
	core, _ := before.Owned("mus_musculus", "core")
	must(t, sample.Write(t.Context(), file))
	db, err := sql.Open("sqlite", file)
	must(t, err)
	_, err = db.Exec("UPDATE " + genomedb.Physical(core.Name, "gene") + " SET description = 'corrected'")
	must(t, err)
	must(t, db.Close())
	after, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	must(t, err)
	defer after.Close()

	n := newBatchNetwork(t, newBatchOrigin(t, origin.Config{Genome: before})).start(nil, "europe")
	human, mouse := "ENSG00000157764", read(t, core, "SELECT stable_id FROM {gene} ORDER BY 1")[0]
	n.expect(lookupID, idList(human, mouse, "unknown"), "3 origin", 3)
	n.switchTo(t, after)
	n.seen()
	n.expect(lookupID+"/"+human, "", "; hit")
	n.expect(lookupID, idList(human, mouse, "unknown"), "1 store + 0 peer + 2 origin", 2)
	n.expect(lookupID+"/"+mouse, "", "; hit")
}
