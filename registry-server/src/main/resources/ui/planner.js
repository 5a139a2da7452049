// SPDX-License-Identifier: Apache-2.0
// The planner: three steps from a pipeline and its regions to a stack file, which the node generates.

import { Problem, call } from './api.js';
import { diagram } from './diagram.js';
import { field, h, put, select } from './dom.js';
import { button, checkbox, form, input, newId, restartable } from './forms.js';
import { newDraft, newStage, toDraft, toLines } from './topology.js';
import { Trouble, mayDiscard } from './ui.js';

const STEPS = ['Pipeline', 'Regions', 'Result'];
const RESULT = 2;

/** Suggestions only: any provider and region can be typed. */
const REGIONS = new Map([
  ['aws', ['us-east-1', 'us-west-2', 'eu-west-1', 'eu-west-2', 'eu-central-1', 'ap-northeast-1', 'ap-southeast-2', 'sa-east-1']],
  ['azure', ['eastus', 'westus2', 'northeurope', 'westeurope', 'uksouth', 'japaneast', 'australiaeast', 'brazilsouth']],
  ['gcp', ['us-central1', 'us-east4', 'europe-west1', 'europe-west2', 'asia-northeast1', 'australia-southeast1', 'southamerica-east1']],
  ['own', []],
]);

/** Kept while the user visits other views. */
let draft = newDraft();

/** Whether the draft has edits that were not downloaded. */
let isEdited = false;
addEventListener('beforeunload', event => isEdited && event.preventDefault());

/** @type {Content} */
export const planner = {
  show(root, params, signal) {
    let step = 0;
    const trouble = new Trouble();
    const tabs = h('ol', { class: 'steps' });
    const content = h('div');
    const page = form({ class: 'planner', input: () => { isEdited ||= step < RESULT; } }, () => step < RESULT && open(step + 1), content);

    /** @type {Redraw} */
    const redraw = focusSelector => {
      put(tabs, STEPS.map((name, i) => h('li', null, button(`${i + 1}. ${name}`, () => open(i), { 'aria-current': i === step ? 'step' : null }))));
      put(content, step === RESULT ? result(signal) : [pipeline, regions][step](redraw), h('div', { class: 'buttons' },
        step > 0 && button('Back', () => open(step - 1)), step < RESULT && h('button', { class: 'main' }, 'Next')));
      const target = focusSelector ? [...content.querySelectorAll(focusSelector)].at(-1) : null;
      if (target instanceof HTMLElement) {
        target.focus();
      }
    };
    const open = (/** @type {number} */ next) => {
      if (next <= step || page.reportValidity()) {
        step = next;
        trouble.show(null);
        redraw('h2');
      }
    };
    const file = h('input', { id: newId(), type: 'file', accept: '.yaml,.yml,.json', change: async () => {
      try {
        const chosen = file.files?.[0];
        const opened = chosen && await plan(chosen, 'swarm', signal);
        if (opened && await mayDiscard([isEdited && 'Your plan has not been downloaded.'])) {
          draft = toDraft(opened.topology);
          isEdited = false;
          open(0);
        }
      } catch (error) {
        trouble.show(error);
      }
      file.value = ''; // so that the same file can be chosen again after it has been corrected
    } });
    root.append(h('p', { class: 'note' }, 'Plan a Docker stack in which each node runs a router and the whole pipeline, so that a request stays on the node that received it.'),
      h('div', { class: 'line spread' }, tabs, field('Open a topology file', file)), trouble.element, page);
    redraw();
  },
};

/**
 * @param {BodyInit} body
 * @param {string} format
 * @param {AbortSignal} signal
 * @returns {Promise<Plan>}
 */
function plan(body, format, signal) {
  return call('POST', '/v1/plan', { query: { format }, body, type: 'application/yaml', signal });
}

/** @param {string} text */
function heading(text) {
  return h('h2', { tabindex: -1 }, text);
}

/**
 * An input that edits a property.
 * @template {string} K
 * @param {{ [key in K]?: string }} object
 * @param {K} key
 * @param {Props} [props]
 */
function bound(object, key, props) {
  const control = input(object[key] ?? '', props);
  control.addEventListener('input', () => {
    object[key] = control.value.trim();
  });
  return control;
}

/** @param {Redraw} redraw */
function pipeline(redraw) {
  const entry = h('select', { id: newId(), change: () => {
    draft.entry = draft.stages[entry.selectedIndex];
  } });
  const nameOf = (/** @type {Stage} */ stage) => stage.name || `service ${draft.stages.indexOf(stage) + 1}`;
  const rows = draft.stages.map(stage => ({ stage, ...stageRow(stage, redraw) }));

  // Runs on every keystroke in a name, and leaves the text inputs alone, so that they keep the focus.
  const showNames = () => {
    put(entry, draft.stages.map(stage => h('option', { selected: stage === draft.entry }, nameOf(stage))));
    for (const { stage, name, calls } of rows) {
      const others = draft.stages.filter(other => other !== stage);
      name.setCustomValidity(others.some(other => other.name && other.name === stage.name) ? 'Another service has this name.' : '');
      calls.hidden = others.length === 0;
      put(calls, h('span', { class: 'note' }, 'Calls'), others.map(other =>
        checkbox(nameOf(other), stage.calls.has(other), checked => (checked ? stage.calls.add(other) : stage.calls.delete(other)))));
    }
  };
  rows.forEach(row => row.name.addEventListener('input', showNames));
  showNames();
  const add = button('Add service', () => {
    draft.stages.push(newStage());
    redraw('.first');
  });
  return [heading('Which services make up the pipeline?'), ...rows.map(row => row.element), h('div', { class: 'line' }, add, field('Entry service', entry))];
}

/**
 * @param {Stage} stage
 * @param {Redraw} redraw
 */
function stageRow(stage, redraw) {
  const name = bound(stage, 'name', {
    class: 'first', required: true, maxlength: 30, pattern: '[a-z]([a-z0-9\\-]*[a-z0-9])?', title: 'Lower-case letters, digits and hyphens, starting with a letter',
  });
  const protocol = select(newId(), [['', 'automatic'], ['http', 'HTTP, routed'], ['tcp', 'other, direct']], stage.protocol);
  protocol.addEventListener('change', () => {
    stage.protocol = protocol.value;
  });
  const remove = button('Remove', () => {
    draft.stages = draft.stages.filter(each => each !== stage);
    draft.stages.forEach(each => each.calls.delete(stage));
    draft.entry = draft.entry === stage ? draft.stages[0] : draft.entry;
    redraw('.first');
  }, { class: 'quiet danger', disabled: draft.stages.length === 1 });
  const calls = h('div', { class: 'line calls', role: 'group', 'aria-label': 'Calls' });
  const element = h('fieldset', { 'aria-label': 'Service' }, h('div', { class: 'line' },
    field('Name', name),
    field('Image', bound(stage, 'image', { required: true, placeholder: 'shop/auth:1.2' })),
    field('Port', bound(stage, 'port', { type: 'number', required: true, min: 1, max: 65_535 })),
    field('Replicas', bound(stage, 'replicas', { type: 'number', required: true, min: 1, max: 100 })),
    field('Protocol', protocol),
    checkbox('Shared, like a database', stage.shared, checked => {
      stage.shared = checked;
    }),
    remove), calls, stage.environment && h('small', null, 'Variables from the file: ' + Object.keys(stage.environment).join(', ')));
  return { name, calls, element };
}

/** @param {Redraw} redraw */
function regions(redraw) {
  const options = (/** @type {Iterable<string>} */ values) => [...values].map(value => h('option', { value }));
  const providers = h('datalist', { id: newId() }, options(REGIONS.keys()));
  const rows = draft.nodes.map(node => {
    const known = h('datalist', { id: newId() });
    const region = bound(node, 'region', { list: known.id, focus: () => put(known, options(REGIONS.get(node.provider ?? '') ?? [])) });
    const remove = button('Remove', () => {
      draft.nodes = draft.nodes.filter(each => each !== node);
      redraw('.first');
    }, { class: 'quiet danger', disabled: draft.nodes.length === 1 });
    return h('fieldset', { 'aria-label': 'Node' }, h('div', { class: 'line' },
      field('Host name', bound(node, 'hostname', { class: 'first', required: true, maxlength: 64, placeholder: 'as in docker node ls' })),
      field('Provider', bound(node, 'provider', { list: providers.id })), field('Region', region), known,
      field('Zone', bound(node, 'zone', { placeholder: 'same as the region' })), remove));
  });
  const add = button('Add node', () => {
    draft.nodes.push({ hostname: '', provider: draft.nodes.at(-1)?.provider });
    redraw('.first');
  });
  return [heading('Which nodes run it, and where are they?'), providers, ...rows, add];
}

/** @param {AbortSignal} signal */
function result(signal) {
  const format = select(newId(), [['swarm', 'Docker Swarm'], ['compose', 'Docker Compose, on one machine']]);
  const trouble = new Trouble();
  const downloads = h('div', { class: 'buttons' });
  const output = h('div');
  const generate = restartable(signal, async own => {
    const lines = toLines(draft);
    put(downloads);
    try {
      const { stackFile, topologyFile, warnings, topology } = await plan(lines.map(line => line.text).join('\n'), format.value, own);
      const name = format.value === 'swarm' ? 'stack.yaml' : 'compose.yaml';
      put(downloads, button('Download ' + name, () => download(name, stackFile), { class: 'main' }),
        button('Download topology.yaml', () => download('topology.yaml', topologyFile)));
      const notes = warnings.map(warning => h('p', { class: 'note' }, 'Warning: ' + warning.replace(/^topology:\d+: /, '')));
      put(output, ...notes, h('div', { class: 'drawing' }, diagram(topology)), h('pre', { tabindex: 0, 'aria-label': name }, stackFile));
      trouble.show(null);
    } catch (error) {
      if (error instanceof Problem) {
        // The user has not seen these lines, so name the service or node instead.
        error.field = lines[Number(error.field?.split(':')[1]) - 1]?.subject ?? error.field;
      }
      trouble.show(own.aborted ? null : error);
    }
  });
  format.addEventListener('change', () => generate());
  generate();
  return [heading('The stack'), h('div', { class: 'line' }, field('Format', format), downloads), trouble.element, output];
}

/**
 * @param {string} name
 * @param {string} text
 */
function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/yaml' }));
  h('a', { href, download: name }).click();
  isEdited = false;
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
