spring:
  application:
    name: reader
  main:
    banner-mode: "off"
tagbahn:
  registries: ${TAGBAHN_REGISTRY:127.0.0.1:21300}
  locality:
    zone: z1
  discovery:
    meanings:
      horror: "* <http://example.org/obras#temUmGenero> <http://example.org/obras#Terror>"
