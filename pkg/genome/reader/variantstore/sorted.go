package variantstore

import (
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
)

// Sorter sorts entries by key in bounded memory.
type Sorter interface {
	// Add copies an entry.
	Add(key, data []byte) error
	// Each calls do for all entries in key order. It is called at most once.
	Each(do func(key, data []byte) error) error
	// Close frees memory and files. It may be called twice.
	Close() error
}

// NewSorter makes a Sorter. A writer has at most two that hold entries at one time.
type NewSorter func() Sorter

// sortedRows passes rows through a Sorter.
type sortedRows struct {
	layout    layout
	sorter    Sorter
	common    []commonTexts // by column
	key, data []byte
}

// commonTexts numbers the first texts of a column. The numbers halve the size of the sorter's file.
type commonTexts struct {
	list   []string
	number map[string]int
}

const (
	maxCommonTexts  = 4096
	maxCommonLength = 400
)

// A text starts with one of these tags.
const (
	nullTag        = iota
	literalTag     // followed by the length and the bytes
	firstCommonTag // plus the text's number
)

// signBit makes the bytes of signed numbers sort in numeric order.
const signBit = 1 << 63

func newSortedRows(l layout, sorter Sorter) *sortedRows {
	s := &sortedRows{layout: l, sorter: sorter}
	for range l.texts {
		s.common = append(s.common, commonTexts{number: map[string]int{}})
	}
	return s
}

func (s *sortedRows) add(r row) error {
	s.key, s.data = s.key[:0], s.data[:0]

	for _, n := range r.numbers[:s.layout.sortedBy] {
		s.key = binary.BigEndian.AppendUint64(s.key, uint64(n)^signBit)
	}
	for _, n := range r.numbers[s.layout.sortedBy:] {
		s.data = binary.AppendVarint(s.data, n)
	}
	for i, text := range r.texts {
		s.data = s.common[i].appendText(s.data, text)
	}

	return s.sorter.Add(s.key, s.data)
}

func (c *commonTexts) appendText(to []byte, text sql.NullString) []byte {
	if !text.Valid {
		return append(to, nullTag)
	}

	number, isCommon := c.number[text.String]
	if !isCommon && len(c.list) < maxCommonTexts && len(text.String) <= maxCommonLength {
		number, isCommon = len(c.list), true
		c.number[text.String] = number
		c.list = append(c.list, text.String)
	}
	if isCommon {
		return binary.AppendUvarint(to, uint64(firstCommonTag+number))
	}

	to = binary.AppendUvarint(append(to, literalTag), uint64(len(text.String)))
	return append(to, text.String...)
}

func (c *commonTexts) cutText(data []byte) (text sql.NullString, rest []byte) {
	tag, size := binary.Uvarint(data)
	data = data[size:]

	switch tag {
	case nullTag:
		return sql.NullString{}, data
	case literalTag:
		length, size := binary.Uvarint(data)
		data = data[size:]
		return present(string(data[:length])), data[length:]
	}
	return present(c.list[tag-firstCommonTag]), data
}

// rowsPerCheck is the number of rows between checks for cancellation.
const rowsPerCheck = 1 << 14

// drain calls do for all rows in order, and closes the sorter. The row is valid only during the call.
func (s *sortedRows) drain(ctx context.Context, do func(row) error) error {
	r := newRow(s.layout)
	count := 0

	err := s.sorter.Each(func(key, data []byte) error {
		count++
		if count%rowsPerCheck == 0 && ctx.Err() != nil {
			return ctx.Err()
		}

		for i := range s.layout.sortedBy {
			r.numbers[i] = int64(binary.BigEndian.Uint64(key[8*i:]) ^ signBit)
		}
		for i := s.layout.sortedBy; i < len(r.numbers); i++ {
			n, size := binary.Varint(data)
			r.numbers[i], data = n, data[size:]
		}
		for i := range r.texts {
			r.texts[i], data = s.common[i].cutText(data)
		}

		return do(r)
	})
	return errors.Join(err, s.sorter.Close())
}

// writeTree drains the rows into a tree with the given layout. It calls check, if not nil, before it adds a row.
func (s *sortedRows) writeTree(ctx context.Context, out *streamWriter, l layout, check func(row) error) error {
	tree := newTreeWriter(out, l)

	err := s.drain(ctx, func(r row) error {
		if check != nil {
			if err := check(r); err != nil {
				return err
			}
		}
		return tree.add(r)
	})
	if err != nil {
		return err
	}
	return tree.finish()
}

// writeTable drains the rows into a table with one tree. add decides what the tree gets for a row.
func (s *sortedRows) writeTable(ctx context.Context, output Output, l layout, add func(*treeWriter, row) error) error {
	out := newStreamWriter(output)
	tree := newTreeWriter(out, l)

	if err := s.drain(ctx, func(r row) error { return add(tree, r) }); err != nil {
		return err
	}
	if err := tree.finish(); err != nil {
		return err
	}
	return out.finish()
}

// RepeatedIDError reports that two rows have the same primary key.
type RepeatedIDError struct{ ID int64 }

func (e *RepeatedIDError) Error() string { return "rows repeat the primary key" }

// uniqueKeys returns a check of sorted rows that fails if a key repeats.
func uniqueKeys() func(row) error {
	var last sql.NullInt64

	return func(r row) error {
		key := sql.NullInt64{Int64: r.numbers[0], Valid: true}
		if key == last {
			return &RepeatedIDError{key.Int64}
		}

		last = key
		return nil
	}
}
