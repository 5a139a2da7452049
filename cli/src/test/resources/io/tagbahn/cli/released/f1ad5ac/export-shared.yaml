instances:
  - id: orders-db
    service: postgres
    host: "192.0.2.20"
    port: 5432
