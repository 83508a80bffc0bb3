// Package chain reads chain files, which align two assemblies, and makes the tables that hold them. The format is
// UCSC's: https://genome.ucsc.edu/goldenPath/help/chain.html.
package chain

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// Sequence is a sequence of one of the two assemblies.
type Sequence struct {
	Name   string
	Length int64
}

// Block aligns two intervals without a gap. Each start is the lowest position on the forward strand, counted from 1.
type Block struct {
	FromStart, ToStart, Length int64
}

// Chain is a series of blocks between two sequences.
type Chain struct {
	From, To Sequence
	Reverse  bool // the sequences run in opposite directions
	Blocks   []Block
}

// The limits are those of a loaded genome.
const (
	maxLength = 1<<31 - 1
	maxName   = 255
)

// Read reads all chains of a file. Errors begin with path and the line.
func Read(r io.Reader, path string) ([]Chain, error) {
	p := parser{lengths: map[string]int64{}}
	lines := bufio.NewScanner(textfile.UnixLines(r))
	number := 0

	for lines.Scan() {
		number++
		fields := strings.Fields(lines.Text())
		if len(fields) == 0 || fields[0][0] == '#' {
			continue
		}

		// After a failed read, the last line is incomplete.
		if err := p.line(fields); err != nil && lines.Err() == nil {
			return nil, fmt.Errorf("%s:%d: %w", path, number, err)
		}
	}

	switch {
	case errors.Is(lines.Err(), bufio.ErrTooLong):
		return nil, fmt.Errorf("%s:%d: %w", path, number+1, errNoHeader)
	case lines.Err() != nil:
		return nil, fmt.Errorf("%s:%d: %w", path, number, lines.Err())
	case p.open:
		return nil, fmt.Errorf("%s:%d: the file is cut off inside a chain: fetch it again", path, number)
	case len(p.chains) == 0:
		return nil, fmt.Errorf("%s holds no chain", path)
	}
	return p.chains, nil
}

var errNoHeader = errors.New(`expected the header of a chain: "chain", a score, and twice a name, length, strand, ` +
	"start and end")

type parser struct {
	chains   []Chain
	open     bool             // the last chain lacks its last block
	from, to side             // of the last chain
	lengths  map[string]int64 // of the source sequences
}

// side is the part of a sequence that a chain has yet to cover. Positions count from 0 along the chain's strand.
type side struct {
	Sequence
	reverse   bool
	next, end int64
}

func (p *parser) line(fields []string) error {
	isHeader := fields[0] == "chain"

	switch {
	case p.open && isHeader:
		return errors.New("the previous chain lacks its last line, which has one number: the file is damaged")
	case p.open:
		return p.block(fields)
	case !isHeader || len(fields) < 12 || len(fields) > 13: // the ID is optional
		return errNoHeader
	}

	var err error
	p.from, err = readSide(fields[2:7])
	if err != nil {
		return err
	}
	p.to, err = readSide(fields[7:12])
	if err != nil {
		return err
	}

	length, seen := p.lengths[p.from.Name]
	if seen && length != p.from.Length {
		return fmt.Errorf("%q has %d bases here and %d in an earlier chain: give the chains of one assembly", p.from.Name,
			p.from.Length, length)
	}
	p.lengths[p.from.Name] = p.from.Length

	p.chains = append(p.chains, Chain{From: p.from.Sequence, To: p.to.Sequence, Reverse: p.from.reverse != p.to.reverse})
	p.open = true
	return nil
}

// readSide parses a name, length, strand, start and end.
func readSide(fields []string) (side, error) {
	name, strand := fields[0], fields[2]
	numbers, err := readNumbers(fields[1], fields[3], fields[4])
	if err != nil {
		return side{}, err
	}

	length := numbers[0]
	start, end := numbers[1], numbers[2]

	switch {
	case len(name) > maxName:
		return side{}, fmt.Errorf("the name %.40q is longer than %d bytes", name, maxName)
	case strand != "+" && strand != "-":
		return side{}, fmt.Errorf("the strand of %q is %.40q: write + or -", name, strand)
	case start > end || end > length:
		return side{}, fmt.Errorf("%d to %d is no interval of %q, which has %d bases", start, end, name, length)
	}
	return side{Sequence{strings.Clone(name), length}, strand == "-", start, end}, nil
}

// readNumbers parses up to three fields. Missing ones are 0.
func readNumbers(fields ...string) (numbers [3]int64, err error) {
	for i, field := range fields {
		numbers[i], err = strconv.ParseInt(field, 10, 64)
		if err != nil || numbers[i] < 0 || numbers[i] > maxLength {
			return numbers, fmt.Errorf("%.40q is not a number from 0 to %d", field, maxLength)
		}
	}
	return numbers, nil
}

// block parses the length of a block and the two gaps after it. The last block of a chain has no gaps.
func (p *parser) block(fields []string) error {
	if len(fields) != 1 && len(fields) != 3 {
		return fmt.Errorf("a line of a chain has 3 numbers, or 1 at its end, but this has %d: the file is cut off or "+
			"damaged", len(fields))
	}
	numbers, err := readNumbers(fields...)
	if err != nil {
		return err
	}

	length := numbers[0]
	block := Block{p.from.advance(length, numbers[1]), p.to.advance(length, numbers[2]), length}
	p.open = len(fields) == 3

	for _, s := range []side{p.from, p.to} {
		if s.next > s.end || (!p.open && s.next < s.end) {
			return fmt.Errorf("the blocks reach position %d of %q, but their chain ends at %d: the file is cut off or "+
				"damaged", s.next, s.Name, s.end)
		}
	}

	if length > 0 {
		last := &p.chains[len(p.chains)-1]
		last.Blocks = append(last.Blocks, block)
	}
	return nil
}

// advance passes a block and its gap, and returns the block's start as in [Block].
func (s *side) advance(length, gap int64) int64 {
	start := s.next + 1
	if s.reverse {
		start = s.Length - s.next - length + 1
	}

	s.next += length + gap
	return start
}
