package settings

import (
	"os"
	"path/filepath"
	"regexp"

	"github.com/spf13/cobra"
)

// A Source tells how a command came to its settings file.
type Source int

const (
	Named     Source = iota // --config or EDGE_CONFIG names the file, or there is none
	Local                   // edge.yaml in the working directory
	Installed               // the file of the installed service
)

// SearchHelp is the help of --config for a command that calls [FindFile].
const SearchHelp = "settings `file`; default ./edge.yaml, else the installed file (EDGE_CONFIG)"

// UseLocalFile is a PreRun function for a command with the flags of [AddFlags]. If neither a settings file nor origins
// are given, it selects edge.yaml in the working directory.
func UseLocalFile(c *cobra.Command, _ []string) {
	if !hasSettings(c) {
		useFile(c, DefaultFile)
	}
}

// FindFile chooses the settings file of an operator's command, and stores it in the flag --config. If neither a file
// nor origins are given, it selects edge.yaml in the working directory, or else the installed file.
//
// It passes over an installed file that the user cannot read. edge serve does not call it, because a second node must
// not take the ports and the state folder of the service.
func FindFile(c *cobra.Command) Source {
	if hasSettings(c) {
		return Named
	}
	if useFile(c, DefaultFile) {
		return Local
	}

	installed := filepath.Join(InstalledFolder(), DefaultFile)
	if _, err := os.ReadFile(installed); err == nil && useFile(c, installed) {
		return Installed
	}
	return Named
}

// hasSettings reports whether the command line or the environment describes a node. An empty --config counts.
func hasSettings(c *cobra.Command) bool {
	file := c.Flags().Lookup("config")
	hasOrigins := c.Flags().Changed("origins") || os.Getenv("EDGE_ORIGINS") != ""
	hasSite := c.Flags().Changed("files") || os.Getenv("EDGE_FILES") != ""
	return file.Changed || file.Value.String() != "" || hasOrigins || hasSite
}

// useFile stores path in the flag --config if the file exists.
func useFile(c *cobra.Command, path string) bool {
	if _, err := os.Stat(path); err != nil {
		return false
	}
	return c.Flags().Lookup("config").Value.Set(path) == nil
}

// defaultFolder holds the settings of the Debian package.
const defaultFolder = "/etc/mirrornet"

// unitSettings matches the settings file in edge.service.
var unitSettings = regexp.MustCompile(`(?m)^ExecStart=.* --config (/\S+)`)

// InstalledFolder returns the settings folder of the installed service. The folder need not exist.
//
// install.sh writes SYSCONFDIR into the unit that it installs beside the program, so that unit is asked first.
func InstalledFolder() string {
	program, err := os.Executable()
	if err == nil {
		program, err = filepath.EvalSymlinks(program)
	}
	if err != nil {
		return defaultFolder
	}

	prefix := filepath.Dir(filepath.Dir(program))
	unit, _ := os.ReadFile(filepath.Join(prefix, "lib/systemd/system/edge.service"))
	match := unitSettings.FindSubmatch(unit)
	if match == nil {
		return defaultFolder
	}
	return filepath.Dir(string(match[1]))
}
