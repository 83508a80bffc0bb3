package browser

import (
	"context"
	"fmt"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	devpage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// click clicks or taps the centre of an element. The element must not be covered.
func (p *page) click(selector string) {
	p.Helper()
	at := p.middle(selector)
	p.press(at[0], at[1])
}

// press clicks or taps a point in the viewport.
func (p *page) press(x, y float64) {
	p.Helper()
	if p.view.touch {
		p.do(chromedp.TapXY(x, y))
	} else {
		p.do(chromedp.MouseClickXY(x, y))
	}
}

// middle scrolls to an element and returns its centre once that is stable for three frames. It counts frames,
// not time, because scrolling advances only with frames.
func (p *page) middle(selector string) (at [2]float64) {
	p.Helper()
	expression := fmt.Sprintf(`(() => {
		const e = document.querySelector(%s);
		if (!e?.checkVisibility({visibilityProperty: true}) || document.readyState === 'loading') return [];
		const seen = () => {
			const r = e.getClientRects()[0];
			const x = r.x + r.width / 2, y = r.y + r.height / 2;
			const top = document.elementFromPoint(x, y);
			return top && (e.contains(top) || top.contains(e) && top.matches('a, button, label')) ? [x, y] : null;
		};
		if (!seen()) e.scrollIntoView({block: 'center', behavior: 'instant'});
		return seen() ?? [];
	})()`, quote(selector))
	ctx, cancel := p.within()
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for still := 0; still < 3; <-tick.C {
		frame(ctx)
		now, err := chromedp.Run(ctx, chromedp.Evaluate[[]float64](expression))
		switch {
		case ctx.Err() != nil:
			p.fatal("%s cannot be seen, or something covers it (%v)", selector, err)
		case len(now) != 2 || err != nil:
			still = 0
		case [2]float64(now) == at:
			still++
		default:
			at, still = [2]float64(now), 0
		}
	}
	return at
}

// frame waits for the next frame. If JavaScript is disabled, it times out.
func frame(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	chromedp.Run(ctx, chromedp.Evaluate[float64](`new Promise(requestAnimationFrame)`, chromedp.EvalAwaitPromise))
}

// fill replaces the text of a field.
func (p *page) fill(selector, text string) {
	p.Helper()
	p.click(selector)
	p.until(selector+" has the focus", fmt.Sprintf(`document.activeElement === document.querySelector(%s)`,
		quote(selector)))
	p.edit('a', "selectAll")
	p.edit('\b', "deleteBackward")
	p.keys(text)
}

// choose selects an option and fires the input and change events.
func (p *page) choose(selector, value string) {
	p.Helper()
	p.until("there is "+selector, fmt.Sprintf(`document.querySelector(%s)?.checkVisibility()`, quote(selector)))
	eval[bool](p, fmt.Sprintf(`(() => {
		const s = document.querySelector(%s);
		s.value = %s;
		s.dispatchEvent(new Event('input', {bubbles: true}));
		s.dispatchEvent(new Event('change', {bubbles: true}));
		return true;
	})()`, quote(selector), quote(value)))
}

// keys types text. As on a keyboard, preventDefault suppresses a character.
func (p *page) keys(text string) {
	p.Helper()
	for _, r := range text {
		written := ""
		for _, e := range kb.Encode(r) {
			switch e.Type {
			case kb.KeyChar:
				written = e.Text
			case kb.KeyUp:
				p.key(kb.Encode(r)[0], written)
			}
		}
	}
}

func (p *page) key(e *input.DispatchKeyEventParams, written string, commands ...string) {
	p.Helper()
	e.Type, e.Text, e.UnmodifiedText, e.Commands = input.DispatchKeyEventTypeKeyDown, written, written, commands
	if written == "" {
		e.Type = input.DispatchKeyEventTypeRawKeyDown
	}
	send(p, input.DispatchKeyEvent, *e)
	e.Type, e.Text, e.UnmodifiedText, e.Commands = input.DispatchKeyEventTypeKeyUp, "", "", nil
	send(p, input.DispatchKeyEvent, *e)
}

// edit presses a key with an editing command, such as selectAll.
func (p *page) edit(key rune, command string) {
	p.Helper()
	p.key(kb.Encode(key)[0], "", command)
}

// back presses the browser's Back button.
func (p *page) back() {
	p.Helper()
	h := send(p, devpage.GetNavigationHistory, cdp.Empty{})
	if h.CurrentIndex == 0 {
		p.fatal("there is no page to go back to")
	}
	send(p, devpage.NavigateToHistoryEntry, devpage.NavigateToHistoryEntryParams{EntryID: h.Entries[h.CurrentIndex-1].ID})
}
