// SPDX-License-Identifier: Apache-2.0
// Form controls, autocomplete, and searches that follow what the user types.

import { Problem, get, pause } from './api.js';
import { h, put } from './dom.js';
import { link } from './ui.js';

const TYPING_MILLIS = 200;
const SUGGESTIONS_MAX = 10;

let controls = 0;

/**
 * @param {string} value
 * @param {Props} [props]
 */
export function input(value, props) {
  return h('input', { id: newId(), type: 'text', value, autocomplete: 'off', spellcheck: 'false', ...props });
}

export function newId() {
  return 'control-' + ++controls;
}

/**
 * @param {string} label
 * @param {boolean} checked
 * @param {(checked: boolean) => void} changed
 */
export function checkbox(label, checked, changed) {
  const box = h('input', { id: newId(), type: 'checkbox', checked, change: () => changed(box.checked) });
  return h('div', { class: 'field check' }, box, h('label', { for: box.id }, label));
}

/**
 * @param {Child} text
 * @param {() => unknown} click if it returns a promise, further clicks are ignored until that is settled
 * @param {Props} [props]
 */
export function button(text, click, props) {
  return h('button', { type: 'button', click: oneAtATime(click), ...props }, text);
}

/**
 * Returns a listener that ignores events while its job is running.
 * @template E
 * @param {(event: E) => unknown} job
 */
export function oneAtATime(job) {
  let isRunning = false;
  return async (/** @type {E} */ event) => {
    if (!isRunning) {
      isRunning = true;
      try {
        await job(event);
      } finally {
        isRunning = false;
      }
    }
  };
}

/**
 * A form that stays on the page when it is submitted.
 * @param {Props | null} props
 * @param {() => void} submitted
 * @param {...Child} children
 */
export function form(props, submitted, ...children) {
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    submitted();
  };
  return h('form', { ...props, submit }, ...children);
}

/**
 * Returns a function that aborts the previous run of a job and starts another, after an optional delay.
 * @param {AbortSignal} signal aborts all runs
 * @param {(signal: AbortSignal) => Promise<void>} job
 * @returns {(delayMillis?: number) => void}
 */
export function restartable(signal, job) {
  let current = new AbortController();
  signal.addEventListener('abort', () => current.abort());
  const run = async (/** @type {AbortSignal} */ own, /** @type {number} */ delayMillis) => {
    if (delayMillis > 0) {
      await pause(delayMillis, own);
    }
    if (!own.aborted && !signal.aborted) {
      await job(own);
    }
  };
  return (delayMillis = 0) => {
    current.abort();
    current = new AbortController();
    void run(current.signal, delayMillis);
  };
}

/**
 * Restarts a job when the user pauses while typing.
 * @param {HTMLInputElement | HTMLTextAreaElement} control
 * @param {(delayMillis: number) => void} restart
 */
export function whenTyped(control, restart) {
  control.addEventListener('input', () => restart(TYPING_MILLIS));
}

/**
 * Puts a view's state in the address bar without drawing the view again.
 * @param {string} view
 * @param {Record<string, string>} params
 */
export function remember(view, params) {
  history.replaceState(null, '', link(view, params));
}

/**
 * Adds autocomplete to an input.
 * @param {HTMLInputElement} control
 * @param {Suggest} suggest
 * @param {AbortSignal} signal
 * @returns {HTMLDataListElement} must be added to the page
 */
export function autocomplete(control, suggest, signal) {
  const list = h('datalist', { id: newId() });
  control.setAttribute('list', list.id);
  whenTyped(control, restartable(signal, async own => {
    const text = control.value.trim();
    try {
      const found = text ? await suggest(text, own) : [];
      put(list, found.map(each => h('option', each)));
    } catch (error) {
      // Suggestions are optional: the search itself reports what is wrong.
      if (!own.aborted && !(error instanceof Problem)) {
        throw error;
      }
    }
  }));
  return list;
}

/** @type {Suggest} */
export async function suggestConcepts(search, signal) {
  /** @type {Concepts} */
  const found = await get('/v1/concepts', { search, counts: 'false', limit: SUGGESTIONS_MAX }, signal);
  // The browser shows only options whose value or label contains the text, so the label includes the synonyms.
  return found.concepts.map(each => ({ value: each.name, label: [each.label ?? 'concept', ...each.synonyms ?? []].join(', ') }));
}

/** @type {Suggest} */
export async function suggestServices(search, signal) {
  /** @type {Summary} */
  const found = await get('/v1/summary', { search, sort: 'name', limit: SUGGESTIONS_MAX }, signal);
  return found.services.map(each => ({ value: each.name, label: 'service' }));
}

/** @type {Suggest} */
export async function suggestTerms(text, signal) {
  const [concepts, services, { entries }] = await Promise.all([
    suggestConcepts(text, signal), suggestServices(text, signal), get('/v1/entries', { prefix: text, limit: SUGGESTIONS_MAX }, signal)]);
  const all = [...concepts, ...services, .../** @type {string[]} */ (entries).map(value => ({ value, label: 'tag' }))];
  return all.filter((each, i) => all.findIndex(other => other.value === each.value) === i);
}
