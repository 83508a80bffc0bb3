package revision

import (
	"bytes"
	"crypto/ed25519"
	"testing"
	"time"
)

const replicaLine = "\nreplicas: [http://10.1.0.7:8000]\n"

func TestJoinHasNoReplicas(t *testing.T) {
	public, key, _ := ed25519.GenerateKey(nil)
	trust, grant := Trust{Network: label, Keys: Keys{public}}, must(NewGrant(key, label, "africa", time.Now()))
	file := regionFile("africa") + replicaLine

	honest := must(trust.signJoin(grant, []byte(file)))
	want(t, "the record has the key", bytes.Contains(honest.Signed.Content, []byte("replicas")), false)

	// The holder of a grant can sign any file.
	signed := must(sign(grant.Key, joinContent{header{format, joinKind, label}, grant.Certificate, file}))
	j := must(trust.Open(signed)).join
	want(t, "replicas", len(j.region.Replicas), 0)
	want(t, "the file to export", j.file, honest.join.file)
}
