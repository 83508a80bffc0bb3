// Package transport holds what moves bytes between machines: listeners, connections, certificates, requests and
// downloads. It chooses no region and stores no response.
//
// Its packages may import protocol and util.
package transport
