//go:build linux

package kubernetes

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
)

// A cluster runs the pods of one namespace, in a network of their own.
type cluster struct {
	t         *testing.T
	api       controlPlane
	images    map[string]image
	namespace string
	number    int // the second byte of its addresses
	started   int // counts the pods, so that each gets a new address
	pods      map[string]*pod
}

func newCluster(t *testing.T, api controlPlane, images map[string]image, namespace string, number int) *cluster {
	c := &cluster{t: t, api: api, images: images, namespace: namespace, number: number, pods: map[string]*pod{}}
	startNameServer(t, api, c.nameServer())
	return c
}

func (c *cluster) nameServer() string { return fmt.Sprintf("10.%d.0.1", c.number) }

// start waits for the controller to create the named pods, and runs them.
func (c *cluster) start(names ...string) {
	for _, name := range names {
		c.started++
		p := &pod{cluster: c, address: fmt.Sprintf("10.%d.0.%d", c.number, 10+c.started)}

		eventually(c.t, "the pod "+name+" is admitted", func() error {
			p.podObject = podObject{}

			err := c.api.get(corePath(c.namespace, "pods", name), &p.podObject)
			if err == nil && p.Status.PodIP != "" {
				return errors.New("the old pod still exists")
			}
			return err
		})

		plug(c.t, p.address)
		p.report(fmt.Sprintf(`{"podIP": %q}`, p.address))
		c.pods[name] = p
	}

	c.connectServices(names)
	for _, name := range names {
		c.pods[name].start()
	}
}

func (c *cluster) waitUntilReady() {
	for _, p := range c.pods {
		p.waitUntilReady()
	}
}

// connectServices checks the Services that select the named pods, and gives the pods their reserved addresses.
func (c *cluster) connectServices(names []string) {
	var services struct{ Items []service }
	check(c.t, c.api.get(corePath(c.namespace, "services", ""), &services))

	for _, s := range services.Items {
		selected, err := c.api.pods(c.namespace, s.Spec.Selector)
		check(c.t, err)

		if s.Spec.Type == "LoadBalancer" && s.Spec.ExternalTrafficPolicy != "Local" {
			c.t.Errorf("the Service %s hides the clients' addresses", s.Metadata.Name)
		}

		for _, object := range selected {
			if slices.Contains(names, object.Metadata.Name) {
				c.connect(s, c.pods[object.Metadata.Name])
			}
		}
	}
}

func (c *cluster) connect(s service, p *pod) {
	var passed []string // the ports that keep their numbers
	for _, port := range s.Spec.Ports {
		target := p.main().port(port.TargetPort)
		if target.Protocol != port.Protocol {
			c.t.Errorf("the Service %s needs a %s port named %s", s.Metadata.Name, port.Protocol, port.TargetPort)
		}

		if target.ContainerPort == port.Port {
			passed = append(passed, target.Name)
		}
	}
	p.services = append(p.services, s.Metadata.Name)

	// The test runs no balancer that several pods share. It reaches those pods at the Service's target ports.
	isShared := s.Spec.Selector["statefulset.kubernetes.io/pod-name"] == ""
	if s.Spec.LoadBalancerIP == "" || isShared {
		return
	}

	// The test's balancer passes every port at all times.
	complete := slices.Equal(passed, []string{"http", "gossip-tcp", "gossip-udp"})
	if !complete || !s.Spec.PublishNotReadyAddresses {
		c.t.Errorf("the Service %s must pass HTTP and gossip, also to a starting pod: %+v", s.Metadata.Name, s.Spec)
	}
	addBalancer(c.t, p.address, s.Spec.LoadBalancerIP)
}

// stop ends the processes of the named pods at the same time.
func (c *cluster) stop(names ...string) {
	errs := make([]error, len(names))

	var stopping sync.WaitGroup
	for i, name := range names {
		stopping.Go(func() { errs[i] = c.pods[name].stop() })
	}
	stopping.Wait()
	check(c.t, errors.Join(errs...))

	for _, name := range names {
		unplug(c.t, c.pods[name].address)
		delete(c.pods, name)
	}
}

// evict asks to remove a pod, like kubectl drain. The disruption budget may refuse that.
func (c *cluster) evict(name string) error {
	body := fmt.Sprintf(`{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": %q}}`, name)
	return c.api.send(http.MethodPost, corePath(c.namespace, "pods", name)+"/eviction", body, nil)
}

// remove deletes pods, whatever the disruption budget says, and stops them.
func (c *cluster) remove(names ...string) {
	for _, name := range names {
		check(c.t, c.api.send(http.MethodDelete, corePath(c.namespace, "pods", name), "", nil))
	}
	c.stop(names...)
}
