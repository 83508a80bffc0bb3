package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/admin/admintoken"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/util/shellquote"
)

const tokenVariable = "EDGE_ADMIN_TOKEN_FILE"

// request sends a request to the admin listener at where, with that node's token. It decodes a JSON response of up to
// limit bytes into v.
func (cl *client) request(ctx context.Context, limit int64, method, where, path string, body []byte, v any) error {
	// Most nodes allow reads without a token, so an unreadable file stops a read only if a flag named it.
	token, err := cl.configuredToken()
	if err != nil && (method != http.MethodGet || cl.given("admin-token-file")) {
		return err
	}

	own := cl.ownTokens(where)
	if token != "" || len(own) == 0 {
		return send(ctx, limit, method, where, path, token, body, v)
	}

	// localhost may also lead to ::1, where another user can listen.
	where = listenerAt(where)

	// One of the files may be that of a node that had the address before. A refused request has changed nothing.
	for _, token := range own {
		err = send(ctx, limit, method, where, path, token, body, v)
		if _, refused := errors.AsType[tokenRefusal](err); !refused {
			break
		}
	}
	return err
}

// configuredToken returns the token of admin.token_file, if it is meant for the node that the command contacts. It
// ignores errors in other settings.
func (cl *client) configuredToken() (string, error) {
	cfg, err := cl.config()
	if cl.source != settings.Named && !cl.usesFoundToken(cfg) {
		flags := map[string]string{}
		if cl.given("admin-token-file") {
			flags["admin-token-file"] = cl.command.Flags().Lookup("admin-token-file").Value.String()
		} else if os.Getenv(tokenVariable) == "" {
			return "", nil
		}
		cfg, err = settings.Read("", os.LookupEnv, flags)
	}

	problems, _ := errors.AsType[settings.Errors](err)
	problems = slices.DeleteFunc(problems, func(e settings.Error) bool { return e.Path != "admin.token_file" })
	if len(problems) > 0 {
		return "", problems
	}
	return cfg.Token, nil
}

// usesFoundToken reports whether the token comes from a settings file that the user did not name. Such a token goes
// only to the admin listener in that file.
func (cl *client) usesFoundToken(cfg settings.Config) bool {
	if cl.given("admin-token-file") || os.Getenv(tokenVariable) != "" {
		return false
	}
	return sameListener(cmp.Or(cl.admin, cfg.Admin), readAlone(cfg.File).Admin)
}

// ownTokens returns the tokens that a node at where has made for itself, as far as this user can read them.
func (cl *client) ownTokens(where string) (tokens []string) {
	cfg, _ := cl.config() // the valid settings are enough
	listen := cfg.Admin

	// A flag must not lead the token of a file that the user did not name to another listener.
	if cl.source != settings.Named {
		listen = readAlone(cfg.File).Admin
	}

	var files []string
	if sameListener(where, listen) {
		files = append(files, admintoken.InState(cfg.State))
	}
	files = append(files, admintoken.OfUser(listenerAt(where)))

	for _, file := range files {
		if token, err := admintoken.Read(file); err == nil {
			tokens = append(tokens, token)
		}
	}
	return slices.Compact(tokens)
}

// readAlone returns the valid settings of a file, without flags and variables.
func readAlone(file string) settings.Config {
	cfg, _ := settings.Read(file, func(string) (string, bool) { return "", false }, nil)
	return cfg
}

// sameListener reports whether address leads to a listener of this machine that is bound to listen.
func sameListener(address, listen string) bool {
	return listen != "" && listenerAt(address) == adminapi.LocalAddress(listen)
}

// listenerAt returns one spelling for all values of --admin that mean the same listener.
func listenerAt(address string) string {
	return adminapi.LocalAddress(strings.TrimSuffix(strings.TrimPrefix(address, "http://"), "/"))
}

// A tokenRefusal is a node's response to a request without its token.
type tokenRefusal struct {
	from string
	sent bool   // the request had a token
	File string `json:"token_file"` // on the node's machine; empty if a proxy has refused the request
}

func readTokenRefusal(from string, sent bool, body []byte) tokenRefusal {
	refusal := tokenRefusal{from: from, sent: sent}
	_ = json.Unmarshal(body, &refusal) // the message can do without the file
	return refusal
}

func (r tokenRefusal) Error() string {
	what := "requires a token"
	if r.sent {
		what = "rejected the token"
	}

	// The node's user and root get here too, if their command has neither the node's settings nor its home.
	return fmt.Sprintf("%s %s; the node reads its token from %s\n"+
		"As a user who can read that file, add --admin-token-file %s; on another machine, name a copy of it",
		r.from, what, cmp.Or(r.File, "admin.token_file"), shellquote.Word(cmp.Or(r.File, "FILE")))
}
