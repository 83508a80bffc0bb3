package ensembl

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
)

// Lines handles a batch of any length that has one element per line. The response is NDJSON, unless Format is set.
type Lines struct {
	// Given holds the elements if the body is an ordinary JSON batch. It is nil if they arrive as lines.
	Given []string
	// Rewrite, if set, wraps the source of the lines, which also yields comments and blank lines. All other functions
	// see only what it passes on. It drops a line by emptying it. It does not apply to Given.
	Rewrite func(source NextLine) NextLine
	// Header, if set, gets the comments before the first element and that element, whose Text is empty if there is
	// none. It returns the start of the response. It is called once, before Inspect and Prepare.
	Header func(ctx context.Context, comments []string, first Line) ([]byte, error)
	// Format, if set, writes errors in another format than NDJSON.
	Format LineFormat
	// Verbatim is set if the response repeats the input. The header is then complete, [Line.Whole] is set, and comments
	// after the first element are lines too. Input that is too long for this ends the batch.
	Verbatim bool
	// Inspect, if set, sees each group of lines before Prepare does. It is called sequentially, in input order.
	Inspect func(ctx context.Context, lines []Line) error
	// Survey, if set, sees the first lines before Inspect does. It is called sequentially, in input order. Lines that
	// wait for it stay in memory, so it must end once they have [MaxLine] bytes.
	Survey func(ctx context.Context, lines []Line) (SurveyState, error)
	// AsksForVerdict, if set, reports whether the comments before the first element ask for the response header
	// Ensembl-Verdict. The response then does not begin until Verdict has returned that header's value.
	AsksForVerdict func(comments []string) bool
	// Verdict is called once, after the first call of Inspect.
	Verdict func(ctx context.Context) (string, error)
	// Prepare loads the data for a group of lines. It is called concurrently. lines is valid until each has its result.
	Prepare func(ctx context.Context, lines []Line) (Group, error)
}

// Group computes the results of some lines.
type Group struct {
	// Append is called sequentially.
	Append AppendLine
	// Order, if set, lists the indexes of the lines in the order in which their results cost least. Append is called in
	// that order while memory allows. The response has the order of the input in any case.
	Order []int
}

// SurveyState tells what [Lines.Survey] needs after some lines.
type SurveyState int

const (
	SurveyEnded     SurveyState = iota // it needs no more lines
	SurveyContinues                    // it needs more, but the lines so far can be answered
	SurveyWaits                        // the lines so far must wait for more, or for the end of the input
)

// NextLine returns the next line of a batch, or io.EOF. Any other error ends the batch too.
type NextLine func() (Line, error)

// LineFormat writes the errors of a batch. Its methods may be called concurrently.
type LineFormat interface {
	// AppendError appends the result of a line that failed.
	AppendError(dst []byte, line Line, message string) []byte
	// AppendAbort appends the last line of a response that ends early.
	AppendAbort(dst []byte, message string) []byte
}

// Notice is a warning or an error in a batch of lines.
type Notice struct {
	Line    int    // see [Line.Number]; 0 for the header
	Code    string // of a warning; empty for a line that failed
	Message string
}

// AppendLine appends the result of line i of a group to dst: any number of complete lines, usually one. It
// must not retain dst. An [*Error] fails only this line. With deferLong, it may return [ErrLongResult].
type AppendLine func(ctx context.Context, dst []byte, i int, deferLong bool) ([]byte, error)

// ErrLongResult is the error of an [AppendLine] whose result would take megabytes. The line is passed again
// without deferLong when all earlier results are sent, so that a batch has only one such result in memory.
var ErrLongResult = errors.New("the result is long")

// AppendNDJSON appends each value to dst as one line of JSON.
func AppendNDJSON[T any](dst []byte, values ...T) ([]byte, error) {
	for _, v := range values {
		if a, ok := any(v).(JSONAppender); ok {
			dst = append(a.AppendJSON(dst), '\n')
			continue
		}
		b := bytes.NewBuffer(dst)
		e := json.NewEncoder(b)
		e.SetEscapeHTML(false)
		if err := e.Encode(v); err != nil {
			return nil, fmt.Errorf("encoding JSON: %w", err)
		}
		dst = b.Bytes()
	}
	return dst, nil
}

// Line is one element of a batch of lines.
type Line struct {
	Text string
	// Cut is set if Text was truncated to [MaxLine] bytes.
	Cut bool
	// Number is the line's position in the body, from 1. Blank lines and comments count.
	Number int
	// Whole is the text before it was truncated. It is set only if both Cut and [Lines.Verbatim] are.
	Whole string
	// Fault tells why the line has no result, if [Lines.Rewrite] has found that.
	Fault string
	// Unordered is set by [Lines.Rewrite] if either allele of Text may be the reference allele.
	Unordered bool
	// Alleles is set by [Lines.Rewrite] if Text is an ID whose row has alleles: A/G, or A>G if A is the reference.
	Alleles string
	// Doubt tells why the position in Text may be of another assembly, if [Lines.Rewrite] has found that.
	Doubt string
	// Row holds the cells of the input that the result repeats, if [Lines.Rewrite] has kept them.
	Row string
	// Guarded is the number of cells in Row that have got an apostrophe.
	Guarded int
	// Cells holds the values in Row if they are those of a record of VCF.
	Cells []string
	// IsRecord is set by [Lines.Rewrite] if the text was made of Cells, and so is in no other format.
	IsRecord bool
}

// MaxLine is the maximum length of [Line.Text].
const MaxLine = 1 << 20
