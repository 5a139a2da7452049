// SPDX-License-Identifier: Apache-2.0
// Answers /call/TARGET by calling an instance that the npm package picks. It also keeps instances of stock registered.
import http from 'node:http';
import { Client } from 'tagbahn';

const [port, ...stock] = process.argv.slice(2);
const registry = new Client({ caller: 'node' });
for (const address of stock) {
  await registry.register('stock', address, {
    tags: [String(process.env.STOCK_TAG)],
    leaseMillis: 1000 * Number(process.env.LEASE_SECONDS),
  });
}
const payments = await registry.watch({ concept: 'payment' });

http.createServer(async (request, response) => {
  try {
    const instances = request.url === '/call/payment' ? payments : await registry.discover('cards');
    response.end(await (await fetch(`http://${instances.pick().address}/`)).text());
  } catch (error) {
    response.writeHead(502).end(String(error));
  }
}).listen(Number(port), '127.0.0.1');
