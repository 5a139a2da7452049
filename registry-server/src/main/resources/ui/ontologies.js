// SPDX-License-Identifier: Apache-2.0
// The ontologies in force; putting one, on trial or for good; taking one out.

import { Problem, call, poll, get, text } from './api.js';
import { count, field, h, put, said, select } from './dom.js';
import { button, input, oneAtATime } from './forms.js';
import { SortableTable, paged } from './table.js';
import { Trouble, confirm, dialog, withoutFlags } from './ui.js';

/** @typedef {{ iri: string, contentHash: string, version: number, triples: number, concepts: number, properties: number,
 *   changedBy?: string, changedAtMillis?: number }} Info */

const ONTOLOGIES_MILLIS = 5_000;
const PAGE = 100;
const SHOWN_MAX = 200_000;

const DETECT = 'application/octet-stream';
const YAML = 'application/yaml';

/** @type {[string, string][]} */
const TYPES = [[DETECT, 'Detect'], ['text/turtle', 'Turtle'], ['application/n-triples', 'N-Triples'], ['application/rdf+xml', 'RDF/XML'], ['application/ld+json', 'JSON-LD'], [YAML, 'Taxonomy (YAML)']];

/** @type {Record<string, string>} */
const ENDINGS = { ttl: TYPES[1][0], nt: TYPES[2][0], rdf: TYPES[3][0], jsonld: TYPES[4][0], yaml: YAML, yml: YAML };

/** The line of a taxonomy that names its IRI. */
const TAXONOMY_IRI = /^ontology:[ \t]+["']?([^\s"']+)/m;
/** The usual ways in which Turtle and RDF/XML name an ontology. */
const RDF_IRI = /^<(\w+:[^\s<>]+)>\s+(?:a|rdf:type)\s+owl:Ontology\b|<owl:Ontology\s+rdf:about="(\w+:[^\s"]+)"/m;
const YAML_IN_COMMENTS = '# The taxonomy as it was uploaded:';
const TAXONOMY_EXAMPLE = 'ontology: http://example.org/shop\nprefix: shop\nconcepts:\n  payment:\n    label: Takes a payment\n  card-payment:\n    is-a: payment\n    services: [cards]';

/** @param {string} iri */
function path(iri) {
  return '/v1/ontologies/-?iri=' + encodeURIComponent(iri);
}

/** @type {import('./ui.js').Content} */
export const ontologies = {
  show(root, params, signal) {
    const trouble = new Trouble();
    const refresh = async () => show((await get('/v1/ontologies', {}, signal)).ontologies);
    const upload = uploadForm(refresh, signal);
    const table = new SortableTable('Ontologies', [
      { head: 'IRI', cell: (/** @type {Info} */ each) => button(said(each.iri), () => void document_(each.iri, upload.edit, signal), { class: 'link' }), mark: () => '', sort: each => each.iri },
      { head: 'Version', cell: each => String(each.version) },
      { head: 'Uploaded', cell: each => [each.changedAtMillis ? new Date(each.changedAtMillis).toLocaleString() : '–', each.changedBy && h('small', { class: 'whole' }, 'by ', said(each.changedBy))] },
      { head: 'Triples', cell: each => count(each.triples), sort: each => each.triples },
      { head: 'Concepts', cell: each => count(each.concepts), sort: each => each.concepts },
      { head: 'Properties', cell: each => count(each.properties), sort: each => each.properties },
      { head: 'Content hash', cell: each => said(each.contentHash.slice(0, 12), 'code') },
      { head: 'Remove', cell: each => button('Remove…', () => remove(each, refresh, signal), { class: 'quiet danger', 'data-needs': 'ontology', 'aria-label': 'Remove ' + each.iri }), mark: () => '' },
    ], each => each.iri, 'No ontologies are loaded, so tags only match exactly.');
    const { show, more } = paged(table);
    root.append(trouble.element, h('section', { 'aria-label': 'Loaded ontologies' }, table.element, more), upload.element);
    void poll(signal, ONTOLOGIES_MILLIS, refresh, problem => trouble.show(problem));
  },
};

/**
 * @param {Info} info
 * @param {() => Promise<void>} refresh
 * @param {AbortSignal} signal
 */
async function remove(info, refresh, signal) {
  const { shown, query } = await preview(call('DELETE', path(info.iri), { query: { dryRun: true } }));
  signal.throwIfAborted();
  confirm({
    title: 'Remove the ontology?',
    text: [said(info.iri), `: its axioms about ${count(info.concepts)} concepts and ${count(info.properties)} properties will no longer apply. Tags stay registered, but may match fewer queries.`],
    fields: [shown],
    button: 'Remove',
    danger: true,
    act: async () => {
      await call('DELETE', path(info.iri), { query });
      await refresh();
      return 'Removed ' + info.iri + '.';
    },
  });
}

/**
 * Shows a taxonomy as the YAML that was uploaded, and any other ontology as it is stored.
 * @param {string} iri
 * @param {(iri: string, source: string) => void} edit
 * @param {AbortSignal} signal
 */
async function document_(iri, edit, signal) {
  const trouble = new Trouble();
  const content = h('pre', { tabindex: 0, class: 'loading' }, 'Loading…');
  const open = dialog(iri, [trouble.element, content], 'details');
  const read = (/** @type {string} */ format) => text('GET', path(iri), { query: { format }, accept: '*/*', signal });
  try {
    const whole = await read('yaml').catch(error => (error.status === 404 ? read('') : Promise.reject(error)));
    put(content, whole.length > SHOWN_MAX ? whole.slice(0, SHOWN_MAX) + '\n… and ' + count(whole.length - SHOWN_MAX) + ' more characters' : whole);
    if (whole.length <= SHOWN_MAX) {
      open.append(h('div', { class: 'buttons' }, button('Edit', () => {
        open.addEventListener('close', () => edit(iri, whole));
        open.close();
      }, { 'data-needs': 'ontology' })));
    }
  } catch (error) {
    trouble.show(signal.aborted ? null : error);
  }
}

/**
 * The fields that say which document is uploaded, and under which IRI.
 * @param {() => void} replaced called when they get another document
 */
function documentFields(replaced) {
  const iri = input('', { id: 'iri', placeholder: 'http://example.org/works', required: true });
  const type = select('type', TYPES);
  const content = h('textarea', { id: 'content', rows: 9, spellcheck: 'false', placeholder: TAXONOMY_EXAMPLE, required: true });
  const file = h('input', { id: 'file', type: 'file' });
  const compiled = h('p', { class: 'warnings', hidden: true },
    'This Turtle was compiled from a taxonomy, and edits of the YAML in its comments have no effect. To change the YAML, select the taxonomy above, and then “Edit”.');
  /** The IRI that was taken from a document, and not typed. */
  let suggested = '';
  /** The last document that was sent or opened. Another file does not inherit its IRI. */
  let former = { name: '', iri: '' };

  const recognize = (/** @type {string} */ source) => {
    const taxonomy = TAXONOMY_IRI.exec(source)?.[1];
    if (taxonomy || ['', suggested].includes(iri.value)) {
      suggested = taxonomy ?? RDF_IRI.exec(source)?.slice(1).find(Boolean) ?? '';
      iri.value = suggested;
    }
    if (taxonomy) {
      type.value = YAML;
    } else if (!content.disabled && type.value === YAML) {
      type.value = DETECT;
    }
    compiled.hidden = !source.includes(YAML_IN_COMMENTS);
  };
  const fitFile = () => {
    const chosen = file.files?.[0];
    if (chosen && chosen.name !== former.name && iri.value === former.iri) {
      iri.value = '';
    }
    type.value = ENDINGS[chosen?.name.split('.').pop()?.toLowerCase() ?? ''] ?? DETECT;
    content.disabled = chosen !== undefined;
    content.placeholder = chosen ? 'contents of ' + chosen.name : TAXONOMY_EXAMPLE;
    recognize(chosen ? '' : content.value);
    // A file that cannot be read is reported when it is sent.
    chosen?.slice(0, SHOWN_MAX).text().then(source => file.files?.[0] === chosen && recognize(source), () => {});
  };
  const forgetFile = () => {
    file.value = '';
    fitFile();
  };
  content.addEventListener('input', () => recognize(content.value));
  // A browser reports no change if the same file is chosen again.
  file.addEventListener('click', () => content.disabled && forgetFile());
  file.addEventListener('change', () => {
    replaced();
    fitFile();
  });
  return {
    elements: [h('div', { class: 'line' }, field('IRI', iri), field('Format', type), field('File', file)), field('Or paste the document', content), compiled],
    /**
     * @param {string} name
     * @param {string} source
     */
    edit(name, source) {
      replaced();
      content.value = source;
      forgetFile();
      iri.value = name;
      former = { name: '', iri: name };
      content.focus();
    },
    /** Reads the file once, so that an upload sends what its preview has checked. */
    async read() {
      const chosen = file.files?.[0];
      former = { name: chosen?.name ?? '', iri: iri.value };
      try {
        return { iri: iri.value.trim(), type: type.value, body: chosen ? await chosen.arrayBuffer() : content.value };
      } catch {
        forgetFile();
        throw new Problem(0, { title: 'Cannot read ' + chosen?.name, detail: 'The file has changed or moved since you chose it. Choose it again.' });
      }
    },
  };
}

/**
 * @param {() => Promise<void>} refresh
 * @param {AbortSignal} signal
 */
function uploadForm(refresh, signal) {
  const trouble = new Trouble();
  const outcome = h('div', { class: 'outcome', 'aria-live': 'polite' });
  const clear = () => {
    trouble.show(null);
    put(outcome);
  };
  const fields = documentFields(clear);
  const run = oneAtATime(async (/** @type {boolean} */ isDry) => {
    clear();
    try {
      const { iri, type, body } = await fields.read();
      const send = (/** @type {{ dryRun?: boolean, ifSafe?: boolean, force?: boolean }} */ query) =>
        /** @type {Promise<Receipt>} */ (call('PUT', path(iri), { query, body, type, signal }));
      if (isDry) {
        put(outcome, h('p', { class: 'note' }, 'Checking…'));
        put(outcome, ...told(await send({ dryRun: true }), true));
        return;
      }
      const { shown, query } = await preview(send({ dryRun: true }));
      signal.throwIfAborted();
      confirm({
        title: 'Upload the ontology?',
        text: [said(iri), ' will take effect on all nodes and replace any ontology with this IRI.'],
        fields: [shown],
        button: 'Upload',
        act: async () => {
          put(outcome, ...told(await send(query), false));
          await refresh();
          return 'Uploaded ' + iri + '.';
        },
      });
    } catch (error) {
      put(outcome);
      trouble.show(error);
    }
  });
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    void run(/** @type {HTMLButtonElement | null} */ (event.submitter)?.value !== 'put');
  };
  const element = h('section', null, h('h2', null, 'Upload a taxonomy or an ontology'),
    h('form', { class: 'put', submit }, fields.elements, trouble.element,
      h('div', { class: 'buttons' }, h('button', { class: 'main', value: 'dry' }, 'Dry run'), h('button', { value: 'put', 'data-needs': 'ontology' }, 'Upload…'))), outcome);
  return { element, edit: fields.edit };
}

/**
 * @param {Receipt} receipt
 * @param {boolean} dry
 */
function told(receipt, dry) {
  const { info, warnings } = receipt;
  return [h('h3', null, dry ? 'Dry run result' : 'Upload result'),
    h('p', null, `${count(info.triples)} triples, ${count(info.concepts)} concepts, ${count(info.properties)} properties.`),
    report(receipt),
    warnings.length > 0 && h('h3', null, 'Warnings'),
    warnings.length > 0 && h('ul', { class: 'warnings' }, warnings.slice(0, PAGE).map(each => h('li', null, said(each))))];
}

/** @param {Receipt} receipt */
function report({ impact }) {
  const unlisted = impact.omitted + impact.hidden;
  return h('div', null, h('h3', null, verdict(impact)),
    h('ul', null,
      impact.incomplete.map(gap => h('li', { class: 'warnings' }, said(withoutFlags(gap)))),
      impact.changes.map(({ breaking, namespace, summary, remedy }) => h('li', breaking ? { class: 'warnings' } : null,
        said([namespace && `[${namespace}]`, summary, withoutFlags(remedy ?? '')].join(' ').trim()))),
      unlisted > 0 ? h('li', null, `Changes not shown: ${count(unlisted)}.`) : null));
}

/** @param {Receipt['impact']} impact */
function isBreaking({ changes, hidden }) {
  return hidden > 0 || changes.some(each => each.breaking);
}

/** @param {Receipt['impact']} impact */
function verdict(impact) {
  if (isBreaking(impact)) {
    return 'This change is breaking';
  }
  return impact.breaking ? 'This change may be breaking' : 'No breaking change was found';
}

/**
 * Services can change while the user reads a preview. So the change is sent with `ifSafe`, unless the user has seen that it is not safe.
 * It is forced only if the user has seen a breaking change.
 * @param {Promise<Receipt>} dryRun
 */
function preview(dryRun) {
  return dryRun.then(
    receipt => ({ shown: report(receipt), query: { ifSafe: !receipt.impact.breaking, force: isBreaking(receipt.impact) } }),
    error => ({ shown: h('p', null, 'The impact is unknown: ', said(error.message)), query: { ifSafe: true, force: false } }));
}
