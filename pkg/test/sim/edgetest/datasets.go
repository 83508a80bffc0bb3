package edgetest

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
)

// EchoAs responds with a header, and with a JSON string: the name, the target and the request's body.
func EchoAs(name string, header http.Header) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		text := strings.TrimSpace(fmt.Sprintf("%s %s %s", name, r.RequestURI, body))

		maps.Copy(w.Header(), header)
		rig.Respond(200, strconv.Quote(text), "Content-Type", apispec.JSON, "Cache-Control", "max-age=60")(w, r)
	}
}

// EchoDataset declares a dataset whose origin is NAME.origin.
func EchoDataset(name region.DatasetName, hostnames ...string) region.Dataset {
	origin := region.Origin{URL: &url.URL{Scheme: "http", Host: string(name) + ".origin"}}
	return region.Dataset{Name: name, Hostnames: hostnames, Origins: []region.Origin{origin}}
}

// DeclareDatasets gives further edges the default dataset, e115, and grch37 with the hostname grch37.rest.test. All
// have the same catalogue, so that only the namespace separates their keys.
func DeclareDatasets(n *rig.Network, originHeader http.Header) {
	spec := rig.Catalogue()
	spec.Release = "115" // e115 would refuse any other
	spec.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinList, Limit: 10}
	n.Publish(spec)

	for _, name := range DatasetNames {
		n.Origin(name+".origin", EchoAs(name, originHeader))
	}
	n.Configure(rig.Origins("default.origin"))

	n.ChangeNetwork(func(network *region.Network) {
		network.Datasets = []region.Dataset{EchoDataset("e115"), EchoDataset("grch37", "grch37.rest.test")}
	})
}

var DatasetNames = []string{"default", "e115", "grch37"}
