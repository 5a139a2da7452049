# SPDX-License-Identifier: Apache-2.0
#
# Three nodes in a Kubernetes cluster, with TLS and tokens for clients, and keys for what nodes tell each other.
#
#   tagbahn keys init keys
#   kubectl create namespace registry
#   kubectl -n registry create secret generic tagbahn-keys --from-file=keys/every-node
#   kubectl -n registry create secret tls tagbahn-tls --cert=tls.crt --key=tls.key
#   kubectl -n registry apply -f tagbahn.yaml
#   kubectl -n registry exec tagbahn-0 -- tagbahn token bootstrap --data-dir /var/lib/tagbahn    # the first token
#
# The certificate has to hold for tagbahn.registry.svc, and for *.tagbahn-nodes.registry.svc.cluster.local, under which
# single nodes are reached. The image is built from a checkout (docker build -t tagbahn .) and pushed to where the cluster
# finds it.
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
# The nodes by name, for each other and for clients: also before they are ready, since they join through it.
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
  # Nodes go one after the other, so that each can hand over.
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
  # All at once: the first one waits for nobody, the others join it.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: tagbahn}
  template:
    metadata:
      labels: {app.kubernetes.io/name: tagbahn}
    spec:
      # cluster.handover + node.drain, and a little more.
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
            # What callers can make a node hold has to fit the limit of memory below, half of which is heap.
            - --set=rpc.inbound-bytes=48MiB
            - --set=http.body-bytes=16MiB
            - --set=http.inbound-bytes=32MiB
            - --set=http.outbound-bytes=32MiB
            - --set=sparql.copy-bytes=64MiB
          env:
            # Seconds for which the JVM remembers the address of a name; otherwise 30.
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
          # Ready once it holds its share of the data; until then it takes no calls.
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTPS}
            # A pod comes back at a new address, and the next may go only once the others have found it. The old one is
            # remembered by the cluster's DNS (30 s as a rule), then by the JVM (5 s), then by the node (10 s).
            # Not minReadySeconds: evictions ignore it, and so may rollouts of Parallel pods (kubernetes#119234).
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
