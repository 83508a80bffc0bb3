// Package gzipbody works with a gzip body that travels and rests as its source made it.
//
// A [Checker] verifies such a body while it arrives, and can continue one that breaks off. A [Writer] unpacks it for a
// client that does not accept gzip. A [Seeker] reads a stored one at any offset. It starts at the nearest restart point
// of an [Index], so a short range unpacks little.
package gzipbody
