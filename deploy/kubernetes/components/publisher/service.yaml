# Gives the pod the name publisher-0.publisher.
apiVersion: v1
kind: Service
metadata:
  name: publisher
  labels: {app.kubernetes.io/name: publisher, app.kubernetes.io/part-of: mirrornet}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: publisher}
  ports:
    - {name: http, port: 8000, targetPort: http, protocol: TCP}
