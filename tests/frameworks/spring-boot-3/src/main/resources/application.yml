spring:
  application:
    name: cards
server:
  address: 127.0.0.1
  port: ${PORT:8080}
tagbahn:
  registries: ${TAGBAHN_REGISTRY:127.0.0.1:21300}
  registration:
    host: 127.0.0.1
    drain: 100ms
  discovery:
    meanings:
      payment: payment
