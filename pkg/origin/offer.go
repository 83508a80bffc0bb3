package origin

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/spill"
)

const (
	// offerPrefix is the path below which the published files are served.
	offerPrefix = "/data/"
	// offerID stands for an endpoint's ID in the metrics and logs of downloads.
	offerID = "published_file"
	// downloadBytes is the memory of a download: its buffer and its connection.
	downloadBytes = 48 << 10
	// publishedCacheControl makes an edge revalidate a file, and so drop a withdrawn one within seconds. With no-cache,
	// an edge could not send its copy while the origin is down.
	publishedCacheControl = "max-age=5, no-transform"
)

// servePublishedFile sends a file of the published folder.
func (h *Handler) servePublishedFile(w http.ResponseWriter, r *http.Request) {
	rec := &recorder{ResponseWriter: w}
	defer h.observe(rec, r, offerID, time.Now())

	rec.Header().Set("Cache-Control", "no-store, no-transform") // for failures and signatures

	// While the publisher is down, an edge asks the region's replica. After a 404, or after the replica's own signature,
	// it would not go on to a standby of another region, and the replica would miss a rollback.
	isOwnPull := h.cfg.IsOwnPull != nil && h.cfg.IsOwnPull(r)
	if !h.cfg.Offer || isOwnPull {
		writeOwnError(rec, r, refuseAsSource(r))
		return
	}

	// A download does not count against the rate limit, because a replica signs nothing, and one pull may need thousands
	// of files. The budget limits each client's downloads instead.
	address, _ := h.limiter.client(r)

	err := h.sendPublishedFile(rec, r, fairqueue.ClientOf(address), strings.TrimPrefix(r.URL.Path, offerPrefix))
	switch {
	case errors.Is(err, errManyDownloads):
		rec.Header().Set("Retry-After", "5")
		writeOwnError(rec, r, errManyDownloads)
	case errors.Is(err, fs.ErrNotExist):
		// An edge stores this in place of a withdrawn file. It would otherwise send that file again in the next outage.
		if !isSignature(r.URL.Path) {
			rec.Header().Set("Cache-Control", publishedCacheControl)
		}
		writeOwnError(rec, r, ensembl.NotFound("No such file is published here. To copy the data, give origin pull "+
			"the URL that ends in %s", offerPrefix))
	case err != nil:
		h.cfg.Logger.Error("cannot offer a published file", "err", causeOf(err))
		writeOwnError(rec, r, &ensembl.Error{Status: http.StatusInternalServerError, Message: internalMessage})
	}
}

// refuseAsSource returns the error of a replica that is no source for a pull.
func refuseAsSource(r *http.Request) *ensembl.Error {
	refusal := ensembl.NotFound("This replica is no source of its data. Pull from its publisher, or from another " +
		"replica that runs with --offer.")

	// Only an edge has other origins to try.
	if r.Header["Cdn-Loop"] != nil {
		refusal.Status = http.StatusMisdirectedRequest
	}
	return refusal
}

var errManyDownloads = unavailable("The server is at its limit of downloads. Try again in a few seconds.")

// sendPublishedFile sends a file or the requested ranges of it. If it returns an error, it has sent nothing.
func (h *Handler) sendPublishedFile(
	w http.ResponseWriter, r *http.Request, client fairqueue.Client, path string,
) error {
	s := h.use()
	f, err := s.genome.OpenPublished(r.Context(), path)
	s.leave() // a long download must not keep a replaced release open
	if err != nil {
		return err
	}
	defer f.Close()

	info, err := f.Stat()
	if err != nil {
		return err
	}

	// A short file is sent at once. So the signature passes even if its client shares an address with paused downloads.
	if info.Size() > spill.ShortBody {
		claim := h.cfg.Budget.memory.Try(client, budget.Download, downloadBytes+budget.HeaderBytes(r))
		if claim == nil {
			return errManyDownloads
		}
		defer claim.Release()
	}

	head := w.Header()
	head.Set("Content-Type", "application/octet-stream")
	head.Set("X-Content-Type-Options", "nosniff")

	if isSignature(path) {
		head.Set("ETag", fmt.Sprintf(`"%x-%x"`, info.ModTime().UnixNano(), info.Size()))
	} else {
		// The name holds the hash of the content. So any origin can confirm an edge's copy, and need not send it again.
		// The size tells compressed copies of different programs apart.
		head.Set("ETag", fmt.Sprintf(`"%s-%x"`, url.PathEscape(filepath.Base(path)), info.Size()))
		head.Set("Cache-Control", publishedCacheControl)
	}

	// Last-Modified is omitted, because the signature may change twice in a second.
	http.ServeContent(deadlineWriter{w, http.NewResponseController(w)}, r, "", time.Time{}, f)
	return nil
}

func isSignature(path string) bool { return strings.HasSuffix(path, manifest.SignatureSuffix) }

// markUnpublished sets the header that tells an edge of unpublished changes. Other clients have no use for it.
func (h *Handler) markUnpublished(head http.Header, r *http.Request) {
	if h.cfg.UnpublishedSince == nil || r.UserAgent() != edgeAgent {
		return
	}

	since := h.cfg.UnpublishedSince()
	if !since.IsZero() {
		head.Set(header.Unpublished, apispec.DateField(since))
	}
}

// writeOwnError writes an error that says nothing about the served release.
func writeOwnError(w http.ResponseWriter, r *http.Request, e *ensembl.Error) {
	writeJSON(w, r, e.Status, render.BodyOf(e))
}
