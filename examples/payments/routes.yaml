# SPDX-License-Identifier: Apache-2.0
routes:
  - match: {prefix: /charge}
    to: {sparql: cheapest.rq, from-request: {currency: ":"}}
    rows: header
  - match: {prefix: /offers}
    to: {sparql: offers.rq, from-request: {currency: ":"}}
    rows: body
  - match: {prefix: /book}
    to: {sparql: cheapest.rq, from-request: {currency: ":", provider: iri}}
    strip-prefix: true
    rows: header
