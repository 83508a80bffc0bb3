# Makes the origins replicas, which pull each publication. The component publisher includes this one.
#
# In a cluster without the publisher, the overlay adds the ConfigMap origin-settings, whose FOLLOW_URL leads to the
# publisher's region. The Secret publish-keys needs only publish.pub there.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  - target: {kind: StatefulSet, name: origin}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/envFrom
        value: [{configMapRef: {name: origin-settings}}]
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --follow=$(FOLLOW_URL)
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --db=/data/replica/
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --public-key=/etc/mirrornet/keys/publish.pub
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: keys, mountPath: /etc/mirrornet/keys, readOnly: true}
      - op: add
        path: /spec/template/spec/volumes/-
        value:
          name: keys
          secret:
            secretName: publish-keys
            defaultMode: 0440
            items: [{key: publish.pub, path: publish.pub}] # a replica does not get the secret key
