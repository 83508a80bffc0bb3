//go:build linux

package world

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"path/filepath"
	"strings"
	"time"
)

const sitePrefix = "/datasets/ftp"

const mirrorNetworkFile = `canonical: [https://%s]
home: asia
datasets:
  ftp: {kind: files, origins: [%q]}
`

// mirrorEdgeFile leaves advertise at its default, so the nodes ask each other over links under the gossip key.
const mirrorEdgeFile = `node: %[1]s-1
region: %[1]s
regions: ./regions
state: ./state
listen:
  http: "%[4]s:80"
  https: {listen: 0.0.0.0:443, cert_file: %[2]q, key_file: %[2]q}
admin: {listen: 127.0.0.1:9080}
advertise_ca_file: %[2]q
origins: [%[3]q]
cache: {memory: 256MiB, disk: ./cache, disk_size: 10GiB}
gossip: {listen: "%[4]s:7946", join: ["%[5]s:7946"], key_file: ./gossip.keys}
`

// startMirror starts a network that has the origin's host as its API, and as a dataset of files.
func (r *rig) startMirror(w way) {
	type member struct {
		*host
		region, location string
	}

	members := []member{{r.cache, "asia", "{lat: 1.35, lon: 103.82, country: SG}"}}
	if w == viaTwoRegions {
		members = append(members, member{r.shield, "europe", "{lat: 52.08, lon: 0.19, country: GB}"})
	}

	key := make([]byte, 32)
	rand.Read(key)
	site := r.origin.secureURL()

	for _, m := range members {
		for _, other := range members {
			r.put(m.host, "regions/"+other.region+".yaml",
				fmt.Sprintf("title: %s\nurl: %s\nlocation: %s\n", other.region, other.secureURL(), other.location))
		}
		r.put(m.host, "regions/network.yaml", fmt.Sprintf(mirrorNetworkFile, canonical, site))
		r.put(m.host, "gossip.keys", base64.StdEncoding.EncodeToString(key)+"\n")
		r.put(m.host, "edge.yaml", fmt.Sprintf(mirrorEdgeFile, m.region, r.certificate, site, m.addr, r.cache.addr))

		r.run(m.host, "edge", filepath.Join(r.bin, "edge"), "serve", "--config", "edge.yaml")
		r.awaitAnswer(m.host, sitePrefix+firstFile)
	}

	if w == viaTwoRegions {
		r.within(time.Minute, "a miss passes the shield", r.missPassesShield)
	}
	r.awaitQuiet()
}

func (r *rig) missPassesShield() error {
	client := r.newClient(r.cache)
	defer client.CloseIdleConnections()

	resp, err := client.Get(r.urlOf(viaTwoRegions) + "/files/" + rand.Text())
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	if caches := fmt.Sprint(resp.Header["Cache-Status"]); !strings.Contains(caches, "europe-1") {
		return fmt.Errorf("its Cache-Status is %s", caches)
	}
	return nil
}
