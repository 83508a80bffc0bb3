package replica

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"

	"aead.dev/minisign"

	"mirrornet/pkg/protocol/published"
	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/writefile"
)

// PublicKey verifies signatures. Its String method returns the form that "minisign -P" takes.
type PublicKey = minisign.PublicKey

// loadKey reads a secret key. If the file does not exist, it creates a key.
func loadKey(path string) (key minisign.PrivateKey, created bool, err error) {
	key, err = readKey(path)
	if errors.Is(err, fs.ErrNotExist) {
		key, err = createKey(path)
		return key, err == nil, err
	}
	return key, false, err
}

func readKey(path string) (key minisign.PrivateKey, err error) {
	text, err := textfile.Read(path)
	if err != nil {
		return key, err
	}

	if minisign.IsEncrypted(text) {
		return key, fmt.Errorf("%s has a password; remove it with: minisign -C -W -s %[1]s", path)
	}
	if key.UnmarshalText(bytes.TrimSpace(text)) != nil {
		return key, fmt.Errorf("%s is no minisign secret key; name a file that does not exist to make one", path)
	}

	// A key without a password has no checksum.
	if !minisign.Verify(publicHalf(key), nil, minisign.Sign(key, nil)) {
		return key, fmt.Errorf("the key in %s is damaged; restore it from a backup", path)
	}
	return key, nil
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
	text = fmt.Appendf(nil, "untrusted comment: minisign secret key %s\n%s\n", published.KeyID(key.ID()), encoded)
	return key, writefile.Create(path, text, 0o600)
}

func publicHalf(key minisign.PrivateKey) PublicKey { return key.Public().(PublicKey) }
