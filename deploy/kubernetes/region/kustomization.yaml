# The edges of one region. docs/deploy.md#kubernetes lists what an overlay must add.
#
# To replace the gossip key:
# 1. Run "edge keys rotate gossip" in one pod. All running edges get the new key.
# 2. At once, put the output of "edge keys export -" into the Secret edge-keys of each cluster, as gossip.key.
# 3. Delete any pod that started on a new volume between these steps, because it has only the old key.
#
# To replace the operator's key, run "edge keys rotate operator" with the port forward and the three flags --admin,
# --admin-token-file and --operator-key-file, as the manual does for "edge regions apply".
#
# If you have lost that key:
# 1. Create a new one with "edge keys operator", and put its operator.pub into the Secret.
# 2. Wait until Kubernetes has updated that file in the pods, and run "edge reload" in each.
# 3. Give the next "edge regions apply" the old operator.pub in --operator-public-key-file, so that it can verify what
#    the lost key has signed.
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
