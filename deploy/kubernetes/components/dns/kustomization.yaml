# Makes the edges name servers, on port 53 of the Service edge. The load balancer must pass both UDP and TCP.
# The overlay reserves that Service's address, and adds it as EDGE_ADDRESSES. It also adds EDGE_LISTEN_DNS_NAMES.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

configMapGenerator:
  - name: edge-settings
    behavior: merge
    literals:
      - EDGE_LISTEN_DNS_LISTEN=:8053 # the container may open no port below 1024

patches:
  - target: {kind: StatefulSet, name: edge}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: dns-udp, containerPort: 8053, protocol: UDP}
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: dns-tcp, containerPort: 8053, protocol: TCP}
  - target: {kind: Service, name: edge}
    patch: |
      - op: add
        path: /spec/ports/-
        value: {name: dns-udp, port: 53, targetPort: dns-udp, protocol: UDP}
      - op: add
        path: /spec/ports/-
        value: {name: dns-tcp, port: 53, targetPort: dns-tcp, protocol: TCP}
