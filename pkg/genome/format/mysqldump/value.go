package mysqldump

import "fmt"

// Kind selects the field of a Value that holds its content.
type Kind uint8

const (
	IsNull Kind = iota
	IsInt
	IsFloat
	IsText
	IsBlob
)

// Value is a column's value in a row. It is a struct and not an interface so
// that a row costs no allocation.
type Value struct {
	Kind  Kind
	Int   int64
	Float float64
	Data  []byte // UTF-8 text or a blob
}

// Any returns the value as int64, float64, string, []byte (not copied) or nil.
func (v Value) Any() any {
	switch v.Kind {
	case IsInt:
		return v.Int
	case IsFloat:
		return v.Float
	case IsText:
		return string(v.Data)
	case IsBlob:
		return v.Data
	}
	return nil
}

// ValueOf is the inverse of Any.
func ValueOf(a any) (Value, error) {
	switch a := a.(type) {
	case nil:
		return Value{}, nil
	case int64:
		return Value{Kind: IsInt, Int: a}, nil
	case float64:
		return Value{Kind: IsFloat, Float: a}, nil
	case string:
		return Value{Kind: IsText, Data: []byte(a)}, nil
	case []byte:
		return Value{Kind: IsBlob, Data: a}, nil
	}
	return Value{}, fmt.Errorf("unsupported value type %T", a)
}

// Decoder turns the fields of a table's rows into values.
type Decoder struct{ columns []decoder }

// decoder caches a column's properties to avoid a map lookup per field.
type decoder struct {
	column   *Column
	affinity Affinity
	plain    bool // text that is not enum or set
	min, max int64
}

// NewDecoder returns a Decoder for t. It retains t.
func NewDecoder(t *Table) *Decoder {
	d := &Decoder{columns: make([]decoder, len(t.Columns))}
	for i := range t.Columns {
		c := &t.Columns[i]
		d.columns[i] = decoder{column: c, affinity: c.Affinity(), plain: c.Type != "enum" && c.Type != "set"}
		d.columns[i].min, d.columns[i].max = c.bounds()
	}
	return d
}

// Decode converts a field of column i and stores it in v. v.Data may alias the field.
func (d *Decoder) Decode(i int, f Field, v *Value) error {
	c := &d.columns[i]
	if f.Null {
		null := c.column.null()
		*v = null
		return nil
	}

	switch c.affinity {
	case Integer:
		if n, ok := plainInt(f.Data); ok && n >= c.min && n <= c.max {
			*v = Value{Kind: IsInt, Int: n}
			return nil
		}
		n, err := c.column.integer(f.Data)
		*v = Value{Kind: IsInt, Int: n}
		return err
	case Real:
		n, ok := plainInt(f.Data)
		x := float64(n)
		if !ok {
			var err error
			if x, err = c.column.real(f.Data); err != nil {
				return err
			}
		}
		*v = Value{Kind: IsFloat, Float: x}
		return nil
	case Blob:
		*v = Value{Kind: IsBlob, Data: f.Data}
		return nil
	}

	if c.plain {
		*v = Value{Kind: IsText, Data: decode(f.Data)}
		return nil
	}
	for _, m := range c.column.Values { // fast path for an exact member
		if string(f.Data) == m {
			*v = Value{Kind: IsText, Data: f.Data}
			return nil
		}
	}

	var s string
	var err error
	if c.column.Type == "enum" {
		s, err = c.column.enum(string(f.Data))
	} else {
		s, err = c.column.set(string(f.Data))
	}
	*v = Value{Kind: IsText, Data: []byte(s)}
	return err
}

// plainInt parses an optional minus sign and up to 18 digits, which cannot overflow.
func plainInt(s []byte) (n int64, ok bool) {
	negative := len(s) > 1 && s[0] == '-'
	if negative {
		s = s[1:]
	}
	if len(s) == 0 || len(s) > 18 {
		return 0, false
	}
	for _, c := range s {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = n*10 + int64(c-'0')
	}
	if negative {
		n = -n
	}
	return n, true
}
