# SPDX-License-Identifier: Apache-2.0
"""Tests `select` in the installed wheel. test_installation.py provides the nodes and the variables."""

import asyncio
import unittest
from datetime import UTC, date, datetime
from decimal import Decimal

from python_client import until
from tagbahn import AsyncClient, Client, InvalidArgument, Iri, NoInstances

PREFIX = "PREFIX : <urn:python:>\n"
CHEAPEST = PREFIX + "SELECT ?provider ?fee { ?provider :in $currency ; :fee ?fee FILTER (?fee <= $max) } ORDER BY ?fee"
ECHO = PREFIX + "SELECT ?provider ?value { ?provider :fee 0.25 FILTER (isLiteral($value)) }"
EUROS = {"currency": Iri("urn:python:EUR"), "max": 0.3}


class SelectionTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.client = cls.enterClassContext(Client(timeout_seconds=30))
        for port, (name, fee) in enumerate([("acme", "0.25"), ("globex", "0.3"), ("dear", "9")], 9001):
            description = f"{PREFIX}:{name} a :shop ; :in :EUR ; :fee {fee} .\n"
            cls.client.register(name, f"127.0.0.1:{port}", description=description)
        until(lambda: len(cls.client.select(CHEAPEST, EUROS | {"max": 9}).providers) == 3)

    def test_the_cheapest_is_picked_and_the_next_is_its_backup(self):
        selection = self.client.select(CHEAPEST, EUROS, why="dear")
        self.assertEqual(
            [("urn:python:acme", "0.25", False, 9001), ("urn:python:globex", "0.3", True, 9002)],
            [(each.row["provider"], each.row["fee"], each.backup, each.pick().port) for each in selection.providers],
        )
        self.assertEqual({9001}, {selection.pick().port for _ in range(50)})
        self.assertRegex(selection.explanation[0], r"fails .*\?fee = 9")
        self.assertRaises(NoInstances, self.client.select(CHEAPEST, EUROS | {"max": 0}).pick)

    def test_the_asynchronous_client_selects_too(self):
        async def select():
            async with AsyncClient(timeout_seconds=30) as client:
                return await client.select(CHEAPEST, EUROS, why="dear")

        until(lambda: [each.pick().port for each in asyncio.run(select()).providers] == [9001, 9002])
        self.assertRegex(asyncio.run(select()).explanation[0], r"fails .*\?fee = 9")

    def test_values_arrive_unchanged(self):
        text = "\" } > \n\r\t\b\\u0041 # ''' é 😀"
        for value, expected in [
            (text, text),
            (True, "true"),
            (-7, "-7"),
            (1e-7, "0.0000001"),
            (Decimal("1.5"), "1.5"),
            (date(2027, 1, 9), "2027-01-09"),
            (datetime(2027, 1, 9, 12, 30, tzinfo=UTC), "2027-01-09T12:30:00Z"),
        ]:
            self.assertEqual(expected, self.client.select(ECHO, {"value": value}).providers[0].row["value"])

    def test_bad_values_are_named_but_not_shown(self):
        iris = [Iri("urn:a> . <secret"), Iri("secret")]
        for value in [*iris, float("nan"), Decimal("1e999999"), datetime(2027, 1, 9), ["secret"]]:
            with self.assertRaises(InvalidArgument) as raised:
                self.client.select(ECHO, {"value": value})
            self.assertEqual("values.value", raised.exception.field)
            self.assertNotIn("secret", str(raised.exception))
        self.assertRaisesRegex(InvalidArgument, r"\?value", self.client.select, ECHO)
