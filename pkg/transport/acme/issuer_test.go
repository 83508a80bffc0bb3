package acme

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/mholt/acmez/v3/acme"
)

// refuseAll makes every request for a resource fail.
func refuseAll(resource string, problem caProblem) func(caRequest) *caProblem {
	return func(r caRequest) *caProblem {
		if r.resource != resource {
			return nil
		}
		return &problem
	}
}

func TestAccount(t *testing.T) {
	withCA(t, "a new address keeps the account", func(t *testing.T, ca *testCA) {
		ca.run(time.Minute)
		for _, email := range []string{"team@example.test", "team@example.test", "ops@example.test"} {
			ca.config.Email = email
			ca.renew()
		}

		var changes []string
		for _, r := range ca.received("account") {
			changes = append(changes, r.Contact...)
		}
		if got := fmt.Sprint(changes); got != "[mailto:team@example.test mailto:ops@example.test]" {
			t.Errorf("changes of the contact: %s", got)
		}
		if len(ca.accounts) != 1 || ca.lastAccount() != "0" {
			t.Errorf("%d accounts; the last order came from %q", len(ca.accounts), ca.lastAccount())
		}
	})

	withCA(t, "a refused address does not stop renewal", func(t *testing.T, ca *testCA) {
		ca.run(time.Minute)
		ca.config.Email, ca.refuse = "team@example.test", refuseAll("account", caProblem{400, "invalidContact", ""})
		ca.renew()
	})

	withCA(t, "a lost account is replaced", func(t *testing.T, ca *testCA) {
		ca.run(time.Minute)
		ca.refuse = func(r caRequest) *caProblem {
			if r.signer.KID == caURL+"/account/0" {
				return &caProblem{400, "accountDoesNotExist", ""}
			}
			return nil
		}
		ca.renew()
	})

	withCA(t, "a failed registration keeps its key", func(t *testing.T, ca *testCA) {
		ca.refuse = refuseAll("register", caProblem{504, "serverInternal", ""})
		ca.run(time.Minute, func(*Manager) { ca.refuse = nil })

		if first := ca.received("register")[0]; len(ca.accounts) != 1 || ca.accounts[0] != string(first.signer.JWK) {
			t.Errorf("registered %s after an attempt with %s", ca.accounts, first.signer.JWK)
		}
	})
}

// The names and the key's form are those of certmagic 0.25, with which released versions store an account.
func TestAccountKeepsItsFiles(t *testing.T) {
	for stem, config := range map[string]Account{
		"acme/ca.test-14000-acme-dir/users/ops_plus_ca@example.test/ops_plus_ca": {
			Directory: "https://CA.test:14000/acme/dir/", Email: "Ops+CA@example.test"},
		"acme/ca.test/users/default/default":    {Directory: "https://ca.test"},
		"acme/--1-1-d/users/oneil@a.test/oneil": {Directory: "https://[::1]:1/d", Email: "o'neil@a.test"},
	} {
		r := &registrar{config: config, records: &records{byID: map[string]record{}}}
		key, _ := newKey()
		if err := r.save(acme.Account{Status: acme.StatusValid, Location: "here", PrivateKey: key}); err != nil {
			t.Fatal(err)
		}

		files := r.records.get(kindAccount, accountName).Files
		if block, _ := pem.Decode(files[stem+keySuffix]); block == nil || block.Type != "EC PRIVATE KEY" {
			t.Errorf("got the files %q, want an EC key in %s", stems(files), stem+keySuffix)
		}
		if account, found := r.load(); !found || account.Location != "here" {
			t.Errorf("%s: got %+v, want the saved account", stem, account)
		}
	}
}

func TestOrders(t *testing.T) {
	withCA(t, "profile and replaced certificate", func(t *testing.T, ca *testCA) {
		ca.run(time.Minute)
		block, _ := pem.Decode(ca.chain)
		leaf, _ := x509.ParseCertificate(block.Bytes)
		id, _ := acme.ARIUniqueIdentifier(leaf)

		ca.config.Profile = "shortlived"
		ca.renew()

		orders := ca.received("order")
		if orders[0].Replaces != "" || orders[1].Replaces != id || orders[1].Profile != "shortlived" {
			t.Errorf("orders %+v, want one that replaces %s", orders, id)
		}
	})

	for kind, status := range map[string]int{"alreadyReplaced": 409, "unauthorized": 403, "malformed": 404} {
		withCA(t, "replaces is refused as "+kind, func(t *testing.T, ca *testCA) {
			ca.refuse = func(r caRequest) *caProblem {
				if r.Replaces != "" {
					return &caProblem{status, kind, ""}
				}
				return nil
			}
			ca.run(time.Minute)
			ca.renew()
		})
	}
}

func TestRetryAfter(t *testing.T) {
	for _, resource := range []string{"directory", "nonce", "register", "order", "finalize", "chain"} {
		for _, status := range []int{429, 503} {
			withCA(t, fmt.Sprint(resource, status), func(t *testing.T, ca *testCA) {
				ca.refuse = refuseAll(resource, caProblem{status, "rateLimited", "600"})
				ca.run(5*time.Minute, (*Manager).Retry)
				ca.run(6 * time.Minute)
				ca.wantTimes(resource, time.Minute, "[0s 10m0s]")
			})
		}
	}

	for status, want := range map[int]int{429: 2, 503: 1} {
		withCA(t, fmt.Sprint("two hostnames ", status), func(t *testing.T, ca *testCA) {
			ca.config.Names = func() []string { return []string{"a.test", "b.test"} }
			ca.refuse = refuseAll("order", caProblem{status, "rateLimited", "600"})
			ca.run(5 * time.Minute)

			if got := len(ca.received("order")); got != want {
				t.Errorf("%d orders, want %d", got, want)
			}
		})
	}
}

func FuzzRetryDelay(f *testing.F) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	known := map[string]time.Duration{
		"":                              0,
		"-5":                            0,
		"86400":                         day,
		"99999999999999999999999":       maxRetryAfter,
		"Tue, 01 Jan 2030 01:00:00 GMT": time.Hour,
		"Mon, 01 Jan 2029 01:00:00 GMT": 0,
	}
	for value := range known {
		f.Add(value, `{"type":"urn:ietf:params:acme:error:badNonce","detail":"again"}`)
		f.Add(value, "<html>")
	}

	f.Fuzz(func(t *testing.T, value, body string) {
		got := retryDelay(http.Header{"Retry-After": {value}}, now)
		want, isKnown := known[value]
		if got < 0 || got > maxRetryAfter || (isKnown && got != want) {
			t.Errorf("%q: %s", value, got)
		}

		var cause error
		refusal := fixedResponse{&http.Response{StatusCode: http.StatusTooManyRequests,
			Header: http.Header{"Retry-After": {value}}, Body: io.NopCloser(strings.NewReader(body))}}

		resp, err := retryAfterTransport{refusal, func(err error) { cause = err }}.RoundTrip(nil)
		if (resp == nil) != (err != nil) || cause != err {
			t.Errorf("the response is %v, %v, and the operation ends with %v", resp, err, cause)
		}
	})
}

func TestRenewalInformation(t *testing.T) {
	for recheck, want := range map[string]string{"": "[0s]", "20": "[0s 20s 40s]", "0": "[0s 10s 20s 30s 40s]"} {
		withCA(t, "Retry-After "+recheck, func(t *testing.T, ca *testCA) {
			ca.recheck = recheck
			ca.run(48 * time.Second)
			ca.wantTimes("advice", 5*time.Second, want)
		})
	}

	withCA(t, "a failed read keeps the window", func(t *testing.T, ca *testCA) {
		ca.window, ca.recheck = time.Now().Add(20*time.Minute), "60"
		ca.run(22*time.Minute, func(*Manager) { ca.refuse = refuseAll("advice", caProblem{404, "malformed", ""}) })
		ca.wantTimes("order", time.Minute, "[0s 20m0s]")
	})

	withCA(t, "a failed read obeys Retry-After", func(t *testing.T, ca *testCA) {
		ca.refuse = refuseAll("advice", caProblem{503, "serverInternal", "300"})
		ca.run(6 * time.Minute)
		ca.wantTimes("advice", time.Minute, "[0s 5m0s]")
	})

	withCA(t, "hostnames that fail slowly do not hide the window", func(t *testing.T, ca *testCA) {
		names := []string{"a.test"}
		for i := range 40 {
			names = append(names, fmt.Sprintf("bad%d.test", i))
		}
		ca.config.Names = func() []string { return names }
		ca.window = time.Now().Add(5 * time.Minute)
		ca.refuse = func(r caRequest) *caProblem {
			if r.resource != "order" || r.Identifiers[0].Value == "a.test" {
				return nil
			}
			ca.hang(20 * time.Second)
			return &caProblem{400, "rejectedIdentifier", ""}
		}

		ca.run(30 * time.Minute)
		if ca.issued != 2 {
			t.Errorf("%d certificates, want the first and its renewal", ca.issued)
		}
	})

	withCA(t, "slow reads delay no order", func(t *testing.T, ca *testCA) {
		ca.config.Names = func() []string { return []string{"a.test", "bad.test", "b.test"} }
		ca.refuse = func(r caRequest) *caProblem {
			switch {
			case r.resource == "advice":
				ca.hang(20 * time.Second)
			case r.resource == "order" && r.Identifiers[0].Value == "bad.test":
				ca.hang(time.Second)
				return &caProblem{400, "rejectedIdentifier", ""}
			}
			return nil
		}

		ca.run(5 * time.Second)
		if ca.issued != 2 {
			t.Errorf("%d certificates, want 2", ca.issued)
		}
	})

	withCA(t, "windows in the past cause no series of orders", func(t *testing.T, ca *testCA) {
		ca.window, ca.recheck = time.Now().Add(-time.Hour), "60"
		ca.run(61 * time.Minute)
		ca.wantTimes("order", time.Minute, "[0s 0s 1h0m0s]")
	})
}

type fixedResponse struct{ response *http.Response }

func (f fixedResponse) RoundTrip(*http.Request) (*http.Response, error) { return f.response, nil }
