package store

import (
	"context"
	"encoding/hex"
	"os"
	"strings"
)

// Keys calls visit with the key of each record in the folder. It opens every file, and skips those with a damaged key.
// Unlike Get, it waits for a slow disk.
func (d *Disk) Keys(ctx context.Context, visit func(key string)) error {
	shards, err := os.ReadDir(d.folder.root)
	if err != nil && !isAbsent(err) {
		return err
	}

	head := make([]byte, diskBlock)
	for _, entry := range shards {
		number, err := hex.DecodeString(entry.Name())
		if err != nil || len(number) != 1 {
			continue
		}

		shard := int(number[0])
		files, err := os.ReadDir(d.folder.shardPath(shard))
		if err != nil && !isAbsent(err) {
			return err
		}

		for _, file := range files {
			if ctx.Err() != nil {
				return ctx.Err()
			}

			name, ok := parseFileName(file.Name(), shard)
			if !ok || name.isBody() {
				continue
			}

			key := readKey(d.folder.recordPath(name), head)
			if fileNameOf(key) == name {
				visit(key)
			}
		}
	}
	return nil
}

// readKey returns the unchecked key of a record's file, or "". Most keys fit into the buffer head.
func readKey(path string, head []byte) string {
	file, err := openFile(path, os.O_RDONLY)
	if err != nil {
		return ""
	}
	defer file.Close()

	n, _ := file.ReadAt(head, 0) // a short read gives no key
	key := keyIn(head[:n])
	if key == "" && n == len(head) {
		whole, _, _ := readWhole(path)
		key = keyIn(whole)
	}
	return key
}

// keyIn returns a copy of the key at the start of a record, or "".
func keyIn(record []byte) string {
	_, record, _ = cutReference(record)
	in := reader{rest: record[min(len(record), len(recordMagic)+1):]}
	in.time()
	return strings.Clone(in.string())
}
