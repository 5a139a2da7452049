instances:
  - id: orders-db
    service: orders-db
    host: 192.0.2.10
    port: 5432
    tags: [postgres, "<urn:book> <urn:hasGenre> <urn:horror>"]
    namedPorts: {admin: 9090}
    locality: {node: db-1, zone: eu-1, region: eu}
    metadata: {title: "Bücher, \"neu\"", empty: ""}
    weight: 7
  - {service: sessions, host: "2001:db8::1", port: 6379, tags: [redis]}
  - id: reports
    service: reports
    host: reports.shop.example
    port: 443
    status: out-of-service
    check: {kind: http, path: "/health?deep=1", tls: true, intervalMillis: 60000, down: 1}
