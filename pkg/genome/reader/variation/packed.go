package variation

import (
	"context"
	"encoding/hex"
	"fmt"

	"mirrornet/pkg/util/words"
)

// call is a sample ID and a genotype code.
type call struct{ sample, genotype int64 }

// unpack decodes a row of compressed_genotype_var. Ensembl's databases store bytes, and its test databases store them
// in hexadecimal. Bytes can look like hexadecimal digits too. Such a row is hexadecimal only if its bytes name unknown
// samples or genotypes, and the table's other rows look the same.
func (g genotypeTables) unpack(ctx context.Context, packed []byte) ([]call, error) {
	asBytes, bytesErr := readCalls(packed)
	asDigits, ok := readHexCalls(packed)
	if !ok || len(packed) == 0 {
		return asBytes, bytesErr
	}

	stored, err := g.allStored(ctx, asBytes)
	if err != nil || stored {
		return asBytes, err
	}

	binary, err := g.hasBinaryRows(ctx)
	if err != nil || binary {
		return asBytes, err
	}
	return asDigits, nil
}

// allStored reports whether the database has all samples and genotype codes of calls.
func (g genotypeTables) allStored(ctx context.Context, calls []call) (bool, error) {
	samples, codes := map[int64]*Genotype{}, map[int64][]string{}
	for _, c := range calls {
		samples[c.sample], codes[c.genotype] = nil, nil
	}

	if err := g.samples(ctx, samples); err != nil {
		return false, err
	}
	if err := g.genotypeCodes(ctx, codes); err != nil {
		return false, err
	}

	for _, c := range calls {
		if samples[c.sample] == nil || codes[c.genotype] == nil {
			return false, nil
		}
	}
	return true, nil
}

// hasBinaryRows reports whether one of the table's first rows has a byte that is not a hexadecimal digit.
func (g genotypeTables) hasBinaryRows(ctx context.Context) (binary bool, err error) {
	err = g.DB.Each(ctx, "SELECT genotypes FROM {compressed_genotype_var} LIMIT 100", nil,
		func(scan func(...any) error) error {
			var packed []byte
			if err := scan(&packed); err != nil {
				return err
			}

			_, notDigits := hex.AppendDecode(nil, packed)
			binary = binary || notDigits != nil
			return nil
		})
	return binary, err
}

// readHexCalls is readCalls for hexadecimal digits.
func readHexCalls(digits []byte) (calls []call, ok bool) {
	packed, err := hex.AppendDecode(nil, digits)
	if err == nil {
		calls, err = readCalls(packed)
	}
	return calls, err == nil
}

// readCalls decodes pairs of big-endian base-128 numbers. Every byte but a number's last has the high bit set.
func readCalls(b []byte) (calls []call, err error) {
	next := func() (n int64, ok bool) {
		for i, c := range b {
			if n >= 1<<56 {
				return 0, false
			}
			n = n<<7 | int64(c&0x7F)
			if c < 0x80 {
				b = b[i+1:]
				return n, true
			}
		}
		return 0, false
	}

	for len(b) > 0 {
		sample, hasSample := next()
		genotype, hasGenotype := next()
		if !hasSample || !hasGenotype {
			return nil, fmt.Errorf("packed genotypes are truncated after %s",
				words.Count(len(calls), "entry", "entries"))
		}
		calls = append(calls, call{sample, genotype})
	}
	return calls, nil
}
