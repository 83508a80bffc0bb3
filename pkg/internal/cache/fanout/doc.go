// Package fanout lets many clients read one response body while it is still being downloaded.
//
// A [Body] is buffered in full if it is at most [MaxBuffered] bytes long and the process's memory budget has room.
// Otherwise it may move to a file of the disk tier, which each reader follows at its own pace. Without a file, or once
// that is full, it is windowed: only two chunks stay in memory, and the slowest [Reader] sets the download's pace.
// A compressed body stays compressed here, but the length of its content decides.
//
// A reader must therefore not wait for a slow client. If it has to, it asks [Reader.InTheWay] whether to leave.
package fanout
