# Two origins. They serve the sample genome until an overlay adds a source; see docs/deploy.md#kubernetes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - statefulset.yaml
  - service.yaml
  - disruption-budget.yaml

labels:
  - pairs: {app.kubernetes.io/name: origin, app.kubernetes.io/part-of: mirrornet}
    includeTemplates: true
