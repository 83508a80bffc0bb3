//go:build linux

package kubernetes

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/miekg/dns"
	"go.yaml.in/yaml/v4"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/e2e"
)

const (
	examples = "deploy/kubernetes/examples/"

	// geneLookup finds the one gene that loadRelease loads.
	geneLookup = "/lookup/id/g1"
)

// TestComponents adds the publisher and DNS to the overlay one-cluster, as the manual says. The origin of a second
// cluster follows that publisher through an edge.
func TestComponents(t *testing.T) {
	if testing.Short() {
		t.Skip("size: a Kubernetes control plane and the pods of two clusters")
	}
	if home() == "" {
		rerunInSandbox(t)
		return
	}

	check(t, os.CopyFS(home("deploy/kubernetes"), os.DirFS(filepath.Join(e2e.Root(t), "deploy/kubernetes"))))
	startNetwork(t)
	images := buildImages(t)
	api := startControlPlane(t)
	europe := newCluster(t, api, images, "mirrornet", 1)
	asia := newCluster(t, api, images, "asia", 2)

	m := readManual(t)
	check(t, os.CopyFS(home(examples, "asia"), os.DirFS(home(examples, "one-cluster"))))
	addToOverlay(t, "one-cluster", m.withPublisher)
	addToOverlay(t, "one-cluster", m.withDNS)
	europe.follow(m.install)
	europe.follow(m.publishKeys)

	europe.start("publisher-0", "origin-0", "origin-1", "edge-0", "edge-1")
	checkPublisherPods(europe)
	publishFirstRelease(europe, m)

	europe.expectNodes("europe-edge-0", "europe-edge-1")
	checkEdge(europe.pods["edge-0"], "edge", "edge-gossip")
	europe.follow(m.records)
	checkDNS(europe)

	startFollower(asia, europe.pods["edge-0"], m)
	checkRollout(europe, asia, m)
}

// addToOverlay appends entries to the lists of an example's kustomization.yaml.
func addToOverlay(t *testing.T, example, entries string) {
	path := home(examples, example, "kustomization.yaml")

	var overlay map[string]any
	check(t, yaml.Unmarshal(readFile(t, path), &overlay))

	var lists map[string][]any
	check(t, yaml.Unmarshal([]byte(entries), &lists))
	for key, added := range lists {
		list, _ := overlay[key].([]any)
		overlay[key] = append(list, added...)
	}

	text, err := yaml.Marshal(overlay)
	check(t, err)
	writeFile(t, path, text, 0o644)
}

// checkPublisherPods shows that the overlay's image reaches the publisher, and that no server has its secret key.
func checkPublisherPods(c *cluster) {
	want := c.pods["origin-0"].main().Image
	for _, each := range c.pods["publisher-0"].Spec.Containers {
		if each.Image != want {
			c.t.Errorf("the publisher's container %s has the image %s, want %s", each.Name, each.Image, want)
		}
	}

	for name, p := range c.pods {
		for _, mount := range p.main().VolumeMounts {
			_, err := os.Stat(filepath.Join(p.root(p.main()), mount.MountPath, "publish.key"))
			if !errors.Is(err, os.ErrNotExist) {
				c.t.Errorf("%s has the publisher's secret key in %s: %v", name, mount.MountPath, err)
			}
		}
	}
}

// publishFirstRelease takes a cluster with empty volumes to its first answers.
func publishFirstRelease(c *cluster, m manual) {
	publisher := c.pods["publisher-0"]
	restart := publisher.awaitCrash()

	// A replica that waits must get no requests, and the kubelet must not end it.
	replica := c.pods["origin-0"]
	for _, pr := range []probe{replica.main().StartupProbe, replica.main().LivenessProbe} {
		eventually(c.t, "a replica without data is alive", func() error {
			_, _, err := replica.get(pr.HTTPGet.Port, pr.HTTPGet.Path)
			return err
		})
	}
	expectRefusal(c.t, replica.probe(), "503")

	loadRelease(publisher, 1, "oldA")
	c.follow(m.publish)
	restart()

	c.waitUntilReady()
	c.expectGene("oldA")
}

// loadRelease loads a genome with one gene of the given name.
func loadRelease(p *pod, release int, name string) {
	loader := p.container("loader")
	dir := filepath.Join(p.root(loader), "tmp")

	const row = "chr1\tx\t%s\t1\t30\t.\t+\t0\tgene_id \"g1\"; transcript_id \"t1\"; gene_name %q;\n"
	writeFile(p.t, filepath.Join(dir, "genes.gtf"), fmt.Appendf(nil, row+row, "exon", name, "CDS", name), 0o644)
	writeFile(p.t, filepath.Join(dir, "genome.fa"), []byte(">chr1\nATGGCTAAACGTGAGACTGTTGGTTGGTAAAAAA\n"), 0o644)

	_, err := p.output(p.command(loader, []string{"origin", "load", "--annotation=/tmp/genes.gtf",
		"--fasta=/tmp/genome.fa", "--species=my_species", "--assembly=v1", fmt.Sprint("--release=", release),
		"--db=/data/ensembl/"}))
	check(p.t, err)
}

// expectGene waits until each running pod gives the gene that name.
func (c *cluster) expectGene(name string) {
	for _, p := range c.pods {
		p.expect(geneLookup, name)
	}
}

// startFollower runs an origin in a cluster that reaches only the public address of an edge.
func startFollower(c *cluster, edge *pod, m manual) {
	const edgeAddress, outgoingAddress = "198.51.100.10", "198.51.100.20"

	addBalancer(c.t, edge.address, edgeAddress)
	host := fmt.Sprint(edgeAddress, ":", edge.main().port("http").ContainerPort)
	addToOverlay(c.t, "asia", strings.ReplaceAll(m.withFollow, "europe.example.org", host))

	refuseWarnings(c.t, shell(c.t, `
		cd `+examples+`asia
		sed -i 's/^namespace: .*/namespace: asia/' kustomization.yaml
		kustomize build | kubectl apply --server-side --validate=strict -f -
		kubectl -n asia create secret generic publish-keys --from-file ~/publish.pub`))

	c.start("origin-0")
	addBalancer(c.t, c.pods["origin-0"].address, outgoingAddress)
	c.waitUntilReady()
	c.expectGene("oldA")
}

// checkRollout publishes a second release and takes it back. Then the region does without its publisher.
func checkRollout(europe, asia *cluster, m manual) {
	t, publisher := europe.t, europe.pods["publisher-0"]

	// A new process has certainly read the folder, and still must not serve the unpublished load.
	loadRelease(publisher, 2, "newA")
	europe.remove("publisher-0")
	europe.start("publisher-0")
	europe.waitUntilReady()
	europe.expectGene("oldA")

	europe.follow(m.publish)
	europe.expectGene("newA")
	asia.expectGene("newA")

	europe.follow(m.rollback)
	europe.expectGene("oldA")
	asia.expectGene("oldA")

	for _, p := range europe.edges() {
		eventually(t, "the publisher and both replicas serve", func() error {
			s, err := p.status()
			if err != nil {
				return err
			}

			isOut := func(o status.Origin) bool { return o.State != "serving" }
			if len(s.Origins) != 3 || slices.ContainsFunc(s.Origins, isOut) {
				return fmt.Errorf("the origins are %+v", s.Origins)
			}
			return nil
		})
	}

	// No cache has this path, so a replica must answer.
	europe.remove("publisher-0")
	for _, p := range europe.edges() {
		p.expect(geneLookup+"?expand=1", "oldA")
	}
}

// checkDNS asks each edge for the hostnames, at the ports to which the Service's port 53 leads.
func checkDNS(c *cluster) {
	var s service
	check(c.t, c.api.get(corePath(c.namespace, "services", "edge"), &s))

	var protocols []string
	for _, port := range s.Spec.Ports {
		if port.Port != 53 {
			continue
		}
		protocols = append(protocols, port.Protocol)

		for _, p := range c.edges() {
			server := fmt.Sprint(p.address, ":", p.main().port(port.TargetPort).ContainerPort)
			for _, name := range []string{"rest.example.org.", "europe.example.org."} {
				expectAddress(c.t, port.Protocol, server, name, s.Spec.LoadBalancerIP)
			}
		}
	}

	slices.Sort(protocols)
	if !slices.Equal(protocols, []string{"TCP", "UDP"}) {
		c.t.Errorf("the Service passes port 53 for %v, want TCP and UDP", protocols)
	}
}

// expectAddress waits until a name server answers with authority, and with exactly one address.
func expectAddress(t *testing.T, protocol, server, name, want string) {
	client := &dns.Client{Net: strings.ToLower(protocol)}

	eventually(t, fmt.Sprintf("%s gives %s the address %s over %s", server, name, want, protocol), func() error {
		reply, _, err := client.Exchange(new(dns.Msg).SetQuestion(name, dns.TypeA), server)
		if err != nil {
			return err
		}
		if !reply.Authoritative || len(reply.Answer) != 1 {
			return fmt.Errorf("the reply is\n%s", reply)
		}

		record, isAddress := reply.Answer[0].(*dns.A)
		if !isAddress || !record.A.Equal(net.ParseIP(want)) {
			return fmt.Errorf("the answer is %s", reply.Answer[0])
		}
		return nil
	})
}
