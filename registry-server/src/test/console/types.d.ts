// SPDX-License-Identifier: Apache-2.0
// The types that the console's modules share. Browsers do not need them, so they are not among the files that a node serves.

// Types that the modules define.
type Child = import('../../main/resources/ui/dom.js').Child;
type Props = import('../../main/resources/ui/dom.js').Props;
type Query = import('../../main/resources/ui/api.js').Query;
type View = import('../../main/resources/ui/ui.js').View;
type Content = import('../../main/resources/ui/ui.js').Content;
type Trouble = import('../../main/resources/ui/ui.js').Trouble;
type Instance = import('../../main/resources/ui/instance.js').Instance;
type Registration = import('../../main/resources/ui/instance.js').Registration;

// Responses of the HTTP API.
type Degradable = { degraded: boolean; degradedReason?: string };
type InNamespace = { namespace?: string };
type Namespaces = { namespaces: { name: string; fallback: string[] }[] };
type Members = { members: { id: string; state: string }[] };
type Entries = { entries: string[]; nextCursor?: string };
type Registrations = Degradable & { instances: Registration[]; nextCursor?: string };
type Grant = { instanceId: string; warnings: { tag: string; message: string }[] };

type Counts = { instances: number; up: number; failing: number; draining: number; outOfService: number; zeroWeight?: number };
type Loss = { at: string; cause: string };
type Service = { name: string; health: string; counts: Counts; concepts?: ConceptName[]; lost?: Loss };
type Summary = Degradable & { services: Service[]; total: number; counts: Counts; nextCursor?: string };

type ConceptName = { iri: string; name: string };
type Concept = ConceptName & { label?: string; synonyms?: string[]; parents: string[]; childCount: number; instances?: number };
type Concepts = Degradable & { concepts: Concept[]; total: number };

type TermMatch = { term: string; tag: string; degree: string; explanation?: string[]; ancestor?: string; share?: number };
type Ranked = Instance & { substitute: boolean; score?: number; matches: TermMatch[] };
type QueryResult = Degradable & { instances: Ranked[]; total: number; diagnostics: string[] };

type SelectRequest = { query: string; values: Record<string, string>; withTies: boolean };
type Unselected = { provider?: string; reason: string; instances: Instance[]; total: number };
type SelectResult = Degradable & {
  providers: { row: Record<string, string>; backup: boolean; instances: Instance[] }[];
  diagnostics: string[]; unselected?: Unselected[]; unselectedTotal?: number; ageMillis: number;
};
type ListInstances = (instances: Instance[], total: number) => HTMLElement;
type RdfTerm = { type: string; value: string; datatype?: string; 'xml:lang'?: string };
type Property = { iri: string; values: RdfTerm[] };

type CallerRow = {
  caller: string; namespace: string; interface: string; query: string; services: string[]; unavailableServices: string[];
  lastSeenMillis: number; watching: boolean; unmet: boolean; interactive: boolean; monitor?: boolean; infers?: boolean;
  firstChoice?: string[];
  /** Only in the merged row of a selector. */
  bindings?: { values: string; unmet: boolean; firstChoice?: string[] }[];
};
type Verdict = { strandedCallers: CallerRow[]; doubts: { summary: string }[] };
type Callers = { knownSinceMillis: number; incomplete: string[]; total: number; callers: CallerRow[] };

type Change = { breaking: boolean; namespace?: string; summary: string; remedy?: string };
type Impact = { breaking: boolean; changes: Change[]; omitted: number; hidden: number; incomplete: string[] };
type Receipt = { info: import('../../main/resources/ui/ontologies.js').Info; warnings: string[]; impact: Impact };

type Rule = { scopes: string[]; limits: Record<string, string[] | undefined> };
type Token = Rule & { id: string; rules?: Rule[]; note?: string; createdMillis: number; expiresMillis?: number; revokedMillis?: number };
type NewToken = { token: string; info: Token; warnings: string[] };

type Machine = { hostname: string; provider?: string; region?: string; zone?: string };
type ServiceFields = {
  image: string; port: number; replicas?: number; calls?: string[]; shared?: boolean; protocol?: string; environment?: Record<string, string>;
};
type Topology = { entry: string; services: Record<string, ServiceFields>; nodes: Machine[] };
type Plan = { stackFile: string; topologyFile: string; warnings: string[]; topology: Topology };

// The planner's draft refers to services by identity, so that renaming one keeps its links.
type Stage = {
  name: string; image: string; port: string; replicas: string; calls: Set<Stage>; shared: boolean; protocol: string;
  environment?: Record<string, string>;
};
type Draft = { entry: Stage; stages: Stage[]; nodes: Machine[] };
type Redraw = (focusSelector?: string) => void;

/** `sort` gives the value to sort by in the browser. `order` names a sort order of the server instead, which may be `largestFirst`. */
type Column<T> = import('../../main/resources/ui/dom.js').Column<T> & { sort?: (item: T) => string | number; order?: string; largestFirst?: boolean };

/** `metadata` has pairs of `metadata.KEY` and a value. */
type Filter = { service: string; search: string; status: string; zone: string; metadata: string[][] };
type ConceptFilter = { search: string; offeredOnly: boolean };
type Choices = [value: string, label: string][];
type Suggest = (text: string, signal: AbortSignal) => Promise<{ value: string; label?: string }[]>;

/** A box in a drawing. `y` is its centre. */
type PlacedText = { x: number; y: number; width: number; text: string };
