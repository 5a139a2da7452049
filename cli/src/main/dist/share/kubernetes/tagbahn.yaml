# SPDX-License-Identifier: Apache-2.0
#
# Three nodes on Kubernetes, with TLS and tokens for clients and cluster keys for traffic between nodes.
#
#   tagbahn keys init keys
#   kubectl create namespace registry
#   kubectl -n registry create secret generic tagbahn-keys --from-file=keys/every-node
#   kubectl -n registry create secret tls tagbahn-tls --cert=tls.crt --key=tls.key
#   kubectl -n registry apply -f tagbahn.yaml
#   kubectl -n registry exec tagbahn-0 -- tagbahn token bootstrap --data-dir /var/lib/tagbahn    # the first token
#
# The certificate must cover tagbahn.registry.svc and, for individual nodes, *.tagbahn-nodes.registry.svc.cluster.local.
# Build the image in a checkout (docker build -t tagbahn .), push it to your registry, and set "image" below.
apiVersion: v1
kind: Service
metadata:
  name: tagbahn
  labels: {app.kubernetes.io/name: tagbahn}
spec:
  selector: {app.kubernetes.io/name: tagbahn}
  ports:
    - {name: thrift, port: 21300, targetPort: thrift}
    - {name: https, port: 8500, targetPort: http}
---
# A DNS name for each node. It includes pods that are not ready, because nodes use these names to join.
apiVersion: v1
kind: Service
metadata:
  name: tagbahn-nodes
  labels: {app.kubernetes.io/name: tagbahn}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: tagbahn}
  ports:
    - {name: thrift, port: 21300, targetPort: thrift}
    - {name: members, port: 21301, targetPort: members}
    - {name: gossip, port: 21301, targetPort: gossip, protocol: UDP}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: tagbahn
spec:
  # Evict one node at a time, so that each can hand over its data.
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: tagbahn}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tagbahn
  labels: {app.kubernetes.io/name: tagbahn}
spec:
  serviceName: tagbahn-nodes
  replicas: 3
  # Start all pods together; they find each other through the seeds.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: tagbahn}
  template:
    metadata:
      labels: {app.kubernetes.io/name: tagbahn}
    spec:
      # Longer than cluster.handover + node.drain.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: tagbahn}
      containers:
        - name: node
          image: tagbahn
          args:
            - serve
            - --id=$(POD_NAME)
            - --listen=0.0.0.0:21300
            - --advertise=$(POD_NAME).tagbahn-nodes.$(POD_NAMESPACE).svc.cluster.local:21300
            - --seed=tagbahn-0.tagbahn-nodes.$(POD_NAMESPACE).svc.cluster.local:21300
            - --seed=tagbahn-1.tagbahn-nodes.$(POD_NAMESPACE).svc.cluster.local:21300
            - --seed=tagbahn-2.tagbahn-nodes.$(POD_NAMESPACE).svc.cluster.local:21300
            - --data-dir=/var/lib/tagbahn
            - --set=cluster.keys-dir=/etc/tagbahn/keys
            - --set=tls.cert=/etc/tagbahn/tls/tls.crt
            - --set=tls.key=/etc/tagbahn/tls/tls.key
            - --set=access.mode=tokens
            - --set=http.listen=0.0.0.0:8500
            # Request buffers must fit within the memory limit below, half of which is heap.
            - --set=rpc.inbound-bytes=48MiB
            - --set=http.body-bytes=16MiB
            - --set=http.inbound-bytes=32MiB
            - --set=http.outbound-bytes=32MiB
            - --set=sparql.copy-bytes=64MiB
          env:
            # Cache DNS results for 5 s instead of 30 s.
            - name: TAGBAHN_JVM_OPTS
              value: -Dsun.net.inetaddr.ttl=5
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
          ports:
            - {name: thrift, containerPort: 21300}
            - {name: members, containerPort: 21301}
            - {name: gossip, containerPort: 21301, protocol: UDP}
            - {name: http, containerPort: 8500}
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 10
            failureThreshold: 6
          # A node is ready once it has copied its share of the data.
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTPS}
            # A restarted pod has a new address, and the next pod must not stop until the other nodes have found it. The old
            # address is cached by the cluster's DNS (usually 30 s), then the JVM (5 s), then the node (10 s).
            # minReadySeconds would not do: evictions ignore it, and so may rollouts of Parallel pods (kubernetes#119234).
            initialDelaySeconds: 50
            periodSeconds: 2
          resources:
            requests: {cpu: 250m, memory: 512Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/tagbahn}
            - {name: tmp, mountPath: /tmp}
            - {name: keys, mountPath: /etc/tagbahn/keys, readOnly: true}
            - {name: tls, mountPath: /etc/tagbahn/tls, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: keys
          secret: {secretName: tagbahn-keys, defaultMode: 0440}
        - name: tls
          secret: {secretName: tagbahn-tls, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
