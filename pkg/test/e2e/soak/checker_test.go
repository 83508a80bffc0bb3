package soak

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"go/build"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e/soak/checker"
)

func TestCheckerSharesNoCode(t *testing.T) {
	pkg, err := build.ImportDir("checker", 0)
	if err != nil {
		t.Fatal(err)
	}

	for _, path := range pkg.Imports {
		first, _, _ := strings.Cut(path, "/")
		if first == "mirrornet" || strings.Contains(first, ".") {
			t.Errorf("the checker imports %s, which is not in the standard library", path)
		}
	}
}

func second(n int) time.Time { return time.Unix(1_000_000+int64(n), 0) }

// newChecker returns a checker whose references answer with the path and two marks. Its history is:
//
//	100      a-1 confirms purges of /purged and, softly, of /soft; a-2 and b-1 do not
//	0 to 200 b-1 is down
//	300      a-1 delivers release 2
//	400-410  a-2 is frozen
//	500-510  an origin is frozen
func newChecker(t *testing.T) *checker.Checker {
	c := checker.New(http.DefaultClient)

	add := func(dataset checker.Dataset, release int, mark string) {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "text/plain")
			w.Header().Set("Cache-Tag", "lookup, id:"+r.URL.Path[1:])
			fmt.Fprint(w, r.URL.Path, mark, mark)
		}))
		t.Cleanup(server.Close)
		c.SetReference(dataset, release, server.URL)
	}
	add(checker.Default, 1, checker.ReleaseMark(1))
	add(checker.Default, 2, checker.ReleaseMark(2))
	add(checker.Pinned, 1, checker.PinnedMark)
	add(checker.Mirror, 1, checker.PinnedMark)

	for _, p := range []checker.Purge{
		{Dataset: checker.Mirror, URL: "/purged"},
		{Dataset: checker.Mirror, Prefix: "/soft", Soft: true},
		{Dataset: checker.Pinned, Tag: "id:purged"},
	} {
		p.Edition, p.Issued, p.Received, p.Confirmed = 5, second(99), second(100), []string{"a-1"}
		c.AddPurge(p)
	}

	c.AddOutage(checker.Outage{Process: "b-1"}, second(0))(second(200))
	c.AddOutage(checker.Outage{Process: "a-2", Delays: true}, second(400))(second(410))
	c.AddOutage(checker.Outage{Process: "origin", Delays: true}, second(500))(second(510))

	first := answerOf(checker.Default, "/other", "a-1", 299, "/other_soakR00002_soakR00002", "Ensembl-Release: 2")
	if verdict, err := c.Check(first); verdict.Violation != "" || err != nil {
		t.Fatal(verdict, err)
	}
	return c
}

// answerOf returns an answer that takes a second. A field that begins with ">" is the request's.
func answerOf(dataset checker.Dataset, target, node string, begin int, body string, fields ...string) checker.Answer {
	a := checker.Answer{
		Request: checker.Request{Dataset: dataset, Target: target},
		Node:    node, Region: node[:1], Begin: second(begin), End: second(begin + 1),
		Status: http.StatusOK, Payload: []byte(body), Sent: http.Header{},
		Header: http.Header{"Ensembl-Release": {"1"}, "Content-Type": {"text/plain"}},
	}
	a.Header.Set("Mirror-Dataset", string(dataset))

	for _, field := range fields {
		name, value, _ := strings.Cut(field, ": ")
		switch {
		case name == "Status":
			fmt.Sscan(value, &a.Status)
		case name == "Held":
			a.Held = []byte(value)
		case name[0] == '>':
			a.Sent.Set(name[1:], value)
		default:
			a.Header.Set(name, value)
		}
	}
	return a
}

func TestChecker(t *testing.T) {
	const (
		one, two, pinned = "_soakR00001", "_soakR00002", "_soakP00000"
		old, renewed     = "_soakE00004", "_soakE00005"
		stale            = "Cache-Status: a; ttl=-1"
		right            = checker.Kind("")
	)

	plain := func(body string, fields ...string) checker.Answer {
		return answerOf(checker.Default, "/x", "a-1", 10, body, fields...)
	}
	mirrored := func(target, node string, begin int, marks string, fields ...string) checker.Answer {
		return answerOf(checker.Mirror, target, node, begin, target+marks, fields...)
	}
	dated := func(target string, made int) checker.Answer {
		date := "Date: " + second(made).UTC().Format(http.TimeFormat)
		return answerOf(checker.Pinned, target, "a-1", 101, target+pinned+pinned, date)
	}
	oldRelease := func(node string, begin int) checker.Answer {
		return answerOf(checker.Default, "/x", node, begin, "/x"+one+one)
	}
	notModified := func(held string) checker.Answer {
		return plain("", "Status: 304", `>If-None-Match: "e"`, "Held: "+held)
	}
	partial := func(body, contentRange string) checker.Answer {
		return plain(body, "Status: 206", ">Range: bytes=1-3", "Content-Range: bytes "+contentRange)
	}
	ranged := func(asked, body, contentRange string) checker.Answer {
		return plain(body, "Status: 206", ">Range: bytes="+asked, "Content-Range: bytes "+contentRange)
	}
	purgedPart := func(first int, body string) checker.Answer {
		span := fmt.Sprintf("%d-%d", first, first+len(body)-1)
		return answerOf(checker.Mirror, "/purged", "a-1", 101, body, "Status: 206", ">Range: bytes="+span,
			"Content-Range: bytes "+span+"/29")
	}
	direct := func(marks string) checker.Answer {
		a := mirrored("/purged", "mirror-1", 200, marks, "Mirror-Dataset: ")
		a.Direct = true
		return a
	}

	var buffer bytes.Buffer
	writer := gzip.NewWriter(&buffer)
	writer.Write([]byte("/x" + one + one))
	writer.Close()
	packed, accepts, isPacked := buffer.String(), ">Accept-Encoding: gzip", "Content-Encoding: gzip"

	for name, c := range map[string]struct {
		answer checker.Answer
		want   checker.Kind
	}{
		"equal":                  {plain("/x" + one + one), right},
		"a changed byte":         {plain("/y" + one + one), checker.WrongByte},
		"cut short":              {plain("/x" + one), checker.WrongByte},
		"another status":         {plain("/x"+one+one, "Status: 400"), checker.WrongByte},
		"another type":           {plain("/x"+one+one, "Content-Type: text/html"), checker.WrongByte},
		"a server error":         {plain("oops", "Status: 500", "Ensembl-Release: "), checker.WrongByte},
		"gzip":                   {plain(packed, accepts, isPacked), right},
		"gzip without an end":    {plain(packed[:len(packed)-4], accepts, isPacked), checker.WrongByte},
		"gzip unasked":           {plain(packed, isPacked), checker.WrongByte},
		"a range":                {partial("x_s", "1-3/24"), right},
		"a shifted range":        {partial("/x_", "1-3/24"), checker.WrongByte},
		"the rest":               {ranged("20-", "0001", "20-23/24"), right},
		"the end":                {ranged("-3", "001", "21-23/24"), right},
		"more than the body":     {ranged("-99", "/x"+one+one, "0-23/24"), right},
		"the start for the end":  {ranged("-3", "/x_", "0-2/24"), checker.WrongByte},
		"a range beyond the end": {ranged("24-", "", "24-23/24"), checker.WrongByte},
		"a range unasked":        {plain("/x"+one+one, "Status: 206", "Content-Range: bytes 0-23/24"), checker.WrongByte},
		"a wrong length":         {partial("x_s", "1-3/25"), checker.WrongByte},
		"not modified":           {notModified("/x" + one + one), right},
		"304 for other data":     {notModified("/x" + two + two), checker.MixedRelease},

		"another key":              {plain("/other"+two+two, "Ensembl-Release: 2"), checker.Foreign},
		"another dataset's body":   {plain("/x" + pinned + pinned), checker.Foreign},
		"another dataset's name":   {plain("/x"+one+one, "Mirror-Dataset: pinned"), checker.Foreign},
		"pinned data as mirrored":  {mirrored("/x", "a-1", 10, pinned+pinned), checker.Foreign},
		"header and body disagree": {plain("/x" + two + two), checker.MixedRelease},
		"two releases":             {plain("/x" + one + two), checker.MixedRelease},
		"an unknown release":       {plain("/x"+one+one, "Ensembl-Release: 7"), checker.MixedRelease},

		"old while the new one is sent":  {oldRelease("a-2", 299), right},
		"old in another region":          {oldRelease("b-1", 301), right},
		"old in the same region":         {oldRelease("a-2", 301), checker.MixedRelease},
		"old just after a freeze":        {oldRelease("a-2", 411), right},
		"old long after a freeze":        {oldRelease("a-2", 420), checker.MixedRelease},
		"old while an origin is frozen":  {oldRelease("a-2", 505), checker.MixedRelease},
		"old from the node that was new": {oldRelease("a-1", 405), checker.MixedRelease},

		"before the receipt":          {mirrored("/purged", "a-1", 99, old+old), right},
		"after the receipt":           {mirrored("/purged", "a-1", 101, old+old), checker.Purged},
		"one purged element":          {mirrored("/purged", "a-1", 101, renewed+old), checker.Purged},
		"purged and stale":            {mirrored("/purged", "a-1", 101, old+old, stale), checker.Purged},
		"fetched again":               {mirrored("/purged", "a-1", 101, renewed+renewed), right},
		"a purged range":              {purgedPart(7, old), checker.Purged},
		"a renewed range":             {purgedPart(7, renewed), right},
		"a range that cuts two marks": {purgedPart(14, "0015_soakE001"), right},
		"a range inside a mark":       {purgedPart(14, "12"), right},
		"a letter in a cut mark":      {purgedPart(14, "0x15_so"), checker.WrongByte},
		"a digit beside a cut mark":   {purgedPart(14, "00157so"), checker.WrongByte},
		"old from the mirror itself":  {direct(old + old), right},
		"cut by the mirror itself":    {direct(old), checker.WrongByte},
		"not purged":                  {mirrored("/x", "a-1", 101, old+old), right},
		"unconfirmed":                 {mirrored("/purged", "a-2", 105, old+old), right},
		"unconfirmed for long":        {mirrored("/purged", "a-2", 111, old+old), checker.Purged},
		"just returned":               {mirrored("/purged", "b-1", 205, old+old), right},
		"returned long ago":           {mirrored("/purged", "b-1", 211, old+old), checker.Purged},
		"softly purged and stale":     {mirrored("/soft", "a-1", 101, old+old, stale), right},
		"softly purged and fresh":     {mirrored("/soft", "a-1", 101, old+old, "Cache-Status: a; ttl=9"), checker.Purged},
		"made before the purge":       {dated("/purged", 90), checker.Purged},
		"made after the purge":        {dated("/purged", 99), right},
		"another tag":                 {dated("/x", 90), right},
	} {
		t.Run(name, func(t *testing.T) {
			verdict, err := newChecker(t).Check(c.answer)
			if err != nil || verdict.Violation != c.want {
				t.Errorf("got %q (%s, %v), want %q", verdict.Violation, verdict.Reason, err, c.want)
			}
		})
	}
}
