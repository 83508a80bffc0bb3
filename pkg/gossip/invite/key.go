package invite

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"mirrornet/pkg/gossip/pemkey"
	"mirrornet/pkg/util/writefile"
)

const keyFile = "tls.key"

// loadCertificate returns a self-signed certificate for the key in dir. It creates the folder and the key if needed.
func loadCertificate(dir string) (tls.Certificate, error) {
	path := filepath.Join(dir, keyFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		data, _ = pemkey.New()
		err = writefile.Create(path, data, 0o600)
	}
	if err != nil {
		return tls.Certificate{}, err
	}

	key, ok := parseKey(data)
	if !ok {
		return tls.Certificate{}, fmt.Errorf("%s holds no Ed25519 key; remove it, and invite again", path)
	}

	// Clients verify only the key, so the name and the dates have no effect.
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "mirrornet invitations"},
		NotBefore: time.Now().Add(-time.Hour),
		NotAfter:  time.Now().AddDate(10, 0, 0),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return tls.Certificate{}, err
	}

	leaf, err := x509.ParseCertificate(der)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, err
}

func parseKey(data []byte) (ed25519.PrivateKey, bool) {
	blocks := pemkey.Blocks(data)
	if len(blocks) == 0 {
		return nil, false
	}
	return pemkey.Private(blocks[0])
}

func pinOf(c *x509.Certificate) Pin { return sha256.Sum256(c.RawSubjectPublicKeyInfo) }
