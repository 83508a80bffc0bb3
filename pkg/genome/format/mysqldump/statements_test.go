package mysqldump

import (
	"strings"
	"testing"
)

// mysqldump and mariadb-dump write these statements around a table, depending on their version and options.
func TestStatementsAroundATableAreSkipped(t *testing.T) {
	for _, statement := range []string{
		"SET NAMES utf8", "DROP TABLE IF EXISTS `meta`", "LOCK TABLES `meta` WRITE", "UNLOCK TABLES", "USE `core`",
		"SELECT COUNT(*) INTO @n FROM plugins", "PREPARE s FROM @sql", "EXECUTE s", "DEALLOCATE PREPARE s",
		"START TRANSACTION", "COMMIT", "unlock tables",
	} {
		text := statement + ";\nCREATE TABLE `meta` (`id` int);\n" + statement + ";\n"

		schema, err := ParseSchema("core.sql", strings.NewReader(text))
		if err != nil || len(schema.Tables) != 1 || len(schema.Ignored) != 0 {
			t.Errorf("%s: %+v, %v", statement, schema, err)
		}
	}
}
