# SPDX-License-Identifier: Apache-2.0
#
# Three nodes on Kubernetes, with TLS and tokens for clients and cluster keys for traffic between nodes.
#
# This file is generated from the chart in ../helm by .ci/check-chart --write. Unlike the chart, it needs two Secrets from you,
# tagbahn-keys and tagbahn-tls. See "Without Helm" in docs/guides/kubernetes.md.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: tagbahn
  labels:
    app.kubernetes.io/name: tagbahn
    app.kubernetes.io/part-of: tagbahn
spec:
  # Evict one node at a time, so that each can hand over its data.
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: tagbahn}
---
apiVersion: v1
kind: Service
metadata:
  name: tagbahn
  labels:
    app.kubernetes.io/name: tagbahn
    app.kubernetes.io/part-of: tagbahn
spec:
  type: ClusterIP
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
  labels:
    app.kubernetes.io/name: tagbahn-nodes
    app.kubernetes.io/part-of: tagbahn
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: tagbahn}
  ports:
    - {name: thrift, port: 21300, targetPort: thrift}
    - {name: members, port: 21301, targetPort: members}
    - {name: gossip, port: 21301, targetPort: gossip, protocol: UDP}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tagbahn
  labels:
    app.kubernetes.io/name: tagbahn
    app.kubernetes.io/part-of: tagbahn
  annotations:
    tagbahn.io/template-checksum: "ca3c0584e5c64b9a"
spec:
  serviceName: tagbahn-nodes
  replicas: 3
  # Start all pods together; they find each other through the seeds.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: tagbahn}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: tagbahn
        app.kubernetes.io/part-of: tagbahn
    spec:
      automountServiceAccountToken: false
      # Longer than cluster.handover + node.drain.
      terminationGracePeriodSeconds: 60
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: tagbahn}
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
          image: "tagbahn:0.10.0"
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 250m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          args:
            - serve
            - --id=$(POD_NAME)
            - --listen=0.0.0.0:21300
            - --advertise=$(POD_NAME).tagbahn-nodes.$(POD_NAMESPACE).svc.cluster.local:21300
            # Always three, so that a change of the number of nodes restarts none of them.
            - --seed=tagbahn-0.tagbahn-nodes.$(POD_NAMESPACE).svc.cluster.local:21300
            - --seed=tagbahn-1.tagbahn-nodes.$(POD_NAMESPACE).svc.cluster.local:21300
            - --seed=tagbahn-2.tagbahn-nodes.$(POD_NAMESPACE).svc.cluster.local:21300
            - --data-dir=/var/lib/tagbahn
            - --set=node.zone=$(NODE_ZONE)
            - --set=node.region=$(NODE_REGION)
            - --set=cluster.keys-dir=/etc/tagbahn/keys
            - --set=tls.cert=/etc/tagbahn/tls/tls.crt
            - --set=tls.key=/etc/tagbahn/tls/tls.key
            - --set=access.mode=tokens
            - --set=http.listen=0.0.0.0:8500
            # The Service sends no heartbeats here until the readiness probe's initial delay has passed.
            - --set=lease.startup-delay=55s
            - "--set=http.body-bytes=16MiB"
            - "--set=http.inbound-bytes=32MiB"
            - "--set=http.outbound-bytes=32MiB"
            - "--set=rpc.inbound-bytes=48MiB"
            - "--set=sparql.copy-bytes=64MiB"
          env:
            # Cache DNS results for 5 s instead of 30 s.
            - name: TAGBAHN_JVM_OPTS
              value: "-Dsun.net.inetaddr.ttl=5"
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # Kubernetes 1.35 and newer copy these labels from the pod's machine. Without them, the values are empty.
            - name: NODE_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: NODE_REGION
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/region']"}}
            # For tagbahn commands that run in the pod. Every node's certificate covers this name.
            - name: TAGBAHN_REGISTRY
              value: $(POD_NAME).tagbahn-nodes.$(POD_NAMESPACE).svc.cluster.local:21300
            - {name: TAGBAHN_TLS_CA, value: /etc/tagbahn/tls/ca.crt}
          ports:
            - {name: thrift, containerPort: 21300}
            - {name: members, containerPort: 21301}
            - {name: gossip, containerPort: 21301, protocol: UDP}
            - {name: http, containerPort: 8500}
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A node is ready once it has copied its share of the data.
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTPS}
            # A restarted pod has a new address, and the next pod must not stop until the other nodes have found it. The old
            # address is cached by the cluster's DNS (usually 30 s), then the JVM (5 s), then the node (10 s).
            # minReadySeconds would not do: evictions ignore it, and so may rollouts of Parallel pods (kubernetes#119234).
            initialDelaySeconds: 50
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/tagbahn}
            - {name: tmp, mountPath: /tmp}
            - {name: keys, mountPath: /etc/tagbahn/keys, readOnly: true}
            - {name: tls, mountPath: /etc/tagbahn/tls, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: keys
          secret: {secretName: "tagbahn-keys", defaultMode: 0440}
        - name: tls
          secret: {secretName: "tagbahn-tls", defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
