// SPDX-License-Identifier: Apache-2.0
// A service that registers itself, and answers every HTTP and gRPC request with its name.
// On SIGTERM it deregisters, and keeps serving until it is killed.
import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import { Client } from 'tagbahn';

const [service, name, id, host, version, ...tags] = process.argv.slice(2);
const grpcMessage = Buffer.concat([Buffer.from([0, 0, 0, 0, name.length]), Buffer.from(name)]);

// An idle connection stays open, because closing it would race with the caller's next request.
const web = http.createServer({ keepAliveTimeout: 0 }, (request, response) => response.end(name));
const grpc = http2.createServer((request, response) => {
  request.resume().on('end', () => {
    response.setHeader('content-type', 'application/grpc');
    response.addTrailers({ 'grpc-status': '0' });
    response.end(grpcMessage);
  });
});
await Promise.all([once(web.listen(8080, host), 'listening'), once(grpc.listen(9090, host), 'listening')]);

const registry = new Client();
process.once('SIGTERM', () => registry.close());
await registry.register(service, `${host}:8080`, {
  id: id || undefined,
  tags,
  metadata: { version },
  namedPorts: { grpc: 9090 },
  leaseMillis: 1000 * Number(process.env.LEASE_SECONDS),
});
