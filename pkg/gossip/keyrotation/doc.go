// Package keyrotation keeps a node's gossip keys, and rotates them on all nodes.
//
// A rotation has three steps. Each starts when every member has saved the one before:
//
//	add     the node accepts the new key
//	use     the node sends with it
//	retire  the node drops the older keys
//
// So every member can always read every other, also one that was away. No node sends with a key that it might lack.
//
// # Decisions
//
// Keys have a total order, and a node only ever moves to a higher one. A step that arrives late, twice or from a second
// operator therefore does no harm, and a rotation needs no lock, leader or clock. All operators finish the highest key.
//
// Nothing records a rotation but the members' keys. [Network.Advance] reads them to find the next step.
//
// The key file has changed if its list of keys has. Its time, inode and comments do not count, because a container gets
// a new copy at each start. A file that starts with a retired key and brings no new one is a late copy, and does not
// count either.
package keyrotation
