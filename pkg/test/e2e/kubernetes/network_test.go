//go:build linux

package kubernetes

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/miekg/dns"
	"golang.org/x/sys/unix"
)

// All pods are on one bridge. A pod has routes only to its own cluster's pods, 10.CLUSTER.0.0/24, and to the load
// balancers if it has one.
const (
	clusterDomain = ".svc.cluster.local."
	maxClusters   = 3
)

// startNetwork creates the bridge. The test has the first address of each network.
func startNetwork(t *testing.T) {
	shell(t, fmt.Sprintf(`
		mount -t proc proc /proc
		mount -t tmpfs run /run
		ip link set lo up
		ip link add pods address 02:00:00:00:00:01 up type bridge
		for cluster in $(seq %d); do ip address add 10.$cluster.0.1/24 dev pods; done`, maxClusters))
}

// plug creates the network namespace of a pod. Its name is the pod's address.
func plug(t *testing.T, address string) {
	shell(t, fmt.Sprintf(`
		ip netns add %[1]s
		ip link add %[1]s master pods up type veth peer name eth0 netns %[1]s
		ip -n %[1]s address add %[1]s/24 dev eth0
		ip -n %[1]s link set eth0 up
		ip -n %[1]s link set lo up`, address))
}

// addBalancer delivers the packets for a public address to a pod, as a pass-through load balancer does.
func addBalancer(t *testing.T, pod, public string) {
	shell(t, fmt.Sprintf("ip -n %s address add %s/24 dev eth0", pod, public))
}

func unplug(t *testing.T, address string) {
	shell(t, fmt.Sprintf("ip link delete %[1]s; ip netns delete %[1]s", address))
}

// startIn starts a command in the network namespace of a pod.
func startIn(address string, cmd *exec.Cmd) error {
	namespace, err := os.Open("/run/netns/" + address)
	if err != nil {
		return err
	}
	defer namespace.Close()

	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread ends with this goroutine

		err := unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET)
		if err == nil {
			err = cmd.Start()
		}
		done <- err
	}()
	return <-done
}

// startNameServer serves the records of headless Services on a cluster's first address.
func startNameServer(t *testing.T, api controlPlane, address string) {
	socket, err := net.ListenPacket("udp", address+":53")
	check(t, err)
	t.Cleanup(func() { socket.Close() })

	server := &dns.Server{PacketConn: socket, Handler: dns.HandlerFunc(api.serveDNS)}
	go server.ActivateAndServe()
}

func (api controlPlane) serveDNS(w dns.ResponseWriter, query *dns.Msg) {
	question := query.Question[0]
	addresses := api.resolve(question.Name)

	reply := new(dns.Msg).SetReply(query)
	reply.Authoritative = true
	if len(addresses) == 0 {
		reply.Rcode = dns.RcodeNameError
	}

	if question.Qtype == dns.TypeA {
		header := dns.RR_Header{Name: question.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}
		for _, address := range addresses {
			reply.Answer = append(reply.Answer, &dns.A{Hdr: header, A: address})
		}
	}
	w.WriteMsg(reply)
}

// resolve returns the addresses of SERVICE.NAMESPACE or POD.SERVICE.NAMESPACE below the cluster's domain.
func (api controlPlane) resolve(name string) (addresses []net.IP) {
	relative, inCluster := strings.CutSuffix(name, clusterDomain)
	labels := strings.Split(relative, ".")

	hostname := ""
	if len(labels) == 3 {
		hostname, labels = labels[0], labels[1:]
	}
	if !inCluster || len(labels) != 2 {
		return nil
	}

	var s service
	err := api.get(corePath(labels[1], "services", labels[0]), &s)
	if err != nil || s.Spec.ClusterIP != "None" {
		return nil
	}

	pods, _ := api.pods(labels[1], s.Spec.Selector) // the client asks again after a failure
	for _, p := range pods {
		published := p.Status.PodIP != "" && (s.Spec.PublishNotReadyAddresses || p.Status.Phase == "Running")
		named := hostname == "" || (hostname == p.Spec.Hostname && labels[0] == p.Spec.Subdomain)

		if published && named {
			addresses = append(addresses, net.ParseIP(p.Status.PodIP))
		}
	}
	return addresses
}
