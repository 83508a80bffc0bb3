# shellcheck shell=bash disable=SC2154  # sourced by prove.sh
# The optional features, all at once: compose.yaml with prove.features.yaml.

features() {
  local compose=("${compose[@]}" -f compose.yaml -f prove.features.yaml)
  mkdir "$work/src/deploy/features"
  cd "$work/src/deploy/features" || return
  cp -r "$here"/{compose.yaml,prove.features.yaml,edge.yaml,.env,regions} .
  sed -i -E 's|http://([a-z]+)\.localhost:[0-9]+|https://\1.mirror.test:8443|' regions/*.yaml
  mkdir -m 777 proof
  load_releases
  start_ca
  start_receiver
  # shellcheck disable=SC2086  # a list of words
  "${compose[@]}" up -d --no-build ${all/edge-asia/} >"$work/features.log" 2>&1 ||
    { tail -20 "$work/features.log"; die "compose up with prove.features.yaml failed"; }
  check "with all features on, europe and useast are healthy" within 60 healthy edge-europe edge-useast
  certificates
  observability
  check "edge purge is confirmed by all nodes" shows useast-1 edge asia purge --url /info/data
  reloading
  [ $failed = 0 ] || "${compose[@]}" logs --tail 30 edge-europe edge-useast
  "${compose[@]}" down -v >/dev/null 2>&1
}

load_releases() {
  local release
  for release in 115 75; do
    cp -r "$root/pkg/origin/testdata/dump" "$work/dump-$release"
    sed -i -E "s/(schema_version\t)[0-9]+/\1$release/" "$work/dump-$release"/*/core/meta.txt
    "$work/src/bin/origin" load --from "$work/dump-$release" --db proof/$release.sqlite >/dev/null 2>&1 ||
      die "origin load of release $release failed"
  done
  chmod a+r proof/*.sqlite
}

start_ca() {
  openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=pebble -addext subjectAltName=IP:172.31.84.1,IP:127.0.0.1 \
    -keyout pebble.key -out proof/pebble.pem 2>/dev/null
  echo '{"pebble": {"listenAddress": ":14000", "managementListenAddress": ":15000",
    "certificate": "proof/pebble.pem", "privateKey": "pebble.key"}}' >pebble.json
  PEBBLE_VA_NOSLEEP=1 pebble -config pebble.json -dnsserver 127.0.0.1:5353 >pebble.log 2>&1 &
  within 30 curl -sf --cacert proof/pebble.pem -o root.pem https://127.0.0.1:15000/roots/0 || die "pebble does not start"
}

start_receiver() { # appends each OTLP request to the file spans
  python3 - >/dev/null 2>&1 <<'PY' &
import gzip, http.server
class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        with open("spans", "ab") as spans:
            spans.write(gzip.decompress(body) if self.headers["Content-Encoding"] == "gzip" else body)
        self.send_response(200)
        self.end_headers()
http.server.HTTPServer(("", 4318), Receiver).serve_forever()
PY
}

secure() { # REGION NAME PATH [CURL…]: asks the region's node for NAME.mirror.test, and verifies the certificate
  curl -sS --max-time 5 --cacert root.pem --resolve "$2.mirror.test:8443:$(address "edge-$1")" "${@:4}" \
    "https://$2.mirror.test:8443$3" 2>&1
}
shows() { seen=$("${@:2}" 2>&1) && contains "$seen" "$1"; } # TEXT COMMAND…
over_quic() {
  timeout 10 gtlsclient --no-quic-dump --exit-on-all-streams-close --sni "$1.mirror.test" "$(address "edge-$1")" 8443 \
    "https://$1.mirror.test:8443/info/data" 2>&1 | grep -a ':status'
}
issued() { grep -c 'Issued certificate' pebble.log; }

certificates() {
  local name region before
  for region in europe useast; do
    for name in rest europe useast asia; do
      check "while asia is down, $region serves $name.mirror.test over HTTP/2" \
        within 120 shows 'HTTP/2 200' secure $region $name /info/data -i
    done
  done
  before=$(issued)
  check "the CA issued $before certificates for 4 names" [ "$before" -le 4 ]
  "${compose[@]}" up -d --no-build edge-asia >>"$work/features.log" 2>&1
  check "asia starts, and serves HTTPS" within 60 shows 'HTTP/2 200' secure asia asia /info/data -i
  check "it got its certificates from the other nodes" [ "$(issued)" = "$before" ]
  check "Alt-Svc announces HTTP/3" shows 'alt-svc: h3=":8443"' secure asia asia /info/data -i
  check "ngtcp2's client gets a response over HTTP/3" shows '200' over_quic asia
}

proxied() { # a request with a PROXY header that names a client in Japan
  local socket
  exec {socket}<>"/dev/tcp/$(address edge-europe)/8080"
  printf 'PROXY TCP4 %s 192.0.2.1 4000 80\r\nGET /info/data HTTP/1.0\r\nHost: europe.mirror.test\r\n\r\n' $japan >&$socket
  timeout 5 head -1 <&$socket
  exec {socket}<&-
}

observability() {
  check "a request with a PROXY header is served" shows ' 200 ' proxied
  check "the combined access log names its client" within 5 grep -q "^$japan - - \[.*\"GET /info/data " proof/access.log
  mv proof/access.log proof/access.log.1
  docker kill -s HUP "$(container edge-europe)" >/dev/null
  check "HUP opens the log again" within 5 test -e proof/access.log
  check "the receiver has spans of an edge" within 20 grep -qas mirrornet-edge spans
  check "and of an origin" within 20 grep -qas mirrornet-origin spans
  check "useast has europe's traffic history" within 60 shows europe secure useast useast /-/history.json -f
}

reloading() {
  local region settings before
  before=$(pid edge-europe)
  check "the origins' first database is release 115" shows '[115]' secure europe europe /info/data
  settings=$(sed -E 's|(http://origin-[12]:8000)|{url: "\1", host: old.mirror.test}|g' edge.yaml)
  echo "$settings" >edge.yaml # in place, because the file is mounted
  for region in europe asia useast; do check "$region: edge reload takes up the origins" shows origins edge $region reload; done
  check "their Host selects the second database, release 75" within 20 shows '[75]' secure europe europe /info/data
  check "without a restart" [ "$(pid edge-europe)" = "$before" ]
}
