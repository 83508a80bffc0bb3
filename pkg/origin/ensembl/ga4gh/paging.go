package ga4gh

import (
	"slices"

	"mirrornet/pkg/origin/ensembl/shared/ga4ghfields"
)

// maxPageSize is the most items on a page. maxPageCalls may end a page sooner.
const maxPageSize = 1000

// pager cuts a page from items that are sorted by position. A position is a coordinate or an index in a list. The page
// token is the position of a page's first item.
type pager struct {
	token int64 // -1 for the first page
	last  int64 // the position of the latest item, or else the token
	room  int64 // the number of items that still fit
	empty bool  // the page size is 0
	next  *int64
}

func newPager(body *ga4ghfields.Reader, defaultSize int64) *pager {
	size := body.Int("pageSize", defaultSize)
	p := &pager{token: body.Int("pageToken", -1), room: size, empty: size == 0}
	p.last = p.token
	if p.empty && p.token >= 0 {
		p.next = &p.token
	}
	return p
}

// done reports whether the page is complete.
func (p *pager) done() bool { return p.empty || p.next != nil }

// admits reports whether the next item belongs on the page. The caller decrements room if it adds the item.
//
// A full page still admits the items at its last position, because a token cannot point between them.
func (p *pager) admits(position int64) bool {
	if p.done() || position < p.token {
		return false
	}
	if p.room <= 0 && position > p.last {
		p.next = &position
		return false
	}

	p.last = max(p.last, position)
	return true
}

// take adds the next item if it belongs on the page, and reports whether it did.
func (p *pager) take(position int64) bool {
	if !p.admits(position) {
		return false
	}
	p.room--
	return true
}

// pageByID cuts a page from a list whose page tokens are IDs.
func pageByID[T any](body *ga4ghfields.Reader, defaultSize int64, all []T, id func(T) string) (page []T, next *string) {
	size, token := body.Int("pageSize", defaultSize), body.Text("pageToken")
	first := slices.IndexFunc(all, func(item T) bool { return token == "" || id(item) == token })
	if first < 0 || size == 0 {
		return nil, nil
	}
	page = all[first:]
	if int64(len(page)) > size {
		return page[:size], new(id(page[size]))
	}
	return page, nil
}

// matches reports whether an optional filter is empty or equals one of the values.
func matches(filter string, values ...string) bool {
	return filter == "" || slices.Contains(values, filter)
}
