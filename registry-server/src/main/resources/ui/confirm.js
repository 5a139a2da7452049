// SPDX-License-Identifier: Apache-2.0
// The dialog through which every change is made.

import { Problem, get } from './api.js';
import { h, put } from './dom.js';
import { Trouble, dialog, dismiss, tell } from './ui.js';

/** @typedef {() => Promise<string>} Act makes a change, and returns the message that reports it */

/** A change that was not made, and that the user may force after reading why. */
export class Refusal extends Problem {
  /**
   * @param {string} reason
   * @param {Child[]} details
   * @param {string} button says what forcing does
   * @param {Act} force may be refused in turn, for a reason that is new
   */
  constructor(reason, details, button, force) {
    super(409, { title: 'Nothing was changed', detail: reason });
    this.details = details;
    this.button = button;
    this.force = force;
  }
}

/**
 * Returns the header that limits a change to the version that the page has shown.
 * @param {string | undefined} version undefined if the page has shown that there is none
 * @returns {Record<string, string>}
 */
export function onlyFor(version) {
  return version ? { 'if-match': `"${version}"` } : { 'if-none-match': '*' };
}

/**
 * @template {string} T
 * @param {unknown} error
 * @param {...T} types of problems
 * @returns {error is Problem & { type: T }}
 */
export function isProblem(error, ...types) {
  return error instanceof Problem && types.some(type => type === error.type);
}

/**
 * Returns true if a change failed because the node has no majority. It can then neither check a change nor lock others out.
 * @param {Problem} problem
 */
export async function lacksMajority(problem) {
  return problem.type === 'not-ready' && await get('/v1/status').then(status => status.hasMajority === false, () => false);
}

/**
 * Replaces the API's name of a field with the label of its control, and returns that control.
 * @param {Problem} problem
 * @param {HTMLFormElement} form its controls are named as in the API
 */
function nameField(problem, form) {
  const control = form.elements.namedItem(problem.field?.replace(/\[\d+\]$/, '') ?? '');
  const isText = control instanceof HTMLInputElement || control instanceof HTMLTextAreaElement;
  const label = control instanceof HTMLFieldSetElement ? control.querySelector('legend') : isText && control.labels?.[0];
  problem.field = label ? label.textContent?.replace(' (optional)', '') : problem.field;
  return isText && control.checkVisibility() ? control : null;
}

/**
 * Asks whether to make a change, makes it, and reports the result. The dialog cannot be closed while the change is under way,
 * and stays open if it fails. Its main button never forces a change; a `Refusal` adds a button that does.
 * @param {{ title: string, text?: (Node | string)[], fields?: HTMLElement[], kind?: string, button: string, danger?: boolean,
 *   act: Act, changed: () => unknown }} what `changed` brings the page up to date
 */
export function confirm(what) {
  const trouble = new Trouble();
  const fields = h('div', { class: 'fields' }, what.fields);
  const details = h('div');
  const progress = h('p', { class: 'progress', role: 'status', tabindex: -1 });
  const cancel = h('button', { type: 'button', class: 'quiet', click: () => void dismiss(open) }, 'Cancel');
  const submit = h('button', { class: what.danger ? 'main danger' : 'main' }, what.button);
  const buttons = h('div', { class: 'buttons' }, cancel, submit);
  const form = h('form', null, h('p', null, what.text), fields, trouble.element, details, progress, buttons);
  const open = dialog(what.title, [form], what.kind ?? 'small');

  const forgetResult = () => {
    trouble.show(null);
    put(details);
    buttons.querySelector('.force')?.remove();
  };
  const showWork = (/** @type {boolean} */ isWorking) => {
    open.classList.toggle('working', isWorking);
    fields.inert = isWorking;
    submit.disabled = isWorking;
    put(progress, isWorking && 'Working… This can no longer be cancelled.');
  };
  const showFailure = (/** @type {unknown} */ error) => {
    if (error instanceof Refusal) {
      put(details, error.details);
      submit.before(h('button', { type: 'button', class: 'force danger', click: () => void run(error.force) }, error.button));
    } else if (error instanceof Problem && [0, 502, 504].includes(error.status)) {
      put(details, h('p', { class: 'warnings' }, 'The change may have been made. Check that before you try again.'));
      put(cancel, 'Close');
    }
    (error instanceof Problem && nameField(error, form) || submit).focus();
    trouble.show(error);
  };
  const run = async (/** @type {Act} */ act) => {
    forgetResult();
    showWork(true);
    progress.focus();
    try {
      const message = await act();
      await Promise.allSettled([what.changed()]); // the page reports its own failed requests
      open.close();
      tell(message);
    } catch (error) {
      showWork(false);
      showFailure(error);
    }
  };
  form.addEventListener('submit', event => {
    event.preventDefault();
    void run(what.act);
  });
  // A refusal is about the values that were sent.
  form.addEventListener('input', () => buttons.querySelector('.force') && forgetResult());
  cancel.focus();
  return open;
}
