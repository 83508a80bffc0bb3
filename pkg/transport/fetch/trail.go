package fetch

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"syscall"

	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/link"
)

// This file words the result of a try for its request's trail.

// NoteRefusal tells the request's trail in a few words why the response is of no use. The words are published.
func (a *Answer) NoteRefusal(words string) { a.listed.Note(words) }

// findsNoCopy reports whether a node that was asked only for what is stored has nothing (RFC 9111 §5.2.1.7).
func (c *call) findsNoCopy(resp *http.Response) bool {
	source := c.try.source
	if resp.StatusCode != http.StatusGatewayTimeout || !source.Kind.Edge() {
		return false
	}
	return source.StoreOnly || rfc9111.IsOnlyIfCached(c.req.Header)
}

// publicError returns the type of RFC 9209 §2.3 for a try that has got no response. It is empty if the source is not
// at fault.
func (c *call) publicError(err error) string {
	isConnected := c.try.connected.Load()
	netErr, isNetErr := errors.AsType[net.Error](err)
	isTimeout := errors.Is(err, errHeaderTimeout) || errors.Is(err, errNoLife) || (isNetErr && netErr.Timeout())

	switch {
	case errors.Is(err, errUnreachable):
		return "destination_unavailable"
	case wraps[*net.DNSError](err):
		return "dns_error"
	case isTimeout && isConnected:
		return "http_response_timeout"
	case isTimeout:
		return "connection_timeout"

	// Another source has won, the client has left, or its upload has broken off.
	case c.ctx.Err() != nil, c.body.err() != nil:
		return ""
	}
	return connectionError(err)
}

// connectionError returns the type of RFC 9209 §2.3 for a connection that has failed by itself.
func connectionError(err error) string {
	step, isStep := errors.AsType[*net.OpError](err)

	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection_refused"
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return "destination_ip_unroutable"

	// This node has run out of file descriptors or of ports.
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.EADDRNOTAVAIL):
		return "connection_limit_reached"

	case errors.Is(err, link.ErrOtherKey), wraps[*tls.CertificateVerificationError](err):
		return "tls_certificate_error"
	case errors.Is(err, link.ErrDeclined), errors.Is(err, link.ErrDropped), wraps[tls.RecordHeaderError](err):
		return "tls_protocol_error"
	case isStep && step.Op == "remote error":
		return "tls_alert_received"

	case isStep && step.Op == "dial" && !isUnanswered(err):
		return "destination_unavailable"
	case isStep, errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return "connection_terminated"
	}
	return "http_protocol_error"
}

// refusalWords says why [call.checkResponse] has refused a response.
func refusalWords(err error) string {
	switch {
	case wraps[*provenance.Foreign](err):
		return "from another server"
	case errors.Is(err, errOtherDataset):
		return "other dataset"
	}
	return "invalid"
}

// brokenBodyWords says why a read of a body has failed. It is empty if the source is not at fault.
func brokenBodyWords(ctx context.Context) string {
	cause := context.Cause(ctx)

	switch {
	case errors.Is(cause, errHeaderTimeout), errors.Is(cause, context.DeadlineExceeded):
		return "body timed out"
	case cause == nil, errors.Is(cause, errUnreachable):
		return "body broke off"
	}
	return ""
}

func wraps[E error](err error) bool {
	_, found := errors.AsType[E](err)
	return found
}
