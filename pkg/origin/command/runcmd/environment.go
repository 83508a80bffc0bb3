package runcmd

import (
	"cmp"
	_ "embed"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/intercept/hostroute"
	"mirrornet/pkg/origin/intercept/proxy"
)

//go:embed profile.R
var rProfile string

// rWait makes R wait for a load. Rscript --vanilla skips it, so biomaRt 2.54 then gives up after 10 seconds. Other
// clients keep their limits, such as the 5 seconds of Python's httpx.
//
//go:embed wait.R
var rWait string

// rTimeout is a day, in seconds. It limits R's own connections, and the requests of recent versions of biomaRt.
const rTimeout = "R_DEFAULT_INTERNET_TIMEOUT=86400"

// settings are what the user has told the clients. The command's variables extend them.
type settings struct {
	getenv func(string) string
	trust  trust
	wgetrc string // the text of the user's file

	waitsForLoads bool // a response may take as long as a download
}

var wgetAuthority = regexp.MustCompile(`(?im)^[ \t]*ca[_-]?certificate[ \t]*=[ \t]*(.*\S)`)

func readSettings(getenv func(string) string, warnings io.Writer) settings {
	system, _ := os.ReadFile(systemWgetrcPath(getenv)) // either file may be missing
	user, _ := os.ReadFile(wgetrcPath(getenv))

	var authority string
	for _, match := range wgetAuthority.FindAllStringSubmatch(string(system)+"\n"+string(user), -1) {
		authority = match[1] // the last one counts
	}
	if rest, ok := strings.CutPrefix(authority, "~/"); ok {
		authority = filepath.Join(getenv("HOME"), rest)
	}

	return settings{getenv: getenv, trust: readTrust(getenv, authority, warnings), wgetrc: string(user)}
}

func systemWgetrcPath(getenv func(string) string) string {
	return cmp.Or(getenv("SYSTEM_WGETRC"), "/etc/wgetrc")
}

func wgetrcPath(getenv func(string) string) string {
	return cmp.Or(getenv("WGETRC"), filepath.Join(getenv("HOME"), ".wgetrc"))
}

// makeFolder makes a folder that only the user can read. Its path is absolute, because the command may move.
func makeFolder() (string, error) {
	parent, err := filepath.Abs(os.TempDir())
	if err != nil {
		return "", err
	}
	return os.MkdirTemp(parent, "mirrornet-run-")
}

// variables writes the clients' files to a folder, and returns the variables that lead clients to the proxy.
// No file holds the proxy's password.
func (s settings) variables(folder, proxyURL string, authority []byte) ([]string, error) {
	// biomaRt keys its results by Ensembl's hostname, whichever server has answered.
	cache := filepath.Join(folder, "biomart")
	if err := os.Mkdir(cache, 0o700); err != nil {
		return nil, err
	}

	all := []string{"BIOMART_CACHE=" + cache, "NODE_USE_ENV_PROXY=1", "PERL_LWP_ENV_PROXY=1"}
	for _, name := range []string{"http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"} {
		all = append(all, name+"="+proxyURL)
	}
	for _, name := range []string{"no_proxy", "NO_PROXY"} {
		if list := s.getenv(name); list != "" {
			all = append(all, name+"="+proxy.NoProxy(list))
		}
	}

	profile := strings.NewReplacer("USERS_PROFILE", strconv.Quote(s.getenv("R_PROFILE_USER")),
		"RUNS_CACHE", strconv.Quote(cache), "DEFAULT_HOST", strconv.Quote(hostroute.DefaultHost),
		"PINNED_HOST", strconv.Quote(hostroute.PinnedHost)).Replace(rProfile)
	if s.waitsForLoads {
		profile += "\n" + rWait
		all = append(all, rTimeout)
	}

	const wgetBundle = "wget.pem"
	withOurs := func(b bundle) string { return b.text() + string(authority) }

	type clientFile struct{ variable, name, text string }
	files := []clientFile{
		{"SSL_CERT_FILE", "openssl.pem", withOurs(s.trust.openSSL)},
		{"CURL_CA_BUNDLE", "curl.pem", withOurs(s.trust.curl)},
		{"REQUESTS_CA_BUNDLE", "requests.pem", withOurs(s.trust.requests)},
		{"NODE_EXTRA_CA_CERTS", "node.pem", withOurs(s.trust.node)},
		{"HTTPLIB2_CA_CERTS", "httplib2.pem", withOurs(s.trust.httplib2)},
		{"PERL_LWP_SSL_CA_FILE", "lwp.pem", withOurs(s.trust.lwp)},
		{"", wgetBundle, withOurs(s.trust.wget)},
		{"WGETRC", "wgetrc", s.wgetrc + "\nca_certificate = " + filepath.Join(folder, wgetBundle) + "\n"},
		{"R_PROFILE_USER", "profile.R", profile},
	}
	for variable, found := range s.trust.rarer {
		files = append(files, clientFile{variable, strings.ToLower(variable) + ".pem", withOurs(found)})
	}

	for _, file := range files {
		path := filepath.Join(folder, file.name)
		if err := os.WriteFile(path, []byte(file.text), 0o600); err != nil {
			return nil, err
		}
		if file.variable != "" {
			all = append(all, file.variable+"="+path)
		}
	}
	return all, nil
}

// pybiomartCache lies in the working folder, and no variable moves it.
const pybiomartCache = ".pybiomart.sqlite"

// warnOfCache warns of the results for which pybiomart sends no request. Those of a run have Vary: *.
func warnOfCache(w io.Writer) {
	if _, err := os.Stat(pybiomartCache); err != nil {
		return
	}

	warn(w, "pybiomart repeats the results in %s that it got without origin run; if there are any, delete the file",
		pybiomartCache)
}

// ownProxy finds the lines of a client's settings file that outrank the proxy variables.
var ownProxy = regexp.MustCompile(`(?im)^[ \t]*(` +
	`(--)?(https?[_-]?)?proxy([_-]?user)?[ \t=:]|use[_-]?proxy[ \t]*=[ \t]*(off|no|0))`)

func warnOfOwnProxies(w io.Writer, getenv func(string) string) {
	home := getenv("HOME")
	renviron := ".Renviron"
	if _, err := os.Stat(renviron); err != nil {
		renviron = filepath.Join(home, renviron)
	}

	for _, file := range []struct{ client, path string }{
		{"wget", systemWgetrcPath(getenv)},
		{"wget", wgetrcPath(getenv)},
		{"curl", filepath.Join(cmp.Or(getenv("CURL_HOME"), home), ".curlrc")},
		{"R", cmp.Or(getenv("R_ENVIRON_USER"), renviron)},
	} {
		text, _ := os.ReadFile(file.path)
		if ownProxy.Match(text) {
			warn(w, "%s has its own proxy setting, so %s does not reach mirrornet; "+
				"move the setting to the variables http_proxy and https_proxy", file.path, file.client)
		}
	}
}
