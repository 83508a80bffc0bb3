// Package fanout lets many clients read one response body while it is still being downloaded.
//
// A [Body] is buffered in full if it is at most [MaxBuffered] bytes long and the process's memory budget has room.
// Otherwise it may move to a file of the disk tier, which each reader follows at its own pace. Without a file, or once
// that is full, it is windowed: only two chunks stay in memory, and the slowest [Reader] sets the download's pace.
// A compressed body stays compressed here, but the length of its content decides.
//
// One goroutine, the writer, reads from the source and fills the Body. Each Reader has an owner, which is the code that
// sends its bytes to a client. This package never removes a Reader, and a window waits for the slowest without a limit.
// So an owner that waits for a slow client must keep asking [Reader.InTheWay], and close the Reader if that is true.
// It can then get the rest with a fetch of its own.
package fanout
