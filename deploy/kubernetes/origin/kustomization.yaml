# Two origins. They answer 503 and are not ready until an overlay adds a source.
# For real data, run "origin load ... --db /data/ensembl/" in each pod, and add --db=/data/ensembl/ to the args. For a
# mirror, add --upstream=URL and --cache-dir=/data/cache instead. For a trial with a made-up genome, add --sample.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - statefulset.yaml
  - service.yaml
  - disruption-budget.yaml

labels:
  - pairs: {app.kubernetes.io/name: origin, app.kubernetes.io/part-of: mirrornet}
    includeTemplates: true
