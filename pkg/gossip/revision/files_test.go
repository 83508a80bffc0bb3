package revision

import (
	"crypto/ed25519"
	"maps"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"mirrornet/pkg/gossip/pemkey"
)

// savedForms are the ways in which editors save a text.
var savedForms = map[string]func(string) string{
	"plain": func(s string) string { return s },
	"CRLF":  func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") },
	"BOM":   func(s string) string { return "\ufeff" + s },
	"UTF-16": func(s string) string {
		var b []byte
		for _, unit := range utf16.Encode([]rune("\ufeff" + s)) {
			b = append(b, byte(unit), byte(unit>>8))
		}
		return string(b)
	},
}

func TestFolderAsPeopleSaveIt(t *testing.T) {
	for form, save := range savedForms {
		saved := Files{"README.md": "not a region", ".hidden.yaml": "ignored"}
		for name, text := range firstFiles() {
			saved[strings.Replace(name, "asia.yaml", "asia.YML", 1)] = save(text)
		}

		files, _, err := ReadFolder(writeFolder(t, t.TempDir(), saved))
		if err != nil || !maps.Equal(files, firstFiles()) {
			t.Errorf("%s: %q, %v", form, files, err)
		}
	}
}

func TestKeyFiles(t *testing.T) {
	private, public := NewKeyFiles()
	_, second := NewKeyFiles()

	for form, save := range savedForms {
		pasted := strings.ReplaceAll(string(public)+string(second), "\n", " \n\n  ")
		dir := writeFolder(t, t.TempDir(), Files{PrivateKeyFile: save(string(private)), PublicKeyFile: save(pasted)})

		key := must(ReadPrivateKey(filepath.Join(dir, PrivateKeyFile)))
		keys := must(ReadPublicKeys(filepath.Join(dir, PublicKeyFile)))
		want(t, form, len(keys) == 2 && keys.Has(PublicKey(key)), true)

		_, err := ReadPrivateKey(filepath.Join(dir, PublicKeyFile))
		wantError(t, form, err, "does not hold one private key")
	}

	for _, seam := range []string{"", "\n\ufeff"} {
		joined := strings.TrimSpace(string(public)) + seam + string(second)
		want(t, "appended keys", len(must(ParsePublicKeys([]byte(joined)))), 2)
	}

	for text, content := range map[string]string{
		"the private key": string(private),
		"missing":         "",
		"incomplete":      string(public) + string(second[:60]),
		"not an Ed25519":  "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n",
	} {
		_, err := ParsePublicKeys([]byte(content))
		wantError(t, text, err, text)
	}
}

func FuzzKeyFiles(f *testing.F) {
	private, public := NewKeyFiles()
	f.Add(public)
	f.Add(private)

	f.Fuzz(func(t *testing.T, text []byte) {
		for _, block := range pemkey.Blocks(text) {
			key, ok := pemkey.Private(block)
			if ok && !ed25519.Verify(PublicKey(key), text, ed25519.Sign(key, text)) {
				t.Error("a private key does not match its public half")
			}
		}

		keys, err := ParsePublicKeys(text)
		if err == nil {
			want(t, "round trip", string(must(ParsePublicKeys(keys.PEM())).PEM()), string(keys.PEM()))
		}
	})
}
