instances: # tagbahn export, complete only with the line "# end of export"
  - id: books-1@192-0-2-1
    service: books
    host: "192.0.2.1"
    port: 8080
    tags: ["<urn:book> <urn:hasGenre> <urn:horror>", "http://example.org/shop#Book"]
    locality: {node: "192-0-2-1"}
    metadata: {consul.id: books-1, consul.node-meta.zone: eu-1, tagbahn.check.1: "id=_registration:books-1 status=passing name=Registration", tagbahn.import: legacy, title: "Bücher"}
  - id: books-2@192-0-2-2
    service: books
    host: "192.0.2.2"
    port: 8080
    tags: ["<urn:book> <urn:hasGenre> <urn:horror>", "http://example.org/shop#Book"]
    locality: {node: "192-0-2-2"}
    metadata: {consul.id: books-2, consul.node-meta.zone: eu-1, tagbahn.import: legacy, tagbahn.import.override: "maintenance: kernel update", title: "Bücher"}
    status: out-of-service
  - id: books-3@192-0-2-3
    service: books
    host: "192.0.2.3"
    port: 8080
    tags: ["<urn:book> <urn:hasGenre> <urn:horror>", "http://example.org/shop#Book"]
    locality: {node: "192-0-2-3"}
    metadata: {consul.id: books-3, consul.node-meta.zone: eu-1, tagbahn.import: legacy, tagbahn.import.override: "maintenance: disk: größer, \"soon\"", title: "Bücher"}
    status: out-of-service
  - id: orders-db@192-0-2-10
    service: orders-db
    host: "192.0.2.10"
    port: 5432
    tags: ["<urn:book> <urn:hasGenre> <urn:horror>", postgres]
    locality: {node: "192-0-2-10"}
    metadata: {consul.id: orders-db, consul.node-meta.region: eu, consul.node-meta.zone: eu-1, empty: "", tagbahn.check.1: "id=_registration:orders-db status=passing name=Registration", tagbahn.import: legacy, title: "Bücher, \"neu\""}
  - id: reports@reports-shop-example
    service: reports
    host: reports.shop.example
    port: 443
    locality: {node: reports-shop-example}
    metadata: {consul.id: reports, tagbahn.check.1: "id=_registration:reports status=critical name=Registration", tagbahn.check.2: "id=service:reports status=passing name=Service%20'reports'%20check", tagbahn.import: legacy}
  - id: "sessions/[2001:db8::1]:6379@2001-db8--1"
    service: sessions
    host: "2001:db8::1"
    port: 6379
    tags: [redis]
    locality: {node: "2001-db8--1"}
    metadata: {consul.id: "sessions/[2001:db8::1]:6379", tagbahn.check.1: "id=_registration:sessions/[2001:db8::1]:6379 status=passing name=Registration", tagbahn.import: legacy}
# end of export
