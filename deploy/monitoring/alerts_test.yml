# Run with: promtool test rules alerts_test.yml
# Each case checks that the alert waits, then fires, and ignores healthy series. Samples are a minute apart.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - series: up{instance="a", job="mirrornet-edge"}
        values: 0+0x90
      - series: up{instance="b", job="mirrornet-edge"}
        values: 1+0x90
    alert_rule_test:
      - {alertname: MirrornetTargetDown, eval_time: 1m}
      - alertname: MirrornetTargetDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, job: mirrornet-edge}
            exp_annotations: {summary: "Prometheus cannot scrape a."}

  - interval: 1m
    input_series:
      - series: up{job="mirrornet-edge"}
        values: 0+0x10 1+0x80
    alert_rule_test:
      - {alertname: MirrornetNoEdges, eval_time: 1m}
      - alertname: MirrornetNoEdges
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "Prometheus can scrape no edge."}
      - {alertname: MirrornetNoEdges, eval_time: 15m}

  - interval: 1m
    input_series:
      - series: mirrornet_problems{instance="a", code="requests_fail", severity="failing"}
        values: 1+0x2 0+0x87
      - series: mirrornet_problems{instance="a", code="no_node_has_origin", severity="failing"}
        values: 0+0x2 1+0x7 0+0x79
      - series: mirrornet_problems{instance="b", code="requests_fail", severity="failing"}
        values: 1+0x2 0+0x87
      - series: mirrornet_problems{instance="b", code="region_down", severity="degraded"}
        values: 1+0x90
    alert_rule_test:
      - {alertname: MirrornetClientsAffected, eval_time: 4m}
      - alertname: MirrornetClientsAffected
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a lists a problem that affects clients."}
      - {alertname: MirrornetClientsAffected, eval_time: 15m}

  - interval: 1m
    input_series:
      - series: mirrornet_region_serving{instance="a", of="asia"}
        values: 0+0x90
      - series: mirrornet_region_serving{instance="b", of="asia"}
        values: 0+0x90
      - series: mirrornet_region_serving{instance="c", of="asia"}
        values: 1+0x90
      - series: mirrornet_region_serving{instance="a", of="europe"}
        values: 0+0x90
      - series: mirrornet_region_serving{instance="b", of="europe"}
        values: 1+0x90
      - series: mirrornet_region_serving{instance="c", of="europe"}
        values: 1+0x90
    alert_rule_test:
      - {alertname: MirrornetRegionNotServing, eval_time: 4m}
      - alertname: MirrornetRegionNotServing
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, of: asia}
            exp_annotations: {summary: "Region asia takes no clients."}

  - interval: 1m
    input_series:
      - series: mirrornet_region_failing_entrances{instance="a", of="asia", state="closed"}
        values: 1+0x90
      - series: mirrornet_region_failing_entrances{instance="a", of="europe", state="closed"}
        values: 0+0x90
      - series: mirrornet_region_failing_entrances{instance="a", of="europe", state="unproven"}
        values: 1+0x90
    alert_rule_test:
      - {alertname: MirrornetEntranceClosed, eval_time: 1m}
      - alertname: MirrornetEntranceClosed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, of: asia}
            exp_annotations: {summary: "A public URL or address of region asia fails, although its node works."}

  - interval: 1m
    input_series:
      - series: mirrornet_region_changes_total{of="asia"}
        values: 0+10x90
      - series: mirrornet_region_changes_total{of="europe"}
        values: 0 1 2+0x88
    alert_rule_test:
      - {alertname: MirrornetRegionFlapping, eval_time: 4m}
      - alertname: MirrornetRegionFlapping
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, of: asia}
            exp_annotations: {summary: "Region asia keeps failing and recovering."}

  - interval: 1m
    input_series:
      - series: mirrornet_isolated{instance="a"}
        values: 1+0x90
      - series: mirrornet_isolated{instance="b"}
        values: 0+0x90
    alert_rule_test:
      - {alertname: MirrornetNodeIsolated, eval_time: 1m}
      - alertname: MirrornetNodeIsolated
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a reaches no origin and no other region."}

  - interval: 1m
    input_series:
      - series: mirrornet_alone{instance="a"}
        values: 1+0x90
      - series: mirrornet_alone{instance="b"}
        values: 1 1 0+0x88
    alert_rule_test:
      - {alertname: MirrornetNodeAlone, eval_time: 4m}
      - alertname: MirrornetNodeAlone
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a has no contact with the other nodes, and may miss purges."}

  # The first change spreads within ten minutes. The second never reaches one node.
  - interval: 1m
    input_series:
      - series: mirrornet_nodes_drifting{instance="a"}
        values: 2+0x9 0+0x19 2+0x60
      - series: mirrornet_nodes_drifting{instance="b"}
        values: 1+0x9 0+0x19 1+0x60
    alert_rule_test:
      - {alertname: MirrornetRegionMapDrift, eval_time: 9m}
      - {alertname: MirrornetRegionMapDrift, eval_time: 20m}
      - {alertname: MirrornetRegionMapDrift, eval_time: 40m}
      - alertname: MirrornetRegionMapDrift
        eval_time: 46m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The nodes run different revisions of the region map."}

  - interval: 1m
    input_series:
      - series: mirrornet_requests_total{job="mirrornet-edge", region="asia", action="serve", status="5xx"}
        values: 0+60x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="asia", action="serve", status="2xx"}
        values: 0+600x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="europe", action="self", status="5xx"}
        values: 0+600x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="europe", action="serve", status="5xx"}
        values: 0+20x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="europe", action="serve", status="2xx"}
        values: 0+600x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="idle", action="serve", status="5xx"}
        values: 0+1x90
    alert_rule_test:
      - {alertname: MirrornetServerErrors, eval_time: 4m}
      - alertname: MirrornetServerErrors
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, region: asia}
            exp_annotations: {summary: "Over 5% of the requests to region asia fail."}

  - interval: 1m
    input_series:
      # The publisher is down, so the polls of a replica fail.
      - series: mirrornet_requests_total{job="mirrornet-edge", region="polls", from="replica", status="5xx"}
        values: 0+12x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="polls", from="client", status="2xx"}
        values: 0+5x90
      # Requests between nodes fail, and the senders turn to other sources.
      - series: mirrornet_requests_total{job="mirrornet-edge", region="nodes", from="edge", status="5xx"}
        values: 0+600x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="nodes", from="client", status="2xx"}
        values: 0+60x90
      # The network's own requests must not hide the failures of clients.
      - series: mirrornet_requests_total{job="mirrornet-edge", region="hidden", from="client", status="5xx"}
        values: 0+60x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="hidden", from="edge", status="2xx"}
        values: 0+6000x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="hidden", from="replica", status="2xx"}
        values: 0+6000x90
      # A node of 0.13.0 has no label "from".
      - series: mirrornet_requests_total{job="mirrornet-edge", region="old", action="serve", status="5xx"}
        values: 0+60x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="old", from="client", status="2xx"}
        values: 0+60x90
    alert_rule_test:
      - alertname: MirrornetServerErrors
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, region: hidden}
            exp_annotations:
              summary: "Over 5% of the requests to region hidden fail."
          - exp_labels: {severity: critical, region: old}
            exp_annotations:
              summary: "Over 5% of the requests to region old fail."

  - interval: 1m
    input_series:
      # A limit refuses nine requests in ten.
      - series: mirrornet_usage_class_requests_total{region="low", class="other", cache="refused"}
        values: 0+540x90
      - series: mirrornet_usage_class_requests_total{region="low", class="other", cache="hit"}
        values: 0+60x90
      # It refuses fewer than half.
      - series: mirrornet_usage_class_requests_total{region="busy", class="other", cache="refused"}
        values: 0+500x90
      - series: mirrornet_usage_class_requests_total{region="busy", class="other", cache="hit"}
        values: 0+300x90
      - series: mirrornet_usage_class_requests_total{region="busy", class="other", cache="miss"}
        values: 0+300x90
      # It refuses a few requests of an idle region.
      - series: mirrornet_usage_class_requests_total{region="idle", class="other", cache="refused"}
        values: 0+3x90
      - series: mirrornet_usage_class_requests_total{region="idle", class="other", cache="hit"}
        values: 0+0x90
      # A flood is blocked, on a node of this version and on one of 0.13.0.
      - series: mirrornet_usage_class_requests_total{region="flood", class="other", cache="refused"}
        values: 0+6000x90
      - series: mirrornet_usage_class_requests_total{region="flood", class="other", cache="hit"}
        values: 0+60x90
      - series: mirrornet_requests_total{region="flood", action="block", from="client", status="4xx"}
        values: 0+3000x90
      - series: mirrornet_requests_total{job="mirrornet-edge", region="flood", action="block", status="4xx"}
        values: 0+3000x90
      # A blocked flood must not hide a limit that refuses most other requests.
      - series: mirrornet_usage_class_requests_total{region="both", class="other", cache="refused"}
        values: 0+6540x90
      - series: mirrornet_usage_class_requests_total{region="both", class="other", cache="hit"}
        values: 0+60x90
      - series: mirrornet_requests_total{region="both", action="block", from="client", status="4xx"}
        values: 0+6000x90
    alert_rule_test:
      - {alertname: MirrornetClientsRefused, eval_time: 14m}
      - alertname: MirrornetClientsRefused
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, region: low}
            exp_annotations:
              summary: "Region low refuses most requests. Check the setting limits, and run edge top."
          - exp_labels: {severity: warning, region: both}
            exp_annotations:
              summary: "Region both refuses most requests. Check the setting limits, and run edge top."

  - interval: 1m
    input_series:
      - series: mirrornet_api_duration_seconds_bucket{instance="a", cache="hit", le="0.5"}
        values: 0+80x90
      - series: mirrornet_api_duration_seconds_bucket{instance="a", cache="hit", le="1"}
        values: 0+100x90
      - series: mirrornet_api_duration_seconds_bucket{instance="a", cache="hit", le="+Inf"}
        values: 0+100x90
      - series: mirrornet_api_duration_seconds_bucket{instance="b", cache="hit", le="0.5"}
        values: 0+95x90
      - series: mirrornet_api_duration_seconds_bucket{instance="b", cache="hit", le="1"}
        values: 0+100x90
      - series: mirrornet_api_duration_seconds_bucket{instance="b", cache="hit", le="+Inf"}
        values: 0+100x90
    alert_rule_test:
      - {alertname: MirrornetSlowHits, eval_time: 14m}
      - alertname: MirrornetSlowHits
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "Cache hits on a are slow."}

  - interval: 1m
    input_series:
      - series: mirrornet_fetches_total{region="asia", kind="origin", source="a", result="error"}
        values: 0+60x90
      - series: mirrornet_fetches_total{region="asia", kind="origin", source="a", result="2xx"}
        values: 0+60x90
      - series: mirrornet_fetches_total{region="asia", kind="origin", source="b", result="4xx"}
        values: 0+60x90
    alert_rule_test:
      - {alertname: MirrornetOriginFailing, eval_time: 9m}
      - alertname: MirrornetOriginFailing
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, region: asia, source: a}
            exp_annotations: {summary: "Fetches from a fail in region asia."}

  - interval: 1m
    input_series:
      - series: mirrornet_region_lost_classes{of="asia"}
        values: 2+0x90
      - series: mirrornet_region_lost_classes{of="europe"}
        values: 0+0x90
    alert_rule_test:
      - {alertname: MirrornetEndpointsUnavailable, eval_time: 4m}
      - alertname: MirrornetEndpointsUnavailable
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, of: asia}
            exp_annotations: {summary: "The origins of region asia fail for some endpoints."}

  - interval: 1m
    input_series:
      - series: mirrornet_load_over{instance="a"}
        values: 1+0x90
      - series: mirrornet_load_over{instance="b"}
        values: 0+0x90
    alert_rule_test:
      - {alertname: MirrornetOverloaded, eval_time: 1m}
      - alertname: MirrornetOverloaded
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "The region of a is above hard_rps. Run edge top to look for a heavy client."}

  - interval: 1m
    input_series:
      - series: mirrornet_store_errors_total{instance="a", tier="memcached"}
        values: 0+12x90
      - series: mirrornet_store_errors_total{instance="b", tier="memcached"}
        values: 0 1+0x89
    alert_rule_test:
      - {alertname: MirrornetMemcachedFailing, eval_time: 9m}
      - alertname: MirrornetMemcachedFailing
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "Memcached operations fail on a."}

  - interval: 1m
    input_series:
      - series: mirrornet_store_errors_total{instance="a", tier="disk"}
        values: 0+12x90
      - series: mirrornet_disk_unusable{instance="b"}
        values: 1+0x90
      - series: mirrornet_disk_unusable{instance="c"}
        values: 0+0x90
    alert_rule_test:
      - {alertname: MirrornetDiskFailing, eval_time: 9m}
      - alertname: MirrornetDiskFailing
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The disk tier fails on a."}
          - exp_labels: {severity: warning, instance: b}
            exp_annotations: {summary: "The disk tier fails on b."}

  - interval: 1m
    input_series:
      - series: mirrornet_certificate_end_seconds{instance="short-lived"}
        values: 400000+0x90
      - series: mirrornet_certificates_expiring{instance="short-lived"}
        values: 0+0x90
      - series: mirrornet_certificate_end_seconds{instance="overdue"}
        values: 50000+0x90
      - series: mirrornet_certificates_expiring{instance="overdue"}
        values: 1+0x90
    alert_rule_test:
      - {alertname: MirrornetCertificateExpiring, eval_time: 14m}
      - alertname: MirrornetCertificateExpiring
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: critical, instance: overdue}
            exp_annotations: {summary: "A certificate of overdue expires soon and has not been renewed."}

  - interval: 1m
    input_series:
      - series: mirrornet_certificate_end_seconds{instance="a"}
        values: 0+0x90
      - series: mirrornet_certificate_end_seconds{instance="b"}
        values: 700000+0x90
      - series: mirrornet_certificates_missing{instance="c"}
        values: 1+0x90
    alert_rule_test:
      - {alertname: MirrornetCertificateMissing, eval_time: 14m}
      - alertname: MirrornetCertificateMissing
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a lacks a certificate."}
          - exp_labels: {severity: critical, instance: c}
            exp_annotations: {summary: "c lacks a certificate."}

  - interval: 1m
    input_series:
      - series: mirrornet_region_sets_refused_total{instance="a"}
        values: 0 1+0x89
      - series: mirrornet_region_sets_refused_total{instance="b"}
        values: 3+0x90
    alert_rule_test:
      - {alertname: MirrornetRegionFilesRejected, eval_time: 0m}
      - alertname: MirrornetRegionFilesRejected
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a rejected a change of the region files."}

  - interval: 1m
    input_series:
      - series: mirrornet_hops_total{instance="a", result="clock"}
        values: 0+5x90
      - series: mirrornet_hops_total{instance="b", result="believed"}
        values: 0+5x90
    alert_rule_test:
      - {alertname: MirrornetClockSkew, eval_time: 9m}
      - alertname: MirrornetClockSkew
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The clocks of a and another edge differ."}

  - interval: 1m
    input_series:
      - series: mirrornet_geo_warnings{instance="a"}
        values: 1+0x90
      - series: mirrornet_geo_warnings{instance="b"}
        values: 0+0x90
    alert_rule_test:
      - {alertname: MirrornetGeoIPOutdated, eval_time: 59m}
      - alertname: MirrornetGeoIPOutdated
        eval_time: 63m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The GeoIP database of a is missing or outdated."}

  - interval: 1m
    input_series:
      - series: mirrornet_geo_update_failures{instance="a"}
        values: 1+0x30 5+0x60
      - series: mirrornet_geo_update_failures{instance="b"}
        values: 1+0x30 0+0x60
    alert_rule_test:
      - {alertname: MirrornetGeoIPUpdateFailing, eval_time: 59m}
      - alertname: MirrornetGeoIPUpdateFailing
        eval_time: 63m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a cannot update its GeoIP database."}

  - interval: 1m
    input_series:
      - series: mirrornet_clients_unlocated{instance="a"}
        values: 1+0x20 0+0x10
      - series: mirrornet_clients_unlocated{instance="b"}
        values: 1+0x5 0+0x25
    alert_rule_test:
      - {alertname: MirrornetClientsUnlocated, eval_time: 9m}
      - alertname: MirrornetClientsUnlocated
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a cannot locate over 90% of its recent requests."}
      - {alertname: MirrornetClientsUnlocated, eval_time: 23m}

  - interval: 1m
    input_series:
      - series: mirrornet_upstream_paused_until_seconds{instance="a"}
        values: 9000+0x90
      - series: mirrornet_upstream_paused_until_seconds{instance="b"}
        values: 0+0x90
    alert_rule_test:
      - {alertname: MirrornetUpstreamPaused, eval_time: 4m}
      - alertname: MirrornetUpstreamPaused
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The upstream server refuses requests from a."}

  - interval: 1m
    input_series:
      - series: process_open_fds{instance="a", job="mirrornet-edge"}
        values: 900+0x90
      - series: process_open_fds{instance="b", job="mirrornet-edge"}
        values: 700+0x90
      - series: process_max_fds{instance="a", job="mirrornet-edge"}
        values: 1000+0x90
      - series: process_max_fds{instance="b", job="mirrornet-edge"}
        values: 1000+0x90
    alert_rule_test:
      - {alertname: MirrornetFileDescriptors, eval_time: 4m}
      - alertname: MirrornetFileDescriptors
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, job: mirrornet-edge}
            exp_annotations: {summary: "a uses over 80% of its file descriptors."}

  - interval: 1m
    input_series:
      - series: mirrornet_origins_other_limits{instance="a"}
        values: 1+0x90
      - series: mirrornet_origins_other_limits{instance="recovers"}
        values: 1+0x5 0+0x85
    alert_rule_test:
      - {alertname: MirrornetOriginLimitsDiffer, eval_time: 14m}
      - alertname: MirrornetOriginLimitsDiffer
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The origins of a have different limits."}

  - interval: 1m
    input_series:
      - series: mirrornet_key_rotation_unfinished{instance="a", key="operator"}
        values: 1+0x90
      - series: mirrornet_key_rotation_unfinished{instance="b", key="operator"}
        values: 1+0x90
      - series: mirrornet_key_rotation_unfinished{instance="a", key="gossip"}
        values: 1+0x5 0+0x85
    alert_rule_test:
      - {alertname: MirrornetKeyRotationUnfinished, eval_time: 59m}
      - alertname: MirrornetKeyRotationUnfinished
        eval_time: 63m
        exp_alerts:
          - exp_labels: {severity: warning, key: operator}
            exp_annotations: {summary: "The rotation of the operator key is unfinished, so the old key is still valid."}

  - interval: 1m
    input_series:
      - series: mirrornet_replicas_unused{instance="a"}
        values: 1+0x90
      - series: mirrornet_replicas_unused{instance="recovers"}
        values: 1+0x5 0+0x85
    alert_rule_test:
      - {alertname: MirrornetReplicaUnused, eval_time: 59m}
      - alertname: MirrornetReplicaUnused
        eval_time: 63m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a does not use a replica of its region."}

  - interval: 1m
    input_series:
      - series: mirrornet_replicas_behind{instance="a"}
        values: 1+0x90
      - series: mirrornet_replicas_behind{instance="recovers"}
        values: 1+0x5 0+0x85
    alert_rule_test:
      - {alertname: MirrornetReplicaBehind, eval_time: 29m}
      - alertname: MirrornetReplicaBehind
        eval_time: 33m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "An origin of a lacks the newest publication."}

  - interval: 1m
    input_series:
      - series: mirrornet_replicas_failing{instance="a"}
        values: 1+0x90
      - series: mirrornet_pull_failing{instance="b"}
        values: 1+0x90
      - series: mirrornet_replicas_failing{instance="recovers"}
        values: 1+0x5 0+0x85
    alert_rule_test:
      - {alertname: MirrornetReplicaFailing, eval_time: 9m}
      - alertname: MirrornetReplicaFailing
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a reports a replica that fails to update."}
          - exp_labels: {severity: warning, instance: b}
            exp_annotations: {summary: "b reports a replica that fails to update."}

  - interval: 1m
    input_series:
      - series: mirrornet_switch_failing{instance="a"}
        values: 1+0x90
      - series: mirrornet_switch_failing{instance="recovers"}
        values: 1+0x5 0+0x85
    alert_rule_test:
      - {alertname: MirrornetSwitchFailing, eval_time: 9m}
      - alertname: MirrornetSwitchFailing
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a cannot switch to its new data."}

  - interval: 1m
    input_series:
      - series: mirrornet_unpublished_seconds{instance="a"}
        values: 84600+60x90
      - series: mirrornet_unpublished_seconds{instance="publishes"}
        values: 84600+60x20 0+0x70
    alert_rule_test:
      - {alertname: MirrornetDataUnpublished, eval_time: 29m}
      - alertname: MirrornetDataUnpublished
        eval_time: 33m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has had unpublished changes for more than a day."}

  - interval: 1m
    input_series:
      - series: mirrornet_disk_failing{instance="a"}
        values: 1+0x90
      - series: mirrornet_disk_failing{instance="recovers"}
        values: 1+0x5 0+0x85
    alert_rule_test:
      - {alertname: MirrornetDiskFailing, eval_time: 9m}
      - alertname: MirrornetDiskFailing
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The disk tier fails on a."}

  - interval: 1m
    input_series:
      - series: mirrornet_origins_differing{instance="a"}
        values: 1+0x90
      - series: mirrornet_origins_differing{instance="b"} # a rolling upgrade
        values: 1+0x10 0+0x80
    alert_rule_test:
      - {alertname: MirrornetOriginsDiffer, eval_time: 14m}
      - alertname: MirrornetOriginsDiffer
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The origins of a have different data."}

  - interval: 1m
    input_series:
      - series: mirrornet_log_lines_dropped_total{instance="a"}
        values: 0+9x90
      - series: mirrornet_log_lines_dropped_total{instance="b"}
        values: 9+0x90
    alert_rule_test:
      - {alertname: MirrornetLogLinesDropped, eval_time: 4m}
      - alertname: MirrornetLogLinesDropped
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a drops log lines."}

  - interval: 1m
    input_series:
      - series: mirrornet_trace_spans_total{instance="a", result="failed"}
        values: 0+9x90
      - series: mirrornet_trace_spans_total{instance="b", result="failed"}
        values: 9+0x90
    alert_rule_test:
      - {alertname: MirrornetSpansDropped, eval_time: 14m}
      - alertname: MirrornetSpansDropped
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a cannot send its traces."}

  - interval: 1m
    input_series:
      - series: mirrornet_dataset_origins_down{instance="a", dataset="grch37"}
        values: 1+0x90
      - series: mirrornet_dataset_origins_down{instance="a", dataset="e115"}
        values: 1+0x90
      - series: mirrornet_dataset_origins_down{instance="b", dataset="e115"}
        values: 0+0x90
    alert_rule_test:
      - {alertname: MirrornetDatasetDown, eval_time: 4m}
      - alertname: MirrornetDatasetDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, dataset: grch37}
            exp_annotations: {summary: "No node reaches an origin of dataset grch37."}

  - interval: 1m
    input_series:
      - series: mirrornet_dataset_region_lost_classes{dataset="grch37", of="asia"}
        values: 1+0x90
      - series: mirrornet_dataset_region_lost_classes{dataset="grch37", of="europe"}
        values: 0+0x90
      - series: mirrornet_dataset_region_lost_classes{dataset="default", of="asia"}
        values: 1+0x90
    alert_rule_test:
      - {alertname: MirrornetDatasetIncomplete, eval_time: 4m}
      - alertname: MirrornetDatasetIncomplete
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, dataset: grch37, of: asia}
            exp_annotations: {summary: "The origins of region asia fail for some endpoints of dataset grch37."}

  - interval: 1m
    input_series:
      - series: mirrornet_upstream_down{instance="a"}
        values: 1+0x20 0+0x20
      - series: mirrornet_upstream_slow{instance="a"}
        values: 0+0x20 1+0x20
      - series: mirrornet_upstream_state_since_seconds{instance="a"}
        values: 60+0x20 1260+0x20
      - series: mirrornet_upstream_down{instance="b"}
        values: 0+0x40
      - series: mirrornet_upstream_state_since_seconds{instance="b"}
        values: 60+0x40
    alert_rule_test:
      - {alertname: MirrornetUpstreamDown, eval_time: 1m}
      - alertname: MirrornetUpstreamDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "The server that a mirrors has been down since 1970-01-01 00:01:00 +0000 UTC."}
      - {alertname: MirrornetUpstreamSlow, eval_time: 15m}
      - {alertname: MirrornetUpstreamSlow, eval_time: 30m}
      - {alertname: MirrornetUpstreamDown, eval_time: 35m}
      - alertname: MirrornetUpstreamSlow
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The server that a mirrors has been slow since 1970-01-01 00:21:00 +0000 UTC."}

  - interval: 1m
    input_series:
      - series: mirrornet_upstream_quota_left{instance="a"}
        values: 5500+0x5 900+0x10
      - series: mirrornet_upstream_quota_limit{instance="a"}
        values: 55000+0x15
      - series: mirrornet_upstream_quota_left{instance="without quota"}
        values: NaN NaN NaN NaN NaN NaN NaN NaN NaN
      - series: mirrornet_upstream_quota_limit{instance="without quota"}
        values: NaN NaN NaN NaN NaN NaN NaN NaN NaN
    alert_rule_test:
      - {alertname: MirrornetUpstreamQuotaLow, eval_time: 5m}
      - alertname: MirrornetUpstreamQuotaLow
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The server that a mirrors allows only 900 more requests."}

  - interval: 1m
    input_series:
      - series: mirrornet_api_duration_seconds_bucket{instance="a", cache="uri-miss", le="2"}
        values: 0+100x20
      - series: mirrornet_api_duration_seconds_bucket{instance="a", cache="uri-miss", le="5"}
        values: 0+600x20
      - series: mirrornet_api_duration_seconds_bucket{instance="a", cache="uri-miss", le="+Inf"}
        values: 0+600x20
      - series: mirrornet_api_duration_seconds_count{instance="a", cache="uri-miss"}
        values: 0+600x20
      - series: mirrornet_api_duration_seconds_bucket{instance="fast", cache="uri-miss", le="2"}
        values: 0+500x20
      - series: mirrornet_api_duration_seconds_bucket{instance="fast", cache="uri-miss", le="5"}
        values: 0+600x20
      - series: mirrornet_api_duration_seconds_bucket{instance="fast", cache="uri-miss", le="+Inf"}
        values: 0+600x20
      - series: mirrornet_api_duration_seconds_count{instance="fast", cache="uri-miss"}
        values: 0+600x20
      - series: mirrornet_api_duration_seconds_bucket{instance="quiet", cache="uri-miss", le="2"}
        values: 0+0x20
      - series: mirrornet_api_duration_seconds_bucket{instance="quiet", cache="uri-miss", le="5"}
        values: 0+6x20
      - series: mirrornet_api_duration_seconds_bucket{instance="quiet", cache="uri-miss", le="+Inf"}
        values: 0+6x20
      - series: mirrornet_api_duration_seconds_count{instance="quiet", cache="uri-miss"}
        values: 0+6x20
    alert_rule_test:
      - {alertname: MirrornetSlowMisses, eval_time: 4m}
      - alertname: MirrornetSlowMisses
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "Cache misses on a are slow. Run edge top to see who sends them."}

  # The node "files" serves only long downloads. On the node "both", short downloads outnumber a slow API.
  - interval: 1m
    input_series:
      - series: mirrornet_request_duration_seconds_bucket{instance="files", cache="hit", le="0.5"}
        values: 0+75x20
      - series: mirrornet_request_duration_seconds_bucket{instance="files", cache="hit", le="5"}
        values: 0+100x20
      - series: mirrornet_request_duration_seconds_bucket{instance="files", cache="hit", le="+Inf"}
        values: 0+100x20
      - series: mirrornet_request_duration_seconds_count{instance="files", cache="hit"}
        values: 0+100x20
      - series: mirrornet_request_duration_seconds_bucket{instance="files", cache="uri-miss", le="2"}
        values: 0+100x20
      - series: mirrornet_request_duration_seconds_bucket{instance="files", cache="uri-miss", le="5"}
        values: 0+600x20
      - series: mirrornet_request_duration_seconds_bucket{instance="files", cache="uri-miss", le="+Inf"}
        values: 0+600x20
      - series: mirrornet_request_duration_seconds_count{instance="files", cache="uri-miss"}
        values: 0+600x20
      - series: mirrornet_api_duration_seconds_bucket{instance="files", cache="hit", le="0.5"}
        values: 0+0x20
      - series: mirrornet_api_duration_seconds_bucket{instance="files", cache="hit", le="5"}
        values: 0+0x20
      - series: mirrornet_api_duration_seconds_bucket{instance="files", cache="hit", le="+Inf"}
        values: 0+0x20
      - series: mirrornet_api_duration_seconds_count{instance="files", cache="hit"}
        values: 0+0x20
      - series: mirrornet_request_duration_seconds_bucket{instance="both", cache="hit", le="0.5"}
        values: 0+9080x20
      - series: mirrornet_request_duration_seconds_bucket{instance="both", cache="hit", le="5"}
        values: 0+9100x20
      - series: mirrornet_request_duration_seconds_bucket{instance="both", cache="hit", le="+Inf"}
        values: 0+9100x20
      - series: mirrornet_request_duration_seconds_count{instance="both", cache="hit"}
        values: 0+9100x20
      - series: mirrornet_api_duration_seconds_bucket{instance="both", cache="hit", le="0.5"}
        values: 0+80x20
      - series: mirrornet_api_duration_seconds_bucket{instance="both", cache="hit", le="5"}
        values: 0+100x20
      - series: mirrornet_api_duration_seconds_bucket{instance="both", cache="hit", le="+Inf"}
        values: 0+100x20
      - series: mirrornet_api_duration_seconds_count{instance="both", cache="hit"}
        values: 0+100x20
      - series: mirrornet_request_duration_seconds_bucket{instance="both", cache="uri-miss", le="2"}
        values: 0+9100x20
      - series: mirrornet_request_duration_seconds_bucket{instance="both", cache="uri-miss", le="5"}
        values: 0+9600x20
      - series: mirrornet_request_duration_seconds_bucket{instance="both", cache="uri-miss", le="+Inf"}
        values: 0+9600x20
      - series: mirrornet_request_duration_seconds_count{instance="both", cache="uri-miss"}
        values: 0+9600x20
      - series: mirrornet_api_duration_seconds_bucket{instance="both", cache="uri-miss", le="2"}
        values: 0+100x20
      - series: mirrornet_api_duration_seconds_bucket{instance="both", cache="uri-miss", le="5"}
        values: 0+600x20
      - series: mirrornet_api_duration_seconds_bucket{instance="both", cache="uri-miss", le="+Inf"}
        values: 0+600x20
      - series: mirrornet_api_duration_seconds_count{instance="both", cache="uri-miss"}
        values: 0+600x20
    alert_rule_test:
      - alertname: MirrornetSlowHits
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, instance: both}
            exp_annotations: {summary: "Cache hits on both are slow."}
      - alertname: MirrornetSlowMisses
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, instance: both}
            exp_annotations: {summary: "Cache misses on both are slow. Run edge top to see who sends them."}
