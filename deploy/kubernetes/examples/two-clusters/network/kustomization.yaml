# What both clusters have: edges with HTTPS and public addresses, origins, and the files of all regions.
#
# To join the regions of several clusters, let every edge reach every other directly, on TCP and UDP 7946 and on TCP
# 8080. Give all clusters the same gossip.key and operator.pub, because pods use no invitations. If pod addresses work
# between your clusters, add a name that resolves to the other clusters' pods to EDGE_GOSSIP_JOIN. Otherwise follow
# this example, which gives each pod its own Service with a fixed address. Write each address into that
# Service, into the pod's file such as edge-0.yaml, and into the other clusters' EDGE_GOSSIP_JOIN.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - namespace.yaml
  - ../../../region
  - ../../../origin

components:
  - ../../../components/https
  - ../../../components/public-addresses

images:
  - {name: mirrornet/edge, newName: registry.example.org/mirrornet/edge, newTag: dev}
  - {name: mirrornet/origin, newName: registry.example.org/mirrornet/origin, newTag: dev}

configMapGenerator:
  - name: edge-regions
    options: {disableNameSuffixHash: true} # running edges reload these files
    files:
      - regions/network.yaml
      - regions/asia.yaml
      - regions/europe.yaml
