# It has no disruption budget, because the replicas answer while it is away.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: publisher
  labels: {app.kubernetes.io/name: publisher, app.kubernetes.io/part-of: mirrornet}
spec:
  replicas: 1 # a second pod would have a folder of its own
  serviceName: publisher
  podManagementPolicy: Parallel # otherwise a pod without data, which is never ready, would block its own update
  selector:
    matchLabels: {app.kubernetes.io/name: publisher}
  template:
    metadata:
      labels: {app.kubernetes.io/name: publisher, app.kubernetes.io/part-of: mirrornet}
      annotations: {kubectl.kubernetes.io/default-container: origin}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 45 # --notice and --drain
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}

      containers:
        # This container exits as long as the folder has no data, and Kubernetes starts it again.
        - name: origin
          image: mirrornet/origin:dev
          args:
            - serve
            - --listen=:8000
            - --admin=:9000
            - --notice=3s
            - --drain=30s
            - --db=/data/ensembl/
            - --offer
          ports:
            - {name: http, containerPort: 8000, protocol: TCP}
            - {name: admin, containerPort: 9000, protocol: TCP}
          startupProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data, readOnly: true}
            - {name: tmp, mountPath: /tmp}

        # "kubectl exec" loads and publishes here. So the container that serves has no secret key, and survives a load
        # that runs out of memory. The image has no program that only waits, so an origin without a source does that.
        - name: loader
          image: mirrornet/origin:dev
          args: [serve, "--listen=127.0.0.1:8001"]
          resources:
            requests: {cpu: 100m, memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: loader-tmp, mountPath: /tmp}
            - {name: keys, mountPath: /keys, readOnly: true}

      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 1Gi}
        - name: loader-tmp
          emptyDir: {sizeLimit: 1Gi}
        - name: keys
          secret:
            secretName: publish-keys
            defaultMode: 0440
            items: [{key: publish.key, path: publish.key}]

  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 60Gi} # the previous, the published and the new version of what an origin holds
