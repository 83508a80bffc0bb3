package settings

import (
	"os"
	"path/filepath"

	"mirrornet/pkg/gossip/revision"
)

// operatorSettings name the files of the key that signs revisions.
type operatorSettings struct {
	KeyFile       string `yaml:"key_file"`
	PublicKeyFile string `yaml:"public_key_file"`
}

func (o *operatorSettings) all() []setting {
	return []setting{
		{"operator.key_file", &o.KeyFile, aFile,
			"file with the operator's private key, which only commands read; default operator.key beside edge.yaml"},
		{"operator.public_key_file", &o.PublicKeyFile, aFile,
			"file with the public keys that verify revisions; default operator.pub beside edge.yaml"},
	}
}

// setDefaults selects the key files that lie beside the settings file.
func (o *operatorSettings) setDefaults(settingsFile string) {
	if settingsFile == "" {
		return
	}

	defaults := map[*string]string{&o.KeyFile: revision.PrivateKeyFile, &o.PublicKeyFile: revision.PublicKeyFile}
	for value, name := range defaults {
		path := filepath.Join(filepath.Dir(settingsFile), name)

		_, err := os.Lstat(path)
		if *value == "" && err == nil {
			*value = path
		}
	}
}
