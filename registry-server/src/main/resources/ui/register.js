// SPDX-License-Identifier: Apache-2.0
// The dialogs that register and deregister an instance.

import { Problem, call } from './api.js';
import { Refusal, confirm, isProblem, onlyFor } from './confirm.js';
import { field, h, said, select } from './dom.js';
import { autocomplete, button, checkbox, input, newId, suggestConcepts, suggestServices } from './forms.js';
import { InstanceChange, presentState, read } from './operate.js';
import { resolve } from './terms.js';

const MILLIS_PER_MINUTE = 60_000;

/**
 * @param {string} service the name to start with
 * @param {AbortSignal} signal
 * @param {() => unknown} changed
 */
export function registerButton(service, signal, changed) {
  return button('Register…', () => openDialog(service, signal, changed), { class: 'main', 'data-needs': 'register' });
}

/**
 * @param {object} json the registration
 * @param {string} [revision] of the registration that the user has agreed to replace
 * @returns {Promise<string>}
 */
async function register(json, revision) {
  try {
    /** @type {Grant} */
    const grant = await call('POST', '/v1/instances', { json, headers: onlyFor(revision) });
    return [`Registered ${grant.instanceId}.`, ...grant.warnings.map(each => `“${each.tag}”: ${each.message}.`)].join(' ');
  } catch (error) {
    if (!isProblem(error, 'precondition-failed')) {
      throw error;
    }
    const existing = await read(error.body.instanceId);
    throw new Refusal(`A ${existing.persistent ? 'persistent' : 'running'} instance already has the id ${existing.id}. `
      + 'Choose another id, or replace its address, tags and description.', [presentState(existing)],
    'Replace the instance', () => register(json, existing.revision));
  }
}

/**
 * Has the node convert a description, and returns its tags and the warnings about it.
 * @param {string} document
 * @returns {Promise<{ tags: string[], warnings: string[] }>}
 */
async function convert(document) {
  try {
    return document.trim() ? await call('POST', '/v1/tags', { body: document + '\n', type: 'text/turtle' }) : { tags: [], warnings: [] };
  } catch (error) {
    if (error instanceof Problem && error.field === 'document') {
      error.field = 'description';
    }
    throw error;
  }
}

/**
 * @param {string} initialService
 * @param {AbortSignal} signal
 * @param {() => unknown} changed
 */
function openDialog(initialService, signal, changed) {
  const service = input(initialService, { name: 'service', required: true });
  const host = input('', { name: 'host', required: true, placeholder: 'name or IP address' });
  const port = input('', { name: 'port', type: 'number', min: 1, max: 65_535, required: true });
  const id = input('', { name: 'id', placeholder: 'service/host:port' });
  const zone = input('', { name: 'locality.zone' });
  const region = input('', { name: 'locality.region' });
  const concepts = input('', { name: 'concepts', placeholder: 'what it offers' });
  const tags = h('textarea', { id: newId(), name: 'tags', rows: 3, spellcheck: 'false' });
  const description = h('textarea', { id: newId(), name: 'description', rows: 3, spellcheck: 'false' });
  const check = select(newId(), [['', 'none'], ['tcp', 'TCP'], ['http', 'HTTP'], ['grpc', 'gRPC']]);
  const path = input('/', { name: 'check.path', required: true, pattern: '/.*', disabled: true });
  const minutes = input('10', { name: 'leaseMillis', type: 'number', min: 1, max: 1_440, required: true, disabled: true });
  const persistent = checkbox('Persistent: stays until it is deregistered', true, checked => {
    minutes.disabled = checked;
  });
  check.addEventListener('change', () => {
    path.disabled = check.value !== 'http';
  });

  const registration = async (/** @type {string[]} */ described) => ({
    id: id.value.trim() || undefined,
    service: service.value.trim(),
    host: host.value.trim(),
    port: port.valueAsNumber,
    locality: { zone: zone.value.trim(), region: region.value.trim() },
    concepts: await resolve(concepts.value.split(/[\s,]+/).filter(Boolean), 'tag', undefined, 'concepts'),
    tags: [...await resolve(tags.value.split('\n').filter(line => line.trim()), 'tag', undefined, 'tags'), ...described],
    check: check.value ? { kind: check.value, path: path.disabled ? undefined : path.value } : undefined,
    ...minutes.disabled ? { persistent: true } : { leaseMillis: minutes.valueAsNumber * MILLIS_PER_MINUTE },
  });
  const act = async () => {
    const converted = await convert(description.value);
    return [await register(await registration(converted.tags)), ...converted.warnings.map(each => `Description: ${each}.`)].join(' ');
  };
  const line = (/** @type {HTMLElement[]} */ ...fields) => h('div', { class: 'line' }, fields);
  confirm({ title: 'Register an instance', kind: 'register', button: 'Register', act, changed, fields: [
    line(field('Service', service), field('Host', host), field('Port', port)), autocomplete(service, suggestServices, signal),
    line(field('Instance ID (optional)', id), field('Zone (optional)', zone), field('Region (optional)', region)),
    field('Concepts (optional)', concepts), autocomplete(concepts, suggestConcepts, signal),
    field('Tags (optional)', tags, 'One on each line: a plain word, a prefixed name, an IRI or a statement.'),
    field('Description (optional)', description, 'What the provider states about itself, in Turtle or JSON-LD.'),
    line(field('Health check', check), field('Path to check', path)),
    line(persistent, field('Or expires after (minutes)', minutes))] });
  service.focus();
}

/**
 * Asks for confirmation, then removes this registration, but no newer one.
 * @param {Registration} instance
 * @param {() => unknown} changed
 */
export function deregister(instance, changed) {
  const { id, persistent } = instance;
  const change = new InstanceChange(instance, { method: 'DELETE', verb: 'Deregister', report: () => `Deregistered ${id}.` });
  confirm({
    title: 'Deregister the instance?',
    text: [said(id), ' will be removed.', persistent ? '' : ' If its process is still running, it may register again; drain it to keep it out of lookups.'],
    fields: [change.warning],
    button: 'Deregister',
    danger: true,
    act: () => change.send(),
    changed,
  });
  void change.preview();
}
