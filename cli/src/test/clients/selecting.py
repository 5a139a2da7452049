# SPDX-License-Identifier: Apache-2.0
"""Selects for SelectionAgreementTest. Each line of the input is a request, and each line of the output its answer.

usage: selecting.py REGISTRY NAMESPACE
"""

import json
import sys
from datetime import date, datetime
from decimal import Decimal

from tagbahn import Client, Iri

TYPES = {
    "Iri": Iri,
    "String": str,
    "Boolean": lambda text: text == "true",
    "Integer": int,
    "Double": float,
    "BigDecimal": Decimal,
    "LocalDate": date.fromisoformat,
    "OffsetDateTime": datetime.fromisoformat,
}

with Client(sys.argv[1], namespace=sys.argv[2], timeout_seconds=60) as client:
    for line in sys.stdin.buffer:
        request = json.loads(line)
        values = {name: TYPES[kind](text) for name, (kind, text) in request["values"].items()}
        selection = client.select(request["query"], values, with_ties=request["withTies"])
        providers = [
            {"row": each.row, "backup": each.backup, "instances": [{"port": host.port} for host in each.instances]}
            for each in selection.providers
        ]
        print(json.dumps({"providers": providers, "degraded": selection.degraded}), flush=True)
