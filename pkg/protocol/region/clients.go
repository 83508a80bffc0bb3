package region

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v4"
)

const (
	// Each class is a label of metrics.
	maxClasses   = 32
	maxClassName = 32

	exampleClients = "clients: {campus: {networks: [198.51.100.0/24], per_hour: 500000}}"
)

// A ClassName identifies a class of clients. It is spelt like a region's [Name].
type ClassName string

// OtherClients stands for the clients that are in no class.
const OtherClients ClassName = "other"

// A Class gives each address in its networks its own rate limits. It is not public.
type Class struct {
	Name               ClassName
	Networks           []netip.Prefix // sorted and masked; no other class has an equal one
	PerSecond, PerHour *int           // nil: the node's rate; 0: no limit
}

// clientsText returns the section clients in canonical form. A network without classes has no such section.
func clientsText(classes []Class) string {
	if len(classes) == 0 {
		return ""
	}

	rate := func(key string, requests *int) string {
		if requests == nil {
			return ""
		}
		return fmt.Sprintf(", %s: %d", key, *requests)
	}

	text := "clients:\n"
	for _, c := range classes {
		text += fmt.Sprintf("  %s: {networks: %s%s%s}\n", quote(string(c.Name)), flow(c.Networks, quotePrefix),
			rate("per_second", c.PerSecond), rate("per_hour", c.PerHour))
	}
	return text
}

// clients parses the section clients. The result is sorted by name.
func (d *doc) clients(n *yaml.Node) (list []Class) {
	switch {
	case n == nil:
		return nil
	case n.Kind != yaml.MappingNode:
		d.fail(n, "write "+exampleClients, "clients is %s, not a mapping", kind(n))
		return nil
	case len(n.Content)/2 > maxClasses:
		d.fail(n, fmt.Sprintf("write at most %d", maxClasses), "clients has %d classes", len(n.Content)/2)
		return nil
	}

	owners := map[netip.Prefix]ClassName{}
	for pair := range slices.Chunk(n.Content, 2) {
		key, value := pair[0], pair[1]
		name := ClassName(key.Value)

		switch {
		case key.Kind != yaml.ScalarNode || !validName(key.Value, maxClassName):
			d.fail(key, fmt.Sprintf("write a-z, 0-9 and - (a letter first, at most %d), such as campus", maxClassName),
				"%s cannot name a class of clients", kind(key))
		case name == OtherClients:
			d.fail(key, "choose another name", "the name other is reserved for the clients that are in no class")
		case slices.ContainsFunc(list, func(earlier Class) bool { return earlier.Name == name }):
			d.fail(key, "keep one of the two", "clients.%s is given twice", name)
		default:
			list = append(list, d.class(key, value, owners))
		}
	}

	slices.SortFunc(list, func(a, b Class) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

// class parses one entry, whose key is a valid name. It adds the entry's networks to owners.
func (d *doc) class(key, value *yaml.Node, owners map[netip.Prefix]ClassName) Class {
	path := "clients." + key.Value
	problems := len(d.problems)
	f := d.fields(value, path, keys(classFields())...)

	c := Class{
		Name:      ClassName(key.Value),
		Networks:  d.networks(f["networks"], path+".networks"),
		PerSecond: d.requests(f["per_second"], path+".per_second", "200"),
		PerHour:   d.requests(f["per_hour"], path+".per_hour", "500000"),
	}

	reported := len(d.problems) > problems
	if len(c.Networks) == 0 && !reported {
		d.fail(key, "write networks: [198.51.100.0/24]", "%s has no networks", path)
	}

	for _, network := range c.Networks {
		if owner, taken := owners[network]; taken {
			d.fail(f["networks"], "keep it in one class", "%s is in the classes %s and %s", network, owner, c.Name)
		}
		owners[network] = c.Name
	}
	return c
}

// requests parses a rate limit. It returns nil if n is nil or invalid.
func (d *doc) requests(n *yaml.Node, path, example string) *int {
	if n == nil {
		return nil
	}

	requests, err := strconv.Atoi(n.Value)
	if n.Kind != yaml.ScalarNode || err != nil || requests < 0 {
		d.fail(n, numberAdvice(n.Value, "write one like "+example+", or 0 for no limit"),
			"%s is %s, not a number of requests", path, kind(n))
		return nil
	}
	return &requests
}
