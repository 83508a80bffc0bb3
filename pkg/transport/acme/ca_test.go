package acme

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mholt/acmez/v3/acme"
)

const (
	caURL = "https://ca.test"
	day   = 24 * time.Hour
)

// A testCA is an ACME server in virtual time, for the features and failures that pebble lacks. It validates nothing.
// Its fields may be used whenever [testCA.run] is not running.
type testCA struct {
	t      *testing.T
	config Config // of the next manager

	mu       sync.Mutex
	requests []caRequest
	accounts []string // their public keys
	issued   int
	chain    []byte
	window   time.Time // the start of the suggested window; zero means in 80 days
	recheck  string    // Retry-After of renewal information

	// refuse returns the response to a request that fails, or nil.
	refuse func(caRequest) *caProblem
}

type caRequest struct {
	resource string // the first segment of the path
	at       time.Time
	signer   struct {
		JWK json.RawMessage
		KID string
	}

	Identifiers            []acme.Identifier
	Contact                []string
	Profile, Replaces, CSR string
}

type caProblem struct {
	status           int
	kind, retryAfter string
}

func withCA(t *testing.T, name string, f func(*testing.T, *testCA)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			f(t, &testCA{t: t, config: Config{
				// acmez caches directories by URL.
				Account:    Account{Directory: caURL + "/directory/" + rand.Text(), Email: "Ops@example.test"},
				Dir:        t.TempDir(),
				Names:      func() []string { return []string{"a.test"} },
				Challenges: NewChallenges(nil, nil),
				Logger:     slog.New(slog.DiscardHandler),
			}})
		})
	})
}

// run starts a manager and stops it after d. It calls each event after an equal share of that time.
func (ca *testCA) run(d time.Duration, events ...func(*Manager)) {
	m, err := New(ca.config)
	if err != nil {
		ca.t.Fatal(err)
	}
	m.issuer.(*issuer).transport = ca

	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()

	for i, event := range events {
		time.AfterFunc(d*time.Duration(i+1)/time.Duration(len(events)+1), func() {
			ca.mu.Lock()
			defer ca.mu.Unlock()
			event(m)
		})
	}
	m.Run(ctx)
}

// hang delays a request from within refuse. Other requests are served meanwhile.
func (ca *testCA) hang(d time.Duration) {
	ca.mu.Unlock()
	defer ca.mu.Lock()
	time.Sleep(d)
}

func (ca *testCA) received(resource string) []caRequest {
	return slices.DeleteFunc(slices.Clone(ca.requests), func(r caRequest) bool { return r.resource != resource })
}

// wantTimes checks when the requests for a resource came, counted from the first.
func (ca *testCA) wantTimes(resource string, unit time.Duration, want string) {
	ca.t.Helper()

	var times []time.Duration
	requests := ca.received(resource)
	for _, r := range requests {
		times = append(times, r.at.Sub(requests[0].at).Round(unit))
	}

	if got := fmt.Sprint(times); got != want {
		ca.t.Errorf("%s at %s, want %s", resource, got, want)
	}
}

func (ca *testCA) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Context().Err() != nil {
		return nil, r.Context().Err()
	}

	ca.mu.Lock()
	defer ca.mu.Unlock()

	request := caRequest{resource: strings.Split(r.URL.Path, "/")[1], at: time.Now()}
	if r.Body != nil {
		var signed struct{ Protected, Payload string }
		json.NewDecoder(r.Body).Decode(&signed)
		json.Unmarshal(fromBase64(signed.Protected), &request.signer)
		json.Unmarshal(fromBase64(signed.Payload), &request)
	}
	ca.requests = append(ca.requests, request)

	w := httptest.NewRecorder()
	if r.Method != http.MethodGet {
		w.Header().Set("Replay-Nonce", rand.Text())
	}

	var problem *caProblem
	if ca.refuse != nil {
		problem = ca.refuse(request)
	}
	if problem == nil {
		ca.respond(w, request)
		return w.Result(), nil
	}

	w.Header().Set("Content-Type", "application/problem+json")
	w.Header().Set("Retry-After", problem.retryAfter)
	w.WriteHeader(problem.status)
	json.NewEncoder(w).Encode(acme.Problem{Type: acme.ProblemTypeNamespace + problem.kind})
	return w.Result(), nil
}

func (ca *testCA) respond(w http.ResponseWriter, r caRequest) {
	var response any

	switch r.resource {
	case "directory":
		response = acme.Directory{
			NewNonce: caURL + "/nonce", NewAccount: caURL + "/register", NewOrder: caURL + "/order",
			RenewalInfo: caURL + "/advice", Meta: &acme.DirectoryMeta{Profiles: map[string]string{"shortlived": ""}},
		}
	case "register":
		key := string(r.signer.JWK)
		if !slices.Contains(ca.accounts, key) {
			ca.accounts = append(ca.accounts, key)
		}
		w.Header().Set("Location", fmt.Sprint(caURL, "/account/", slices.Index(ca.accounts, key)))
		fallthrough
	case "account":
		response = acme.Account{Status: acme.StatusValid, Contact: r.Contact}
	case "order":
		response = acme.Order{Status: acme.StatusReady, Identifiers: r.Identifiers, Finalize: caURL + "/finalize"}
	case "finalize":
		ca.issue(fromBase64(r.CSR))
		response = acme.Order{Status: acme.StatusValid, Certificate: caURL + "/chain"}
	case "chain":
		w.Header().Set("Link", "<"+caURL+`/alternate>; rel="alternate"`)
		fallthrough
	case "alternate":
		w.Header().Set("Content-Type", "application/pem-certificate-chain")
		w.Write(ca.chain)
		return
	case "advice":
		var info acme.RenewalInfo
		info.SuggestedWindow.Start = cmp.Or(ca.window, time.Now().Add(80*day))
		info.SuggestedWindow.End = info.SuggestedWindow.Start.Add(10 * time.Second)
		w.Header().Set("Retry-After", ca.recheck)
		response = info
	}

	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(response)
}

func (ca *testCA) issue(csr []byte) {
	request, err := x509.ParseCertificateRequest(csr)
	if err != nil {
		ca.t.Error(err)
		return
	}

	_, key, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{DNSNames: request.DNSNames, NotAfter: time.Now().Add(90 * day)}
	der, _ := x509.CreateCertificate(rand.Reader, template, template, request.PublicKey, key)

	ca.chain = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	ca.issued++
}

// renew runs a manager whose certificate the CA wants replaced.
func (ca *testCA) renew() {
	ca.t.Helper()

	before := ca.issued
	ca.window = time.Now().Add(-time.Hour)
	ca.run(time.Minute)

	if ca.issued != before+1 {
		ca.t.Fatalf("%d renewals, want 1", ca.issued-before)
	}
}

// lastAccount returns the number of the account that signed the last order.
func (ca *testCA) lastAccount() string {
	orders := ca.received("order")
	return path.Base(orders[len(orders)-1].signer.KID)
}

func fromBase64(text string) []byte {
	data, _ := base64.RawURLEncoding.DecodeString(text)
	return data
}
