// SPDX-License-Identifier: Apache-2.0

/** Where a process runs. */
export interface Locality {
  readonly node?: string;
  readonly zone?: string;
  readonly region?: string;
}

/** The part of `console`, pino or winston that the client uses. The client ignores errors that it throws. */
export interface Logger {
  info(message: string): void;
  warn(message: string): void;
}

export interface ClientOptions {
  /**
   * HOST:PORT of one or more nodes, as an array or separated by commas. The client learns the other nodes.
   * Default: TAGBAHN_REGISTRY, or 127.0.0.1:21300.
   */
  registry?: string | readonly string[];
  /** Default: TAGBAHN_NAMESPACE, or the token's only namespace, or `default`. */
  namespace?: string;
  /** Default: TAGBAHN_TOKEN. */
  token?: string;
  /** A file with the token, which is reloaded when it changes. Default: TAGBAHN_TOKEN_FILE. */
  tokenFile?: string;
  /**
   * Whether to use TLS. Default: TAGBAHN_TLS, or true if a TLS file is given. Without TLS, a token is sent beyond loopback
   * only if this or TAGBAHN_TLS is explicitly false.
   */
  tls?: boolean;
  /** A PEM file of the CAs to trust. Default: TAGBAHN_TLS_CA, or the CAs that Node.js trusts. */
  tlsCa?: string;
  /** A PEM file with a client certificate. */
  tlsCert?: string;
  /** A file with the unencrypted PEM key of the client certificate. */
  tlsKey?: string;
  /** Where this process runs. Default: TAGBAHN_NODE, TAGBAHN_ZONE and TAGBAHN_REGION. */
  locality?: Locality;
  /**
   * The name in `tagbahn callers`. Clients that are given the same name share a quota. Default: the first service that this
   * client registers.
   */
  caller?: string;
  /** The deadline of one call to the registry, including its retries. Default: 5000. */
  timeoutMillis?: number;
  /** By default, warnings go to `console.warn`, and other messages are dropped. */
  logger?: Logger;
}

export interface RegisterOptions {
  /**
   * An RDF document, such as Turtle or JSON-LD, whose statements are registered beside the tags. In an update, `null` removes
   * the description, and the name of its provider.
   */
  description?: string | Uint8Array | null;
  /** The resource that the description is about. Default: `<>`, or else the document's only root. */
  provider?: string | null;
  /** Names or IRIs. A name is added as soon as an ontology defines it. */
  concepts?: readonly string[];
  tags?: readonly string[];
  /** Default: SERVICE/HOST:PORT. */
  id?: string;
  metadata?: Readonly<Record<string, string>>;
  namedPorts?: Readonly<Record<string, number>>;
  /** Default: 100. */
  weight?: number;
  /** Default: 30000. */
  leaseMillis?: number;
}

/** The parts of a registration that `update` can replace. The others keep their values. */
export interface Changes extends Pick<RegisterOptions, 'description' | 'provider' | 'tags' | 'metadata' | 'namedPorts' | 'weight'> {
  /** Lookups do not return an instance that is draining. */
  draining?: boolean;
}

/** The conditions of a lookup. A term is a concept, a statement, a plain tag or a service name. */
export interface Conditions {
  service?: string;
  /** An instance must offer this concept, or a kind of it. */
  concept?: string;
  allOf?: readonly string[];
  anyOf?: readonly string[];
  noneOf?: readonly string[];
  /** An instance ranks higher for each of these terms that it meets. */
  prefer?: readonly string[];
  /** Exact values of zone, region, node, service, tag or metadata.KEY. */
  where?: Readonly<Record<string, string>>;
  limit?: number;
}

/** One running copy of a service. */
export interface Instance {
  readonly id: string;
  readonly service: string;
  readonly namespace: string;
  readonly host: string;
  readonly port: number;
  /** HOST:PORT, as in a URL. */
  readonly address: string;
  readonly weight: number;
  readonly locality: Locality;
  readonly namedPorts: Readonly<Record<string, number>>;
  readonly metadata: Readonly<Record<string, string>>;
  /** How many of a query's `prefer` terms the instance meets. */
  readonly preferred: number;
}

export interface Result {
  /** Best match first. */
  readonly instances: readonly Instance[];
  /** The result is from before an outage, or keeps instances that may not have registered again yet. */
  readonly stale: boolean;
  /** The registry says that live instances may be missing, or dead ones included. */
  readonly degraded: boolean;
  /** The registry's hints, such as unknown terms. */
  readonly diagnostics: readonly string[];
  /**
   * Chooses by weight among the nearest of the instances that meet the most `prefer` terms.
   *
   * @throws {NoInstances} if there is no instance with a weight above 0
   */
  pick(): Instance;
}

/** A value that is a full IRI, such as `new Iri('https://shop.example/ns#EUR')`. A plain string is a literal. */
export class Iri {
  constructor(value: string);
  readonly value: string;
}

export type SelectorValue = Iri | string | boolean | number | bigint | Date;

export interface SelectOptions {
  /** Also select the providers that tie with the last one within the LIMIT. */
  withTies?: boolean;
  /** The name of a service. The `explanation` of the result says why each of its instances is selected or not. */
  why?: string;
}

/** A provider that a selector has found. */
export interface Provider {
  /** An IRI or the lexical form of a literal, for each selected variable that has a value. */
  readonly row: Readonly<Record<string, string>>;
  /** Call a backup only if the providers before it fail. */
  readonly backup: boolean;
  /** Those that can take calls. Never empty. */
  readonly instances: readonly Instance[];
  /** Chooses by weight among the nearest instances. */
  pick(): Instance;
}

export interface Selection {
  /** The selected providers and then their backups, best first. */
  readonly providers: readonly Provider[];
  /** The registry says that live instances may be missing, or dead ones included. */
  readonly degraded: boolean;
  readonly diagnostics: readonly string[];
  /** The sentences that `why` has asked for. */
  readonly explanation: readonly string[];
  /**
   * Chooses by weight among the nearest instances of the selected providers.
   *
   * @throws {NoInstances} if no provider is selected
   */
  pick(): Instance;
}

/**
 * An instance that stays registered until this object or its client is closed. If another process registers the same id,
 * this registration stands by, and registers again once the id is free.
 */
export interface Registration {
  readonly id: string;
  /** `registering` while the instance has no lease; `superseded` while another process holds its id. */
  readonly state: 'registering' | 'registered' | 'superseded' | 'closed';
  /**
   * Replaces the given parts of the registration, and waits for one attempt within the client's timeout.
   *
   * If the registry refuses the change, it rejects with InvalidArgument or Unauthorized, and the previous values stay.
   * After any other failure, and while the registration is superseded, the change is sent as soon as possible.
   */
  update(changes: Changes): Promise<void>;
  /** Takes the instance out of lookups, but keeps its lease. `update({ draining: false })` brings it back. */
  drain(): Promise<void>;
  /** Deregisters the instance. If the registry cannot be told, that is logged, and the lease expires. */
  close(): Promise<void>;
}

/** A lookup whose result stays current until the watch or its client is closed. */
export interface Watch {
  /** The current result. While the watch fails, it is the last one or empty, and stale. Its diagnostics say why. */
  readonly result: Result;
  /** Chooses an instance of the current result, without a call to the registry. */
  pick(): Instance;
  /** Ends the watch. Its last result stays available, marked as stale. */
  close(): void;
}

/**
 * A client of a Tagbahn cluster. Use one per process. It connects at the first call. Only a call that you are waiting
 * for keeps the process alive; registrations and watches do not.
 */
export class Client {
  /** @throws {InvalidArgument} if an option is unknown or invalid */
  constructor(options?: ClientOptions);

  /**
   * Registers an instance at HOST:PORT, and keeps it registered in the background. Several processes may register one
   * id: one of them holds it, and the others stand by.
   *
   * Settles after the first attempt. It rejects with InvalidArgument for bad input, and with Unauthorized if the token
   * is missing or does not allow this instance. Any other failure is logged and retried.
   */
  register(service: string, address: string, options?: RegisterOptions): Promise<Registration>;

  /**
   * Finds the instances of a service, or those that meet the conditions. The result may be empty.
   *
   * During an outage it gives the last result of the same lookup, marked as stale, or rejects with Unavailable if there
   * is none. Only the call that finds an outage waits for the timeout. It rejects with InvalidArgument for an unknown
   * concept, NotFound for an unknown namespace, and Unauthorized.
   */
  discover(target: string | Conditions): Promise<Result>;

  /**
   * Has a node run a SPARQL selector. ORDER BY without LIMIT selects the best provider, and ten backups. A value cannot
   * change the query.
   *
   * It keeps no result, so it rejects with Unavailable during an outage. It rejects with InvalidArgument for a bad query
   * or value, and with Unauthorized unless the token may read the whole namespace.
   */
  select(query: string, values?: Readonly<Record<string, SelectorValue>>, options?: SelectOptions): Promise<Selection>;

  /**
   * Keeps the result of a lookup current, and calls `onChange` with each new one. If `onChange` returns a promise, the
   * next call waits for it and gets the latest result. The watch stays current meanwhile.
   *
   * Settles after the first attempt. It rejects with InvalidArgument for bad input. Any other failure, such as a concept
   * that is not loaded yet, is logged and retried.
   */
  watch(target: string | Conditions, onChange?: (result: Result) => unknown): Promise<Watch>;

  /** Deregisters this client's instances, ends its watches and closes its connections. */
  close(): Promise<void>;
}

/** The base class of the client's errors. */
export class RegistryError extends Error {}

/** An option or argument is invalid. */
export class InvalidArgument extends RegistryError {
  constructor(field: string, reason: string);
  readonly field: string;
}

/** The token is missing, invalid or lacks permission. */
export class Unauthorized extends RegistryError {
  readonly denial: 'NO_TOKEN' | 'BAD_TOKEN' | 'NOT_ALLOWED';
}

/** The namespace does not exist. */
export class NotFound extends RegistryError {}

/** No node gave a result in time. The nodes may be unreachable, starting or overloaded. */
export class Unavailable extends RegistryError {
  /** The registry's advice. */
  readonly signal: 'TRY_ELSEWHERE' | 'RETRY_AFTER' | 'STOP';
  readonly retryAfterMillis: number;
}

/** There is no instance to pick. */
export class NoInstances extends RegistryError {}
