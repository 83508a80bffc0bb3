package store

// BlobRecord returns the record in which a tier keeps named data that is no response.
func BlobRecord(name string, data []byte) *Response {
	return &Response{Key: BlobKey(name), Body: NewBody(data)}
}

// BlobKey returns the key of a blob. No request key begins with a zero byte.
func BlobKey(name string) string { return "\x00blob " + name }
