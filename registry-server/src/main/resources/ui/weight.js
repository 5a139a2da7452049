// SPDX-License-Identifier: Apache-2.0
// An instance's weight, and the operator's override of it.

import { call } from './api.js';
import { harmWarning } from './callers.js';
import { field, h, put, said } from './dom.js';
import { button, input } from './forms.js';
import { confirm } from './ui.js';

const WEIGHT_MAX = 65_535;

/**
 * Describes the weight that applies and, if it is an operator's, the instance's own.
 * @param {Registration} instance
 */
export function weightText({ weight, weightOverride }) {
  if (!weightOverride) {
    return String(weight);
  }
  const { ownWeight, reason, changedBy } = weightOverride;
  return `${weight}, set by ${changedBy ?? 'an operator'}${reason ? ': ' + reason : ''}; the instance's own weight is ${ownWeight}`;
}

/**
 * Creates the buttons that change a weight. They are hidden until `show` is called.
 * @param {string} path the route of the instance's weight
 * @param {() => Promise<void>} changed
 */
export function weightForm(path, changed) {
  /** @type {Registration} */
  let current;
  const clear = button('Clear weight…', () => clearWeight(current, path, changed));
  const element = h('fieldset', { class: 'operate', hidden: true }, h('legend', null, 'Weight override'),
    h('div', { class: 'buttons' }, button('Set weight…', () => setWeight(current, path, changed)), clear));
  /**
   * @param {Registration} instance
   * @param {boolean} allowed
   */
  const show = (instance, allowed) => {
    current = instance;
    element.hidden = !allowed;
    clear.disabled = !instance.weightOverride;
  };
  return { element, show };
}

/**
 * @param {Registration} instance
 * @param {string} path
 * @param {() => Promise<void>} changed
 */
function setWeight({ id, weight }, path, changed) {
  const wanted = input(String(weight), { type: 'number', min: '0', max: WEIGHT_MAX, required: true });
  const reason = input('', { maxlength: 200 });
  const harm = h('div');
  /** @type {ReturnType<typeof harmWarning> | null} */
  let warning = null;
  wanted.addEventListener('input', () => {
    warning = wanted.valueAsNumber === 0 ? harmWarning('PUT', path, { json: { weight: 0 } }) : null;
    put(harm, warning?.element);
  });
  confirm({
    title: 'Set weight?',
    text: [said(id), ': Instances share calls in proportion to their weights. Weight 0 stops all calls.'],
    fields: [field('Weight', wanted), harm, field('Reason', reason, 'Visible to anyone who can view the instance.')],
    button: 'Set weight',
    act: async () => {
      const json = { weight: wanted.valueAsNumber, reason: reason.value.trim() || undefined };
      await (warning ? warning.send(json) : call('PUT', path, { json }));
      await changed();
      return `${id} has weight ${json.weight}.`;
    },
  });
}

/**
 * @param {Registration} instance
 * @param {string} path
 * @param {() => Promise<void>} changed
 */
function clearWeight({ id, weightOverride }, path, changed) {
  const warning = weightOverride?.ownWeight === 0 ? harmWarning('DELETE', path) : null;
  confirm({
    title: 'Clear weight?',
    text: [said(id), `: The instance's own weight of ${weightOverride?.ownWeight} applies again.`],
    fields: warning ? [warning.element] : [],
    button: 'Clear weight',
    act: async () => {
      await (warning ? warning.send() : call('DELETE', path));
      await changed();
      return `${id} has its own weight.`;
    },
  });
}
