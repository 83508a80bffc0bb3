//go:build linux

package kubernetes

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os/exec"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/selfsigned"
)

const apiServer = "https://127.0.0.1:6443"

const kubeconfig = `
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
clusters: [{name: test, cluster: {server: %q, certificate-authority: %q}}]
users: [{name: test, user: {token: %q}}]
`

// A controlPlane is a client of the running API server.
type controlPlane struct {
	client *http.Client
	token  string
}

// startControlPlane starts the servers on the sandbox's loopback, and configures kubectl for them.
func startControlPlane(t *testing.T) controlPlane {
	certificate := home("certificate.pem")
	check(t, selfsigned.Write(certificate))
	roots, err := selfsigned.Roots(certificate)
	check(t, err)

	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	api := controlPlane{client: &http.Client{Transport: transport, Timeout: patience}, token: rand.Text()}
	writeFile(t, home("tokens.csv"), []byte(api.token+",test,test,system:masters\n"), 0o600)
	writeFile(t, home(".kube/config"), fmt.Appendf(nil, kubeconfig, apiServer, certificate, api.token), 0o600)

	// /run is in memory, so a busy disk cannot make etcd's requests time out.
	startServer(t, "etcd", "--data-dir=/run/etcd", "--heartbeat-interval=20", "--election-timeout=100",
		"--listen-client-urls=http://127.0.0.1:2379", "--advertise-client-urls=http://127.0.0.1:2379",
		"--listen-peer-urls=http://127.0.0.1:2380")
	eventually(t, "etcd is ready", func() error { // the API server waits only 20 s for it
		request, err := http.NewRequest(http.MethodGet, "http://127.0.0.1:2379/health", nil)
		if err == nil {
			_, _, err = fetch(podClient, request)
		}
		return err
	})

	startServer(t, "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379",
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
		"--tls-cert-file="+certificate, "--tls-private-key-file="+certificate, "--token-auth-file="+home("tokens.csv"),
		"--service-account-key-file="+certificate, "--service-account-signing-key-file="+certificate,
		"--service-account-issuer="+apiServer, "--service-cluster-ip-range=10.96.0.0/24")
	eventually(t, "the API server is ready", func() error { return api.get("/readyz", nil) })

	startServer(t, "kube-controller-manager", "--kubeconfig="+home(".kube/config"), "--secure-port=0",
		"--leader-elect=false", "--controllers=statefulset,serviceaccount,disruption")
	return api
}

func startServer(t *testing.T, program string, args ...string) {
	cmd := exec.Command(program, args...)
	logTo(t, cmd, program)
	check(t, cmd.Start())
}

// send makes a request, and decodes the response into result unless that is nil.
func (api controlPlane) send(method, path, body string, result any) error {
	request, err := http.NewRequest(method, apiServer+path, strings.NewReader(body))
	if err != nil {
		return err
	}

	request.Header.Set("Authorization", "Bearer "+api.token)
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}

	_, data, err := fetch(api.client, request)
	if err != nil || result == nil {
		return err
	}
	return json.Unmarshal(data, result)
}

func (api controlPlane) get(path string, result any) error {
	return api.send(http.MethodGet, path, "", result)
}

// pods lists the pods of a namespace that have the given labels.
func (api controlPlane) pods(namespace string, labels map[string]string) ([]podObject, error) {
	var terms []string
	for name, value := range labels {
		terms = append(terms, name+"="+value)
	}

	var list struct{ Items []podObject }
	err := api.get(corePath(namespace, "pods", "")+"?labelSelector="+url.QueryEscape(strings.Join(terms, ",")), &list)
	return list.Items, err
}

// corePath returns the path of an object of the core API group.
func corePath(namespace, resource, name string) string {
	return strings.TrimSuffix("/api/v1/namespaces/"+namespace+"/"+resource+"/"+name, "/")
}

// fetch returns the header and body of a successful response.
func fetch(client *http.Client, request *http.Request) (http.Header, []byte, error) {
	response, err := client.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()

	data, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s: %s: %s", request.URL, response.Status, bytes.TrimSpace(data))
	}
	return response.Header, data, err
}
