// SPDX-License-Identifier: Apache-2.0
// What several views share: problems, dialogs, things that are told.

import { DEFAULT_NAMESPACE, Problem, keepToken, namespace } from './api.js';
import { field, h, put, rememberFocus, update } from './dom.js';

/**
 * @typedef {object} View
 * @property {string} id
 * @property {string} title
 * @property {(root: HTMLElement, params: URLSearchParams, signal: AbortSignal) => void} show the signal ends all that it began
 */

/** @typedef {Pick<View, 'show'>} Content a view that views.js names and loads on demand */

/**
 * @param {Problem} problem
 * @returns {string}
 */
export function words(problem) {
  const at = problem.field ? problem.field + ': ' : '';
  const wait = problem.retryAfterMillis ? ` (it can be tried again in ${Math.ceil(problem.retryAfterMillis / 1000)} s)` : '';
  return `${problem.title}. ${at}${withoutFlags(problem.message)}${wait}`;
}

/**
 * Removes the node's advice to pass a flag, which only the command line has.
 * @param {string} text
 */
export function withoutFlags(text) {
  return text.replace(/, and then pass its name to --[\w-]+|(?<=\.) (?:To|If) [^.]*\bpass [^.]*--[^.]*\./g, '');
}

/**
 * Explains a degraded result.
 * @param {string | undefined} reason its `degradedReason`
 * @returns {string}
 */
export function degradedNote(reason) {
  return reason === 'EXPIRY_PAUSED'
    ? 'Results may include dead instances: self-preservation has paused lease expiry, restored leases await a heartbeat,'
      + ' or an importer has lost contact with its source.'
    : 'Results may be incomplete: some nodes did not respond or are not up to date.';
}

/** A place where problems show, and go. While it shows one, the style sheet marks the tables after it as outdated. */
export class Trouble {
  constructor() {
    this.element = h('div', { class: 'trouble', role: 'alert', hidden: true });
  }

  /** @param {unknown} error null where all is well */
  show(error) {
    this.element.hidden = !error;
    if (!error) {
      put(this.element);
      return;
    }
    if (!(error instanceof Problem)) {
      throw error;
    }
    const needsToken = error.status === 401 || error.status === 403;
    update(this.element, h('bdi', null, words(error)), needsToken && h('button', { type: 'button', click: () => void askToken() }, 'Sign in…'));
  }
}

/** @type {ReturnType<typeof setTimeout> | undefined} */
let untold;

/** @param {string} text told for a while */
export function tell(text) {
  const place = /** @type {HTMLElement} */ (document.getElementById('told'));
  put(place, h('bdi', null, text));
  clearTimeout(untold);
  untold = setTimeout(() => put(place), 6_000);
}

/** @type {Set<() => string | false>} */
const unsaved = new Set();

/**
 * Protects something that the user has typed or must copy: the page is not left or drawn again without a question.
 * @param {AbortSignal} signal ends the protection
 * @param {() => string | false} loss says what would be lost now, if anything
 */
export function protect(signal, loss) {
  unsaved.add(loss);
  signal.addEventListener('abort', () => unsaved.delete(loss));
}

/** Says what would be lost if the view were closed. */
export function losses() {
  return [...new Set([...unsaved].map(loss => loss()).filter(loss => loss !== false))];
}

/** Returns true while a change is under way. */
export function isWorking() {
  return document.querySelector('dialog.working[open]') !== null;
}

/**
 * Asks whether to go on, unless nothing would be lost.
 * @param {(string | false)[]} lost
 * @returns {Promise<boolean>}
 */
export async function mayDiscard(lost) {
  if (!lost.some(Boolean) || document.querySelector('dialog.question[open]')) {
    return !lost.some(Boolean);
  }
  const keep = h('button', { type: 'button', class: 'main', click: () => open.close() }, 'Keep');
  const discard = h('button', { type: 'button', class: 'danger', click: () => open.close('discard') }, 'Discard');
  const open = dialog('Discard this?', [...lost.map(each => h('p', null, each)), h('div', { class: 'buttons' }, discard, keep)], 'small question');
  keep.focus();
  return new Promise(resolve => open.addEventListener('close', () => resolve(open.returnValue === 'discard')));
}

/** Asks whether the view may be closed, and if so ends its protection. */
export async function mayLeave() {
  const isAllowed = !isWorking() && await mayDiscard(losses());
  if (isAllowed) {
    unsaved.clear();
  }
  return isAllowed;
}

/** @param {HTMLDialogElement} element */
function typedInto(element) {
  const isEdited = [...element.querySelectorAll('input, textarea')].map(each => /** @type {HTMLInputElement} */ (each))
    .some(each => (each.type === 'checkbox' ? each.checked !== each.defaultChecked : each.value !== each.defaultValue));
  return element.open && isEdited && 'What you have entered in the dialog has not been applied.';
}

/**
 * Closes a dialog at the user's request, unless it is making a change or the user wants to keep its input.
 * @param {HTMLDialogElement} element
 */
export async function dismiss(element) {
  if (!element.classList.contains('working') && await mayDiscard([typedInto(element)])) {
    element.close();
  }
}

/**
 * Opens a dialog. When it closes, the focus goes back to where it was.
 * @param {string} title
 * @param {HTMLElement[]} content
 * @param {string} [kind] a class
 * @returns {HTMLDialogElement}
 */
export function dialog(title, content, kind) {
  const restoreFocus = rememberFocus();
  const closed = new AbortController();
  const heading = h('h2', { id: 'dialog-' + Math.random().toString(36).slice(2) }, title);
  const element = h('dialog', { class: kind, 'aria-labelledby': heading.id },
    h('div', { class: 'dialog-top' }, heading,
      h('button', { type: 'button', class: 'quiet', 'aria-label': 'Close', click: () => void dismiss(element) }, '×')),
    ...content);
  element.addEventListener('close', () => {
    element.remove();
    closed.abort();
    restoreFocus();
  });
  element.addEventListener('cancel', event => {
    event.preventDefault();
    void dismiss(element);
  });
  protect(closed.signal, () => typedInto(element));
  // A click beside it closes it as well, unless that would lose a form. Events on its padding have the same target.
  const isBeside = (/** @type {MouseEvent} */ { target, x, y }) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    return target === element && (x < left || x > right || y < top || y > bottom);
  };
  let beganBeside = false;
  element.addEventListener('pointerdown', event => { beganBeside = isBeside(event); });
  element.addEventListener('click', event => {
    if (beganBeside && isBeside(event) && !element.querySelector('form')) {
      element.close();
    }
  });
  document.body.append(element);
  element.showModal();
  return element;
}

/** Handles Esc, and drops the second click of a double click if the first has opened, closed or confirmed a dialog. */
export function guardDialogs() {
  const topmost = () => /** @type {HTMLDialogElement | undefined} */ ([...document.querySelectorAll('dialog[open]')].at(-1));
  // A browser lets a dialog refuse only the first Esc, unless the key itself is handled.
  document.addEventListener('keydown', event => {
    const top = topmost();
    if (event.key === 'Escape' && top && !event.isComposing) {
      event.preventDefault();
      void dismiss(top);
    }
  });
  /** @type {Element | undefined} */
  let atFirstClick;
  document.addEventListener('click', event => {
    const top = topmost();
    if (event.detail <= 1) {
      atFirstClick = top;
    } else if (top !== atFirstClick || /** @type {Element} */ (event.target).closest('dialog button:is(.main, .force)')) {
      event.preventDefault();
      event.stopPropagation();
    }
  }, { capture: true });
}

/** @param {() => void} [submitted] */
export function signInForm(submitted) {
  const input = h('input', { id: submitted ? 'other-token' : 'token-text', type: 'password', autocomplete: 'off', required: true, pattern: '[ -~]+' });
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    submitted?.();
    keepToken(input.value.trim());
  };
  // A browser may choose http by itself, so the address does not show that the user wants it.
  const consent = !window.isSecureContext && h('div', { class: 'field check' },
    h('input', { id: input.id + '-unencrypted', type: 'checkbox', required: true }),
    h('label', { for: input.id + '-unencrypted' }, 'This page does not use HTTPS, so others on the network could read the token. Send it anyway.'));
  return h('form', { class: 'sign-in', submit },
    field('Token', input, 'Stored only in this tab, until you close it. “tagbahn token bootstrap” creates a cluster’s first token.'),
    consent,
    h('div', { class: 'buttons' }, h('button', { class: 'main' }, 'Sign in')));
}

/** Asks for the token in a dialog. */
export function askToken() {
  const open = dialog('Sign in', [signInForm(() => open.close())], 'small');
  open.querySelector('input')?.focus();
}

/**
 * Gives the address of a view.
 * @param {string} view
 * @param {Record<string, string> | string[][]} [params]
 * @param {string} [ns] the namespace, if it is not the selected one
 */
export function link(view, params, ns = namespace()) {
  const pairs = [...new URLSearchParams(params)].filter(([name, value]) => value !== '' && name !== 'ns');
  const text = new URLSearchParams(ns === DEFAULT_NAMESPACE ? pairs : [...pairs, ['ns', ns]]).toString();
  return '#/' + view + (text ? '?' + text : '');
}

/** Returns the view and the parameters that the page's address names. */
export function route() {
  const [, path, query] = /^#?\/?([^?]*)(.*)/.exec(location.hash) ?? [];
  return { path, params: new URLSearchParams(query) };
}

/** @param {string} to */
export function go(to) {
  if (location.hash === to) {
    dispatchEvent(new HashChangeEvent('hashchange'));
  } else {
    location.hash = to;
  }
}

/**
 * A list that grows by pages of 100.
 * @template T
 */
export class Paged {
  /**
   * @param {(cursor: string | undefined) => Promise<{ items: T[], next: string | undefined }>} page
   * @param {(items: T[]) => void} show
   * @param {Trouble} trouble
   */
  constructor(page, show, trouble) {
    this.page = page;
    this.show = show;
    this.trouble = trouble;
    /** @type {T[]} */
    this.items = [];
    /** @type {string | undefined} */
    this.next = undefined;
    this.pages = 1;
    /** @type {Promise<unknown>} */
    this.reading = Promise.resolve();
    this.isGrowing = false;
    this.button = h('button', { type: 'button', class: 'more', hidden: true, click: () => void this.more() }, 'More');
  }

  /**
   * Runs one read after the other, so that a poll cannot undo “More”.
   * @param {() => Promise<void>} read
   */
  inTurn(read) {
    const done = this.reading.then(read);
    this.reading = done.catch(() => {});
    return done;
  }

  /** Reads all pages again that were shown. */
  refresh() {
    return this.inTurn(() => this.readAll());
  }

  async readAll() {
    /** @type {T[]} */
    const items = [];
    /** @type {string | undefined} */
    let next = undefined;
    for (let i = 0; i < this.pages; i++) {
      const page = await this.page(next);
      items.push(...page.items);
      next = page.next;
      if (!next) {
        break;
      }
    }
    this.items = items;
    this.next = next;
    this.shown();
  }

  async more() {
    if (this.isGrowing) {
      return;
    }
    this.isGrowing = true;
    try {
      await this.inTurn(async () => {
        const page = this.next ? await this.page(this.next) : { items: [], next: undefined };
        this.items.push(...page.items);
        this.next = page.next;
        this.pages++;
        this.shown();
      });
      this.trouble.show(null);
    } catch (error) {
      this.trouble.show(error);
    } finally {
      this.isGrowing = false;
    }
  }

  shown() {
    this.show(this.items);
    this.button.hidden = !this.next;
  }
}
