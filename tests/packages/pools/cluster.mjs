// SPDX-License-Identifier: Apache-2.0
// A pool on node:cluster that replaces its workers, and adds one on SIGTTIN, as gunicorn and uvicorn do. A worker creates
// a file in WORKERS once it has registered.
import cluster from 'node:cluster';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { Client } from 'tagbahn';

const { SERVICE, ADDRESS, LEASE, WORKERS } = process.env;
const stopping = once(process, 'SIGTERM');
if (cluster.isPrimary) {
  const fork = () => cluster.fork();
  Array.from({ length: Number(process.argv[2]) }, fork);
  cluster.on('exit', fork);
  process.on('SIGTTIN', fork);
  await stopping;
  cluster.off('exit', fork);
  Object.values(cluster.workers).forEach((worker) => worker.process.kill());
} else {
  const registry = new Client();
  const server = createServer(async (_, response) => {
    response.end(JSON.stringify((await registry.discover(SERVICE)).instances[0] ?? {}));
  });
  await once(server.listen(ADDRESS.split(':')[1], '127.0.0.1'), 'listening');
  await registry.register(SERVICE, ADDRESS, { id: SERVICE, metadata: { pid: `${process.pid}` }, leaseMillis: 1000 * LEASE });
  writeFileSync(`${WORKERS}/${process.pid}`, '');
  await stopping;
  await registry.close();
  process.exit();
}
