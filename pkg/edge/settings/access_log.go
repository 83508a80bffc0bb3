package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"mirrornet/pkg/util/observe"
)

func (doc *document) accessLog(c *Config, report reportFunc) {
	c.AccessLogFile = doc.AccessLogFile
	c.AccessLogFormat = observe.Format(strings.ToLower(doc.AccessLogFormat))
	if !c.AccessLogFormat.Valid() {
		report("access_log_format", "%q is not a log format; write json or combined", doc.AccessLogFormat)
	}
}

// checkAccessLog validates the path of the access log. It does not create the file, which could get the wrong owner.
func (c Config) checkAccessLog() error {
	if !c.AccessLog || c.AccessLogFile == "" {
		return nil
	}
	if info, err := os.Stat(c.AccessLogFile); err == nil && info.IsDir() {
		return fmt.Errorf("%s is a folder; write a file name, like %s", c.AccessLogFile,
			filepath.Join(c.AccessLogFile, "access.log"))
	}
	if _, err := os.Stat(filepath.Dir(c.AccessLogFile) + "/"); err != nil {
		return fmt.Errorf("%w; create the folder or write another path", err)
	}
	return nil
}
