// Package jsonlist writes JSON arrays for the modules that encode their responses by hand.
package jsonlist

import "mirrornet/pkg/origin/ensembl"

// AppendTexts appends an array of strings. A nil slice is an empty array.
func AppendTexts(b []byte, values []string) []byte {
	b = append(b, '[')
	for i, v := range values {
		if i > 0 {
			b = append(b, ',')
		}
		b = ensembl.AppendText(b, v)
	}
	return append(b, ']')
}
