// SPDX-License-Identifier: Apache-2.0
// Selects for SelectionAgreementTest. Each line of the input is a request, and each line of the output its answer.
//
// usage: node selecting.mjs REGISTRY NAMESPACE

import { createInterface } from 'node:readline';
import { Client, Iri } from 'tagbahn';

const TYPES = {
  Iri: (text) => new Iri(text),
  String,
  Boolean: (text) => text === 'true',
  Integer: BigInt,
  Double: Number,
  BigDecimal: Number,
  LocalDate: (text) => new Date(text),
  OffsetDateTime: (text) => new Date(text),
};

const [registry, namespace] = process.argv.slice(2);
const client = new Client({ registry, namespace, timeoutMillis: 60_000 });
for await (const line of createInterface({ input: process.stdin })) {
  const { query, values, withTies } = JSON.parse(line);
  const typed = Object.entries(values).map(([name, [kind, text]]) => [name, TYPES[kind](text)]);
  console.log(JSON.stringify(await client.select(query, Object.fromEntries(typed), { withTies })));
}
await client.close();
