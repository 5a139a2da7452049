# SPDX-License-Identifier: Apache-2.0
#
# Values that turn on every optional part of the chart, for .ci/check-chart and test-chart.py.
anonymousRead: [default, shop]
dns: {enabled: true, namespaces: [shop]}
nodes:
  settings: {limits.instances: 2000000, compat.consul: true}
tls:
  extraDnsNames: [registry.shop.example]
router:
  enabled: true
  replicas: 1
  routes:
    - match: {prefix: /pay}
      to: {service: cards, namespace: shop}
importer:
  enabled: true
  sourceNamespaces: [shop]
metrics:
  enabled: true
  podMonitor: {enabled: true, labels: {release: prometheus}}
  prometheusRule: {enabled: true, labels: {release: prometheus}}
networkPolicy:
  enabled: true
  clients:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: shop}
