package origin

import (
	"errors"

	"mirrornet/pkg/origin/ensembl"
)

// earlyRoom is the part of a chunk that stays free of early results. They pass through it on their way out.
const earlyRoom = 64 << 10

// earlyResults holds the results that were computed in [ensembl.Group.Order], until their lines are due. They lie at the
// start of the worker's one buffer, so an order takes no further memory for them.
type earlyResults struct {
	text   []byte
	byLine []earlyResult // nil without an order
}

type earlyResult struct {
	state    lineState
	from, to int // in text
}

type lineState uint8

const (
	lineUntried  lineState = iota
	lineAnswered           // its result or its error is in text
	lineIsLong             // it has returned [ensembl.ErrLongResult]
)

// answerEarly computes the results of a group in its own order, as far as they fit into buffer.
func (w *worker) answerEarly(group ensembl.Group, buffer []byte) (_ *earlyResults, err error) {
	early := &earlyResults{text: buffer}
	if group.Order != nil {
		early.byLine = make([]earlyResult, len(w.group.lines))
	}

	for _, i := range group.Order {
		from := len(early.text)
		if from >= w.scale*(lineChunkSize-earlyRoom) {
			break
		}

		early.text, err = w.answer(group.Append, early.text, i, true)
		switch {
		case err == nil:
			early.byLine[i] = earlyResult{lineAnswered, from, len(early.text)}
		case errors.Is(err, ensembl.ErrLongResult):
			early.byLine[i].state = lineIsLong
		default:
			return nil, err
		}
	}
	return early, nil
}

// of returns what is known of the i-th line.
func (e *earlyResults) of(i int) earlyResult {
	if e.byLine == nil {
		return earlyResult{}
	}
	return e.byLine[i]
}

// room returns the free end of the buffer, and the size from which a chunk in it must be sent.
func (e *earlyResults) room(scale int) (empty []byte, chunkSize int) {
	if len(e.text) == 0 {
		return e.text, scale * lineChunkSize
	}
	return e.text[len(e.text):], scale * earlyRoom
}
