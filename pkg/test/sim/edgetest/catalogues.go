package edgetest

import (
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/rig"
)

// PublishCanaries publishes a catalogue that has one more endpoint class for each target.
func PublishCanaries(n *rig.Network, base []apispec.Endpoint, targets ...string) {
	spec := rig.Catalogue()
	spec.Endpoints = base
	for _, target := range targets {
		spec.Endpoints = append(spec.Endpoints, apispec.Endpoint{ID: apispec.ClassOf(target), Group: "G", Method: "GET",
			Path: target, Formats: []string{apispec.JSON}, Canaries: []string{target}})
	}
	n.Publish(spec)
}

// InstallRelease lets an edge poll only until it has the catalogue of a release.
func InstallRelease(n *rig.Network, e *rig.Edge, release string) {
	c := rig.Catalogue()
	c.Release = release
	n.Publish(c)

	e.StartBackground()
	n.Await(func() bool { return e.Status().Catalogue.Release == release })
	e.StopBackground()
}

const (
	// NoticeTime is how long probes need to judge an origin, in addition to its response time.
	NoticeTime = 4 * time.Second
	Forever    = 24 * time.Hour
)

func TwoClassCatalogue() *apispec.Catalogue {
	spec := rig.Catalogue()
	spec.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinObject, Limit: 10}
	spec.Endpoints = append(spec.Endpoints, apispec.Endpoint{ID: "ping", Group: "G", Method: "GET", Path: "/info/ping",
		Formats: []string{apispec.JSON}, Canaries: []string{"/info/ping"}})

	return spec
}
