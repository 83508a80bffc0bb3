package variantstore

import "math"

// child describes a block and all blocks below it.
type child struct {
	key, reach     int64 // the least key, and the greatest that a row reaches
	firstRow, rows int64
	offset, length int64 // in the stream
	height         int64 // 0 for a leaf

	// reachSoFar is the greatest reach of this child and those before it. It is not stored.
	reachSoFar int64
}

var directoryLayout = layout{numbers: 7, blockRows: 256}

// maxHeight is enough for 2^64 leaves.
const maxHeight = 8

func (c *child) row() row {
	return row{numbers: []int64{c.key, c.reach, c.firstRow, c.rows, c.offset, c.length, c.height}}
}

// parseDirectory returns the children of a directory of the given height.
func parseDirectory(data []byte, offset, height int64) ([]child, error) {
	b, err := parseBlock(data, offset, directoryLayout)
	if err != nil {
		return nil, err
	}

	children := make([]child, b.rows)
	reach := int64(math.MinInt64)
	for i := range children {
		n := b.numbers
		c := child{key: n[0].at(i), reach: n[1].at(i), firstRow: n[2].at(i), rows: n[3].at(i), offset: n[4].at(i),
			length: n[5].at(i), height: n[6].at(i)}

		before := c.offset >= 0 && c.length >= 0 && c.offset <= offset && c.length <= offset-c.offset
		below := c.height >= 0 && c.height < height
		if !before || !below {
			return nil, errDamaged
		}

		reach = max(reach, c.reach)
		c.reachSoFar = reach
		children[i] = c
	}
	return children, nil
}
