# The cluster of the region europe.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: mirrornet

resources:
  - ../network

configMapGenerator:
  - name: edge-settings
    behavior: merge
    literals:
      - EDGE_REGION=europe
      - EDGE_GOSSIP_JOIN=edge-gossip:7946,198.51.100.20:7946,198.51.100.21:7946
  - name: edge-addresses
    files: [edge-0.yaml, edge-1.yaml]

# Reserved addresses. Some providers take them from an annotation instead.
patches:
  - target: {kind: Service, name: edge-0}
    patch: |
      - {op: add, path: /spec/loadBalancerIP, value: 198.51.100.10}
  - target: {kind: Service, name: edge-1}
    patch: |
      - {op: add, path: /spec/loadBalancerIP, value: 198.51.100.11}
