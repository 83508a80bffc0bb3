package variantstore

import (
	"context"
	"sort"
	"unsafe"

	"mirrornet/pkg/genome/genomedb/memory"
)

// stream holds the blocks of some trees.
type stream interface {
	read(ctx context.Context, offset, length int64) ([]byte, error)
	// explain adds the stream's name to an error.
	explain(error) error
}

// tree reads sorted rows.
type tree struct {
	stream stream
	layout layout
	root   child
	nodes  *memory.LRU[nodeKey]
}

// node is a parsed block: a leaf or a directory.
type node struct {
	leaf     block
	children []child
}

type nodeKey struct {
	tree           *tree
	offset, height int64
}

func (t *tree) node(ctx context.Context, c *child) (*node, error) {
	key := nodeKey{t, c.offset, c.height}
	cached, ok := t.nodes.Lookup(key)
	if ok {
		return cached.(*node), nil
	}

	data, err := t.stream.read(ctx, c.offset, c.length)
	if err != nil {
		return nil, err
	}

	n := &node{}
	if c.height == 0 {
		n.leaf, err = parseBlock(data, c.offset, t.layout)
	} else {
		n.children, err = parseDirectory(data, c.offset, c.height)
	}
	if err != nil {
		return nil, t.stream.explain(err)
	}

	t.nodes.Add(key, n, int64(unsafe.Sizeof(*n))+n.leaf.size+int64(len(n.children))*int64(unsafe.Sizeof(child{})))
	return n, nil
}

// visitor receives one row of a leaf.
type visitor func(leaf *block, row int) error

// search visits, in order, the rows whose key is at most high and which reach low.
func (t *tree) search(ctx context.Context, low, high int64, visit visitor) error {
	return t.searchBelow(ctx, &t.root, low, high, visit)
}

func (t *tree) searchBelow(ctx context.Context, c *child, low, high int64, visit visitor) error {
	if c.rows == 0 || c.key > high || c.reach < low {
		return nil
	}

	n, err := t.node(ctx, c)
	if err != nil {
		return err
	}
	if c.height == 0 {
		return t.searchLeaf(&n.leaf, low, high, visit)
	}

	first := sort.Search(len(n.children), func(i int) bool { return n.children[i].reachSoFar >= low })
	for i := first; i < len(n.children) && n.children[i].key <= high; i++ {
		if n.children[i].reach < low {
			continue
		}
		if i > first && ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := t.searchBelow(ctx, &n.children[i], low, high, visit); err != nil {
			return err
		}
	}
	return nil
}

func (t *tree) searchLeaf(leaf *block, low, high int64, visit visitor) error {
	keys := &leaf.numbers[0]
	longest := int64(0)
	if t.layout.intervals {
		longest = max(leaf.numbers[1].bound(), 0)
	}

	first := sort.Search(leaf.rows, func(i int) bool {
		key := keys.at(i)
		return key >= low || uint64(low-key) <= uint64(longest)
	})

	for i := first; i < leaf.rows; i++ {
		key := keys.at(i)
		if key > high {
			break
		}

		endsBefore := t.layout.intervals && key+max(leaf.numbers[1].at(i), 0) < low
		if endsBefore {
			continue
		}
		if err := visit(leaf, i); err != nil {
			return err
		}
	}
	return nil
}

// values returns number 1 of each row that has a key.
func (t *tree) values(ctx context.Context, key int64) (values []int64, err error) {
	err = t.search(ctx, key, key, func(leaf *block, row int) error {
		values = append(values, leaf.numbers[1].at(row))
		return nil
	})
	return values, err
}

// row finds a row by its number, counting from 0.
func (t *tree) row(ctx context.Context, number int64) (leaf *block, row int, err error) {
	for c := &t.root; ; {
		n, err := t.node(ctx, c)
		if err != nil {
			return nil, 0, err
		}

		within := number - c.firstRow
		if c.height == 0 && within >= 0 && within < int64(n.leaf.rows) {
			return &n.leaf, int(within), nil
		}

		after := sort.Search(len(n.children), func(i int) bool { return n.children[i].firstRow > number })
		if after == 0 {
			return nil, 0, t.stream.explain(errDamaged)
		}
		c = &n.children[after-1]
	}
}
