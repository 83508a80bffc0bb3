//go:build linux

package kubernetes

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/e2e"
)

const lookup = "/lookup/id/ENSG00000157764"

func TestKubernetes(t *testing.T) {
	if testing.Short() {
		t.Skip("size: a Kubernetes control plane and the pods of three clusters")
	}
	if home() == "" {
		rerunInSandbox(t)
		return
	}

	check(t, os.CopyFS(home("deploy/kubernetes"), os.DirFS(filepath.Join(e2e.Root(t), "deploy/kubernetes"))))
	shell(t, `sed -i 's/^\( *\)- serve$/&\n\1- --sample/' deploy/kubernetes/origin/statefulset.yaml`) // it has no source
	startNetwork(t)
	images := buildImages(t)
	api := startControlPlane(t)

	m := readManual(t)
	(&cluster{t: t}).follow(m.install) // both parts need its keys

	t.Run("one cluster", func(t *testing.T) {
		t.Parallel()
		testOneCluster(newCluster(t, api, images, "mirrornet", 1), m)
	})

	t.Run("two clusters", func(t *testing.T) {
		t.Parallel()
		testTwoClusters(newCluster(t, api, images, "europe", 2), newCluster(t, api, images, "asia", 3))
	})
}

func testOneCluster(c *cluster, m manual) {
	nodes := []string{"europe-edge-0", "europe-edge-1"}

	c.start("origin-0", "origin-1", "edge-0", "edge-1")
	c.waitUntilReady()
	c.expectNodes(nodes...)
	c.follow(m.members)

	checkPodSecurity(c)
	checkEdge(c.pods["edge-0"], "edge", "edge-gossip")
	checkCaching(c)

	// The first revision differs from the ConfigMap, so the title shows which of the two a node uses.
	shell(c.t, "sed -i 's/Hinxton/Cambridge/' deploy/kubernetes/examples/one-cluster/regions/europe.yaml")
	c.follow(m.applyRegions)

	// A machine is drained. Its pod returns at another address.
	eventually(c.t, "the budget allows one eviction", func() error { return c.evict("edge-0") })
	expectRefusal(c.t, c.evict("edge-1"), "disruption budget")
	c.stop("edge-0")
	c.start("edge-0")
	c.waitUntilReady()
	c.expectNodes(nodes...)

	checkRegionDrain(c)

	// All pods stop, and only the edges return. They have nothing but their volumes.
	c.remove("origin-0", "origin-1", "edge-0", "edge-1")
	c.start("edge-0", "edge-1")
	c.waitUntilReady()
	c.expectNodes(nodes...)

	for _, p := range c.pods {
		eventually(c.t, "a hit without origins", p.hit)
		p.expect("/.well-known/mirrors.json", "Cambridge")
	}

	c.follow(m.scaleDown)
	c.expectReceipt("europe-edge-0")
}

// testTwoClusters runs two regions whose pod networks are not connected.
func testTwoClusters(europe, asia *cluster) {
	t, clusters := europe.t, []*cluster{europe, asia}

	for _, c := range clusters {
		// The clusters share the API server, so each needs a namespace of its own.
		refuseWarnings(t, shell(t, fmt.Sprintf(`
			cd deploy/kubernetes/examples/two-clusters/%[1]s
			sed -i 's/^namespace: .*/namespace: %[1]s/' kustomization.yaml
			kustomize build | kubectl apply --server-side --validate=strict -f -
			kubectl -n %[1]s create secret generic edge-keys --from-file ~/keys
			kubectl -n %[1]s create secret tls edge-tls --cert ~/certificate.pem --key ~/certificate.pem`,
			c.namespace)))
		c.start("origin-0", "edge-0", "edge-1")
	}

	nodes := []string{"asia-edge-0", "asia-edge-1", "europe-edge-0", "europe-edge-1"}
	for _, c := range clusters {
		c.waitUntilReady()
		c.expectNodes(nodes...)
	}

	checkEdge(asia.pods["edge-1"], "edge", "edge-1", "edge-gossip")
	checkLoad(europe.pods["origin-0"])
	checkHTTPS(asia.pods["edge-0"])
	europe.pods["edge-0"].expect("/-/route?addr="+japaneseClient, `"nearest": "asia"`)
	eventually(t, "a hit in asia", asia.pods["edge-0"].hit)
	asia.expectReceipt(nodes...)
}

// checkPodSecurity shows that the namespace enforces the level at which its pods were admitted.
func checkPodSecurity(c *cluster) {
	const plain = `{"metadata": {"name": "plain"}, "spec": {"containers": [{"name": "plain", "image": "plain"}]}}`

	err := c.api.send(http.MethodPost, corePath(c.namespace, "pods", "")+"?dryRun=All", plain, nil)
	expectRefusal(c.t, err, `violates PodSecurity \"restricted`)
}

// checkEdge checks a pod's Services, secrets, settings and limits.
func checkEdge(p *pod, services ...string) {
	t := p.t

	if !slices.Equal(p.services, services) {
		t.Errorf("the Services %v select the pod, want %v", p.services, services)
	}

	_, _, err := p.get("admin", "/metrics")
	expectRefusal(t, err, "401")

	_, err = os.Stat(filepath.Join(p.root(p.main()), "etc/mirrornet/keys/operator.key"))
	if !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the pod has the operator's private key: %v", err)
	}

	report, err := p.exec("edge", "check")
	check(t, err)
	if strings.Contains(report, "EDGE_") || strings.Contains(report, "cannot be written") {
		t.Errorf("edge check finds fault with the pod:\n%s", report)
	}

	p.succeed("edge", "reload")

	// docs/deploy.md#sizing promises this size.
	needed := mebibytes(t, p.environment(p.main())["EDGE_CACHE_MEMORY"])*5/4 + 128
	limit := mebibytes(t, p.main().Resources.Limits["memory"])
	if limit <= needed {
		t.Errorf("the edge needs %d MiB, and its limit is %d MiB", needed, limit)
	}
}

// checkCaching waits until each edge uses both origins and its memcached.
func checkCaching(c *cluster) {
	for _, p := range c.edges() {
		eventually(c.t, "a hit", p.hit)

		end := 11001
		eventually(c.t, "both origins and memcached work", func() error {
			end++ // each try is a miss, because the edge does not repeat a failed write to memcached
			if _, _, err := p.get("http", fmt.Sprint("/sequence/region/human/7:11001-", end)); err != nil {
				return err
			}

			s, err := p.status()
			if err != nil {
				return err
			}

			serving := slices.DeleteFunc(s.Origins, func(o status.Origin) bool { return o.State != "serving" })
			if len(serving) != 2 || s.Memcached.Stores == 0 {
				return fmt.Errorf("%d origins serve, and memcached has %d entries", len(serving), s.Memcached.Stores)
			}
			return nil
		})
	}
}

// checkRegionDrain shows that a drained region keeps its pods behind the load balancer.
func checkRegionDrain(c *cluster) {
	p := c.pods["edge-0"]

	p.succeed("edge", "drain", "europe", "--for", "1h", "--why", "a test")
	p.expect("/.well-known/mirrors.json", "draining")
	check(c.t, p.probe())

	p.succeed("edge", "resume", "europe")
}

// checkLoad loads dumps into an origin's volume.
func checkLoad(p *pod) {
	dumps := os.DirFS(filepath.Join(e2e.Root(p.t), "pkg/origin/testdata/dump"))
	check(p.t, os.CopyFS(filepath.Join(p.root(p.main()), "data/dumps"), dumps))

	_, err := p.exec("origin", "load", "--from", "/data/dumps", "--db", "/data/ensembl/")
	check(p.t, err)
}

func checkHTTPS(p *pod) {
	url := fmt.Sprintf("https://localhost:%d/-/healthz", p.main().port("https").ContainerPort)

	_, err := p.output(shellCommand("SSL_CERT_FILE=certificate.pem edge healthcheck --url " + url))
	check(p.t, err)
}

func (c *cluster) edges() (list []*pod) {
	for _, p := range c.pods {
		if p.main().Name == "edge" {
			list = append(list, p)
		}
	}
	return list
}

// expectNodes waits until each edge sees exactly these nodes, by gossip and by its probes.
func (c *cluster) expectNodes(want ...string) {
	for _, p := range c.edges() {
		eventually(c.t, p.Metadata.Name+" sees all nodes", func() error {
			s, err := p.status()
			if err != nil {
				return err
			}

			var names []string
			for _, n := range s.Nodes {
				if n.Membership != "alive" || n.State != "serving" {
					return fmt.Errorf("%s is %s and %s", n.Name, n.Membership, n.State)
				}
				names = append(names, n.Name)
			}

			slices.Sort(names)
			if !slices.Equal(names, want) {
				return fmt.Errorf("the nodes are %v, want %v", names, want)
			}
			return nil
		})
	}
}

// expectReceipt waits for a purge that exactly these nodes confirm.
func (c *cluster) expectReceipt(nodes ...string) {
	eventually(c.t, "all nodes confirm a purge", func() error {
		receipt, err := c.pods["edge-0"].exec("edge", "purge", "--all")
		if err == nil && !strings.Contains(receipt, fmt.Sprintf("%d of %[1]d", len(nodes))) {
			return fmt.Errorf("want a receipt of %v:\n%s", nodes, receipt)
		}
		return err
	})
}

type edgeStatus struct {
	status.Report
	Memcached struct{ Stores int }
}

func (p *pod) status() (s edgeStatus, err error) {
	url := fmt.Sprintf("http://%s:%d/status.json", p.address, p.main().port("admin").ContainerPort)
	request, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return s, err
	}
	request.Header.Set("Authorization", "Bearer "+string(bytes.TrimSpace(readFile(p.t, home("keys/admin.token")))))

	_, body, err := fetch(podClient, request)
	if err != nil {
		return s, err
	}

	err = json.Unmarshal(body, &s)
	return s, err
}

// hit returns an error unless a cache answers a lookup.
func (p *pod) hit() error {
	header, body, err := p.get("http", lookup)
	if err != nil {
		return err
	}

	cacheStatus := header.Get("Cache-Status")
	if !strings.Contains(cacheStatus, "; hit") || !bytes.Contains(body, []byte("BRAF")) {
		return fmt.Errorf("Cache-Status is %q, with the body %s", cacheStatus, body)
	}
	return nil
}

// expect waits until a public path's response contains a text.
func (p *pod) expect(path, want string) {
	eventually(p.t, path+" has "+want, func() error {
		_, body, err := p.get("http", path)
		if err == nil && !bytes.Contains(body, []byte(want)) {
			return fmt.Errorf("the response is %s", body)
		}
		return err
	})
}

func expectRefusal(t *testing.T, err error, reason string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), reason) {
		t.Fatalf("got %v, want a refusal with %s", err, reason)
	}
}

// mebibytes parses a size like 512MiB or 1Gi.
func mebibytes(t *testing.T, size string) int {
	number := strings.TrimRight(size, "MGiB")
	factor := map[string]int{"Mi": 1, "Gi": 1024}[strings.TrimSuffix(size[len(number):], "B")]

	n, err := strconv.Atoi(number)
	if err != nil || factor == 0 {
		t.Fatalf("%q is no size in Mi or Gi", size)
	}
	return n * factor
}
