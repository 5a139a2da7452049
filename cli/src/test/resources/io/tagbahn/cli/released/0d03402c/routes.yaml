routes:
  - match: {host: "*.shop.example", prefix: /pay}
    to: {concept: "https://shop.example/ns#payment"}
    strip-prefix: true
    timeout: 20s
    rate-limit: 100
  - match: {prefix: /search}
    to: {query: {all: [search], not: [deprecated], prefer: [ssd]}}
    idempotent: true
    target-rate-limit: 100
  - {match: {prefix: /books}, to: {service: books}}
  - {match: {prefix: /tagged}, to: {tag: ssd}}
