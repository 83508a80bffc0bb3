package browser

import (
	"context"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	devpage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// listen records the tab's requests and errors.
func (p *page) listen(event any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e := event.(type) {
	case *network.EventRequestWillBeSent:
		p.hosts[hostOf(e.Request.URL)] = true
		p.requests = append(p.requests, &request{id: e.RequestID, method: e.Request.Method, url: e.Request.URL, kind: e.Type})
	case *network.EventResponseReceived:
		if r := p.find(e.RequestID); r != nil {
			r.status = e.Response.Status
		}
	case *network.EventLoadingFinished:
		if r := p.find(e.RequestID); r != nil {
			r.done, r.bytes = true, e.EncodedDataLength
		}
	case *network.EventLoadingFailed:
		r := p.find(e.RequestID)
		if r == nil {
			return
		}
		r.done, r.failed = true, e.ErrorText
		if !e.Canceled {
			p.faults = append(p.faults, fmt.Sprintf("%s %s failed: %s %s", r.method, r.url, e.ErrorText, e.BlockedReason))
		}
	case *devpage.EventJavascriptDialogOpening:
		if e.Type == devpage.DialogTypeBeforeunload {
			p.leavings++
			go p.confirmDialog()
		}
	case *runtime.EventConsoleAPICalled:
		if e.Type == runtime.ConsoleAPICalledTypeError || e.Type == runtime.ConsoleAPICalledTypeAssert {
			p.faults = append(p.faults, fmt.Sprintf("console: %s", consoleText(e.Args)))
		}
	case *runtime.EventExceptionThrown:
		text := e.ExceptionDetails.Text
		if x := e.ExceptionDetails.Exception; x != nil {
			text += " " + x.Description
		}
		p.faults = append(p.faults, fmt.Sprintf("exception: %s (%s:%d)", text, e.ExceptionDetails.URL,
			e.ExceptionDetails.LineNumber))
	case *log.EventEntryAdded:
		// Chromium asks before leaving a page only if a person has used it. A test may have filled it in by script.
		leavesUnasked := strings.Contains(e.Entry.Text, "'beforeunload' confirmation")

		if e.Entry.Level == log.EntryLevelError && !leavesUnasked {
			p.faults = append(p.faults, fmt.Sprintf("%s: %s %s", e.Entry.Source, e.Entry.Text, e.Entry.URL))
		}
	}
}

// confirmDialog ignores its error, because the tab may have closed.
func (p *page) confirmDialog() {
	chromedp.Run(p.ctx, func(ctx context.Context, t *chromedp.Target) (cdp.Empty, error) {
		return cdp.Call(ctx, t, devpage.HandleJavaScriptDialog, devpage.HandleJavaScriptDialogParams{Accept: true})
	})
}

func (p *page) find(id network.RequestID) *request {
	for _, r := range slices.Backward(p.requests) {
		if r.id == id {
			return r
		}
	}
	return nil
}

func consoleText(args []*runtime.RemoteObject) string {
	var words []string
	for _, a := range args {
		words = append(words, strings.Trim(string(a.Value), `"`)+a.Description)
	}
	return strings.Join(words, " ")
}

// hostOf returns the host of a URL, or "" if the scheme does not use the network.
func hostOf(raw string) string {
	u, err := url.Parse(raw)
	if err != nil {
		return raw
	}
	switch u.Scheme {
	case "data", "blob", "about":
		return ""
	case "http", "https", "ws", "wss":
		return u.Host
	}
	return raw
}

// expect allows errors that match the regular expressions.
func (p *page) expect(faults ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range faults {
		p.expected = append(p.expected, regexp.MustCompile(f))
	}
}

// report fails the test for each unexpected error.
func (p *page) report() {
	p.Helper()
	for _, w := range p.takeErrors() {
		p.Errorf("in the browser: %s", w)
	}
}

// takeErrors returns and clears the unexpected errors, including requests to unknown hosts.
func (p *page) takeErrors() (list []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range p.faults {
		if !slices.ContainsFunc(p.expected, func(e *regexp.Regexp) bool { return e.MatchString(f) }) {
			list = append(list, f)
		}
	}
	for h := range p.hosts {
		if h != "" && !p.c.hosts[h] {
			list = append(list, "a request went to "+h+", which is not on the map")
		}
	}
	p.faults, p.hosts = nil, map[string]bool{}
	return list
}
