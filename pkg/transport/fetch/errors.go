package fetch

import (
	"errors"
	"io"
	"net"
)

// ErrTime means that no source responded within [Request.Total]. If a source may still act on a request that is not
// repeatable, ErrTime is the cause of an [*Error] with Unsafe.
var ErrTime = errors.New("fetch: no source answered in time")

// ErrRequestBody means that reading the client's request body failed. No source is at fault.
var ErrRequestBody = errors.New("fetch: the request's body broke off")

// ErrWaiting marks a [Try] that is still running while its origin responds to no other request.
var ErrWaiting = errors.New("fetch: still waiting for a response")

var (
	errHeaderTimeout = errors.New("fetch: timeout waiting for the response header")
	errNoLife        = errors.New("fetch: no sign of life in time")
	errNotFinal      = errors.New("fetch: invalid final status")
	errUnreachable   = errors.New("fetch: health checks found the source unreachable")
	errBusy          = errors.New("fetch: timeout connecting to a busy origin")
)

// Late reports whether the source may be merely slow, so that the try does not prove that it is down. That holds
// for [ErrWaiting], for the response header timeout, and for a timeout in connecting to an active origin. It does not
// hold for any other timeout in connecting, nor for a source that gave no sign of life within [Source.Life].
func (t Try) Late() bool {
	// The source has the request, and may be slow for this one only.
	if errors.Is(t.Err, ErrWaiting) || errors.Is(t.Err, errHeaderTimeout) {
		return true
	}

	// The origin accepted no connection in time, but it serves other requests.
	return errors.Is(t.Err, errBusy)
}

// isMissingResponse reports whether a try's error means that no response arrived. After any other error, the
// client is told that the response was invalid; see [Error.Unusable].
func isMissingResponse(err error) bool {
	// This node has stopped waiting.
	if errors.Is(err, errHeaderTimeout) || errors.Is(err, errNoLife) {
		return true
	}

	// Health checks have given the source up.
	if errors.Is(err, errUnreachable) {
		return true
	}

	// The connection could not be opened, or it broke.
	if _, ok := errors.AsType[net.Error](err); ok {
		return true
	}

	// The source closed the connection before the end of the response header.
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}
