package revision

import (
	"bytes"
	"crypto/ed25519"
	"testing"
	"time"
)

const replicaLine = "\nreplicas: [http://10.1.0.7:8000]\n"

func TestOldNodesBlockReplicas(t *testing.T) {
	old := []OldNode{{Name: "asia-1"}, {Name: "asia-2", Absent: true}}
	plain, named := Files{"asia.yaml": regionFile("asia")}, Files{"asia.yaml": regionFile("asia") + replicaLine}
	empty := Files{"asia.yaml": regionFile("asia") + "\nreplicas: []\n"}
	inForce := Record{ID: "1-a", Revision: &Revision{Files: named}}

	wantError(t, "present", checkReadable(Record{}, named, old), "asia-1")
	wantError(t, "absent", checkReadable(Record{}, named, old), "edge members forget asia-2")
	wantError(t, "an empty list", checkReadable(inForce, empty, old), "asia.yaml")

	want(t, "without old nodes", checkReadable(Record{}, named, nil), nil)
	want(t, "a removal", checkReadable(inForce, plain, old), nil)
	want(t, "the files in force", checkReadable(inForce, named, old), nil)
}

func TestJoinHasNoReplicas(t *testing.T) {
	public, key, _ := ed25519.GenerateKey(nil)
	trust, grant := Trust{Network: label, Keys: Keys{public}}, must(NewGrant(key, label, "africa", time.Now()))
	file := regionFile("africa") + replicaLine

	honest := must(trust.signJoin(grant, []byte(file)))
	want(t, "nodes of 0.3.0 get the key", bytes.Contains(honest.Signed.Content, []byte("replicas")), false)

	// The holder of a grant can sign any file.
	signed := must(sign(grant.Key, joinContent{header{format, joinKind, label}, grant.Certificate, file}))
	j := must(trust.Open(signed)).join
	want(t, "replicas", len(j.region.Replicas), 0)
	want(t, "the file to export", j.file, honest.join.file)
}

func TestOldNodesBlockKinds(t *testing.T) {
	old := []OldNode{{Name: "asia-1", ReadsReplicas: true}}

	for _, kind := range []string{"files", "api"} {
		files := Files{"network.yaml": "datasets: {ftp: {kind: " + kind + ", origins: [http://site]}}"}
		wantError(t, kind, checkReadable(Record{}, files, old), "asia-1")
	}

	readable := Files{"network.yaml": "datasets: {kind: {origins: [http://site]}}", "asia.yaml": replicaLine}
	want(t, "without the key", checkReadable(Record{}, readable, old), nil)
}
