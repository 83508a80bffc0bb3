package httpcache

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/gzipbody"
)

// A key does not say where its response has come from. After a change of settings, and beside a neighbour in one
// memcached, it may hold another site's. So each response is stored with a label that names its dataset's origins.
// [Origins.owns] decides by that label.
//
// A site's response from other origins serves only once the site has confirmed its strong ETag, which spares a site
// that has moved its downloads. Any other response from other origins is a miss.

const (
	// labelPrefix begins the tag that holds a label: the ID of a mirror's upstream server, which may be empty, and the
	// ID of each origin, with a space between any two. No tag of a purge has a control character.
	labelPrefix = "\norigins 1 "

	// lineageBlob and a dataset's name are the blob that holds its lineage.
	lineageBlob    = "origins-of-"
	lineageVersion = 1
	lineageTimeout = 2 * time.Second
)

// Origins tells a dataset's stored responses from those of other origins. It is immutable. A nil Origins owns all.
type Origins struct {
	ids      []string // sorted
	upstream string   // the ID of the server behind a mirror, or ""
	label    string
	alone    []string // only the label; the responses without other tags share it

	isSite          bool
	hasFingerprints bool
	lineage         lineage
}

// lineage is what a node remembers of a dataset's earlier origins. The disk tier keeps it.
type lineage struct {
	Version int `json:"version"`
	// First has the origins that the disk has first been used for. They own its responses without a label, which
	// releases up to 0.10.0 have stored.
	First []string `json:"first"`
	// Same has the present origins, and those of the lists before them, for as long as each shared one with the next.
	Same []string `json:"same"`
}

// NextOrigins returns the Origins of a dataset, which are last unless something has changed. last is nil at first.
// catalogue is nil for a site. If the list has changed, NextOrigins waits for the disk.
func (c *Cache) NextOrigins(last *Origins, dataset string, list []fetch.Source, catalogue *apispec.Catalogue) *Origins {
	next := &Origins{isSite: catalogue == nil}
	for _, origin := range list {
		next.ids = append(next.ids, idOf(addressOf(origin.URL)+" "+strings.ToLower(origin.Host)))
	}
	slices.Sort(next.ids)

	if catalogue != nil {
		next.hasFingerprints = len(catalogue.Fingerprints) > 0
		next.upstream = upstreamID(catalogue.Upstream, catalogue.Release)
	}
	next.label = labelPrefix + next.upstream + " " + strings.Join(next.ids, " ")
	next.alone = []string{next.label}

	switch {
	case last == nil || !slices.Equal(last.ids, next.ids):
		next.lineage = c.extendLineage(last, dataset, next.ids)
	case last.label == next.label && last.isSite == next.isSite && last.hasFingerprints == next.hasFingerprints:
		return last
	default:
		next.lineage = last.lineage
	}
	return next
}

// addressOf is equal for all spellings of an origin's URL.
func addressOf(u *url.URL) string {
	defaultPort := ":80"
	if u.Scheme == "https" {
		defaultPort = ":443"
	}

	host := strings.TrimSuffix(strings.ToLower(u.Host), defaultPort)
	return u.Scheme + "://" + host + strings.TrimSuffix(u.Path, "/")
}

// upstreamID returns "" unless a catalogue identifies the server behind a mirror. It states no port, so an address or
// a machine's own name may stand for several servers.
func upstreamID(u *apispec.Upstream, release string) string {
	if u == nil || !strings.Contains(u.Host, ".") || net.ParseIP(u.Host) != nil {
		return ""
	}

	// The archive of a release has what its main server had, and the release is part of each key.
	host := strings.ToLower(u.Host)
	if main, isArchive := strings.CutPrefix(host, "e"+release+"."); isArchive && strings.Contains(main, ".") {
		return idOf(main)
	}
	return idOf(host)
}

func idOf(name string) string {
	sum := sha256.Sum256([]byte(name))
	return base64.RawURLEncoding.EncodeToString(sum[:9])
}

// extendLineage adds a list of origins to a dataset's lineage, and saves that.
func (c *Cache) extendLineage(last *Origins, dataset string, ids []string) lineage {
	ctx, cancel := context.WithTimeout(context.Background(), lineageTimeout)
	defer cancel()

	before, err := c.loadLineage(ctx, dataset, ids)
	if last != nil && (c.Disk == nil || err != nil) {
		before = last.lineage
	}

	next := lineage{Version: lineageVersion, First: before.First, Same: ids}
	if overlap(before.Same, ids) {
		next.Same = slices.Compact(slices.Sorted(slices.Values(slices.Concat(before.Same, ids))))
	}

	// After a failed read, the disk may know more than next does.
	isSaved := before.Version == lineageVersion && slices.Equal(before.Same, next.Same)
	if c.Disk != nil && err == nil && !isSaved {
		text, _ := json.Marshal(next) // it holds only strings and a number
		err = c.Disk.SaveBlob(ctx, lineageBlob+dataset, text)
	}
	if err != nil {
		c.Logger.Warn("the disk tier cannot record its origins, so some responses may be fetched again",
			"error", err)
	}
	return next
}

// loadLineage returns the saved lineage. Without one, present are the first origins. A damaged one knows none.
func (c *Cache) loadLineage(ctx context.Context, dataset string, present []string) (lineage, error) {
	if c.Disk == nil {
		return lineage{First: present}, nil
	}

	text, err := c.Disk.LoadBlob(ctx, lineageBlob+dataset)
	if err != nil {
		return lineage{}, err
	}
	if text == nil {
		return lineage{First: present}, nil
	}

	var saved lineage
	if err := json.Unmarshal(text, &saved); err != nil || saved.Version != lineageVersion {
		return lineage{}, nil
	}
	return saved, nil
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(id string) bool { return slices.Contains(b, id) })
}

// IDs returns a short name for each origin. The caller must not modify the slice.
func (o *Origins) IDs() []string { return o.ids }

// Continues reports whether o is the same source as an earlier Origins of its dataset.
func (o *Origins) Continues(earlier *Origins) bool { return overlap(o.lineage.Same, earlier.ids) }

// owns reports whether a response that a tier holds is one of these origins.
func (o *Origins) owns(r *store.Response, tier store.Tier) bool {
	if o == nil {
		return true
	}

	label := labelOf(r)
	if label == o.label {
		return true
	}

	// Request.Data compares the data itself, so the origin may move, and siblings may have different ones.
	if o.hasFingerprints && r.Header[header.Fingerprint] != nil {
		return true
	}

	// In memcached, a neighbour may have stored it. For an API, at least its release is compared.
	if label == "" {
		mayBeNeighbours := o.isSite && tier != store.TierDisk
		return !mayBeNeighbours && overlap(o.lineage.First, o.lineage.Same)
	}

	// A mirror has no fingerprints. Its data is that of its server, wherever the mirror runs.
	upstream, ids, _ := strings.Cut(label[len(labelPrefix):], " ")
	if upstream != "" && o.upstream != "" {
		return upstream == o.upstream
	}

	for id := range strings.SplitSeq(ids, " ") {
		if slices.Contains(o.lineage.Same, id) {
			return true
		}
	}
	return false
}

func isLabel(tag string) bool { return strings.HasPrefix(tag, labelPrefix) }

// labelOf returns "" if a response has no label. The label is the last tag, except for the stamp.
func labelOf(r *store.Response) string {
	for _, tag := range slices.Backward(r.Tags) {
		if isLabel(tag) {
			return tag
		}
	}
	return ""
}

// HasOrigins reports whether a stored response names its origins.
func HasOrigins(r *store.Response) bool { return labelOf(r) != "" }

// Claim makes r a response of these origins. It gives r new tags, and does not modify the old ones.
func (o *Origins) Claim(r *store.Response) { o.mark(r, StampOf(r)) }

// mark is Claim that also replaces the stamp. If o is nil, r gets no label.
func (o *Origins) mark(r *store.Response, stamp purge.Stamp) {
	others := r.Tags
	if StampOf(r) != "" {
		others = others[:len(others)-1]
	}

	// Two common cases need no new list.
	if o == nil && stamp == "" {
		r.Tags = others
		return
	}
	if len(others) == 0 && stamp == "" {
		r.Tags = o.alone
		return
	}

	tags := slices.DeleteFunc(append(make([]string, 0, len(others)+2), others...), isLabel)
	if o != nil {
		tags = append(tags, o.label)
	}
	if stamp != "" {
		tags = append(tags, stampPrefix+string(stamp))
	}
	r.Tags = tags
}

// generation differs between sources, so that one site's header never leads to another's parts.
func (o *Origins) generation() string {
	if o == nil {
		return ""
	}
	return idOf(o.label)
}

// originsOf returns nil unless the owner of the cache tells origins apart.
func (c *Config) originsOf(dataset string) *Origins {
	if c.OriginsOf == nil {
		return nil
	}
	return c.OriginsOf(dataset)
}

// evaluateForeign is evaluateStored for a response of other origins.
func (req *Request) evaluateForeign(stored *store.Response, tier store.Tier, now func() time.Time) Lookup {
	// Two sites may well give different files one date, or one weak ETag.
	etag := stored.Header.Get("Etag")
	hasStrongETag := etag != "" && validatorOf(stored.Header) == etag
	if !req.Kind.TracksVersions() || stored.Status != http.StatusOK || !hasStrongETag {
		return Lookup{tier: tier, foreign: true}
	}

	lookup := req.evaluateStored(stored, tier, now)
	lookup.tier, lookup.foreign = tier, true
	if lookup.Found() {
		lookup.reuse.Fwd = "stale"
		lookup.reuse.StaleIfError = false
		lookup = lookup.unconfirmed()
	}
	return lookup
}

// mayBeUpdatedBy reports whether the header of a 304 or a HEAD may speak for the stored response. For one of other
// origins, it must repeat the strong ETag, because a site may compare only dates, or compare weakly.
func (lookup Lookup) mayBeUpdatedBy(h http.Header) bool {
	return !lookup.foreign || gzipbody.ContentTag(h.Get("Etag")) == lookup.response.Header.Get("Etag")
}
