# docs/monitoring.md explains what to do for each alert.
groups:
  - name: mirrornet
    rules:
      - alert: MirrornetTargetDown
        expr: up{job=~"mirrornet-(edge|origin)"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."

      - alert: MirrornetNoEdges
        expr: absent(up{job="mirrornet-edge"} == 1)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus can scrape no edge."

      - alert: MirrornetClientsAffected
        # The sum keeps the time running while one cause follows another.
        expr: sum by (instance) (mirrornet_problems{severity="failing"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} lists a problem that affects clients."

      - alert: MirrornetRegionNotServing
        expr: avg by (of) (mirrornet_region_serving) <= 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Region {{ $labels.of }} takes no clients."

      - alert: MirrornetEntranceClosed
        expr: max by (of) (mirrornet_region_failing_entrances{state="closed"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A public URL or address of region {{ $labels.of }} fails, although its node works."

      - alert: MirrornetRegionFlapping
        # A region changed state over 5 times in 30 min.
        expr: max by (of) (increase(mirrornet_region_changes_total[30m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Region {{ $labels.of }} keeps failing and recovering."

      - alert: MirrornetNodeIsolated
        # Such a node serves only stored responses.
        expr: mirrornet_isolated == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches no origin and no other region."

      - alert: MirrornetNodeAlone
        expr: mirrornet_alone == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no contact with the other nodes, and may miss purges."

      - alert: MirrornetKeyRotationUnfinished
        expr: max by (key) (mirrornet_key_rotation_unfinished) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The rotation of the {{ $labels.key }} key is unfinished, so the old key is still valid."

      - alert: MirrornetRegionMapDrift
        # A change reaches all nodes in seconds, or in minutes if the files are copied.
        expr: max(mirrornet_nodes_drifting) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The nodes run different revisions of the region map."

      - alert: MirrornetServerErrors
        # Only clients' requests count. An edge without the label "from" counts all of its requests.
        expr: |
          (sum by (region) (rate(
            mirrornet_requests_total{job="mirrornet-edge", action!="self", from!~"edge|replica", status="5xx"}[5m]
          )) > 0.1) / sum by (region) (rate(
            mirrornet_requests_total{job="mirrornet-edge", action!="self", from!~"edge|replica"}[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Over 5% of the requests to region {{ $labels.region }} fail."

      - alert: MirrornetClientsRefused
        # The edges refuse over half of the usage, as under a rate limit that is too low. What an operator has blocked
        # counts neither as refused nor as usage.
        expr: |
          (
            sum by (region) (rate(mirrornet_usage_class_requests_total{cache="refused"}[5m]))
            - (sum by (region) (rate(mirrornet_requests_total{action="block", from!="replica"}[5m]))
              or 0 * sum by (region) (rate(mirrornet_usage_class_requests_total[5m])))
            > 0.1
          ) > sum by (region) (rate(mirrornet_usage_class_requests_total{cache!="refused"}[5m]))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Region {{ $labels.region }} refuses most requests. Check the setting limits, and run edge top."

      - alert: MirrornetSlowHits
        # One hit in ten takes over 0.5 s. Mirrored files do not count, because long downloads are no fault.
        expr: |
          histogram_quantile(0.9, sum by (instance, le) (
            rate(mirrornet_api_duration_seconds_bucket{cache="hit"}[5m]))) > 0.5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Cache hits on {{ $labels.instance }} are slow."

      - alert: MirrornetSlowMisses
        # A node has more than one miss a second, and half of them take over 2 s. Mirrored files do not count.
        expr: |
          histogram_quantile(0.5, sum by (instance, le) (
            rate(mirrornet_api_duration_seconds_bucket{cache=~".*miss|stale"}[5m]))) > 2
          and sum by (instance) (rate(mirrornet_api_duration_seconds_count{cache=~".*miss|stale"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Cache misses on {{ $labels.instance }} are slow. Run edge top to see who sends them."

      - alert: MirrornetOriginFailing
        # Over 10% of the fetches from an origin fail.
        expr: |
          sum by (region, source) (rate(mirrornet_fetches_total{kind="origin", result=~"error|5xx"}[5m]))
            / sum by (region, source) (rate(mirrornet_fetches_total{kind="origin"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Fetches from {{ $labels.source }} fail in region {{ $labels.region }}."

      - alert: MirrornetDatasetDown
        expr: min by (dataset) (mirrornet_dataset_origins_down) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "No node reaches an origin of dataset {{ $labels.dataset }}."

      - alert: MirrornetDatasetIncomplete
        # MirrornetEndpointsUnavailable covers the default dataset.
        expr: max by (dataset, of) (mirrornet_dataset_region_lost_classes{dataset!="default"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The origins of region {{ $labels.of }} fail for some endpoints of dataset {{ $labels.dataset }}."

      - alert: MirrornetOriginsDiffer
        expr: mirrornet_origins_differing > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The origins of {{ $labels.instance }} have different data."

      - alert: MirrornetOriginLimitsDiffer
        expr: mirrornet_origins_other_limits > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The origins of {{ $labels.instance }} have different limits."

      - alert: MirrornetReplicaBehind
        expr: mirrornet_replicas_behind > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "An origin of {{ $labels.instance }} lacks the newest publication."

      - alert: MirrornetReplicaFailing
        # A replica's pulls fail, or it cannot serve what it has pulled.
        # Edges report the first metric, and replicas the second.
        expr: mirrornet_replicas_failing > 0 or mirrornet_pull_failing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a replica that fails to update."

      - alert: MirrornetReplicaUnused
        expr: mirrornet_replicas_unused > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not use a replica of its region."

      - alert: MirrornetSwitchFailing
        # The origin serves its old data meanwhile.
        expr: mirrornet_switch_failing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot switch to its new data."

      - alert: MirrornetDataUnpublished
        # An origin with --offer serves no load before its publication. A day leaves time to try the load.
        expr: mirrornet_unpublished_seconds > 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has had unpublished changes for more than a day."

      - alert: MirrornetEndpointsUnavailable
        expr: max by (of) (mirrornet_region_lost_classes) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The origins of region {{ $labels.of }} fail for some endpoints."

      - alert: MirrornetOverloaded
        expr: mirrornet_load_over == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The region of {{ $labels.instance }} is above hard_rps. Run edge top to look for a heavy client."

      - alert: MirrornetMemcachedFailing
        expr: sum by (instance) (rate(mirrornet_store_errors_total{tier="memcached"}[5m])) > 0.02
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Memcached operations fail on {{ $labels.instance }}."

      - alert: MirrornetDiskFailing
        # A disk tier is full, slow or broken.
        expr: >-
          sum by (instance) (rate(mirrornet_store_errors_total{tier="disk"}[5m])) > 0.02
          or max by (instance) (mirrornet_disk_unusable) == 1
          or max by (instance) (mirrornet_disk_failing) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk tier fails on {{ $labels.instance }}."

      - alert: MirrornetCertificateExpiring
        # A certificate has less than 7 days left, and less than a sixth of its lifetime.
        expr: mirrornet_certificates_expiring > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires soon and has not been renewed."

      - alert: MirrornetCertificateMissing
        expr: mirrornet_certificate_end_seconds == 0 or mirrornet_certificates_missing > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} lacks a certificate."

      - alert: MirrornetRegionFilesRejected
        # The alert lasts for an hour after the rejection.
        expr: increase(mirrornet_region_sets_refused_total[1h]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejected a change of the region files."

      - alert: MirrornetClockSkew
        # Two nodes' clocks differ so much that one rejects the other's signatures.
        expr: sum by (instance) (rate(mirrornet_hops_total{result="clock"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clocks of {{ $labels.instance }} and another edge differ."

      - alert: MirrornetGeoIPOutdated
        expr: mirrornet_geo_warnings > 0
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: "The GeoIP database of {{ $labels.instance }} is missing or outdated."

      - alert: MirrornetGeoIPUpdateFailing
        expr: mirrornet_geo_update_failures > 0
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot update its GeoIP database."

      - alert: MirrornetClientsUnlocated
        # This takes at least 200 requests within an hour. Such clients may not get their nearest region.
        expr: mirrornet_clients_unlocated == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot locate over 90% of its recent requests."

      - alert: MirrornetUpstreamDown
        # The value is the time since which the server has been down.
        expr: mirrornet_upstream_state_since_seconds and mirrornet_upstream_down == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The server that {{ $labels.instance }} mirrors has been down since {{ $value | humanizeTimestamp }}."

      - alert: MirrornetUpstreamSlow
        expr: mirrornet_upstream_state_since_seconds and mirrornet_upstream_slow == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The server that {{ $labels.instance }} mirrors has been slow since {{ $value | humanizeTimestamp }}."

      - alert: MirrornetUpstreamQuotaLow
        # Less than a tenth of the upstream's quota is left.
        expr: mirrornet_upstream_quota_left < mirrornet_upstream_quota_limit / 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The server that {{ $labels.instance }} mirrors allows only {{ $value }} more requests."

      - alert: MirrornetUpstreamPaused
        # The upstream has refused requests with 429, 403 or 503, so the mirror pauses. It tries again by itself, after
        # the upstream's Retry-After, or within 15 minutes without one.
        expr: mirrornet_upstream_paused_until_seconds > time()
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The upstream server refuses requests from {{ $labels.instance }}."

      - alert: MirrornetFileDescriptors
        expr: process_open_fds{job=~"mirrornet-(edge|origin)"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 80% of its file descriptors."

      - alert: MirrornetLogLinesDropped
        expr: sum by (instance) (rate(mirrornet_log_lines_dropped_total[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops log lines."

      - alert: MirrornetSpansDropped
        # Spans that the collector rejects count too.
        expr: sum by (instance) (rate(mirrornet_trace_spans_total{result="failed"}[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot send its traces."
