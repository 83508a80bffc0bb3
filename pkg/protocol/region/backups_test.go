package region

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCopiesOfARegionFileCauseNoWarning(t *testing.T) {
	dir := t.TempDir()
	const endings = "~ .bak .BAK .backup .disabled .dist .dpkg-dist .dpkg-old .example .md .new .off .old .orig .part " +
		".rej .rpmnew .rpmsave .sample .save .swp .tmp"

	for ending := range strings.FieldsSeq(endings + " .txt") {
		path := filepath.Join(dir, "asia.yaml"+ending)
		if err := os.WriteFile(path, []byte(asia), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := hasWrongExtension(file{path: path}); got != (ending == ".txt") {
			t.Errorf("%s counts as misnamed: %v", ending, got)
		}
	}
}
