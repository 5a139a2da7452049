// SPDX-License-Identifier: Apache-2.0
'use strict';

// A service and its caller: registers under two tags, keeps the lease, puts an ontology, finds the service by name, by tag
// and by what it means, watches it come and go, and leaves.
//
//   ./tagbahn serve &          a node on 127.0.0.1:21300
//   npm install && npm run generate && npm run example

const fs = require('node:fs');
const { RegistryClient, types } = require('./client.js');
const { address } = require('./registry.js');

const BOOK = 'http://example.org/obras#Livro';
const WORK = 'http://example.org/obras#Obra';
const HORROR_BOOK = `<${BOOK}> <http://example.org/obras#temUmGenero> <http://example.org/obras#Terror>`;
const ONTOLOGY = `<${BOOK}> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <${WORK}> .`;

async function main() {
  const registry = new RegistryClient({
    nodes: (process.env.TAGBAHN_REGISTRY || '127.0.0.1:21300').split(','),
    token: process.env.TAGBAHN_TOKEN,
    tls: process.env.TAGBAHN_TLS_CA && { ca: fs.readFileSync(process.env.TAGBAHN_TLS_CA) },
    caller: 'node-example',
  });
  try {
    const lease = await registry.keepRegistered(
      { serviceName: 'bookshop', host: '10.0.0.5', port: 8080, locality: new types.Locality({ zone: 'z1' }) },
      [BOOK, HORROR_BOOK],
      { leaseMillis: 3000, onEvent: (event) => console.log(`lease: ${event}`) },
    );
    console.log(`registered ${lease.grant.instanceId}, heartbeat every ${lease.grant.heartbeatMillis} ms`);

    const receipt = await registry.putOntology({
      iri: 'http://example.org/obras', document: Buffer.from(ONTOLOGY), mediaType: 'text/turtle',
    });
    console.log(`loaded an ontology with ${receipt.info.triples} triples`);

    const named = await registry.discover('bookshop');
    console.log(`bookshop at ${named.peers.map(address).join(', ')}`);
    const tagged = await registry.tagDiscover([HORROR_BOOK]);
    for (const [tag, peers] of Object.entries(tagged.peers)) {
      console.log(`${tag} at ${peers.map(address).join(', ')}`);
    }
    const meant = await registry.semanticDiscover(WORK, { explain: true });
    for (const match of meant.matches) {
      console.log(`${match.tag} because of ${match.explanation.join(' ')}`);
    }

    let told;
    const gone = new Promise((resolve) => { told = resolve; });
    const watch = registry.watch({ serviceTags: ['bookshop'] }, ({ tags }) => {
      const peers = tags.peers.bookshop || [];
      console.log(`watch update: ${peers.length} instances`);
      if (peers.length === 0) {
        told();
      }
    });
    await new Promise((resolve) => { setTimeout(resolve, Number(lease.grant.heartbeatMillis) * 2); });
    await lease.close();
    await gone;
    watch.stop();
    try {
      await registry.discover('bookshop');
    } catch (error) {
      console.log(error instanceof types.NoPeersAvailable ? 'deregistered: no instances available' : error.message);
    }
    await registry.removeOntology('http://example.org/obras');
  } finally {
    await registry.close();
  }
}

main().catch((error) => {
  console.error(error.message || error);
  process.exitCode = 1;
});
