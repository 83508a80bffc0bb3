// Package files checks download sites, ranges and long bodies:
//   - A client gets one version of a file, whole or with a visible error, also if it changes or its download breaks.
//   - htslib never gets an index with another version of its file.
//   - A file that any node has stored is served while its site fails, and a site's false denial deletes nothing.
//   - A site gets only so many connections, and long downloads do not hold up short requests.
package files
