ontology: https://shop.example/ns
prefix: shop
concepts:
  storage: {label: Stores data, synonyms: [persistence]}
  database: {is-a: storage, services: &databases [orders-db]}
  datastore: {same-as: database, services: *databases}
  cache:
    is-a: [storage]
    tags: [redis]
    was: [key-value-store]
