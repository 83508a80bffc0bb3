package trail

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// maxItems keeps a response's header within the 4 KiB that nginx allows by default.
const maxItems = 16

// List is a request's tries as the public may see them.
type List struct {
	Items   []Item
	Omitted int // further tries, between the first items and the last
}

// Item is one try.
type Item struct {
	From, To string // a node, and its source
	Result   string
	Took     time.Duration
}

// Summary returns the item without its time, as in "asia-1 asked europe-1: 503".
func (i Item) Summary() string { return i.From + " asked " + i.To + ": " + i.Result }

// shorten keeps the first tries, which show how the trouble began, and the last, which show how it ended.
func shorten[T any](tries []T) (kept []T, omitted int) {
	if len(tries) <= maxItems {
		return tries, 0
	}

	omitted = len(tries) - maxItems
	return slices.Delete(tries, maxItems/2, maxItems/2+omitted), omitted
}

// String returns the list as text for a person. It is empty without tries.
func (l List) String() string {
	var texts []string
	for _, item := range l.Items {
		texts = append(texts, fmt.Sprintf("%s after %d ms", item.Summary(), item.Took.Milliseconds()))
	}

	if l.Omitted > 0 {
		texts = slices.Insert(texts, len(texts)/2, fmt.Sprintf("%d more", l.Omitted))
	}
	return strings.Join(texts, "; ")
}

// ServerTiming returns the list as a value of Server-Timing. It is empty without tries.
func (l List) ServerTiming() string {
	b := make([]byte, 0, 256)
	for i, item := range l.Items {
		if i == len(l.Items)/2 && l.Omitted > 0 {
			b = fmt.Appendf(b, "more;desc=%d, ", l.Omitted)
		}

		b = strconv.AppendInt(append(b, "try;dur="...), item.Took.Milliseconds(), 10)
		b = strconv.AppendQuote(append(b, ";desc="...), item.Summary())
		b = append(b, ", "...)
	}
	return strings.TrimSuffix(string(b), ", ")
}

// These patterns are strict, because what they match reaches clients and logs.
var (
	tryMetric  = regexp.MustCompile(`^try;dur=(\d{1,9});desc="([\w.-]{1,64}) asked ([\w.-]{1,64}): ([\w ()]{1,48})"$`)
	moreMetric = regexp.MustCompile(`^more;desc=(\d{1,6})$`)
)

// parse reads what [List.ServerTiming] has written, and ignores all other metrics.
func parse(values []string) (l List) {
	for metric := range strings.SplitSeq(strings.Join(values, ","), ",") {
		metric = strings.TrimSpace(metric)

		if m := tryMetric.FindStringSubmatch(metric); m != nil && len(l.Items) < maxItems {
			milliseconds, _ := strconv.Atoi(m[1]) // the pattern allows only a short number
			took := time.Duration(milliseconds) * time.Millisecond
			l.Items = append(l.Items, Item{From: m[2], To: m[3], Result: m[4], Took: took})
		}
		if m := moreMetric.FindStringSubmatch(metric); m != nil {
			l.Omitted, _ = strconv.Atoi(m[1])
		}
	}

	if len(l.Items) == 0 {
		return List{}
	}
	return l
}
