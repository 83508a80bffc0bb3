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
