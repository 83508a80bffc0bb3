package warm

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io"

	"mirrornet/pkg/cache/store"
)

// A stream is a sequence of frames: a 4-byte length, then content sealed with AES-GCM. The nonce is the frame's
// number, so frames cannot be dropped, repeated or reordered. The content is a 4-byte use count and a store record.
// A frame without content ends the stream.
const (
	maxFrame  = store.MaxBody + 1<<20
	withdrawn = 1 << 31 // a flag in the use count
)

var errFrame = errors.New("warm: the stream is damaged or has another key")

// Entry is one element of a stream.
type Entry struct {
	*store.Response
	Uses uint32
	// Withdrawn means that the donor has invalidated an entry that it sent earlier. Only Key is set.
	Withdrawn bool
}

// framer seals or opens the frames of one stream.
type framer struct {
	aead   cipher.AEAD
	frames uint64
}

// newFramer derives a stream's key. Both sides contribute to salt, so neither can be made to reuse a key.
func newFramer(secret []byte, salt string) (*framer, error) {
	key, err := hkdf.Key(sha256.New, secret, []byte(salt), "mirrornet warm stream v1", 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCM(block)
	return &framer{aead: aead}, err
}

func (f *framer) nextNonce() []byte {
	f.frames++
	return binary.BigEndian.AppendUint64(make([]byte, 4, 12), f.frames)
}

func (f *framer) seal(content []byte) []byte {
	length := len(content) + f.aead.Overhead()
	return f.aead.Seal(binary.BigEndian.AppendUint32(make([]byte, 0, 4+length), uint32(length)), f.nextNonce(), content,
		nil)
}

// open reads a frame and returns its content.
func (f *framer) open(r io.Reader) ([]byte, error) {
	var length uint32
	if err := binary.Read(r, binary.BigEndian, &length); err != nil {
		return nil, err
	}
	if length > maxFrame {
		return nil, errFrame
	}
	sealed := make([]byte, length)
	if _, err := io.ReadFull(r, sealed); err != nil {
		return nil, err
	}
	content, err := f.aead.Open(sealed[:0], f.nextNonce(), sealed, nil)
	if err != nil {
		return nil, errFrame
	}
	return content, nil
}

func (e Entry) encode() []byte {
	if e.Withdrawn {
		e.Uses |= withdrawn
	}
	return append(binary.BigEndian.AppendUint32(nil, e.Uses), store.Marshal(e.Response)...)
}

func parseEntry(content []byte) (Entry, error) {
	if len(content) < 4 {
		return Entry{}, errFrame
	}
	uses := binary.BigEndian.Uint32(content)
	r, err := store.Unmarshal(content[4:])
	return Entry{r, uses &^ withdrawn, uses&withdrawn != 0}, err
}
