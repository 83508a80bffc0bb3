package overlap

import (
	"context"
	"io"
	"strconv"
)

// blocks is implemented by features that have more than six BED columns.
type blocks interface {
	// appendColumns adds the columns, each with a tab before it.
	appendColumns(b []byte) []byte
}

// writeBED writes features as BED, with UCSC sequence names.
func writeBED(ctx context.Context, w io.Writer, q *query, all []featureGroup) error {
	ucsc := ""
	var b []byte
	for _, group := range all {
		err := group.all.each(ctx, func(f Feature) error {
			b = b[:0]
			p := f.Place()
			name := p.Sequence.Name
			if name == q.Slice.On.Name {
				if ucsc == "" {
					t, err := q.trackOf(ctx, q.Core.DB)
					if err != nil {
						return err
					}
					if ucsc, err = t.UCSC(ctx); err != nil {
						return err
					}
				}
				name = ucsc
			}

			b = appendColumn(b, name)
			b = append(b, '\t')
			b = strconv.AppendInt(b, p.Start-1, 10)
			b = append(b, '\t')
			b = strconv.AppendInt(b, p.unrolled(p.End), 10)
			b = append(b, '\t')
			b = appendColumn(b, f.Label())
			b = append(b, "\t1000\t"...)
			if p.OnSequence() == -1 {
				b = append(b, '-')
			} else {
				b = append(b, '+')
			}

			if more, ok := f.(blocks); ok {
				b = more.appendColumns(b)
			}

			_, err := w.Write(append(b, '\n'))
			return err
		})
		if err != nil {
			return err
		}
	}

	return nil
}

// appendColumn appends the text of a BED or GFF3 column, with spaces for its control characters.
func appendColumn(b []byte, text string) []byte {
	for _, c := range []byte(text) {
		if isControl(c) {
			c = ' '
		}
		b = append(b, c)
	}
	return b
}

func isControl(c byte) bool { return c < ' ' || c == 0x7f }

// unrolled counts a position of the feature past the end of a circular sequence, if it lies after the origin.
func (p *Place) unrolled(position int64) int64 {
	if position < p.Start {
		return position + p.Circle
	}
	return position
}
