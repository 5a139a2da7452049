spring:
  application:
    name: bookshop
  main:
    banner-mode: "off"
server:
  port: 0
  address: 127.0.0.1
tagbahn:
  registries: ${TAGBAHN_REGISTRY:127.0.0.1:21300}
  locality:
    zone: z1
  registration:
    tags:
      - http://example.org/obras#Livro
      - <http://example.org/obras#Livro> <http://example.org/obras#temUmGenero> <http://example.org/obras#Terror>
    metadata:
      version: "1"
    drain: 2s
