package proxy

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
)

// This file finds the program at the other end of a connection, because few clients name themselves in CONNECT. It
// needs the /proc of Linux.

// programAt returns the name of the program that has connected from client to server on loopback. It looks only at this
// process and its descendants, and returns "" if none has that connection.
func programAt(client, server net.Addr) string {
	socket := socketOf(client, server)
	if socket == "" {
		return ""
	}

	for waiting := []string{"self"}; len(waiting) > 0; waiting = waiting[1:] {
		process := filepath.Join("/proc", waiting[0])
		if holds(process, socket) {
			name, _ := os.ReadFile(filepath.Join(process, "comm"))
			return strings.TrimSpace(string(name))
		}
		waiting = append(waiting, childrenOf(process)...)
	}
	return ""
}

// socketOf returns the client's socket as the links in a process's folder fd name it, or "".
func socketOf(client, server net.Addr) string {
	const local, remote = 1, 2 // the columns of the table
	const inode = 9

	table, err := os.Open("/proc/net/tcp")
	if err != nil {
		return ""
	}
	defer table.Close()

	for rows := bufio.NewScanner(table); rows.Scan(); {
		row := strings.Fields(rows.Text())
		if len(row) <= inode {
			continue
		}

		if hasPortOf(row[local], client) && hasPortOf(row[remote], server) {
			return "socket:[" + row[inode] + "]"
		}
	}
	return ""
}

// hasPortOf reports whether an address in the kernel's table, such as 0100007F:1F90, has the port of another.
func hasPortOf(listed string, address net.Addr) bool {
	tcp, isTCP := address.(*net.TCPAddr)
	return isTCP && strings.HasSuffix(listed, fmt.Sprintf(":%04X", tcp.Port))
}

func holds(process, socket string) bool {
	links, _ := filepath.Glob(filepath.Join(process, "fd", "*"))

	for _, link := range links {
		target, _ := os.Readlink(link) // the file may have been closed
		if target == socket {
			return true
		}
	}
	return false
}

// childrenOf returns the IDs of the processes that any thread of a process has started.
func childrenOf(process string) (ids []string) {
	lists, _ := filepath.Glob(filepath.Join(process, "task", "*", "children"))

	for _, list := range lists {
		text, _ := os.ReadFile(list) // the thread may have ended
		ids = append(ids, strings.Fields(string(text))...)
	}
	return ids
}
