# The edges of one region. docs/deploy.md#kubernetes lists what an overlay must add.
#
# To replace the gossip key, rotate it in one pod. Then put the output of "edge keys export -" into each cluster's
# Secret as gossip.key. Delete any pod that has started on a new volume with the old key.
#
# Replace the operator's key with "edge keys rotate operator" and the flags that the manual gives for
# "edge regions apply". If that key is lost, put a new operator.pub into the Secret, and run "edge reload" in each pod
# once the file has arrived.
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
