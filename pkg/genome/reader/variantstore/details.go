package variantstore

import (
	"bytes"
	"database/sql"
	"fmt"
	"math"
	"strconv"

	"mirrornet/pkg/util/boolean"
)

// Details holds the columns that a variant and its features both have.
type Details struct {
	Name               string
	Source             int64 // source_id
	Class              int64 // class_attrib_id, or 0
	Somatic, Displayed bool
	MinorAllele        sql.NullString
	MinorFrequency     sql.NullFloat64
	Clinical, Evidence string // comma-separated
}

// The numbers of Details. They end a row's numbers.
const (
	nameNumber = iota
	sourceNumber
	classNumber
	somaticNumber
	displayedNumber
	frequencyDigits
	frequencyDecimals
	detailNumbers
)

// The texts of Details. They begin a row's texts.
const (
	namePrefix = iota
	minorAlleleText
	clinicalText
	evidenceText
	detailTexts
)

func (d *Details) write(r row) {
	numbers := r.numbers[len(r.numbers)-detailNumbers:]
	prefix, number := splitName(d.Name)

	numbers[nameNumber] = number
	numbers[sourceNumber] = d.Source
	numbers[classNumber] = d.Class
	numbers[somaticNumber] = boolean.Int64(d.Somatic)
	numbers[displayedNumber] = boolean.Int64(d.Displayed)
	numbers[frequencyDigits], numbers[frequencyDecimals] = packFloat(d.MinorFrequency)

	r.texts[namePrefix] = present(prefix)
	r.texts[minorAlleleText] = d.MinorAllele
	r.texts[clinicalText] = present(d.Clinical)
	r.texts[evidenceText] = present(d.Evidence)
}

func readDetails(b *block, row int) Details {
	numbers := b.numbers[len(b.numbers)-detailNumbers:]

	return Details{
		Name:           joinName(b.texts[namePrefix].at(row).String, numbers[nameNumber].at(row)),
		Source:         numbers[sourceNumber].at(row),
		Class:          numbers[classNumber].at(row),
		Somatic:        numbers[somaticNumber].at(row) != 0,
		Displayed:      numbers[displayedNumber].at(row) != 0,
		MinorAllele:    b.texts[minorAlleleText].at(row),
		MinorFrequency: unpackFloat(numbers[frequencyDigits].at(row), numbers[frequencyDecimals].at(row)),
		Clinical:       b.texts[clinicalText].at(row).String,
		Evidence:       b.texts[evidenceText].at(row).String,
	}
}

func isDisplayedGermline(b *block, row int) bool {
	numbers := b.numbers[len(b.numbers)-detailNumbers:]
	return numbers[displayedNumber].at(row) != 0 && numbers[somaticNumber].at(row) == 0
}

// maxNameDigits limits the number of a name to 40 bits.
const maxNameDigits = 12

// splitName cuts the last digits from a name. Leading zeros stay in the prefix. number is 0 if no digits are cut.
func splitName(name string) (prefix string, number int64) {
	cut := len(name)
	for cut > 0 && len(name)-cut < maxNameDigits && name[cut-1] >= '0' && name[cut-1] <= '9' {
		cut--
	}
	for cut < len(name) && name[cut] == '0' {
		cut++
	}

	for _, digit := range name[cut:] {
		number = 10*number + int64(digit-'0')
	}
	return name[:cut], number
}

func joinName(prefix string, number int64) string {
	if number == 0 {
		return prefix
	}

	var buffer [32]byte
	return string(strconv.AppendInt(append(buffer[:0], prefix...), number, 10))
}

// packNullable returns 0 for NULL, and keeps small numbers small.
func packNullable(n sql.NullInt64) int64 {
	switch {
	case !n.Valid:
		return 0
	case n.Int64 >= 0:
		return n.Int64 + 1
	}
	return n.Int64
}

func unpackNullable(n int64) sql.NullInt64 {
	if n > 0 {
		return sql.NullInt64{Int64: n - 1, Valid: true}
	}
	return sql.NullInt64{Int64: n, Valid: n != 0}
}

// packFloat writes a finite number as decimal digits, which is exact. A frequency has six, and so needs 20 bits.
func packFloat(f sql.NullFloat64) (digits, decimals int64) {
	if !f.Valid {
		return 0, packNullable(sql.NullInt64{})
	}

	var buffer [32]byte
	mantissa, exponent, _ := bytes.Cut(strconv.AppendFloat(buffer[:0], math.Abs(f.Float64), 'e', -1, 64), []byte("e"))
	power, _ := strconv.ParseInt(string(exponent), 10, 64)

	decimals = -power - 1
	for _, c := range mantissa {
		if c != '.' {
			digits = 10*digits + int64(c-'0')
			decimals++
		}
	}

	if f.Float64 < 0 {
		digits = -digits
	}
	return digits, packNullable(sql.NullInt64{Int64: decimals, Valid: true})
}

func unpackFloat(digits, packedDecimals int64) sql.NullFloat64 {
	decimals := unpackNullable(packedDecimals)
	if !decimals.Valid {
		return sql.NullFloat64{}
	}

	// A quotient is correctly rounded if both of its terms are exact.
	exactDigits := digits >= 0 && digits < 1<<53
	exactPower := decimals.Int64 >= 0 && decimals.Int64 <= 22
	if exactDigits && exactPower {
		return sql.NullFloat64{Float64: float64(digits) / math.Pow10(int(decimals.Int64)), Valid: true}
	}

	f, err := strconv.ParseFloat(fmt.Sprintf("%de%d", digits, -decimals.Int64), 64)
	return sql.NullFloat64{Float64: f, Valid: err == nil}
}
