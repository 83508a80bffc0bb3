package disk

import (
	"context"
	"os"
	"strings"

	"mirrornet/pkg/cache/store"
)

// Keys calls visit with the key of each record in the folder. It opens every file, and skips those with a damaged key.
// Unlike Get, it waits for a slow disk.
func (d *Store) Keys(ctx context.Context, visit func(key string)) error {
	if err := d.awaitLoad(ctx); err != nil {
		return err
	}
	head := make([]byte, diskBlock)

	return d.folder.eachRecord(ctx, func(name fileName) error {
		if name.isPack() {
			_ = d.eachCurrent(name, func(_ fileName, key string) error { // like a file, one that fails is skipped
				visit(strings.Clone(key))
				return nil
			})
			return nil
		}

		key := readKey(d.folder.recordPath(name), head)
		if fileNameOf(key) == name {
			visit(key)
		}
		return nil
	})
}

// eachRecord calls visit with the name of each record's file and of each pack, until that returns an error. It needs
// no lock.
func (f diskFolder) eachRecord(ctx context.Context, visit func(fileName) error) error {
	for shard := range diskShards {
		files, err := os.ReadDir(f.shardPath(shard))
		if err != nil && !isAbsent(err) {
			return err
		}

		for _, file := range files {
			if ctx.Err() != nil {
				return ctx.Err()
			}

			name, ok := parseFileName(file.Name(), shard)
			if !ok || name.isBody() || name.isUnfinishedPack() {
				continue
			}
			if err := visit(name); err != nil {
				return err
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

// keyIn returns a copy of the key at the start of a record's file, or "".
func keyIn(file []byte) string {
	_, record, _ := cutReference(file)
	return store.DecodeKey(record)
}
