# The checks of prove.sh, which runs this file in new namespaces.
set -uo pipefail
: "${system:?run prove.sh}" "${work:?run prove.sh}"
passed=0 failed=0 port=8080 init=
settings=/etc/mirrornet/edge.yaml

# check TEXT COMMAND… prints PASS, or FAIL with the command's output.
check() {
  local text=$1; shift
  if "$@" >"$work/output" 2>&1; then
    passed=$((passed + 1)); printf '%4ds  PASS  %s\n' $SECONDS "$text"
  else
    failed=$((failed + 1)); printf '%4ds  FAIL  %s\n' $SECONDS "$text"; tail -15 "$work/output"; return 1
  fi
}

eventually() {
  local end=$((SECONDS + ${patience:-30}))
  until "$@"; do [ $SECONDS -lt $end ] || return 1; sleep 0.3; done
}

# run COMMANDS runs shell commands in the Debian system, before or after it boots.
run() {
  local enter=(chroot "$system")
  [ -z "$init" ] || enter=(nsenter --all --target "$init")
  "${enter[@]}" env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive \
    sh -ec "cd /srv; $1" </dev/null
}
step() { check "$1" run "$1"; }
not() { ! "$@"; }

get() { curl -sSf --noproxy '*' --max-time 30 "$@"; }
lookup() { get -i "http://127.0.0.1:$port/lookup/id/ENSG00000157764" | grep -zP '(?s)Cache-Status.*"BRAF"'; }
loaded_data() { get -i "http://127.0.0.1:$port/info/species" | grep -zv 'Ensembl-Data: sample'; }
has_no_source() { curl -si --noproxy '*' --max-time 30 http://127.0.0.1:8000/info/ping | grep -zP '(?s) 503 .*--sample'; }
choose_sample() { run "sed -i '/--sample/s/^#ORIGIN/ORIGIN/' /etc/mirrornet/origin.env"; }
serve_sample() { choose_sample; step 'systemctl restart origin'; }
pid_of() { run "systemctl show --property=MainPID --value $1"; }
listeners_are() { ss -Hltun | awk '{print $5}' | sort | xargs | tee /dev/stderr | grep -xF "$1"; }

# under_requests COMMANDS runs the commands while a client requests new sequence intervals. Each
# request has its own connection and is a cache miss.
under_requests() {
  touch "$work/sending"
  while [ -e "$work/sending" ]; do
    get -H 'Connection: close' -o /dev/null -w '%{http_code}\n' --rate 200/s \
      "http://127.0.0.1:$port/sequence/region/human/7:$((1 + RANDOM))..33[100-299]"
  done >"$work/statuses" 2>&1 &
  local client=$!
  eventually test -s "$work/statuses"
  step "$1"
  rm "$work/sending"; wait $client
  check "all $(grep -cx '...' "$work/statuses") requests in that time got 200" not grep -vx 200 "$work/statuses"
}

without_systemd() {
  step 'cd dist && sha256sum -c SHA256SUMS'
  step 'dpkg -i dist/*.deb' || exit 1
  choose_sample
  local program command
  for program in origin edge; do
    command=$(sed -n 's/^ExecStart=//p' "$system/usr/lib/systemd/system/$program.service")
    run ". /etc/mirrornet/origin.env; echo \$\$ >$program.pid
      exec setpriv --reuid mirrornet-$program --regid mirrornet-$program --init-groups $command" >"$work/log" 2>&1 &
  done
  check "without systemd, the units' commands serve a lookup" eventually lookup
  run 'kill $(cat edge.pid origin.pid)'
  wait
}

booted() {
  init=$(pgrep --parent "$1" --exact systemd) && run 'systemctl is-active multi-user.target'
}

boot() {
  mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /sys/fs/cgroup && mount -t cgroup2 cgroup2 /sys/fs/cgroup || exit 1
  SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 systemd-nspawn --boot --directory "$system" --register=no --keep-unit \
    --link-journal=no --resolv-conf=off --console=read-only >"$work/log" 2>&1 &
  check "$(run 'systemctl --version' | sed 1!d) boots" eventually booted $! || { tail -20 "$work/log"; exit 1; }
  check "the units start at boot" eventually lookup
  step 'dpkg --purge mirrornet; test ! -e /var/lib/mirrornet; test ! -e /etc/mirrornet'
}

# has_licences PREFIX: the copyright file names each module that the installed programs link.
has_licences() {
  local copyright=$system$1/share/doc/mirrornet/copyright
  go version -m "$system$1"/bin/{edge,origin} | awk '$1 == "dep" {print "Module:", $2, $3}' | sort -u >"$work/linked"
  test -s "$work/linked" && grep '^Module: ' "$copyright" | sort | diff "$work/linked" - &&
    grep -q 'Mozilla Public License,\? [Vv]ersion 2.0' "$copyright" && grep -q 'The Go Authors' "$copyright"
}

has_manual() { # PREFIX
  deploy/package/docs.sh "$work/manual" && diff -r --exclude=copyright "$work/manual" "$system$1/share/doc/mirrornet"
}

documents() { # PREFIX
  check "$1 has the licence of each linked module" has_licences "$1"
  check "$1 has the manual and the files that it links to" has_manual "$1"
}

first_installation() {
  step 'apt-get install -y ./dist/mirrornet_*.deb' || exit 1
  documents /usr
  check "the origin says how to get a source" has_no_source
  step 'systemctl reload origin; sleep 1; systemctl is-active origin'
  serve_sample
  check "the edge serves a lookup" eventually lookup
  check "all listeners are on loopback" listeners_are '127.0.0.1:8000 127.0.0.1:8080 127.0.0.1:9080'
  step 'systemctl status edge.socket edge origin'
  step 'journalctl -u edge -u origin'
  step 'edge members'
  local program
  for program in edge origin; do
    check "$program has its own user and a system call filter" run "cd /proc/$(pid_of $program)
      grep \"^Uid:.\$(id -u mirrornet-$program)\" status; grep ^Seccomp:.2 status"
    step "systemd-analyze security --threshold=20 $program.service"
  done
}

logged() { lookup && run 'grep ENSG00000157764 /var/log/mirrornet/access.log'; }

reloads() {
  local before
  before=$(pid_of 'edge origin')
  step 'systemctl reload origin'
  run "sed -i 's/^#access_log/access_log/' $settings"
  step 'systemctl reload edge'
  check "the reload opens the access log" eventually logged
  run "echo 'mistake: 1' >>$settings"
  check "a reload with invalid settings fails" not run 'systemctl reload edge'
  step 'logrotate --force /etc/logrotate.d/mirrornet; test -s /var/log/mirrornet/access.log.1'
  check "the edge writes a new access log" eventually logged
  run "sed -i /^mistake/d $settings"
  check "both processes are still the same" test "$before" = "$(pid_of 'edge origin')"
}

# first_node turns the running service into the first node of a network, and then restores the package's state.
first_node() {
  serve_sample
  step 'umask 077; edge init --dir /etc/mirrornet --origins http://127.0.0.1:8000 --node europe-1 --region europe \
    --country GB --url http://europe.example.test:8080 --gossip-listen 127.0.0.1:7946'
  step 'systemctl restart origin edge'
  step 'systemctl is-active edge.socket; edge members | grep europe-1'
  check "the origin has the edge's key" run "grep -F /etc/mirrornet/origin.key /proc/$(pid_of origin)/cmdline"
  check "another user cannot read that key" not run 'runuser -u nobody cat /etc/mirrornet/origin.key'
  check "the node serves a lookup" eventually lookup
  check "the service cannot read the operator's key" not run 'runuser -u mirrornet-edge cat /etc/mirrornet/operator.key'
  check "another user cannot invite" not run 'runuser -u nobody -- edge invite --region europe'
  check "another user cannot purge" not run 'runuser -u nobody -- edge purge --all'
  check "the service's user can purge" run 'cd /; runuser -u mirrornet-edge -- edge purge --all'
  step 'edge invite --region asia | grep -o "mnjoin[^ ]*" | edge join - --dir asia --country SG --cache-memcached none \
    --url http://asia.example.test --listen-http :8082 --admin-listen "" --gossip-listen 127.0.0.1:7948'
  step 'dpkg --purge mirrornet; test ! -e /etc/systemd/system/edge.socket.d; rm -r /etc/mirrornet; dpkg -i dist/*.deb'
  serve_sample
}

# other_region starts region europe and its publisher beside the installed services.
other_region() {
  mkdir "$system/srv/europe"
  { echo '>7'; openssl rand -hex 400000 | tr 0-9a-f ACGTACGTACGTACGT; } >"$system/srv/europe/genome.fa"
  printf '7\tx\texon\t1\t90\t.\t+\t.\tgene_id "g1"; transcript_id "t1";\n' >"$system/srv/europe/genes.gtf"
  run 'cd europe
    origin load --annotation genes.gtf --fasta genome.fa --species human --assembly v1 --db data/
    origin publish --db data/ --key-file publish.key | tail -n 1 >publish.pub
    edge init --dir . --origins http://127.0.0.1:8001 --node europe-1 --region europe --country GB \
      --url http://europe.localhost:8081 --listen-http 127.0.0.1:8081 --admin-listen 127.0.0.1:9081 \
      --gossip-listen 127.0.0.1:7948
    systemd-run --same-dir --unit publisher -p Type=notify origin serve --db data/ --offer --listen 127.0.0.1:8001
    systemd-run --same-dir --unit europe -p Type=notify edge serve --config edge.yaml' &&
    port=8081 eventually miss
}

miss() { get -i "http://127.0.0.1:$port/sequence/region/human/7:$((1 + RANDOM))..33000" | grep fwd=uri-miss; }
replica_answers() { miss && get http://127.0.0.1:8000/-/status.json | grep '"sequence_region"'; }
shows_pull() { get "http://127.0.0.1:$port/network" | grep -o 'serial [0-9]*: [0-9]*% of'; }

# region_with_replica takes three commands from the invitation to a replica, and then restores the package's state.
region_with_replica() {
  check "another region serves a published genome" other_region
  run "sed -i '/^ORIGIN.*--sample/d; /^ORIGIN/s/--listen/--bandwidth 10KB &/' /etc/mirrornet/origin.env" # the pull must last to be seen

  step 'edge invite --config europe/edge.yaml --region asia --replica human --public-key europe/publish.pub'
  check "the printed edge join" run "$(sed -n 's|URL --country CODE|http://asia.localhost:8080 --country SG|p' "$work/output")"
  step "$(sed -n 's/^Start the node and its replica: //p' "$work/output")"

  check "/network shows the first pull" eventually shows_pull
  step 'edge check --live | grep "^ok .*8000: pulling serial"'
  check "meanwhile a miss goes the long way" miss
  patience=90 check "then the replica answers a miss, while the publisher runs" eventually replica_answers
  step 'test "$(systemctl show --property=NRestarts --value origin)" = 0'
  step 'systemctl stop europe publisher; dpkg --purge mirrornet; rm -r /etc/mirrornet /var/lib/mirrornet; dpkg -i dist/*.deb'
}

secure_lookup() {
  get --cacert "$system/srv/pebble.pem" https://127.0.0.1:15000/roots/0 >"$work/root.pem" &&
    get -i --cacert "$work/root.pem" --resolve europe.example.test:443:127.0.0.1 \
      https://europe.example.test/lookup/id/ENSG00000157764 | grep -ziP '(?s)alt-svc: h3.*"BRAF"'
}

# all_listeners runs gossip, DNS, ACME and HTTP/3 under the unit's restrictions. The CA is a local pebble.
all_listeners() {
  openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=pebble -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/pebble.key" -out "$system/srv/pebble.pem" 2>/dev/null
  cat >"$work/pebble.json" <<END
{"pebble": {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
  "certificate": "$system/srv/pebble.pem", "privateKey": "$work/pebble.key"}}
END
  PEBBLE_VA_NOSLEEP=1 pebble -config "$work/pebble.json" -dnsserver 127.0.0.1:53 >"$work/pebble.log" 2>&1 &
  local pebble=$!
  check "edge init writes a region and a key" run "cp $settings saved.yaml
    edge init --dir net --origins http://127.0.0.1:8000 --node europe-1 --region europe --country GB \
      --url https://europe.example.test --canonical https://rest.example.test --gossip-listen 127.0.0.1:7946
    chown -R mirrornet-edge net pebble.pem"
  cat >"$system$settings" <<END
node: europe-1
region: europe
regions: /srv/net/regions
state: /var/lib/mirrornet/edge
origins: [http://127.0.0.1:8000]
addresses: [127.0.0.1]
admin: {listen: 127.0.0.1:9080}
gossip: {listen: 127.0.0.1:7946, key_file: /srv/net/gossip.key}
listen:
  http: 127.0.0.1:8080
  dns: {listen: 127.0.0.1:53, names: [ns.example.test]}
  https: {acme: {email: ops@example.test, directory: "https://127.0.0.1:14000/dir", ca_file: /srv/pebble.pem}}
END
  step 'edge restart'
  check "the new process binds ports 53 and 443, and obtains a certificate" eventually secure_lookup
  step 'edge restart'
  check "the certificate survives a handover" secure_lookup
  kill $pebble
  run "cp saved.yaml $settings; systemctl restart edge"
}

restarts() {
  under_requests 'for _ in $(seq 10); do systemctl restart edge; done'
  under_requests 'for _ in $(seq 3); do systemctl restart origin; done'
  step 'systemctl kill --kill-who=main --signal=KILL edge'
  check "after a crash, a request waits for the new process" lookup
  run "mkdir /etc/systemd/system/edge.socket.d; sed -i s/127.0.0.1:8080/0.0.0.0:80/ $settings"
  sed -n '/^\[Socket\]/,/^```/{/^```/!p}' docs/deploy.md >"$system/etc/systemd/system/edge.socket.d/listen.conf"
  step 'systemctl daemon-reload && systemctl stop edge.socket edge && systemctl start edge'
  step 'systemctl is-active edge.socket'
  port=80
  check "the edge serves port 80" lookup
  step 'systemctl stop edge.socket edge'
  check "only the origin listens" listeners_are 127.0.0.1:8000
  step 'systemctl start edge'
}

kept() { run 'sha256sum -c kept.sums'; }

upgrade() {
  step 'runuser -u mirrornet-origin -- origin load --from /srv/dumps --db /var/lib/mirrornet/origin/ensembl/'
  run 'sha256sum /etc/mirrornet/* /var/lib/mirrornet/origin/ensembl/databases/* /var/log/mirrornet/*.1 >kept.sums'
  under_requests 'apt-get install -y ./new/mirrornet_*.deb'
  local program
  for program in edge origin; do
    check "the new $program is running" run "test /proc/$(pid_of $program)/exe -ef /usr/bin/$program"
  done
  under_requests 'systemctl restart edge'
  check "the edge shuts down gracefully after a handover" run '! journalctl -u edge | grep "Killing process"'
  check "the upgrade keeps settings and data" kept
  run "sed -i '/--db/s/^#ORIGIN/ORIGIN/' /etc/mirrornet/origin.env; sed -i /origin.env/d kept.sums"
  step 'systemctl restart origin'
  check "the edge serves the loaded genome" eventually loaded_data
}

removal() {
  step 'apt-get remove -y mirrornet'
  check "no listener is left" listeners_are ''
  check "the removal keeps settings and data" kept
  step 'ls /var/lib/mirrornet/edge/*; dpkg -i dist/*.deb'
  check "a new installation uses them" eventually loaded_data
  step 'systemctl disable --now origin.socket origin'
  check "an upgrade does not start a disabled origin" run 'dpkg -i new/*.deb
    ! systemctl is-active origin.socket origin'
  step 'apt-get purge -y mirrornet'
  check "the purge leaves only the data folder" run 'test -s /var/lib/mirrornet/origin/ensembl/manifest.json
    ! find /etc /usr /var/log /var/lib/mirrornet/edge -name "*mirrornet*" -o -name edge -o -name edge.service | grep .'
}

archive() {
  run 'rm -r /etc/systemd/system/edge.socket.d; userdel mirrornet-edge; userdel mirrornet-origin'
  port=8080
  step 'tar -xf dist/mirrornet_*.tar.gz && mirrornet/install.sh'
  documents /usr/local
  choose_sample
  step 'systemctl enable --now origin edge'
  check "the archive's edge serves a lookup" eventually lookup
  under_requests 'mirrornet/install.sh; systemctl kill --kill-who=main --signal=USR2 edge
    until [ /proc/$(systemctl show -P MainPID edge)/exe -ef /usr/local/bin/edge ]; do sleep 0.2; done'
  step 'systemctl stop edge.socket edge' # the upstream server is down
  step 'echo ORIGIN_FLAGS=--upstream=http://127.0.0.1:8080 >/etc/mirrornet/origin.env; systemctl restart origin'
  step 'systemctl reload origin; sleep 1; systemctl is-active origin'
  step 'systemctl start edge.socket'
  step 'mirrornet/install.sh uninstall'
  check "no listener is left" listeners_are ''
  step "test -e $settings; ! find /usr/local -type f | grep ."
}

ip link set lo up
without_systemd
boot
first_installation
region_with_replica
if [ -z "${PROVE_PART:-}" ]; then
  first_node
  reloads
  all_listeners
  restarts
  upgrade
  removal
  archive
fi
[ $failed = 0 ] || run 'journalctl --no-pager --lines 300 -u edge -u origin'
echo "$passed passed, $failed failed"
[ $failed = 0 ]
