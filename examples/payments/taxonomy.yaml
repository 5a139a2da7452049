ontology: https://shop.example/ns
prefix: shop
concepts:
  payment: {label: Takes a payment}
  card-payment: {is-a: payment}
  wallet-payment: {is-a: payment}
