instances: # tagbahn export, complete only with the line "# end of export"
  - id: cards-1
    service: cards
    host: "192.0.2.31"
    port: 8080
  - id: cards-2
    service: cards
    host: "192.0.2.32"
    port: 8080
  - id: wallet@127-0-0-1
    service: wallet
    host: "192.0.2.40"
    port: 80
    locality: {node: "127-0-0-1"}
    metadata: {consul.id: wallet, consul.node-address: "127.0.0.1", tagbahn.check.1: "id=alive ttl=86400000 status=critical name=Service%20'wallet'%20check"}
# end of export
