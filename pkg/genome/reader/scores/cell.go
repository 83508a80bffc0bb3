package scores

import (
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// cell is a column, or a part of one.
type cell struct {
	column   setting
	others   []string // names of the column in other versions of the table
	optional bool     // a table may lack the column
	with     string   // a second column, whose text follows after a slash
	key      string   // key in a key=value;key=value column, such as VCF's INFO
	part     int      // 1-based part of a value such as a|b|c; 0 for the whole value
	pattern  string   // a regular expression; the group of each match is a value
	cutoff   float64  // if set, the value is PASS or FAIL; only a plugin's argument sets it
}

// value maps a response field to its cell.
type value struct {
	Output
	cell
	csq string // the name in CSQ and TSV if it is not Name; "-" for none
}

// filter is a regular expression for a column. It ignores case.
type filter struct {
	column  setting
	pattern string
}

// readValue parses a column name, or a mapping that has the key column.
func readValue(name string, n *yaml.Node) (v value, err error) {
	v.Name = name
	if n.Kind == yaml.ScalarNode {
		v.column, err = scalar(name, n)
		return v, err
	}

	err = fields(n, name, v.readField)
	if err == nil && v.column.text == "" {
		err = lineError(n.Line, "%s has no column: write column: and its name", name)
	}
	return v, err
}

func (v *value) readField(field string, key, n *yaml.Node) error {
	field = strings.ToLower(field)
	if field == "column" {
		return v.readColumns(n)
	}

	s, err := scalar(field, n)
	if err != nil {
		return err
	}

	switch field {
	case "key":
		v.key = s.text
	case "with":
		v.with = s.text
	case "csq":
		v.csq = s.text
	case "type":
		v.Type, err = oneOf(field, n, Number, Text)
	case "optional":
		var answer string
		answer, err = oneOf(field, n, "true", "false")
		v.optional = answer == "true"
	case "part":
		v.part, err = strconv.Atoi(s.text)
		if err != nil || v.part < 1 {
			return lineError(s.line, "part is %q: write a number from 1", s.text)
		}
	case "pattern":
		v.pattern = s.text
		compiled, err := regexp.Compile(s.text)
		if err != nil || compiled.NumSubexp() != 1 {
			return lineError(s.line, "pattern is %q: write a regular expression with one group in brackets", s.text)
		}
	default:
		return lineError(key.Line, "%s is not a valid key: write column, key, part, pattern, with, optional, type or csq",
			key.Value)
	}
	return err
}

func (c *cell) readColumns(n *yaml.Node) error {
	names, err := list("column", n)
	if err != nil {
		return err
	}

	c.column = names[0]
	for _, other := range names[1:] {
		c.others = append(c.others, other.text)
	}
	return nil
}

// readFilters parses a mapping from columns to regular expressions.
func readFilters(name string, n *yaml.Node) (all []filter, err error) {
	err = fields(n, name, func(column string, key, n *yaml.Node) error {
		s, err := scalar(column, n)
		if err != nil {
			return err
		}

		f := filter{setting{column, key.Line}, "(?i)" + s.text}
		if _, err := regexp.Compile(f.pattern); err != nil {
			return lineError(s.line, "%s is %q: write a regular expression, such as ^PASS$", column, s.text)
		}
		all = append(all, f)
		return nil
	})
	return all, err
}
