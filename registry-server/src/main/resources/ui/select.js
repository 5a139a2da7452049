// SPDX-License-Identifier: Apache-2.0
// The page that runs a selector on the node: whom a caller would call, and why no other provider.

import { Problem, call } from './api.js';
import { Table, count, field, h, pill, put, said } from './dom.js';
import { checkbox, form, input, newId, remember, restartable, whenTyped } from './forms.js';
import { instanceButton } from './instances.js';
import { hostPort } from './labels.js';
import { fallbackNote, namespaceOf } from './namespaces.js';
import { GENERATED, readProperties, showProperties, startingQuery } from './properties.js';
import { abbreviator, variablesOf } from './sparql.js';
import { paged } from './table.js';
import { Trouble, degradedNote } from './ui.js';

const INSTANCES_SHOWN_MAX = 10;
const RETRY_MILLIS = 3_000;

/** @type {Content} */
export const select = {
  show(root, params, signal) {
    let withTies = params.get('ties') === 'true';
    const text = h('textarea', { id: newId(), rows: 8, required: true, spellcheck: 'false', autocapitalize: 'off' });
    text.value = params.get('query') ?? '';
    const suggestions = h('datalist', { id: newId() });
    const values = new ValueFields(suggestions.id);
    const results = h('div');
    const trouble = new Trouble();
    const listing = h('div', null, h('p', { class: 'empty loading' }, 'Loading…'));
    /** @type {Property[] | undefined} */
    let properties;

    const adapt = () => {
      values.show(variablesOf(text.value));
      if (properties) {
        showProperties(listing, suggestions, properties, abbreviator(text.value));
      }
    };
    /** @type {(delayMillis?: number) => void} */
    const refresh = restartable(signal, async own => {
      try {
        properties = await readProperties(own);
        trouble.show(null);
        if (document.activeElement !== text) {
          text.value ||= startingQuery(properties);
        }
        adapt();
      } catch (error) {
        if (own.aborted) {
          return;
        }
        trouble.show(error);
        if (error instanceof Problem && (error.status === 0 || error.retryAfterMillis)) {
          refresh(Math.max(RETRY_MILLIS, error.retryAfterMillis ?? 0));
        }
      }
    });
    // The values may be private, so they stay out of the address and the history.
    const keep = () => remember('select', { query: text.value, ties: withTies ? 'true' : '' });
    const run = restartable(signal, own => showSelection(results, { query: text.value, values: values.read(), withTies }, own, signal, () => run()));
    text.addEventListener('input', adapt);
    whenTyped(text, restartable(signal, async () => keep()));
    const submit = () => {
      keep();
      run();
      refresh();
    };
    const ties = checkbox('With ties', withTies, checked => {
      withTies = checked;
      keep();
    });
    root.append(h('div', { class: 'panes selector' },
      h('div', null,
        form(null, submit, field('Query', text, 'A SPARQL query that selects ?provider.'), values.element, suggestions,
          h('div', { class: 'line' }, h('button', { class: 'main' }, 'Select'), ties)),
        results),
      h('section', { 'aria-label': 'Properties' }, h('h2', null, 'What providers state'), trouble.element, listing)));
    adapt();
    refresh();
  },
};

/** A field for each variable of the query. A field keeps its text while its variable is being edited. */
class ValueFields {
  /** @param {string} list the id of the suggestions */
  constructor(list) {
    this.list = list;
    /** @type {Map<string, HTMLInputElement>} */
    this.controls = new Map();
    /** @type {string[]} */
    this.names = [];
    this.line = h('div', { class: 'line' });
    this.element = h('fieldset', null, h('legend', null, 'Values'), this.line,
      h('small', null, 'Write each as in Turtle, such as :EUR, 0.25 or "text". The query finds those that you leave empty.'));
  }

  /** @param {string[]} names */
  show(names) {
    this.element.hidden = names.length === 0;
    if (names.join() === this.names.join()) {
      return; // a field that is moved loses the focus
    }
    this.names = names;
    put(this.line, names.map(name => {
      const control = this.controls.get(name) ?? input('', { list: this.list });
      this.controls.set(name, control);
      return field('?' + name, control);
    }));
  }

  read() {
    return Object.fromEntries(this.names.map(name => [name, this.controls.get(name)?.value.trim() ?? '']).filter(([, value]) => value !== ''));
  }
}

/**
 * Runs a selector. Finding the reasons takes longer than selecting, so it may exceed a limit on its own.
 * @param {SelectRequest} request
 * @param {AbortSignal} signal
 * @returns {Promise<SelectResult & { whyNoReasons?: Problem }>}
 */
async function selection(request, signal) {
  try {
    return await call('POST', '/v1/select', { json: { ...request, explain: true }, signal });
  } catch (error) {
    if (!(error instanceof Problem)) {
      throw error;
    }
    return { ...await call('POST', '/v1/select', { json: request, signal }), whyNoReasons: error };
  }
}

/**
 * @param {HTMLElement} root
 * @param {SelectRequest} request
 * @param {AbortSignal} own ends this run
 * @param {AbortSignal} signal ends the view
 * @param {() => void} changed is called after a change of an instance
 */
async function showSelection(root, request, own, signal, changed) {
  const trouble = new Trouble();
  put(root, trouble.element, h('p', { class: 'empty loading' }, 'Selecting…'));
  try {
    const result = await selection(request, own);
    own.throwIfAborted();
    const short = abbreviator(request.query);
    /** @type {ListInstances} */
    const list = (instances, total) => h('ul', { class: 'plain' },
      instances.slice(0, INSTANCES_SHOWN_MAX).map(each => h('li', null, instanceButton(each, signal, changed), ' ', h('small', null, said(hostPort(each))))),
      total > INSTANCES_SHOWN_MAX && h('li', null, `and ${count(total - INSTANCES_SHOWN_MAX)} more`));
    put(root, ranking(request, result, short, list), reasons(result, short, list));
  } catch (error) {
    if (!own.aborted) {
      trouble.show(error);
    }
  }
}

/**
 * @param {SelectRequest} request
 * @param {SelectResult} result
 * @param {(iri: string) => string} short
 * @param {ListInstances} list
 */
function ranking({ values }, { providers, diagnostics, degraded, degradedReason, ageMillis }, short, list) {
  const ranked = providers.map((each, i) => ({ ...each, rank: i + 1, terms: new Map(Object.entries(each.row)) }));
  const variables = [...new Set(ranked.flatMap(each => [...each.terms.keys()]))];
  /** @type {(provider: typeof ranked[number], name: string) => string} */
  const textOf = ({ terms, instances }, name) => {
    const term = terms.get(name) ?? '';
    return name === 'provider' && GENERATED.test(term) ? instances[0].service : short(term);
  };
  /** @type {Table<typeof ranked[number]>} */
  const table = new Table('Providers', [
    { head: 'Order', cell: each => [each.rank, ' ', pill(each.backup ? 'backup' : 'selected')] },
    ...variables.map(name => ({ head: '?' + name, cell: (/** @type {typeof ranked[number]} */ each) => said(textOf(each, name)) })),
    { head: 'Instances', cell: each => list(each.instances, each.instances.length) },
  ], each => String(each.rank), 'No provider is selected.');
  const rows = paged(table);
  rows.show(ranked);
  const bound = Object.entries(values).map(([name, value]) => `?${name} = ${value}`).join(', ');
  return h('section', null, h('h2', null, 'Providers'),
    h('p', { class: 'note', role: 'status' }, `At ${new Date(Date.now() - ageMillis).toLocaleTimeString()}`, bound && [', with ', said(bound, 'code')], '. ',
      fallbackNote(providers.flatMap(each => each.instances))),
    degraded && h('p', { class: 'warnings' }, degradedNote(degradedReason)),
    table.element, rows.more,
    diagnostics.length > 0 && h('ul', { 'aria-label': 'Diagnostics' }, diagnostics.map(each => h('li', null, said(each)))));
}

/**
 * @param {SelectResult & { whyNoReasons?: Problem }} result
 * @param {(iri: string) => string} short
 * @param {ListInstances} list
 */
function reasons({ unselected = [], unselectedTotal = 0, whyNoReasons }, short, list) {
  const trouble = new Trouble();
  trouble.show(whyNoReasons);
  const spansNamespaces = new Set(unselected.map(each => namespaceOf(each.instances[0]))).size > 1;
  /** @type {Table<Unselected>} */
  const table = new Table('Not selected', [
    { head: 'Provider', cell: ({ provider, instances: [first] }) => [said(provider ? short(provider) : first.service),
      spansNamespaces && h('small', { class: 'whole' }, 'in ', said(namespaceOf(first)))] },
    { head: 'Reason', cell: each => said(each.reason.replace('so --with-ties', 'so “With ties”')) },
    { head: 'Instances', cell: each => list(each.instances, each.total) },
  ], each => String(unselected.indexOf(each)), 'There is no other provider.');
  table.show(unselected);
  return h('section', null, h('h2', null, 'Not selected'), whyNoReasons ? trouble.element : table.element,
    unselectedTotal > unselected.length && h('p', { class: 'note' },
      `These are the ${count(unselected.length)} of ${count(unselectedTotal)} that come closest. For another, start the query’s pattern with VALUES ?provider { … }.`));
}
