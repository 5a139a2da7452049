// SPDX-License-Identifier: Apache-2.0
// An instance's weight, and the operator's override of it.

import { confirm } from './confirm.js';
import { field, h, said } from './dom.js';
import { button, input } from './forms.js';
import { weightText } from './labels.js';
import { InstanceChange } from './operate.js';

const WEIGHT_MAX = 65_535;

/**
 * Creates the buttons that change a weight. They are hidden until `show` is called.
 * @param {() => Promise<void>} changed
 */
export function weightForm(changed) {
  /** @type {Registration} */
  let current;
  const clear = button('Clear weight…', () => clearWeight(current, changed));
  const element = h('fieldset', { class: 'operate', hidden: true }, h('legend', null, 'Weight override'),
    h('div', { class: 'buttons' }, button('Set weight…', () => setWeight(current, changed)), clear));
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
 * @param {string} verb what the change does to the present override
 */
function replaced(instance, verb) {
  return h('p', { class: 'warnings' }, instance.weightOverride && [`This ${verb} the override: `, said(weightText(instance))]);
}

/**
 * @param {Registration} instance
 * @param {() => Promise<void>} changed
 */
function setWeight(instance, changed) {
  const wanted = input(String(instance.weight), { name: 'weight', type: 'number', min: '0', max: WEIGHT_MAX, required: true });
  const reason = input('', { name: 'reason', maxlength: 200 });
  const change = new InstanceChange(instance,
    { method: 'PUT', below: '/weight', verb: 'Set weight', report: ({ id }) => `${id} has weight ${wanted.valueAsNumber}.` });
  wanted.addEventListener('input', () => (wanted.valueAsNumber === 0 ? change.preview({ weight: 0 }) : change.forgetPreview()));
  confirm({
    title: 'Set weight?',
    text: [said(instance.id), ': Instances share calls in proportion to their weights. Weight 0 stops all calls.'],
    fields: [replaced(instance, 'replaces'), field('Weight', wanted), change.warning, field('Reason', reason, 'Visible to anyone who can view the instance.')],
    button: 'Set weight',
    act: () => change.send({ weight: wanted.valueAsNumber, reason: reason.value.trim() || undefined }),
    changed,
  });
}

/**
 * @param {Registration} instance
 * @param {() => Promise<void>} changed
 */
function clearWeight(instance, changed) {
  const change = new InstanceChange(instance, { method: 'DELETE', below: '/weight', verb: 'Clear weight', report: ({ id }) => `${id} has its own weight.` });
  confirm({
    title: 'Clear weight?',
    text: [said(instance.id), ': The instance gets its own weight back.'],
    fields: [replaced(instance, 'ends'), change.warning],
    button: 'Clear weight',
    act: () => change.send(),
    changed,
  });
  if (instance.weightOverride?.ownWeight === 0) {
    void change.preview();
  }
}
