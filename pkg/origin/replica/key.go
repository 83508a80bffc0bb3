package replica

import (
	"bytes"
	"context"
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

// loadKey reads the secret key of a publication, or creates it.
func loadKey(ctx context.Context, c PublishConfig) (minisign.PrivateKey, error) {
	key, err := readKey(c.KeyFile)
	exists := !errors.Is(err, fs.ErrNotExist)

	// The operator would otherwise believe that the key has changed.
	if exists && c.NewKey {
		c.Note("warning: %s exists, so no key is made; to get a new key, name a file that does not exist", c.KeyFile)
	}
	if exists {
		return key, err
	}

	// A relative path misses the key when the command runs in another folder, and a new key would stop all replicas.
	if id, isPublished := signingKeyID(ctx, c.Dir); isPublished && !c.NewKey {
		return key, fmt.Errorf("there is no file %s, and %s was published with the key %s; give --key-file the path of "+
			"that key, or add --new-key if you will give each replica a new public key", c.KeyFile, c.Dir, published.KeyID(id))
	}

	key, err = createKey(c.KeyFile)
	if err == nil {
		c.Note("made the secret key %s; keep a backup of it", c.KeyFile)
	}
	return key, err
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
