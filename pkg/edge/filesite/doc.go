// Package filesite is an edge's way to the download sites that it mirrors. Each response of such a site passes its
// [Transport], so the layers above see one safe header and one body, however many requests that body has taken.
//
//	transport.go  takes a request through the other files
//	site.go       sends it from one of its site's places, and notes refusals; places.go shares those places out
//	denials.go    judges a response that is not the file; known.go remembers the files that it asks for
//	catchall.go   recognises a 200 that the site sends for every name; moves.go a redirect to a file's new place
//	faults.go     tells the operator of a site that delivers no file
//	download.go   splits and resumes a body; reserve.go finishes it after the site has replaced the file
//	messages.go   filters the headers
//	websites.go   opens the files of a public site to all websites
//	clients.go    keeps a client from joining two versions of a file
//
// # Decisions
//
// Only a file replaces a stored file. A failing site may answer 404 or 403, redirect, or send a page. Such a denial
// counts only while the site delivers another file. Otherwise it becomes a 503, which the caches of all releases take
// for an outage. A folder's listing cannot decide this, because lost storage looks like a withdrawn folder. Always
// serving the copy would keep a moved file old for ever. For that reason, a 301 or 308 that keeps the file's name always
// counts. The edge never follows it, because only the operator may choose the hosts that it asks.
//
// A site marks none of its responses, so only further requests show that a 200 is not the file. A healthy site should
// not get these. They are sent if a response has another form than the copy that it would replace, or is a web page.
//
// A site gets a fixed number of requests at once, because it sees a whole network as one client. Downloads take turns
// at these places, so long files and slow clients keep nobody out. With HTTP/2, each stream takes a place. A turn
// comes only every few seconds, so one of the places passes from one new request to the next while these are short.
package filesite
