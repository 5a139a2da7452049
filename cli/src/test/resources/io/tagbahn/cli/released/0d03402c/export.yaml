instances: # tagbahn export, complete only with the line "# end of export"
  - id: orders-db
    service: orders-db
    host: "192.0.2.10"
    port: 5432
    tags: ["<urn:book> <urn:hasGenre> <urn:horror>", postgres]
    namedPorts: {admin: 9090}
    locality: {node: db-1, zone: eu-1, region: eu}
    metadata: {empty: "", title: "Bücher, \"neu\""}
    weight: 7
  - id: reports
    service: reports
    host: reports.shop.example
    port: 443
    status: out-of-service
    check: {kind: http, path: "/health?deep=1", tls: true, intervalMillis: 60000, down: 1}
  - id: "sessions/[2001:db8::1]:6379"
    service: sessions
    host: "2001:db8::1"
    port: 6379
    tags: [redis]
# end of export
