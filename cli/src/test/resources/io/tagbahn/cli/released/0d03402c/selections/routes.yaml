routes:
  - match: {prefix: /pay}
    to: {sparql: cheapest.rq, bind: {days: 2, currency: ":EUR"}, ties: true}
  - match: {prefix: /fast}
    to: {concept: fast-payment, reasoner: fast.rules}
