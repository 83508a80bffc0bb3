//go:build !linux

package disk

func cacheAccess(string) readAccess { return mayBlock }

func readCached(string, readAccess, int, int) ([]byte, int64, error) { return nil, 0, errNotCached }
