//go:build linux

package soak

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/test/e2e/soak/checker"
)

type role string

const (
	edge      role = "edge"
	origin    role = "origin"
	memcached role = "memcached"
)

// A host is one program with an address of its own.
type host struct {
	name    string
	role    role
	number  int             // the last byte of its address
	region  string          // of an edge, a memcached or a regional replica
	dataset checker.Dataset // of an origin

	// A survivor is never killed or restarted, so that its leaks add up.
	survivor bool
	// hasDisk means that it writes to a small file system of its own.
	hasDisk bool
}

// layout is the network. Each dataset has two origins without a region, which all edges use.
var layout = []host{
	{name: "europe-1", role: edge, number: 11, region: "europe", hasDisk: true, survivor: true},
	{name: "europe-2", role: edge, number: 12, region: "europe", hasDisk: true},
	{name: "asia-1", role: edge, number: 13, region: "asia", hasDisk: true, survivor: true},
	{name: "asia-2", role: edge, number: 14, region: "asia", hasDisk: true},
	{name: "useast-1", role: edge, number: 15, region: "useast", hasDisk: true},

	{name: "memcached-europe-1", role: memcached, number: 21, region: "europe"},
	{name: "memcached-europe-2", role: memcached, number: 22, region: "europe"},
	{name: "memcached-asia-1", role: memcached, number: 23, region: "asia"},
	{name: "memcached-asia-2", role: memcached, number: 24, region: "asia"},
	{name: "memcached-useast-1", role: memcached, number: 25, region: "useast"},

	{name: leader, role: origin, number: 31, dataset: checker.Default},
	{name: "standby", role: origin, number: 32, dataset: checker.Default, survivor: true},
	{name: "replica", role: origin, number: 33, dataset: checker.Default, region: "asia", hasDisk: true},
	{name: partial, role: origin, number: 34, dataset: checker.Default, region: "useast", hasDisk: true},
	{name: "pinned-1", role: origin, number: 35, dataset: checker.Pinned},
	{name: "pinned-2", role: origin, number: 36, dataset: checker.Pinned, survivor: true},
	{name: "mirror-1", role: origin, number: 37, dataset: checker.Mirror, hasDisk: true},
	{name: "mirror-2", role: origin, number: 38, dataset: checker.Mirror, hasDisk: true, survivor: true},
}

// relays are the origins of a further dataset. They run inside the test, so they can stall at a chosen byte.
var relays = []host{
	{name: "relay-1", role: origin, number: 41, dataset: checker.Relayed},
	{name: "relay-2", role: origin, number: 42, dataset: checker.Relayed},
}

const (
	leader  = "leader"  // serves the published folder; the other origins of its dataset pull it
	partial = "partial" // holds only the first genome

	// All addresses of this network belong to the loopback device of the soak's namespace.
	subnet    = "198.51.100."
	domain    = "soak.example"
	canonical = "rest." + domain
)

var edges = hostsWhere(func(h host) bool { return h.role == edge })

func hostsWhere(matches func(host) bool) []host {
	return slices.DeleteFunc(slices.Clone(layout), func(h host) bool { return !matches(h) })
}

func (h host) ip() string { return fmt.Sprint(subnet, h.number) }

// address is that of an origin's API, an edge's HTTPS listener or a memcached.
func (h host) address() string {
	return h.ip() + map[role]string{edge: ":443", origin: ":8000", memcached: ":11211"}[h.role]
}

// admin returns the address of the admin listener, which no slow link affects.
func (h host) admin() string { return fmt.Sprint("127.0.0.1:", 9000+h.number) }

const edgeSettings = `node: %[1]s
region: %[2]s
regions: ../../regions
state: ./disk/state
listen:
  http: %[3]s:80
  https: {listen: %[3]s:443, cert_file: ../../tls.pem, key_file: ../../tls.pem}
  http3: true
  dns: {listen: %[3]s:53}
addresses: [%[3]s]
admin: {listen: %[4]s}
origins: [%[5]s]
datasets:
  pinned: {origins: [%[6]s]}
  mirror: {origins: [%[7]s]}
  relayed: {origins: [%[10]s]}
cache: {memory: 2MiB, memcached: [%[8]s], disk: ./disk/cache, disk_size: 6MiB, max_object: 3MiB}
gossip: {listen: %[3]s:7946, join: [%[9]s], key_file: ../../gossip.key}
operator: {key_file: ../../operator.key, public_key_file: ../../operator.pub}
`

// settings returns an edge's edge.yaml. The caches are so small that every tier evicts.
func (h host) settings() string {
	var servers, seeds []string
	for _, other := range layout {
		if other.role == memcached && other.region == h.region {
			servers = append(servers, other.address())
		}
		if other.role == edge {
			seeds = append(seeds, other.ip()+":7946")
		}
	}

	return fmt.Sprintf(edgeSettings, h.name, h.region, h.ip(), h.admin(),
		h.origins(checker.Default), h.origins(checker.Pinned), h.origins(checker.Mirror),
		strings.Join(servers, ", "), strings.Join(seeds, ", "), h.origins(checker.Relayed))
}

// origins lists an edge's origins of a dataset. Survivors prefer each other where no origin has to lead.
func (h host) origins(dataset checker.Dataset) string {
	var urls []string
	for _, o := range slices.Concat(layout, relays) {
		if o.dataset == dataset && (o.region == "" || o.region == h.region) {
			urls = append(urls, "http://"+o.address())
		}
	}

	if h.survivor && dataset != checker.Default {
		slices.Reverse(urls)
	}
	return strings.Join(urls, ", ")
}

const networkSettings = `canonical: [https://%[1]s]
home: europe
datasets:
  pinned: {title: Revision %[2]d, hostnames: [pinned.%[1]s], origins: [%[3]s]}
  mirror: {hostnames: [mirror.%[1]s], origins: [%[4]s]}
  relayed: {hostnames: [relayed.%[1]s], origins: [%[5]s]}
`

// regionFiles returns the files of a revision. Each revision changes the way that misses take.
func regionFiles(revision int) map[string]string {
	region := func(name, location string) string {
		return fmt.Sprintf("url: https://%s.%s\nlocation: {%s}\n", name, domain, location)
	}

	var anyEdge host
	files := map[string]string{
		"network.yaml": fmt.Sprintf(networkSettings, canonical, revision,
			anyEdge.origins(checker.Pinned), anyEdge.origins(checker.Mirror), anyEdge.origins(checker.Relayed)),
		"europe.yaml": region("europe", "lat: 51.5, lon: -0.1, country: GB"),
		"asia.yaml":   region("asia", "lat: 1.35, lon: 103.8, country: SG"),
		"useast.yaml": region("useast", "lat: 39.0, lon: -77.5, country: US"),
	}

	switch revision % 3 {
	case 1:
		files["useast.yaml"] += "parent: asia\n"
	case 2:
		files["asia.yaml"] += "parent: useast\n"
	}
	return files
}
