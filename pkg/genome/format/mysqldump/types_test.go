package mysqldump

import (
	"fmt"
	"strings"
	"testing"
)

func TestAffinityOfEveryType(t *testing.T) {
	for want, names := range map[Affinity]string{
		Integer: "bit bool boolean tinyint smallint mediumint int integer bigint year serial",
		Real:    "float double real decimal dec numeric fixed",
		Text:    "char character varchar tinytext text mediumtext longtext enum set json date time datetime timestamp",
		Blob:    "binary varbinary tinyblob blob mediumblob longblob",
	} {
		for name := range strings.FieldsSeq(names) {
			if got := (&Column{Type: name}).Affinity(); got != want {
				t.Errorf("%s is %q, want %s", name, got, want)
			}
		}
	}
}

// The ranges are those of MySQL's manual.
func TestRangeOfEveryIntegerType(t *testing.T) {
	for name, greatest := range map[string]int64{
		"bool": 127, "boolean": 127, "tinyint": 127, "smallint": 32767, "mediumint": 8388607, "int": 2147483647,
		"integer": 2147483647,
	} {
		for unsigned, ends := range map[bool][2]int64{false: {-greatest - 1, greatest}, true: {0, 2*greatest + 1}} {
			column := Column{Type: name, Unsigned: unsigned}

			for n, fits := range map[int64]bool{ends[0] - 1: false, ends[0]: true, ends[1]: true, ends[1] + 1: false} {
				if got, err := column.Value(Field{Data: fmt.Append(nil, n)}); (err == nil && got == n) != fits {
					t.Errorf("%d in %s, unsigned %v: got %v, %v", n, name, unsigned, got, err)
				}
			}
		}
	}
}

// MySQL's latin1 is Windows-1252, and keeps the five bytes that Windows leaves undefined.
func TestBytesOfLatin1(t *testing.T) {
	const want = "€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ\u00a0"

	var data []byte
	for b := byte(0x80); b <= 0xa0; b++ {
		data = append(data, b)
	}

	if got, err := (&Column{Type: "text"}).Value(Field{Data: data}); err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestStatementsAndAttributesWithoutEffect(t *testing.T) {
	var text string
	for word := range strings.FieldsSeq("SET DROP LOCK UNLOCK USE SELECT PREPARE EXECUTE DEALLOCATE START COMMIT") {
		text += word + " a;"
	}

	text += "CREATE TEMPORARY TABLE IF NOT EXISTS t (a int SIGNED NULL GENERATED ALWAYS AS (1) VIRTUAL STORED " +
		"PERSISTENT INVISIBLE VISIBLE ASCII UNICODE COMMENT 'c' STORAGE DISK COLUMN_FORMAT FIXED, b int ZEROFILL, " +
		"FULLTEXT (a), SPATIAL (a))"

	s, err := ParseSchema("s", strings.NewReader(text))
	if want := "table t, line 1\n  a int(0) INTEGER\n  b int(0) INTEGER unsigned\n"; err != nil || describe(s) != want {
		t.Errorf("got %v\n%s", err, describe(s))
	}
}
