# What both clusters have: edges with HTTPS and public addresses, origins, and the files of all regions.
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
