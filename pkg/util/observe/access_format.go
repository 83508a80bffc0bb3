package observe

import (
	"cmp"
	"strconv"
	"time"
	"unicode/utf8"
)

// Format is the format of an access log.
type Format string

const (
	JSON     Format = "json"     // the fields of [LogAccess]
	Combined Format = "combined" // the default format of nginx
)

// Valid reports whether f is a known format or empty.
func (f Format) Valid() bool { return f == "" || f == JSON || f == Combined }

// EdgeUser is the user of a line in the combined format if another edge forwarded the request.
const EdgeUser = "mirrornet-edge"

// line is the reusable memory for formatting one request.
type line struct {
	text   []byte
	second int64  // Unix time of stamp
	stamp  []byte // time in the combined format
}

// format returns the line for o, which is valid until the next call. Its time is the end of the response.
func (l *line) format(f Format, o *Outcome) []byte {
	end := o.Start.Add(o.Duration)
	if f != Combined {
		l.text = appendJSON(l.text[:0], o, end)
		return l.text
	}
	if l.stamp == nil || l.second != end.Unix() {
		l.second, l.stamp = end.Unix(), end.AppendFormat(l.stamp[:0], "02/Jan/2006:15:04:05 -0700")
	}
	l.text = appendCombined(l.text[:0], o, l.stamp)
	return l.text
}

func appendCombined(b []byte, o *Outcome, stamp []byte) []byte {
	const clientClosed = 499 // nginx's status for a request without a response
	if client := cmp.Or(o.Client, o.Peer); client.IsValid() {
		b = client.AppendTo(b)
	} else {
		b = append(b, "0.0.0.0"...) // analysers require an address
	}
	if o.From == FromEdge {
		b = append(b, " - "+EdgeUser+" ["...)
	} else {
		b = append(b, " - - ["...)
	}
	b = appendEscaped(append(append(b, stamp...), `] "`...), o.Method)
	b = appendEscaped(append(b, ' '), o.Target)
	b = appendEscaped(append(b, ' '), o.Protocol)
	b = strconv.AppendInt(append(b, `" `...), int64(cmp.Or(o.Status, clientClosed)), 10)
	b = strconv.AppendInt(append(b, ' '), o.Bytes, 10)
	b = appendEscaped(append(b, ` "`...), o.Referer)
	b = appendEscaped(append(b, `" "`...), o.UserAgent)
	return append(b, "\"\n"...)
}

// plain marks the bytes that neither format escapes.
var plain = func() (set [256]bool) {
	for c := ' '; c <= '~'; c++ {
		set[c] = c != '"' && c != '\\'
	}
	return set
}()

// appendPlain appends s up to the first byte that is not plain, and returns the rest of s.
func appendPlain(b []byte, s string) ([]byte, string) {
	i := 0
	for i < len(s) && plain[s[i]] {
		i++
	}
	return append(b, s[:i]...), s[i:]
}

const hexDigits = "0123456789ABCDEF"

// appendEscaped appends s as nginx does: \xXX for each byte that is not plain, and a hyphen for a missing value.
func appendEscaped(b []byte, s string) []byte {
	if s == "" {
		return append(b, '-')
	}
	for b, s = appendPlain(b, s); s != ""; b, s = appendPlain(b, s[1:]) {
		b = append(b, '\\', 'x', hexDigits[s[0]>>4], hexDigits[s[0]&15])
	}
	return b
}

func appendJSON(b []byte, o *Outcome, end time.Time) []byte {
	b = end.AppendFormat(append(b, `{"time":"`...), time.RFC3339Nano)
	b = append(b, `","level":"INFO","msg":"request"`...)
	if o.Client.IsValid() {
		b = append(o.Client.WithZone("").AppendTo(append(b, `,"client":"`...)), '"')
	}
	b = appendField(b, "country", o.Country)
	b = appendField(b, "method", o.Method)
	b = appendField(b, "host", o.Host)
	b = appendField(b, "target", o.Target)
	b = appendField(b, "dataset", o.Dataset)
	b = appendField(b, "endpoint", o.Endpoint)
	b = strconv.AppendInt(append(b, `,"status":`...), int64(o.Status), 10)
	b = strconv.AppendInt(append(b, `,"bytes":`...), o.Bytes, 10)
	b = strconv.AppendFloat(append(b, `,"ms":`...), float64(o.Duration.Microseconds())/1000, 'f', -1, 64)
	b = appendField(b, "action", o.Action)
	b = appendField(b, "region", o.Region)
	b = appendField(b, "nearest", o.Nearest)
	b = appendField(b, "reason", o.Reason)
	b = appendField(b, "cache", o.Cache)
	b = appendField(b, "tier", o.Tier)
	b = appendField(b, "source", o.Source)
	b = appendField(b, "protocol", o.Protocol)
	b = appendField(b, "referer", o.Referer)
	b = appendField(b, "user_agent", o.UserAgent)
	return append(b, "}\n"...)
}

// appendField appends a JSON member unless s is empty. Invalid UTF-8 becomes U+FFFD.
func appendField(b []byte, name, s string) []byte {
	if s == "" {
		return b
	}
	b = append(append(append(b, `,"`...), name...), `":"`...)
	for b, s = appendPlain(b, s); s != ""; b, s = appendPlain(b, s) {
		r, size := utf8.DecodeRuneInString(s)
		s = s[size:]

		switch {
		case r == '"' || r == '\\':
			b = append(b, '\\', byte(r))
		case r < 0xA0 || r == '\u2028' || r == '\u2029': // control characters and line separators
			b = append(b, '\\', 'u', hexDigits[r>>12], hexDigits[r>>8&15], hexDigits[r>>4&15], hexDigits[r&15])
		default:
			b = utf8.AppendRune(b, r)
		}
	}
	return append(b, '"')
}
