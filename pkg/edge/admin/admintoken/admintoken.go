// Package admintoken keeps the token of a node's admin listener in a file, where the node's commands find it.
//
// The file is admin.token_file. Without that setting, the node makes a token of its own, with mode 0600:
//
//	[InState]  for commands that have the node's settings. This is how root finds the token of a service.
//	[OfUser]   for the user's commands that have only the listener's address.
//
// The first of the two that the node can use is the token's file, and the other is a copy. The node reads the token's
// file for each request, so whoever edits or deletes that file revokes the token at once.
package admintoken

import (
	"fmt"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"strings"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/util/textfile"
)

// Read reads the file of a token.
func Read(file string) (string, error) {
	text, err := textfile.Read(file)
	if err != nil {
		return "", err
	}

	token := strings.TrimSpace(string(text))
	if len(token) < 16 {
		return "", fmt.Errorf("%s holds fewer than 16 characters; write a longer random text", file)
	}
	return token, nil
}

// InState returns the file of a node's own token in its state folder. It is empty without such a folder.
func InState(state string) string {
	if state == "" {
		return ""
	}
	return filepath.Join(state, "admin.token")
}

// OfUser returns this user's file for the token of the listener at address. It is empty for a user without a home.
func OfUser(address string) string {
	folder := userState()
	if folder == "" {
		return ""
	}
	return filepath.Join(folder, "mirrornet", "admin", url.PathEscape(adminapi.LocalAddress(address))+".token")
}

// userState returns the user's state folder of the XDG Base Directory Specification.
func userState() string {
	if folder := os.Getenv("XDG_STATE_HOME"); filepath.IsAbs(folder) {
		return folder
	}

	// systemd sets no HOME for a service that runs as root.
	home := os.Getenv("HOME")
	if account, err := user.Current(); home == "" && err == nil {
		home = account.HomeDir
	}
	if home == "" {
		return ""
	}
	return filepath.Join(home, ".local", "state")
}
