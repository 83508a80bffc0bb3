# The edges of one region. docs/deploy.md#kubernetes lists what an overlay must add.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - statefulset.yaml
  - services.yaml
  - disruption-budget.yaml

labels:
  - pairs: {app.kubernetes.io/name: edge, app.kubernetes.io/part-of: mirrornet}
    includeTemplates: true

# The name gets a hash of the content, so a changed setting replaces the pods one by one.
configMapGenerator:
  - name: edge-settings
    envs: [edge.env]
