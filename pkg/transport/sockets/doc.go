// Package sockets keeps a server's listening sockets open across restarts.
//
// A [Set] uses the sockets that the process inherited from systemd or from its predecessor, and binds the others.
// [Set.HandOver] starts a successor. [Connections] moves an HTTP server's clients to it. It also closes
// idle connections when they run short. [KeepFullDuplex] lets a handler respond during any upload.
//
// # Decisions
//
// Processes share one socket instead of binding two with SO_REUSEPORT, because Linux resets the queued connections of a
// socket that closes.
//
// The handover does not use cloudflare/tableflip. That library refuses a restart while an earlier process still
// finishes a download, and it does not return the new process's error message.
//
// systemd sees the exit of a main process only if that process is its child. A successor becomes one when its
// predecessor exits. If the successor ends first, the predecessor therefore exits too, and does not collect the status.
//
// A limit on connections refuses none, because one client could then shut out all others. Connections are ranked only
// during a shortage, so that a request takes no lock.
//
// http.Server.Shutdown alone loses requests. It closes a busy client's connection between two requests, and it drops
// requests that it reads after the shutdown began.
//
// With the default settings, an edge has room for about 4,400 idle connections, and for fewer with TLS. A connection
// with a request in progress is never closed to make room.
package sockets
