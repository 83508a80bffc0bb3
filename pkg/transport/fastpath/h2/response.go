package h2

import (
	"bytes"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// staticNames maps the names in HPACK's static table to an index.
var staticNames = func() map[string]int {
	names := map[string]int{}
	for index := 1; ; index++ {
		fields, err := hpack.NewDecoder(0, nil).DecodeFull([]byte{0x80 | byte(index)})
		if err != nil {
			return names
		}
		names[fields[0].Name] = index
	}
}()

// appendBlock converts the HTTP/1.1 head of an alias to a field block that leaves the dynamic table unchanged. It
// modifies head.
func appendBlock(b, head []byte) []byte {
	const statusIndex = 8
	b = appendString(append(b, statusIndex), head[len("HTTP/1.1 "):len("HTTP/1.1 200")])
	for head = head[bytes.IndexByte(head, '\n')+1:]; len(head) > len("\r\n"); {
		colon := 0
		for ; head[colon] != ':'; colon++ {
			if c := head[colon]; 'A' <= c && c <= 'Z' {
				head[colon] = c + 'a' - 'A'
			}
		}
		end := bytes.IndexByte(head, '\r')
		index := staticNames[string(head[:colon])]
		b = appendInteger(b, 4, index)
		if index == 0 {
			b = appendString(b, head[:colon])
		}
		b, head = appendString(b, bytes.TrimLeft(head[colon+1:end], " ")), head[end+len("\r\n"):]
	}
	return b
}

// appendResponse appends the frames of a whole response.
func appendResponse(b []byte, stream uint32, block, body []byte) []byte {
	f, payload := frame{len(block), http2.FrameHeaders, endHeaders, stream}, block
	for len(body) > 0 {
		b = append(f.appendTo(b), payload...)
		n := min(len(body), minFrameSize)
		f = frame{n, http2.FrameData, 0, stream}
		payload, body = body[:n], body[n:]
	}
	f.flags |= endStream
	return append(f.appendTo(b), payload...)
}
