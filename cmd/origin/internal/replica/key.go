package replica

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"aead.dev/minisign"

	"mirrornet/pkg/textfile"
	"mirrornet/pkg/writefile"
)

// PublicKey verifies signatures. Its String method returns the form that "minisign -P" takes.
type PublicKey = minisign.PublicKey

// ParsePublicKey reads a public key, or the minisign public key file that text names.
func ParsePublicKey(text string) (PublicKey, error) {
	var key PublicKey
	if key.UnmarshalText([]byte(strings.TrimSpace(text))) == nil {
		return key, nil
	}

	// The errors do not quote the input, because it may be a secret key.
	content, err := textfile.Read(text)
	if err != nil {
		return key, errors.New("it is neither a public key nor a readable file; write the last line that " +
			"origin publish prints, which has 56 characters and starts with RW")
	}
	if key.UnmarshalText(bytes.TrimSpace(content)) != nil {
		return key, fmt.Errorf("%s holds no public key; write the last line that origin publish prints", text)
	}
	return key, nil
}

// keyID formats the ID of a key as minisign does.
func keyID(id uint64) string { return fmt.Sprintf("%016X", id) }

// loadKey reads a secret key. If the file does not exist, it creates a key.
func loadKey(path string) (key minisign.PrivateKey, created bool, err error) {
	text, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		key, err = createKey(path)
		return key, err == nil, err
	}
	if err != nil {
		return key, false, err
	}

	if minisign.IsEncrypted(text) {
		return key, false, fmt.Errorf("%s has a password; remove it with: minisign -C -W -s %[1]s", path)
	}
	if key.UnmarshalText(bytes.TrimSpace(text)) != nil {
		return key, false, fmt.Errorf("%s is no minisign secret key; name a file that does not exist to make one", path)
	}

	// A key without a password has no checksum.
	if !minisign.Verify(publicHalf(key), nil, minisign.Sign(key, nil)) {
		return key, false, fmt.Errorf("the key in %s is damaged; restore it from a backup", path)
	}
	return key, false, nil
}

func createKey(path string) (minisign.PrivateKey, error) {
	_, key, err := minisign.GenerateKey(nil)
	if err != nil {
		return key, err
	}

	text, err := key.MarshalText()
	if err != nil {
		return key, err
	}

	// The library's comment calls every key encrypted.
	_, encoded, _ := bytes.Cut(text, []byte("\n"))
	text = fmt.Appendf(nil, "untrusted comment: minisign secret key %s\n%s\n", keyID(key.ID()), encoded)
	return key, writefile.Create(path, text, 0o600)
}

func publicHalf(key minisign.PrivateKey) PublicKey { return key.Public().(PublicKey) }
