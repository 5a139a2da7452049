// SPDX-License-Identifier: Apache-2.0
// The planner's draft, and its conversion to and from a topology file. The node parses and checks the file.

/** @returns {Stage} */
export function newStage() {
  return { name: '', image: '', port: '8080', replicas: '1', calls: new Set(), shared: false, protocol: '' };
}

/** @returns {Draft} */
export function newDraft() {
  const entry = newStage();
  return { entry, stages: [entry], nodes: [{ hostname: '' }] };
}

/**
 * @param {Topology} topology
 * @returns {Draft}
 */
export function toDraft({ entry, services, nodes }) {
  /** @type {Stage[]} */
  const stages = Object.entries(services).map(([name, { image, port, replicas = 1, shared = false, protocol = '', environment }]) =>
    ({ name, image, port: String(port), replicas: String(replicas), calls: new Set(), shared, protocol, environment }));
  const named = (/** @type {string} */ name) => stages.find(each => each.name === name) ?? stages[0];
  for (const stage of stages) {
    stage.calls = new Set(services[stage.name].calls?.map(named));
  }
  return { entry: named(entry), stages, nodes };
}

/**
 * Writes a draft as YAML with each service and node on a line of its own.
 * @param {Draft} draft
 * @returns {{ text: string, subject: string }[]} the lines, each with its subject for error messages
 */
export function toLines({ entry, stages, nodes }) {
  return [
    { text: 'entry: ' + JSON.stringify(entry.name), subject: 'Entry service' },
    { text: 'services:', subject: 'Pipeline' },
    ...stages.map(({ name, calls, protocol, ...fields }) => ({
      text: `  ${JSON.stringify(name)}: ${JSON.stringify({ ...fields, protocol: protocol || undefined, calls: [...calls].map(each => each.name) })}`,
      subject: 'Service ' + name,
    })),
    { text: 'nodes:', subject: 'Regions' },
    ...nodes.map((node, i) => ({ text: '  - ' + JSON.stringify(node), subject: `Node ${i + 1}` })),
  ];
}
