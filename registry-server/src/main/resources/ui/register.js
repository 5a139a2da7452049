// SPDX-License-Identifier: Apache-2.0
// The dialogs that register and deregister an instance.

import { Problem, call } from './api.js';
import { harmWarning } from './callers.js';
import { field, h, said, select } from './dom.js';
import { autocomplete, button, checkbox, input, newId, suggestServices } from './forms.js';
import { expandedTag } from './terms.js';
import { confirm } from './ui.js';

const MILLIS_PER_MINUTE = 60_000;

/**
 * @param {string} service the name to start with
 * @param {AbortSignal} signal
 * @param {() => void} changed
 */
export function registerButton(service, signal, changed) {
  return button('Register…', () => openDialog(service, signal, changed), { class: 'main', 'data-needs': 'register' });
}

/**
 * Returns the id that the node gives to a registration without one.
 * @param {{ service: string, host: string, port: number }} registration
 */
function defaultId({ service, host, port }) {
  const url = 'http://' + (host.includes(':') && !host.startsWith('[') ? `[${host}]` : host);
  return `${service}/${URL.canParse(url) ? new URL(url).hostname : host}:${port}`;
}

/**
 * Returns the registration that has an id. An invalid id is left for the registration to report.
 * @param {string} id
 * @returns {Promise<Registration | null>}
 */
async function find(id) {
  try {
    return await call('GET', '/v1/instances/-', { query: { id } });
  } catch (error) {
    if (error instanceof Problem && [400, 404].includes(error.status)) {
      return null;
    }
    throw error;
  }
}

/**
 * @param {string} initialService
 * @param {AbortSignal} signal
 * @param {() => void} changed
 */
function openDialog(initialService, signal, changed) {
  const service = input(initialService, { required: true });
  const host = input('', { required: true, placeholder: 'name or IP address' });
  const port = input('', { type: 'number', min: 1, max: 65_535, required: true });
  const id = input('', { placeholder: 'service/host:port' });
  const zone = input('');
  const region = input('');
  const tags = h('textarea', { id: newId(), rows: 3, spellcheck: 'false' });
  const check = select(newId(), [['', 'none'], ['tcp', 'TCP'], ['http', 'HTTP'], ['grpc', 'gRPC']]);
  const path = input('/', { required: true, pattern: '/.*', disabled: true });
  const minutes = input('10', { type: 'number', min: 1, max: 1_440, required: true, disabled: true });
  const persistent = checkbox('Persistent: stays until it is deregistered', true, checked => {
    minutes.disabled = checked;
  });
  check.addEventListener('change', () => {
    path.disabled = check.value !== 'http';
  });

  const registration = () => ({
    id: id.value.trim() || undefined,
    service: service.value.trim(),
    host: host.value.trim(),
    port: port.valueAsNumber,
    locality: { zone: zone.value.trim(), region: region.value.trim() },
    tags: tags.value.split('\n').filter(line => line.trim()).map(expandedTag),
    check: check.value ? { kind: check.value, path: path.disabled ? undefined : path.value } : undefined,
    ...minutes.disabled ? { persistent: true } : { leaseMillis: minutes.valueAsNumber * MILLIS_PER_MINUTE },
  });
  let warnedOf = '';
  const act = async () => {
    const json = registration();
    const existing = await find(json.id ?? defaultId(json));
    if (existing && existing.id !== warnedOf) {
      warnedOf = existing.id;
      throw new Problem(409, { title: 'Nothing was changed',
        detail: `A ${existing.persistent ? 'persistent' : 'running'} instance of ${existing.service} already has the id ${existing.id}, and would lose `
          + 'its address, tags and description. Choose another id, or confirm again to replace it.' });
    }
    /** @type {Grant} */
    const grant = await call('POST', '/v1/instances', { json });
    changed();
    return [`Registered ${grant.instanceId}.`, ...grant.warnings.map(each => each.message)].join(' ');
  };
  const line = (/** @type {HTMLElement[]} */ ...fields) => h('div', { class: 'line' }, fields);
  confirm({ title: 'Register an instance', kind: 'register', button: 'Register', act, fields: [
    line(field('Service', service), field('Host', host), field('Port', port)), autocomplete(service, suggestServices, signal),
    line(field('Instance ID (optional)', id), field('Zone (optional)', zone), field('Region (optional)', region)),
    field('Tags (optional)', tags, 'One on each line: a plain word, an IRI or a statement.'),
    line(field('Health check', check), field('Path to check', path)),
    line(persistent, field('Or expires after (minutes)', minutes))] });
  service.focus();
}

/**
 * Asks for confirmation, then removes this registration, but no newer one.
 * @param {Registration} instance
 * @param {() => void} changed
 */
export function deregister({ id, generation, persistent }, changed) {
  const warning = harmWarning('DELETE', '/v1/instances/-', { query: { id, generation } });
  confirm({
    title: 'Deregister the instance?',
    text: [said(id), ' will be removed.', persistent ? '' : ' If its process is still running, it may register again; drain it to keep it out of lookups.'],
    fields: [warning.element],
    button: 'Deregister',
    danger: true,
    act: async () => {
      await warning.send();
      changed();
      return `Deregistered ${id}.`;
    },
  });
}
