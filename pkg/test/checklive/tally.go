package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"

	"mirrornet/pkg/util/redact"
)

// maxLine is the most characters of a line, which may quote a site.
const maxLine = 700

// loadAdvice ends the error of a failed download. It is of no use here.
const loadAdvice = " (1 attempt; run the same command again to resume)"

// A reporter takes an assumption with what was seen, or with the error that refutes it.
type reporter = func(claim, seen string, err error)

// tally prints and counts the assumptions.
// An assumption that builds on a failed one gets no line.
type tally struct {
	out                   io.Writer
	takeFailure           func() string // see [courtesy.takeFailure]
	held, failed, skipped int
}

func (t *tally) reporter(siteName string) reporter {
	return func(claim, seen string, err error) {
		claim = siteName + ": " + claim
		unchecked := t.whyUnchecked(err)

		switch {
		case unchecked != "":
			t.skipped++
			t.print("skip  %s: %s", claim, unchecked)
		case err != nil:
			t.failed++
			t.print("FAIL  %s: %s", claim, strings.ReplaceAll(err.Error(), loadAdvice, ""))
		case seen != "":
			t.held++
			t.print("ok    %s (%s)", claim, seen)
		default:
			t.held++
			t.print("ok    %s", claim)
		}
	}
}

// whyUnchecked returns why an error says nothing about its assumption. It returns "" for nil and for a refutation.
func (t *tally) whyUnchecked(err error) string {
	const siteFails = "not checked, because the site failed: "
	if err == nil {
		return ""
	}

	failure := t.takeFailure()
	reason, isNotSent := errors.AsType[notSent](err)
	passing, _ := err.(interface{ Temporary() bool })

	switch {
	case isNotSent:
		return string(reason)
	case failure != "":
		return siteFails + failure
	case passing != nil && passing.Temporary(): // the REST server reports some failures with status 200 or 400
		return siteFails + err.Error()
	}
	return ""
}

// print writes one line without passwords. What a site has sent cannot break the line or control the terminal.
func (t *tally) print(format string, args ...any) {
	line := strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, redact.Text(fmt.Sprintf(format, args...)))

	fmt.Fprintf(t.out, "%.*s\n", maxLine, line)
}
