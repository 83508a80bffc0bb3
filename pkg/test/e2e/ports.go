package e2e

import (
	"os"
	"testing"

	"mirrornet/pkg/test/kit/testproc"
)

// networkPorts are the ports of make run.
var networkPorts = []int{8000, 8001, 8081, 8082, 8083, 8084, 9081, 9082, 9083, 9084, 7941, 7942, 7943, 7944,
	9481, 9482, 9483, 9484, 8091, 8092, 9092, 8079, 8085, 9085, 7945, 9485}

// freeOffset finds an offset at which all ports of the network are free, and reserves them until the test ends.
func freeOffset(t testing.TB) int {
	t.Helper()

	var err error
	for offset := 10000 + os.Getpid()%100*100; offset < 23000; offset += 100 { // below the ephemeral ports
		var ports []int
		for _, port := range networkPorts {
			ports = append(ports, port+offset)
		}

		var release func()
		release, err = testproc.Reserve(ports...)
		if err == nil {
			t.Cleanup(release)
			return offset
		}
	}

	t.Fatal("no free ports on loopback:", err)
	return 0
}
