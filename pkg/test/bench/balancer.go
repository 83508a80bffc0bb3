//go:build linux

package main

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"
)

// clientAddress in a header value stands for a public address that differs in each request.
const clientAddress = "{ip}"

// locatedClient is an address that every GeoIP database has.
const locatedClient = "18.9.0.1"

// balancerHeaders combine the headers that the load balancers of AWS and Google add.
var balancerHeaders = []string{
	"X-Forwarded-For: " + clientAddress + ", 10.0.0.7", "X-Forwarded-Proto: https", "X-Forwarded-Port: 443",
	"Via: 1.1 google", "X-Amzn-Trace-Id: Root=1-67891233-abcdef0123456789" + counter,
	"Traceparent: 00-4bf92f3577b34da6a3ce929d" + counter + "-00f067aa0ba902b7-00",
}

// geoDatabase returns the path of the GeoIP database: that of -geoip, or a generated one.
func (r *rig) geoDatabase() (string, error) {
	if r.o.geoIP != "" {
		return filepath.Abs(r.o.geoIP)
	}

	file := filepath.Join(r.dir, "geo.mmdb")
	if _, err := os.Stat(file); err == nil {
		return file, nil
	}
	return file, writeGeoDatabase(file)
}

// writeGeoDatabase spreads the addresses of conf/balancer.lua over 2,000 cities, in 91,000 networks.
func writeGeoDatabase(file string) error {
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "GeoLite2-City", RecordSize: 24,
		Description: map[string]string{"en": "Random places, for benchmarks"}})
	if err != nil {
		return err
	}

	random := rand.New(rand.NewPCG(1, 1))
	cities := make([]mmdbtype.Map, 2000)
	for i := range cities {
		cities[i] = randomCity(random)
	}

	const bits = 18
	for a := uint32(11 << 24); a < 100<<24; a += 1 << (32 - bits) {
		network := &net.IPNet{IP: net.IP{byte(a >> 24), byte(a >> 16), byte(a >> 8), 0}, Mask: net.CIDRMask(bits, 32)}
		if err := tree.Insert(network, cities[random.IntN(len(cities))]); err != nil {
			return err
		}
	}

	var b bytes.Buffer
	if _, err := tree.WriteTo(&b); err != nil {
		return err
	}
	return os.WriteFile(file, b.Bytes(), 0o644)
}

func randomCity(random *rand.Rand) mmdbtype.Map {
	countries := []struct{ code, continent mmdbtype.String }{
		{"GB", "EU"}, {"JP", "AS"}, {"US", "NA"}, {"BR", "SA"}, {"ZA", "AF"}, {"AU", "OC"},
	}
	country := countries[random.IntN(len(countries))]
	return mmdbtype.Map{
		"continent": mmdbtype.Map{"code": country.continent},
		"country":   mmdbtype.Map{"iso_code": country.code},
		"location": mmdbtype.Map{"latitude": mmdbtype.Float64(120*random.Float64() - 60),
			"longitude": mmdbtype.Float64(360*random.Float64() - 180), "accuracy_radius": mmdbtype.Uint16(20)},
	}
}

// verifyLocates checks that an edge takes the client from X-Forwarded-For and finds it in its database.
func (s *server) verifyLocates() error {
	c, err := dial(s.Addr)
	if err != nil {
		return err
	}
	defer c.conn.Close()

	const head = "GET /-/route HTTP/1.1\r\nHost: %s\r\nAccept: application/json\r\nX-Forwarded-For: %s\r\n\r\n"
	_, text, err := c.exchange(fmt.Appendf(nil, head, s.Addr, locatedClient))
	if err != nil {
		return err
	}
	if !bytes.Contains(text, []byte(locatedClient)) || !bytes.Contains(text, []byte(`"country"`)) {
		return fmt.Errorf("the edge does not locate %s: %s", locatedClient, text)
	}
	return nil
}
