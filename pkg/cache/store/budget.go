package store

// A process with a memory tier of N bytes should use at most 1.25 × N + 128 MiB. The extra quarter is headroom for the
// garbage collector. The 128 MiB cover the budgets below, connections, and about 40 MiB of code, tables and encoders.
const (
	// FetchBytes is about the room for responses that are being fetched, within an edge's memory for its clients.
	FetchBytes = 32 << 20
	// CompressBytes limits the total size of bodies that await compression in the memory tier.
	CompressBytes = 8 << 20
	// WriteBytes limits the total size of bodies queued for memcached or the disk. It exceeds MaxBody so that one body
	// cannot fill the queue. Beside a memcached server that has taken all of it, each other one still gets its share.
	WriteBytes = MaxBody + 8<<20
	// IndexBytes limits the disk tier's index of the records that share files.
	IndexBytes = 20 << 20
	// WriteOverhead is the approximate memory of a queued write without its key and body.
	WriteOverhead = 1 << 10
)
