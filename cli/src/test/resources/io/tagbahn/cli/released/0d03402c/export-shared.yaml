instances: # tagbahn export, complete only with the line "# end of export"
  - id: orders-db
    service: postgres
    host: "192.0.2.20"
    port: 5432
# end of export
