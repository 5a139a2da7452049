// SPDX-License-Identifier: Apache-2.0
// The ontologies in force; putting one, on trial or for good; taking one out.

import { Problem, call, poll, get, text } from './api.js';
import { Refusal, confirm, isProblem, lacksMajority, onlyFor } from './confirm.js';
import { count, field, h, put, said, select } from './dom.js';
import { button, input, oneAtATime } from './forms.js';
import { sentences } from './labels.js';
import { SortableTable, paged } from './table.js';
import { Trouble, dialog, mayDiscard, protect, withoutFlags } from './ui.js';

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

/**
 * @param {AbortSignal} [signal]
 * @returns {Promise<Info[]>}
 */
async function list(signal) {
  return (await get('/v1/ontologies', {}, signal)).ontologies;
}

/**
 * Reads a taxonomy as the YAML that was uploaded, and any other ontology as it is stored.
 * @param {string} iri
 * @param {AbortSignal} [signal]
 */
function readSource(iri, signal) {
  const read = (/** @type {string} */ format) => text('GET', path(iri), { query: { format }, accept: '*/*', signal });
  return read('yaml').catch(error => (error.status === 404 ? read('') : Promise.reject(error)));
}

/** @param {string} whole */
function excerpt(whole) {
  return whole.length > SHOWN_MAX ? whole.slice(0, SHOWN_MAX) + '\n… and ' + count(whole.length - SHOWN_MAX) + ' more characters' : whole;
}

/** @type {import('./ui.js').Content} */
export const ontologies = {
  show(root, params, signal) {
    const trouble = new Trouble();
    const refresh = async () => {
      const found = await list(signal);
      show(found);
      upload.listed(found);
    };
    const upload = uploadForm(refresh, signal);
    const table = new SortableTable('Ontologies', [
      { head: 'IRI', cell: (/** @type {Info} */ each) => button(said(each.iri), () => void document_(each.iri, upload.edit, signal), { class: 'link' }), mark: () => '', sort: each => each.iri },
      { head: 'Version', cell: each => String(each.version) },
      { head: 'Uploaded', cell: each => [each.changedAtMillis ? new Date(each.changedAtMillis).toLocaleString() : '–', each.changedBy && h('small', { class: 'whole' }, 'by ', said(each.changedBy))] },
      { head: 'Triples', cell: each => count(each.triples), sort: each => each.triples },
      { head: 'Concepts', cell: each => count(each.concepts), sort: each => each.concepts },
      { head: 'Properties', cell: each => count(each.properties), sort: each => each.properties },
      { head: 'Content hash', cell: each => said(each.contentHash.slice(0, 12), 'code') },
      { head: 'Remove', cell: each => button('Remove…', () => remove(each, upload.removed, refresh), { class: 'quiet danger', 'data-needs': 'ontology', 'aria-label': 'Remove ' + each.iri }), mark: each => each.contentHash },
    ], each => each.iri, 'No ontologies are loaded, so tags only match exactly.');
    const { show, more } = paged(table);
    root.append(trouble.element, h('section', { 'aria-label': 'Loaded ontologies' }, table.element, more), upload.element);
    void poll(signal, ONTOLOGIES_MILLIS, refresh, problem => trouble.show(problem));
  },
};

/**
 * @param {Info} info
 * @param {(iri: string) => void} removed
 * @param {() => Promise<void>} refresh
 */
function remove(info, removed, refresh) {
  const done = () => {
    removed(info.iri);
    return 'Removed ' + info.iri + '.';
  };
  confirmChange({
    title: 'Remove the ontology?',
    text: [said(info.iri), `: its axioms about ${count(info.concepts)} concepts and ${count(info.properties)} properties will no longer apply. Tags stay registered, but may match fewer queries.`],
    button: 'Remove',
    danger: true,
    changed: refresh,
  }, { method: 'DELETE', iri: info.iri, shown: info.contentHash, done });
}

/**
 * @param {string} iri
 * @param {(iri: string, source: string, contentHash: string | undefined) => void} edit
 * @param {AbortSignal} signal
 */
async function document_(iri, edit, signal) {
  const trouble = new Trouble();
  const content = h('pre', { tabindex: 0, class: 'loading' }, 'Loading…');
  const open = dialog(iri, [trouble.element, content], 'details');
  try {
    // The hash is read first, so that it is never newer than the text.
    const hash = (await list(signal)).find(each => each.iri === iri)?.contentHash;
    const whole = await readSource(iri, signal);
    put(content, excerpt(whole));
    if (whole.length <= SHOWN_MAX) {
      open.append(h('div', { class: 'buttons' }, button('Edit', () => {
        open.addEventListener('close', () => edit(iri, whole, hash));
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
  /** The text and the file that the node already has. */
  let saved = { text: '', file: /** @type {File | undefined} */ (undefined) };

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
      saved = { text: content.value, file: undefined };
      content.focus();
    },
    /** Returns true if text was typed that the node does not have. A chosen file is still on the disk. */
    isEdited: () => content.value.trim() !== '' && content.value !== saved.text,
    /** Returns true if the fields hold no document, or only a file that the node has. */
    isIdle: () => content.value === '' && file.files?.[0] === saved.file,
    markSaved() {
      saved = content.disabled ? { text: saved.text, file: file.files?.[0] } : { text: content.value, file: undefined };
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
  let clears = 0;
  const clear = () => {
    clears++;
    trouble.show(null);
    put(outcome);
  };
  const fields = documentFields(clear);
  const loss = () => fields.isEdited() && 'Your edits of the document have not been uploaded.';
  protect(signal, loss);

  /** @type {Map<string, string | undefined> | undefined} the content hashes that the page showed when the draft was begun */
  let base;
  const listed = (/** @type {Info[]} */ all) => {
    if (!base || fields.isIdle()) {
      base = new Map(all.map(each => [each.iri, each.contentHash]));
    }
  };
  const edit = async (/** @type {string} */ iri, /** @type {string} */ whole, /** @type {string | undefined} */ hash) => {
    if (await mayDiscard([loss()])) {
      fields.edit(iri, whole);
      base?.set(iri, hash);
    }
  };
  const run = oneAtATime(async (/** @type {boolean} */ isDry) => {
    clear();
    const turn = clears;
    try {
      const { iri, type, body } = await fields.read();
      if (!base) {
        await refresh();
      }
      /** @type {OntologyChange} */
      const change = {
        method: 'PUT', iri, body, type, shown: base?.get(iri),
        done: receipt => {
          base?.set(iri, receipt.info.contentHash);
          fields.markSaved();
          put(outcome, ...told(receipt, false));
          return 'Uploaded ' + iri + '.';
        },
      };
      signal.throwIfAborted();
      if (isDry) {
        put(outcome, h('p', { class: 'note' }, 'Checking…'));
        const receipt = await dryRun(change, signal);
        if (turn === clears) {
          put(outcome, ...told(receipt, true));
        }
        return;
      }
      confirmChange({
        title: 'Upload the ontology?',
        text: [said(iri), change.shown ? ' will be replaced on all nodes.' : ' will take effect on all nodes.'],
        button: 'Upload',
        changed: refresh,
      }, change);
    } catch (error) {
      put(outcome);
      trouble.show(turn === clears ? error : null);
    }
  });
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    void run(/** @type {HTMLButtonElement | null} */ (event.submitter)?.value !== 'put');
  };
  const element = h('section', null, h('h2', null, 'Upload a taxonomy or an ontology'),
    h('form', { class: 'put', submit, input: clear }, fields.elements, trouble.element,
      h('div', { class: 'buttons' }, h('button', { class: 'main', value: 'dry' }, 'Dry run'), h('button', { value: 'put', 'data-needs': 'ontology' }, 'Upload…'))), outcome);
  return { element, edit, listed, removed: (/** @type {string} */ iri) => base?.delete(iri) };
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
 * An upload or a removal. `shown` is the content hash of the version that it is meant for, if there was one.
 * @typedef {{ method: string, iri: string, body?: BodyInit, type?: string, shown: string | undefined, done: (receipt: Receipt) => string }} OntologyChange
 */

/**
 * @param {OntologyChange} change
 * @param {AbortSignal} [signal]
 * @returns {Promise<Receipt>}
 */
async function dryRun({ method, iri, body, type, shown }, signal) {
  try {
    return await call(method, path(iri), { query: { dryRun: true }, body, type, headers: onlyFor(shown), signal });
  } catch (error) {
    throw isProblem(error, 'precondition-failed')
      ? new Problem(412, { ...error.body, title: 'Another version is loaded', detail: 'Someone has changed this ontology since you began.' }) : error;
  }
}

/**
 * Opens the dialog of a change, with a preview of its impact.
 * @param {Omit<Parameters<typeof confirm>[0], 'act'>} what
 * @param {OntologyChange} change
 */
function confirmChange(what, change) {
  const preview = h('div', { role: 'status' }, h('p', { class: 'note' }, 'Checking what this would break…'));
  const closed = new AbortController();
  // Services can change while the user reads. So the change must be safe, unless the user has seen that it is not.
  let ifSafe = true;
  const previewed = dryRun(change, closed.signal).then(receipt => {
    ifSafe = !receipt.impact.breaking;
    put(preview, report(receipt));
  }, error => put(preview, h('p', { class: 'warnings' }, error.status !== 412 && 'The impact is unknown: ', said(error.message))));
  const act = async () => {
    const query = { ifSafe };
    await previewed;
    return send(change, what.button, query).catch(error => {
      if (error instanceof Refusal) {
        put(preview);
      }
      throw error;
    });
  };
  confirm({ ...what, fields: [preview], act }).addEventListener('close', () => closed.abort());
}

/**
 * @param {OntologyChange} change
 * @param {string} verb
 * @param {{ ifSafe: boolean, force?: boolean }} query
 * @param {Record<string, string>} [headers]
 * @returns {Promise<string>}
 */
async function send(change, verb, query, headers = onlyFor(change.shown)) {
  const { method, iri, body, type } = change;
  try {
    return change.done(await call(method, path(iri), { query, body, type, headers }));
  } catch (error) {
    if (isProblem(error, 'precondition-failed')) {
      throw await conflict(change, verb);
    }
    if (isProblem(error, 'unsafe-change')) {
      throw harm(change, verb, error.message.replace(/, so nothing was changed|; nothing was changed/, ''), error.body, headers);
    }
    // A node without a majority cannot check the version and write in one step, but a dry run can still check it.
    if (!query.force && error instanceof Problem && await lacksMajority(error)) {
      const receipt = await dryRun(change).catch(() => Promise.reject(error));
      throw harm(change, verb, 'This node cannot reach a majority of the cluster, so it may miss a change on another node.', receipt, {});
    }
    throw error;
  }
}

/**
 * @param {OntologyChange} change
 * @param {string} verb
 * @param {string} reason
 * @param {Receipt} receipt
 * @param {Record<string, string>} headers of the forced change
 * @returns {Refusal}
 */
function harm(change, verb, reason, receipt, headers) {
  const breaking = (/** @type {Receipt} */ { impact }) => impact.changes.filter(each => each.breaking).map(each => each.summary);
  return new Refusal(sentences([reason]), [report(receipt)], verb + ' anyway', async () => {
    const now = await dryRun(change).catch(async error => Promise.reject(error.status === 412 ? await conflict(change, verb) : error));
    if (now.impact.hidden > receipt.impact.hidden || breaking(now).some(each => !breaking(receipt).includes(each))) {
      throw harm(change, verb, 'The impact has changed since it was shown.', now, headers);
    }
    return send(change, verb, { ifSafe: false, force: true }, headers);
  });
}

/**
 * Shows the version that someone else has uploaded.
 * @param {OntologyChange} change
 * @param {string} verb
 */
async function conflict(change, verb) {
  const current = (await list()).find(each => each.iri === change.iri);
  const again = () => send({ ...change, shown: current?.contentHash }, verb, { ifSafe: true });
  if (!current) {
    const reason = 'Someone has removed this ontology since you began.';
    return change.method === 'PUT' ? new Refusal(reason, [], 'Upload it again', again) : new Problem(404, { title: 'Nothing was changed', detail: reason });
  }
  const author = current.changedBy ? ' by ' + current.changedBy : '';
  const time = current.changedAtMillis ? ' at ' + new Date(current.changedAtMillis).toLocaleString() : '';
  return new Refusal(`Another version was uploaded${author}${time}, after you began. Its changes would be lost.`,
    [h('details', null, h('summary', null, 'The other version'), h('pre', { tabindex: 0 }, excerpt(await readSource(change.iri))))],
    change.method === 'PUT' ? 'Overwrite the other version' : 'Remove the other version', again);
}
