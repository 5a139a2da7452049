routes:
  - match: {prefix: /pay}
    to: {sparql: cheapest.rq, bind: {days: 2, currency: ":EUR"}}
  - match: {prefix: /fast}
    to: {concept: fast-payment, reasoner: fast.rules}
