# Adds the pod publisher-0, where you load and publish the data, and makes the origins its replicas.
# It needs the Secret publish-keys, with publish.key and publish.pub. A network has one publisher, so further clusters
# take only the component follow. docs/deploy.md#publish-and-take-back-data has the commands.
#
# The overlay that lists this component must have the origin's image under "images", even if its base has it too.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - statefulset.yaml
  - service.yaml

components:
  - ../follow

configMapGenerator:
  - name: origin-settings
    literals:
      - FOLLOW_URL=http://publisher-0.publisher:8000/data/

  # The publisher leads, so a rollback reaches the clients at once, and not only after the replicas have pulled the old
  # data again. The edges also pass its files on to other clusters. This value replaces that of the same overlay.
  - name: edge-settings
    behavior: merge
    literals:
      - EDGE_ORIGINS=http://publisher-0.publisher:8000,http://origin-0.origin:8000,http://origin-1.origin:8000
