package mysqldump

import (
	"bytes"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Value converts a field to int64, float64, string, []byte (a copy) or nil.
func (c *Column) Value(f Field) (any, error) {
	v, err := c.value(f)
	if v.Kind == IsBlob {
		v.Data = bytes.Clone(v.Data)
	}
	if err != nil {
		return nil, err
	}
	return v.Any(), nil
}

func (c *Column) value(f Field) (v Value, err error) {
	err = NewDecoder(&Table{Columns: []Column{*c}}).Decode(0, f, &v)
	return v, err
}

// DefaultValue returns the column's value in a row that omits it.
func (c *Column) DefaultValue() (any, error) {
	v, err := c.defaultValue()
	if err != nil {
		return nil, err
	}
	return v.Any(), nil
}

func (c *Column) defaultValue() (Value, error) {
	if c.Default == nil {
		return c.null(), nil
	}
	return c.value(Field{Data: []byte(*c.Default)})
}

// Defaults returns a row of default values. A default that is invalid for its column becomes NULL.
func (t *Table) Defaults() []Value {
	row := make([]Value, len(t.Columns))
	for i := range t.Columns {
		if v, err := t.Columns[i].defaultValue(); err == nil {
			row[i] = v
		}
	}
	return row
}

// null returns the value that MySQL stores for NULL. In a NOT NULL column that is the type's zero value. An
// AUTO_INCREMENT column stays NULL and is numbered later.
func (c *Column) null() Value {
	if !c.NotNull || c.Auto {
		return Value{}
	}
	switch c.Affinity() {
	case Integer:
		return Value{Kind: IsInt}
	case Real:
		return Value{Kind: IsFloat}
	case Blob:
		return Value{Kind: IsBlob, Data: []byte{}}
	}
	if c.Type == "enum" && len(c.Values) > 0 {
		return Value{Kind: IsText, Data: []byte(c.Values[0])}
	}
	return Value{Kind: IsText}
}

// widths holds the size in bits of the integer types narrower than 64 bits.
var widths = map[string]uint{"bool": 8, "boolean": 8, "tinyint": 8, "smallint": 16, "mediumint": 24, "int": 32,
	"integer": 32, "year": 16}

// bounds returns the range of an integer column.
func (c *Column) bounds() (least, greatest int64) {
	width, ok := widths[c.Type]
	switch {
	case !ok && c.Unsigned:
		return 0, math.MaxInt64
	case !ok:
		return math.MinInt64, math.MaxInt64
	case c.Unsigned:
		return 0, 1<<width - 1
	}
	return -1 << (width - 1), 1<<(width-1) - 1
}

func (c *Column) integer(data []byte) (int64, error) {
	s := strings.TrimSpace(string(data))
	if s == "" || s == "NULL" {
		return 0, nil
	}

	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil {
		if c.Type == "bit" && len(data) <= 8 {
			for _, b := range data {
				n = n<<8 | int64(b)
			}
			return n, nil
		}

		f, ferr := strconv.ParseFloat(s, 64)
		if ferr != nil || math.IsNaN(f) || math.IsInf(f, 0) || strings.ContainsAny(s, "xX_") {
			return 0, fmt.Errorf("%q is not an integer", clip(s))
		}
		f = math.Round(f)
		if math.Abs(f) >= 1<<63 {
			return 0, fmt.Errorf("%s does not fit in a signed 64-bit integer", clip(s))
		}
		n = int64(f)
	}

	if least, greatest := c.bounds(); n < least || n > greatest {
		sign := ""
		if c.Unsigned {
			sign = " unsigned"
		}
		return 0, fmt.Errorf("%d is out of the range of %s%s", n, c.Type, sign)
	}
	return n, nil
}

func (c *Column) real(data []byte) (float64, error) {
	s := strings.TrimSpace(string(data))
	if s == "" || s == "NULL" {
		return 0, nil
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) || strings.ContainsAny(s, "xX_") {
		return 0, fmt.Errorf("%q is not a number", clip(s))
	}
	return f, nil
}

// enum returns the member as the definition spells it. "" is MySQL's value for an invalid member. A number is a 1-based
// index.
func (c *Column) enum(s string) (string, error) {
	if m, ok := c.member(s); ok || s == "" {
		return m, nil
	}
	if n, err := strconv.Atoi(s); err == nil && n >= 0 && n <= len(c.Values) {
		if n == 0 {
			return "", nil
		}
		return c.Values[n-1], nil
	}
	return "", fmt.Errorf("%q is not one of '%s'", clip(s), strings.Join(c.Values, "','"))
}

func (c *Column) member(s string) (string, bool) {
	for _, v := range c.Values {
		if strings.EqualFold(v, strings.TrimRight(s, " ")) {
			return v, true
		}
	}
	return "", false
}

// set returns the members in definition order. A number is a bit mask.
func (c *Column) set(s string) (string, error) {
	if s == "" {
		return "", nil
	}
	var bits uint64
	for part := range strings.SplitSeq(s, ",") {
		m, ok := c.member(part)
		if !ok {
			n, err := strconv.ParseUint(s, 10, 64)
			if err != nil || (len(c.Values) < 64 && n>>len(c.Values) != 0) {
				return "", fmt.Errorf("%q is not one of '%s'", clip(part), strings.Join(c.Values, "','"))
			}
			bits = n
			break
		}
		for i, v := range c.Values {
			if v == m {
				bits |= 1 << i
				break
			}
		}
	}
	var members []string
	for i, v := range c.Values {
		if bits&(1<<i) != 0 {
			members = append(members, v)
		}
	}
	return strings.Join(members, ","), nil
}

// decode converts data to UTF-8. Valid UTF-8 is returned unchanged.
func decode(data []byte) []byte {
	if utf8.Valid(data) {
		return data
	}
	var b []byte
	for _, c := range data {
		if c >= 0x80 && c < 0xa0 {
			b = utf8.AppendRune(b, windows1252[c-0x80])
		} else {
			b = utf8.AppendRune(b, rune(c))
		}
	}
	return b
}

// windows1252 maps bytes 0x80 to 0x9f, where Windows-1252 differs from Latin-1.
var windows1252 = [32]rune{
	'€', 0x81, '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', 0x8d, 'Ž', 0x8f,
	0x90, '‘', '’', '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', 0x9d, 'ž', 'Ÿ',
}
