// SPDX-License-Identifier: Apache-2.0
// Registers with the options in the first line of its input, applies the others as updates, and prints each outcome.
import { createInterface } from 'node:readline';
import { Client } from 'tagbahn';

const [name, address] = process.argv.slice(2);
const registry = new Client({ timeoutMillis: 30_000 });
let registration;
for await (const line of createInterface({ input: process.stdin })) {
  try {
    if (registration) {
      await registration.update(JSON.parse(line));
    } else {
      registration = await registry.register(name, address, { id: name, ...JSON.parse(line) });
    }
    console.log(registration.state);
  } catch (error) {
    console.log(String(error));
  }
}
await registry.close();
