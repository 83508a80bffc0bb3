package ctl

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// usualMemcached lists where the distributions' memcached listens. The service has a /tmp of its own.
var usualMemcached = []string{
	"127.0.0.1:11211", "[::1]:11211",
	"/run/memcached/memcached.sock", "/run/memcached/memcached.socket", "/run/memcached.sock",
}

// adoptMemcached gives the node the first memcached that responds at one of the addresses, unless a flag names the
// servers. It follows the questions, which decide whether the node has a gossip key.
func (s *setup) adoptMemcached(out io.Writer, addresses []string) {
	if _, given := s.given["cache-memcached"]; given {
		return
	}

	// Without a key, all users of the machine could read and forge the node's responses.
	if key, _ := s.gossipKey(); key == nil { // the writing of the files reports an unreadable key
		return
	}

	found := firstMemcached(addresses)
	isSocket := strings.HasPrefix(found, "/")
	isDenied := isSocket && s.installation.group != nil && !serviceMayUse(found)

	switch {
	case found == "":
		fmt.Fprintln(out, "Found no memcached on this machine. The node works without one.")
	case isDenied:
		fmt.Fprintf(out, "Found memcached at %s, but the user %s may not open that socket. "+
			"Add the user to the socket's group, and the path to cache.memcached.\n", found, serviceUser)
	default:
		fmt.Fprintf(out, "Found memcached at %s.\n", found)
		s.values["cache-memcached"] = found
	}
}

// firstMemcached returns the first address at which a memcached responds, or "".
func firstMemcached(addresses []string) string {
	i := slices.IndexFunc(addresses, isMemcached)
	if i < 0 {
		return ""
	}
	return addresses[i]
}

func isMemcached(address string) bool {
	const limit = 2 * time.Second
	network := "tcp"
	if strings.HasPrefix(address, "/") {
		network = "unix"
	}

	conn, err := net.DialTimeout(network, address, limit)
	if err != nil {
		return false
	}
	defer conn.Close()

	_ = conn.SetDeadline(time.Now().Add(limit)) // fails only if conn is closed
	fmt.Fprint(conn, "version\r\n")
	reply, _ := bufio.NewReader(io.LimitReader(conn, 256)).ReadString('\n')
	return strings.HasPrefix(reply, "VERSION ")
}

// serviceMayUse reports whether the service's user can write to a Unix socket.
func serviceMayUse(socket string) bool {
	info, err := os.Stat(socket)
	if err != nil {
		return false
	}
	if info.Mode()&0o002 != 0 {
		return true
	}

	account, err := user.Lookup(serviceUser)
	owner, known := info.Sys().(*syscall.Stat_t)
	if err != nil || !known {
		return false
	}

	groups, _ := account.GroupIds()
	return info.Mode()&0o020 != 0 && slices.Contains(groups, strconv.Itoa(int(owner.Gid)))
}
