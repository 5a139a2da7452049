/**
 * Tagbahn: semantic service discovery.
 *
 * Start with the first three methods of `service Discovery`, at the end of this file:
 * - `advertise`, which registry.thrift also offers as `register`, registers an instance with all its tags
 * - `serviceNames` lists the names and tags, from which a caller selects those that it wants
 * - `tagDiscover` returns the live instances of those tags
 *
 * The public API of a registry node: framed Thrift, binary or compact protocol, default port 21300. Field ids, field
 * names and method names never change meaning and are never reused. Optional fields and methods may be added.
 *
 * Default limits (exceeding one throws InvalidArgument, which names the limit):
 * - frame, in or out: 16384000 bytes; pages end early to stay below it
 * - in bytes of UTF-8: tag 8192, instance id 512, service name 255, all metadata together 65536
 * - lease: 1 s to 24 h (clamped, not rejected)
 *
 * Service names are case-sensitive. They must not contain control characters or any of <>"{}|\^`, start or end with a
 * space, or start with ':'.
 *
 * Types and methods marked (H) are wire-compatible with Uber's Hyperbahn IDL, and those marked (T) with the IDL of the
 * thesis that added tags to it. A client generated from either IDL can call this service.
 */
namespace java io.tagbahn.thrift
namespace py tagbahn
namespace js tagbahn
namespace cpp tagbahn
namespace go tagbahn
namespace rb Tagbahn
namespace php Tagbahn
namespace perl Tagbahn

// ---------------------------------------------------------------- call context

enum Criticality {
  SHEDDABLE = 0
  NORMAL = 1
  CRITICAL = 2
}

/** How a call got its `caller`. */
enum CallerKind {
  /** The program was given its name. Calls with the same name share a quota. */
  CONFIGURED = 0
  /** A library chose the name, which quotas ignore. */
  AUTOMATIC = 1
  /** A person is asking. The lookup is listed, but raises no alert and makes no change breaking. Quotas ignore the name. */
  PERSON = 2
}

/** Optional metadata of a call. A node passes the remaining deadline on to the nodes that it calls. */
struct CallContext {
  /**
   * Milliseconds that the caller will still wait; work is dropped after that. Default: 1000 for reads, 10000 for
   * writes, 60000 for putOntology, and waitMillis + 5000 for long polls.
   */
  1: optional i64 deadlineMillis
  2: optional Criticality criticality
  /** Name of the calling service, for `listCallers`, quotas and metrics. It is a claim, and grants nothing. */
  3: optional string caller
  /** W3C trace context, the value of a `traceparent` header. */
  4: optional string traceParent
  /** Access token, if the cluster requires one. */
  5: optional string token
  /** 0 for the first attempt, 1 for the first retry, and so on. */
  6: optional i32 attempt
  /**
   * The namespace. Default: the token's if it has exactly one, and otherwise `default`. A node without `listNamespaces`
   * ignores this field, so call that method once on each connection before you set it. An unknown namespace gives
   * NotFound, or InvalidArgument with the field `context.ns` from a method that does not declare NotFound.
   */
  7: optional string ns
  /** False to keep a lookup from using the namespace's fallback list. Default true. */
  8: optional bool fallback
  /** True to let a lookup or query return a cached result that was current within the last second. Default false. */
  9: optional bool stale
  /** Default CONFIGURED. */
  10: optional CallerKind callerKind
  /** True for a read by which a library only keeps its copy current. The record of callers leaves it out. */
  11: optional bool background
}

// ---------------------------------------------------------------- errors

/** (H) No live instance for the name, or for any of the tags. */
exception NoPeersAvailable {
  1: required string message
  2: required string serviceName
}

/** (H) The service name is empty or invalid. */
exception InvalidServiceName {
  1: required string message
  2: required string serviceName
}

/** Tells apart errors of the same type, so that no caller has to read their messages. Nodes before 0.6.0 send none. */
enum ErrorCause {
  /** The namespace does not exist. */
  UNKNOWN_NAMESPACE = 1
  /** The namespace has as many overrides as it may have. */
  OVERRIDE_LIMIT = 2
  /** The node has too little free heap for a document or a registration. */
  HEAP_LIMIT = 3
}

exception InvalidArgument {
  /** Path of the invalid field, for example `serviceTags[3]`. */
  1: required string field
  2: required string message
  3: optional ErrorCause errorCause
}

/**
 * The node is starting, lacks data, or could not reach enough other nodes. It throws this instead of returning an empty
 * result. A write may still take effect; retry it.
 */
exception NotReady {
  1: required string message
  2: optional i64 retryAfterMillis
}

/** Tells a caller what to do after its request was shed. */
enum Signal {
  /** This node is busy: retry on another node. */
  TRY_ELSEWHERE = 1
  /** The registry is busy: wait `retryAfterMillis`. */
  RETRY_AFTER = 2
  /** Repeating the call now will not help. A registry that is full (HEAP_LIMIT) accepts it once it has room. */
  STOP = 3
}

exception Overloaded {
  1: required Signal signal
  2: optional i64 retryAfterMillis
  3: optional string message
  4: optional ErrorCause errorCause
}

/** The instance, ontology or token does not exist. */
exception NotFound {
  1: required string message
  2: optional ErrorCause errorCause
}

/** The registry knows a newer registration of the instance, or a newer deregistration. Nothing was changed. */
exception StaleGeneration {
  1: required string message
  /** The newest generation known. */
  2: required i64 current
}

enum Denial {
  /** A token is required, but none was sent. */
  NO_TOKEN = 1
  /** The token is unknown, expired or revoked. */
  BAD_TOKEN = 2
  /** The token is valid but does not permit this call. */
  NOT_ALLOWED = 3
}

exception Unauthorized {
  1: required string message
  2: optional Denial denial
}

// ---------------------------------------------------------------- instances and leases

struct Locality {
  1: optional string node
  2: optional string zone
  3: optional string region
}

enum InstanceStatus {
  UP = 1
  /** Finishing its current work. Not returned by lookups. */
  DRAINING = 2
  /** Taken out of service by an operator. Not returned by lookups, regardless of heartbeats. */
  OUT_OF_SERVICE = 3
}

enum CheckKind {
  /** Passes if the port accepts a connection and, with TLS, completes the handshake. */
  TCP = 1
  /** Passes if a GET returns a status from 200 to 299. Redirects are not followed. */
  HTTP = 2
  /** Passes if `grpc.health.v1.Health/Check` returns SERVING over HTTP/2. */
  GRPC = 3
}

/**
 * An active health check that the registry runs against the instance's host, in addition to heartbeats. One node
 * checks each instance. Lookups do not return an instance while its check is failing.
 */
struct HealthCheck {
  1: optional CheckKind kind
  /** One of the instance's named ports. Default: the main port. */
  2: optional string portName
  /** HTTP only: path and query, starting with '/', at most 2048 ASCII characters. Default '/'. */
  3: optional string path
  /** HTTP only: value of the Host header, and the TLS server name. Default: the instance's address. */
  4: optional string hostHeader
  /** gRPC only: the service to check. Default: the whole server. */
  5: optional string grpcService
  /** 500 to 3600000; default 10000. */
  6: optional i64 intervalMillis
  /** 10 to 60000, and at most the interval. Default 2000, or the interval if that is shorter. */
  7: optional i64 timeoutMillis
  /** Consecutive successes that make a failing instance healthy again, 1 to 100. Default 2. */
  8: optional i32 up
  /** Consecutive failures that make an instance unhealthy, 1 to 100. Default 3. */
  9: optional i32 down
  /** Connect with TLS, without verifying the certificate. Default false. */
  10: optional bool tls
  /** Lookups omit a new instance until its check has passed once. Default false. */
  11: optional bool hiddenUntilPass
}

/** One running copy of a service. */
struct Instance {
  /** Unique within its namespace. Default `serviceName/host:port`. */
  1: optional string id
  2: required string serviceName
  /** The IPv4 address, IPv6 address or host name that callers connect to. */
  3: required string host
  /** 1 to 65535. */
  4: required i32 port
  5: optional map<string, i32> namedPorts
  6: optional Locality locality
  /** 0 to 65535, default 100. Lookups return an instance of weight 0, but load balancers send it no traffic. */
  7: optional i32 weight
  8: optional map<string, string> metadata
  9: optional InstanceStatus status
  /** If absent, only heartbeats determine whether the instance is alive. */
  10: optional HealthCheck check
  /** Set in responses if the instance is outside the namespace `default`. A request chooses with `CallContext.ns`. */
  11: optional string ns
}

enum RegisterMode {
  /** Replaces the instance and all its tags. */
  REPLACE = 0
  /**
   * Adds the given tags, so a long list can be sent in parts. ADD and REMOVE keep the instance's other fields, renew
   * its lease, and throw NotFound if it is not registered.
   */
  ADD = 1
  /** Removes the given tags. */
  REMOVE = 2
}

struct RegisterQuery {
  1: required Instance instance
  /** IRIs, statements `<s> <p> <o>`, or plain names. The service name is always registered as well. */
  2: required list<string> serviceTags
  /** Requested lease duration; the registry may clamp it. Default 30000. */
  3: optional i64 leaseMillis
  4: optional RegisterMode mode
  /**
   * Orders the registrations of one instance, in whatever order they arrive. Send an increasing number, such as your
   * clock in milliseconds. REPLACE and REMOVE need a higher generation than the registry knows, unless they repeat the
   * last write. Parts sent with ADD may repeat the generation of their REPLACE.
   * If absent, the node picks one above any it knows and not below its
   * clock. A generation more than five minutes ahead of the node's clock is rejected.
   */
  5: optional i64 generation
  /**
   * Registers without a lease: the instance needs no heartbeats and lasts until it is deregistered. The call returns once
   * a majority of the nodes has it on disk. Requires REPLACE and no `leaseMillis`. A node of an earlier release ignores
   * this field and grants a lease, so check `LeaseGrant.persistent`.
   */
  6: optional bool persistent
  10: optional CallContext context
  /**
   * For an instance with a health check. True if no registration of this process has been accepted yet: it then starts
   * without the verdict of its predecessor. False otherwise: it keeps its verdict, and is not hidden again if the
   * registry has lost it. If absent, the instance keeps the verdict that the registry has for the same check.
   */
  11: optional bool newProcess
  /** The registration comes from a snapshot, and so may have a wildcard host that an earlier release accepted. */
  12: optional bool restored
  /**
   * Checks the token and the shapes, and stores nothing. Also set `generation` to -1, because nodes before 0.10.0 ignore this
   * field, and then refuse the generation instead of registering.
   */
  13: optional bool dryRun
}

struct ToTagsQuery {
  /** An RDF document. The node fetches nothing that it refers to. */
  1: required binary document
  /** An RDF type; the default is `text/turtle`. The content decides if it shows another format. */
  2: optional string mediaType
  /** The provider's IRI, which may use the document's prefixes. The default is `<>`, or else the document's only root. */
  3: optional string provider
  10: optional CallContext context
}

struct ToTagsResult {
  /** Register all of them, unchanged. */
  1: required list<string> tags
  /** Human-readable warnings about statements that are left out, and about likely mistakes. */
  2: required list<string> warnings
}

struct TagWarning {
  1: required string tag
  2: required string message
}

struct LeaseGrant {
  1: required string instanceId
  /** Increases with each registration of the instance. An older generation never overrides a newer one. */
  2: required i64 generation
  3: required i64 leaseMillis
  /** How often to send a heartbeat. */
  4: required i64 heartbeatMillis
  /** Replicas that stored the registration before this response, and the number that should store it. */
  5: required i32 copiesMade
  6: required i32 copiesWanted
  7: optional list<TagWarning> warnings
  /** The registration has no lease; `leaseMillis` and `heartbeatMillis` are 0, and the copies are those on disk. */
  8: optional bool persistent
}

struct LeaseRef {
  1: required string instanceId
  /**
   * For deregister, 0 means the current generation. A heartbeat with 0 renews nothing: it is `unknown` if the id is
   * free, and `superseded` otherwise.
   */
  2: required i64 generation
}

struct HeartbeatQuery {
  1: required list<LeaseRef> leases
  10: optional CallContext context
}

struct HeartbeatResult {
  /** Leases that the registry does not know. Register these instances again, with all their tags. */
  1: required list<LeaseRef> unknown
  /** Leases replaced by a newer registration of the same instance id, made by another process. */
  2: optional list<LeaseRef> superseded
}

struct DeregisterQuery {
  1: required LeaseRef lease
  10: optional CallContext context
}

/** A status override. It takes precedence over the instance's own status, and survives re-registration. */
struct StatusQuery {
  1: required string instanceId
  2: required InstanceStatus status
  3: optional string reason
  10: optional CallContext context
}

/** A weight override. Lookups return it in place of the instance's own weight, and it survives re-registration. */
struct WeightQuery {
  1: required string instanceId
  /** 0 to 65535. If absent, the override is cleared. */
  2: optional i32 weight
  3: optional string reason
  10: optional CallContext context
}

// ---------------------------------------------------------------- discovery

/** (H) */
struct DiscoveryQuery {
  1: required string serviceName
  10: optional CallContext context
}

/** (H) An address in network byte order: 127.0.0.1 is 2130706433. */
union IpAddress {
  1: i32 ipv4
  2: binary ipv6
}

/** (H) If the instance registered a host name, `ip` is 0.0.0.0 and `instance.host` has the name. */
struct ServicePeer {
  1: required IpAddress ip
  2: required i32 port
  3: optional Instance instance
}

/** Why a result is degraded. If a degraded result has no reason, or one that you do not know, assume INCOMPLETE. */
enum DegradedReason {
  /** Live instances may be missing, and dead ones may be included. */
  INCOMPLETE = 1
  /**
   * Nothing that is registered is missing, but dead instances may be included. Either self-preservation pauses lease
   * expiry, or the result has copies from a silent source, which have the metadata `tagbahn.import.unconfirmed`.
   */
  EXPIRY_PAUSED = 2
}

/** (H) */
struct DiscoveryResult {
  1: required list<ServicePeer> peers
  2: optional bool degraded
  3: optional DegradedReason degradedReason
}

/** (T) */
struct TagDiscoveryQuery {
  1: required list<string> serviceTags
  10: optional CallContext context
}

/** (T) Instances by tag, spelled as in the query. A tag without live instances is omitted. */
struct TagDiscoveryResult {
  1: required map<string, list<ServicePeer>> peers
  /** The result may be missing live instances or may include dead ones; `degradedReason` says which. */
  2: optional bool degraded
  3: optional DegradedReason degradedReason
}

/** (T) Lists all registered entries (service names and tags), ordered by their UTF-8 bytes. */
struct ServiceNamesQuery {
  1: optional string prefix
  /** Default and maximum 100000. */
  2: optional i32 limit
  /** The `nextCursor` of the previous page. Valid on any node. */
  3: optional string cursor
  10: optional CallContext context
}

struct ServiceNamesResult {
  1: required list<string> serviceNames
  2: optional string nextCursor
  3: optional bool degraded
  4: optional DegradedReason degradedReason
}

/** How the advertised term A relates to the requested term R. A statement has the degree of its weakest position. */
enum Degree {
  /** A is the same as R, or equivalent to it. */
  EXACT = 1
  /** A is narrower than R. */
  SPECIALISES = 2
  /** A is broader than R. */
  GENERALISES = 3
  /** One position is narrower and another is broader. */
  OVERLAP = 4
}

enum MatchMode {
  /** EXACT and SPECIALISES. */
  SPECIALISE = 0
  /** EXACT and GENERALISES. */
  COVER = 1
  /** All degrees, including OVERLAP, best first. */
  ANY = 2
}

struct SemanticQuery {
  /** A concept by IRI, `prefix:name` or short name, or a statement whose terms may be `*`. */
  1: required string pattern
  2: optional MatchMode mode
  /** List the axioms of each match. To learn why a result is empty, call `explain`. */
  3: optional bool explain
  /** Maximum number of matches, best first. Default 10000, at most 100000. */
  4: optional i32 limit
  /** If the pattern is a concept, also match statement tags by their subject. */
  5: optional bool subjects
  /** Sort instances by their distance from this locality, nearest first. */
  6: optional Locality near
  10: optional CallContext context
}

struct SemanticMatch {
  /** The registered tag, in canonical form. */
  1: required string tag
  2: required Degree degree
  /** Number of axioms on the shortest path from the pattern to the tag. Equivalences count as 0. */
  3: required i32 distance
  4: required list<ServicePeer> peers
  /** The axioms on that path in N-Triples terms, one per element, from the pattern to the tag. */
  5: optional list<string> explanation
}

enum TermProblem {
  /** The term is no concept, and no available instance has it as its name or as a tag. */
  MEANINGLESS = 1
  /** A selector names a term that its facts lack. */
  UNKNOWN = 2
}

/** Marks a diagnostic that asks for a change to the query. */
struct TermWarning {
  /** The index in the result's `diagnostics`. */
  1: required i32 position
  2: required string term
  /** Not set for other problems, such as a deprecated name. */
  3: optional TermProblem problem
}

struct SemanticResult {
  1: required list<SemanticMatch> matches
  /** Identifies the set of ontologies used for this result. */
  2: required string ontologyVersion
  3: optional bool degraded
  /** Human-readable hints, such as unknown terms and near misses. */
  4: optional list<string> diagnostics
  5: optional DegradedReason degradedReason
  /** Set if there are diagnostics, except by nodes before 0.6.0. */
  6: optional list<TermWarning> termWarnings
}

enum Rank {
  /** By `prefer` terms met, then degree, then distance, then nearness. */
  DEFAULT = 0
  /** By `score`. */
  RELEVANCE = 1
}

/**
 * A query for instances over at most 32 terms, of which at least one is in `allOf` or `anyOf`. A term is a concept, a
 * statement, a plain tag or a service name. An instance meets it if it has that tag or, by default, a narrower one.
 */
struct InstanceQuery {
  1: optional list<string> allOf
  2: optional list<string> anyOf
  3: optional list<string> noneOf
  /** Instances that meet more of these terms rank higher. */
  4: optional list<string> prefer
  /** At most 32 exact conditions, by key: zone, region, node, service, tag or metadata.KEY. */
  5: optional map<string, string> where
  /** If no instance matches, return those under the closest ancestor of the missing concept. */
  6: optional bool substitutes
  /** List the axioms of each match, and add what the method `explain` returns to the diagnostics. */
  7: optional bool explain
  /** Maximum number of instances, best first. Default 10000, at most 100000. */
  8: optional i32 limit
  /** Ranks otherwise equal instances by their distance from this locality. */
  9: optional Locality near
  10: optional CallContext context
  /** Applies to `allOf`, `anyOf` and `prefer`. If you set this or `rank`, check `QueryResult.supportsModeAndRank`. */
  11: optional MatchMode mode
  12: optional Rank rank
}

/** Why an instance meets one term. */
struct TermMatch {
  /** Spelled as in the query. */
  1: required string term
  2: required string tag
  3: required Degree degree
  4: required i32 distance
  /** The axioms from the term to the tag, if `explain` was set or the tag is a substitute. */
  5: optional list<string> explanation
  /** For a substitute, the closest concept above both the term and the tag. */
  6: optional string ancestor
  /** If ranked by relevance, what this term adds to the score. */
  7: optional double share
}

struct RankedPeer {
  1: required ServicePeer peer
  /** One for each term of `allOf`, `anyOf` and `prefer` that the instance meets. */
  2: required list<TermMatch> matches
  /** The number of `prefer` terms that it meets. */
  3: required i32 preferred
  4: required bool substitute
  /** If ranked by relevance, from 0 to 1. */
  5: optional double score
}

struct QueryResult {
  /** Best first, according to the query's `rank`. */
  1: required list<RankedPeer> instances
  /** The number of instances before the limit was applied. */
  2: required i32 total
  3: required string ontologyVersion
  4: optional list<string> diagnostics
  5: optional bool degraded
  6: optional DegradedReason degradedReason
  /** Not set by a node of an earlier release, which ignores the query's `mode` and `rank`. */
  7: optional bool supportsModeAndRank
  /** See SemanticResult.termWarnings. */
  8: optional list<TermWarning> termWarnings
}

struct SelectQuery {
  /** A SPARQL SELECT query with the variable ?provider. ORDER BY without LIMIT means LIMIT 1. */
  1: required string query
  /** At most 100 values by variable. Each is one Turtle term with the query's prefixes, such as `:EUR` or `0.25`. */
  2: optional map<string, string> values
  /** Also select the providers that tie with the last one within the LIMIT. */
  3: optional bool withTies
  /** Explain why each instance of the service with this name is selected, or is not. */
  4: optional string why
  10: optional CallContext context
}

struct SelectedProvider {
  /** An IRI or the lexical form of a literal, for each selected variable that has a value. */
  1: required map<string, string> row
  /** Call a backup only if the providers before it fail. */
  2: required bool backup
  /** Those that can take calls. Never empty. */
  3: required list<Instance> instances
}

struct SelectResult {
  /** The selected providers and then at most ten backups, best first. */
  1: required list<SelectedProvider> providers
  2: required list<string> diagnostics
  /** The sentences that `why` has asked for. */
  3: required list<string> explanation
  4: required bool degraded
  /** The age of the node's snapshot of the registry. */
  5: required i64 ageMillis
  6: optional DegradedReason degradedReason
}

/** A lookup to explain. The `context` of a query within it is not read. */
union ExplainTarget {
  /** Only instances with this service name match. */
  1: string serviceName
  /** At most 32 exact tags, of which an instance needs one. A service name counts as a tag. */
  2: list<string> serviceTags
  3: SemanticQuery semantic
  4: InstanceQuery query
}

struct ExplainQuery {
  1: required ExplainTarget target
  /** Explain why the service with this name is in the result, or is not. */
  2: optional string why
  10: optional CallContext context
}

// ---------------------------------------------------------------- services and their health

/** Numbers of instances. Each instance is in exactly one of them. */
struct HealthCounts {
  1: required i32 up
  /** Kept out of lookups by a failing health check. */
  2: required i32 failing
  3: required i32 draining
  4: required i32 outOfService
  /** Those of `up` that have weight 0, and so get no calls. Absent if there are none. */
  5: optional i32 zeroWeight
}

/** When and why an instance disappeared without deregistering. */
struct LossInfo {
  /** Milliseconds since 1970. */
  1: required i64 atMillis
  2: required string cause
}

struct ServiceInfo {
  1: required string name
  2: required HealthCounts counts
  /** Set for an hour after the lease of the service's last instance expired. All counts are then 0. */
  3: optional LossInfo lost
}

struct ListServicesQuery {
  /** Text that a name must contain, ignoring case. */
  1: optional string search
  /**
   * `health` (services that are down first, the default), `name`, or a count, largest first: `instances`, `up`, `failing`,
   * `draining` or `out-of-service`. A leading `-` reverses the order.
   */
  2: optional string sort
  /** 1 to 10000; default 1000. */
  3: optional i32 limit
  4: optional string cursor
  /** As in `ListInstancesQuery`. */
  5: optional bool ignoreIsolation
  10: optional CallContext context
}

struct ListServicesResult {
  1: required list<ServiceInfo> services
  /** The number of matching services on all pages, and the sum of their counts. */
  2: required i32 total
  3: required HealthCounts counts
  /** Absent on the last page. */
  4: optional string nextCursor
  5: optional bool degraded
  6: optional DegradedReason degradedReason
}

/** All conditions must hold. */
struct InstanceSelection {
  1: optional string serviceName
  /** The effective status, which is OUT_OF_SERVICE while a health check fails. */
  2: optional InstanceStatus status
  3: optional bool failingOnly
}

struct ListInstancesQuery {
  1: optional InstanceSelection selection
  /** 1 to 1000; default 1000. */
  2: optional i32 limit
  3: optional string cursor
  /**
   * Read only these instances, at most 100, instead of using the three fields above. A node of an earlier release ignores
   * this field and lists all instances.
   */
  4: optional list<string> instanceIds
  /** True to leave the result unmarked if all that it may lack are the registrations at nodes that are cut off. Default false. */
  5: optional bool ignoreIsolation
  10: optional CallContext context
}

/** An operator's override of an instance's status. */
struct OverrideInfo {
  1: required InstanceStatus status
  2: optional string reason
  /** Who set it, for people to read: the token's id and the caller's own name. Absent if it is unknown. */
  3: optional string changedBy
  /** When it was set, in milliseconds since 1970. Absent if it is unknown. */
  4: optional i64 changedAtMillis
}

/** An operator's override of an instance's weight. The last three fields are as in OverrideInfo. */
struct WeightInfo {
  /** The weight with which the instance registered. It applies again once the override is cleared. */
  1: required i32 ownWeight
  2: optional string reason
  3: optional string changedBy
  4: optional i64 changedAtMillis
}

struct InstanceInfo {
  /** With its effective status and weight. */
  1: required Instance instance
  2: required list<string> tags
  /** Whether a failing health check keeps the instance out of lookups. */
  3: required bool failing
  /** Why the health check does not pass, or else why the status is overridden. */
  4: optional string reason
  /** The registration's generation. Not set by a node of an earlier release. */
  5: optional i64 generation
  /** The status override, if there is one. A node of an earlier release sets neither this field nor the next two. */
  6: optional OverrideInfo statusOverride
  /** Since when the health check has kept the instance out of lookups, in milliseconds since 1970. */
  7: optional i64 failingSinceMillis
  /** The length of the lease, or 0 for a persistent registration. */
  8: optional i64 leaseMillis
  /** Set if the weight of `instance` is an operator's. */
  9: optional WeightInfo weightOverride
}

struct ListInstancesResult {
  1: required list<InstanceInfo> instances
  /** Absent on the last page. Other pages may be short or even empty. */
  2: optional string nextCursor
  3: optional bool degraded
  4: optional DegradedReason degradedReason
}

struct ListOverridesQuery {
  1: optional string serviceName
  2: optional string cursor
  10: optional CallContext context
}

/** The overrides of one instance id. The status, the weight or both are set. */
struct InstanceOverride {
  1: required string instanceId
  /** Absent if it is unknown. */
  2: optional string serviceName
  3: optional InstanceStatus status
  4: optional i32 weight
  5: optional string reason
  /** Whether an instance has the id now. */
  6: required bool registered
}

struct ListOverridesResult {
  /** At most 1000, ordered by id. */
  1: required list<InstanceOverride> overrides
  /** Absent on the last page. */
  2: optional string nextCursor
}

/** Selects recorded lookups and watches. All conditions must hold. */
struct CallersQuery {
  /** Only queries that match this service, even if it has no available instance. */
  1: optional string serviceName
  /** Only queries that name this concept or match a service that offers it. */
  2: optional string conceptName
  /** Only those seen since this time, in milliseconds since the epoch. */
  3: optional i64 sinceMillis
  4: optional bool unmet
  /** Only queries that find instances now and would find none without these. At most 1000 instance ids. */
  5: optional list<string> withoutInstances
  /** 1 to 100000; default 10000. */
  6: optional i32 limit
  10: optional CallContext context
}

/** What one caller has asked for through one interface. */
struct CallerInfo {
  /** The name that it gave; otherwise the one service at its address, its token or its address. */
  1: required string caller
  2: required string ns
  /** `thrift`, `http`, `dns`, `consul` or `eureka`. */
  3: required string api
  /** As `tagbahn discover` takes it, or `*` for a whole listing. */
  4: required string query
  /** The services that the query finds now. */
  5: required list<string> services
  /** Those that it matches but that have no available instance, and those that an unmet query found last. */
  6: required list<string> unavailableServices
  /** The number of names that the two lists lack, because each has at most 100. */
  7: required i32 servicesOmitted
  8: required i64 lastSeenMillis
  9: required bool watching
  /** The caller has found instances before, and has asked since they went or holds a watch. */
  10: required bool unmet
  /** A person asked. */
  11: required bool interactive
  /** The caller only observes instances, so it blocks no change and is never unmet. */
  12: optional bool monitor
  /** The caller selects hosts with its own reasoner or SPARQL, so `services` follows from its last report. */
  13: optional bool infers
}

/** What a client's own reasoning selects for one question. The first five fields identify the question. */
struct ReportedSelection {
  /** A digest of the reasoning and the query, without its values. */
  1: required i64 questionId
  /** A digest of the values that are bound, keyed by the query's text and the token if any is hidden. */
  2: required i64 valuesId
  /** For people, like `boundValues`: one line of at most 1000 characters. */
  3: required string question
  4: required string boundValues
  /** Present if the caller also selects whatever the registry finds for this query. */
  5: optional SemanticQuery semantic
  /** The providers' tags in canonical spelling, before any limit. At most 200 and 20 KiB, like `terms`. */
  6: required list<string> tags
  /** The IRIs in the caller's rules and SPARQL, or a single `*` if there are too many. */
  7: required list<string> terms
  /** A Bloom filter of the descriptions that the caller has read, of at most 512 words. Empty if it reads none. */
  8: required list<i64> judged
  /**
   * A row of the selector matches all triple patterns of at least one of these lists, such as `?provider <urn:via> ?1`.
   * `$1` is a variable whose value the query tests. At most 100 lists and patterns, and 4 KiB. Absent if they are unknown.
   */
  9: optional list<list<string>> patterns
  /** Whether a row needs no statements other than those that match `patterns`. Default false. */
  10: optional bool patternsComplete
}

struct ReportSelectionQuery {
  1: required ReportedSelection selection
  /** Up to 8 services that get the caller's calls. Empty if it has no host to call. */
  2: required list<string> services
  /** The time since the application last asked. Default 0. */
  3: optional i64 idleMillis
  /** Orders the reports: an earlier result of `reportSelection` plus the time since. Default: the node's time. */
  4: optional i64 atMillis
  10: optional CallContext context
}

struct CallersResult {
  1: required list<CallerInfo> callers
  /** The number of rows, including those beyond the limit. */
  2: required i32 total
  /** The result has every caller since this time, unless `incomplete` gives a reason. */
  3: required i64 knownSinceMillis
  4: required list<string> incomplete
}

/** Set exactly one of `status`, `weight`, `clearWeight` and `deregister`. The other options are those of ChangeOntologyQuery. */
struct ChangeInstancesQuery {
  /** At most 100000. */
  1: required list<string> instanceIds
  2: optional InstanceStatus status
  3: optional i32 weight
  4: optional bool clearWeight
  5: optional bool deregister
  /** For a status or a weight. */
  6: optional string reason
  7: optional bool dryRun
  8: optional i64 callersSinceMillis
  10: optional CallContext context
  11: optional list<string> ignoreCallers
  12: optional bool allowIncomplete
}

struct ChangeDoubt {
  1: required string summary
  /** The name that waives this doubt in `ignoreCallers`. If absent, `allowIncomplete` waives it. */
  2: optional string caller
}

/** A change is safe if it has neither stranded callers nor doubts. */
struct ChangeInstancesResult {
  1: required list<CallerInfo> strandedCallers
  2: required list<ChangeDoubt> doubts
  /** The number of callers and doubts that were left out to bound the size. */
  3: required i32 omitted
  /** The instances that were changed. Those that are not registered are skipped. */
  4: required list<string> changedIds
}

// ---------------------------------------------------------------- catalog and watches

/** Reads all entries in pages, then follows changes. A client uses it to keep a local copy for inference. */
struct CatalogQuery {
  /** The token of the previous page; absent to start over. An unknown token causes a reset, unless `resumable` is set. */
  1: optional string token
  2: optional i32 limit
  /** How long to wait if there is no change. Default 0, at most 60000. */
  3: optional i64 waitMillis
  /**
   * Take a part of the catalog instead of a refusal: a limited token gets the entries that it may read, and pages are marked
   * `incomplete` while the cluster lacks data. Nodes before 0.3.0 ignore this field and refuse.
   */
  4: optional bool allowPartial
  /** Take an `expired` page instead of a reset if the token is no longer valid. Nodes before 0.6.0 ignore this field and the next. */
  5: optional bool resumable
  /**
   * Sent with `resumable` and without a token, to get only the buckets that differ. It has 8 bytes for each of 2^k buckets, with k
   * from 0 to 12. An entry's hash is the first 8 bytes of the SHA-256 of its UTF-8 encoding, and the first k bits are the number
   * of its bucket. A bucket's digest is the sum of its hashes modulo 2^64. All numbers are big-endian.
   */
  6: optional binary digests
  10: optional CallContext context
}

struct CatalogPage {
  1: required list<string> added
  2: required list<string> removed
  3: required string token
  /** More pages are available immediately. */
  4: required bool more
  /** True on the first page of a full download: discard the local copy and start a new one from this page. */
  5: required bool reset
  /** Entries may be missing, and arrive as later changes. Only with `allowPartial`. */
  6: optional bool incomplete
  /** The page has no token. Keep the local copy, apply any `added`, and ask again with its `digests`. Only with `resumable`. */
  7: optional bool expired
  /**
   * The numbers of the buckets that differ from `digests`. The entries of this page and the next ones, until `more` is false,
   * replace those of the local copy in these buckets.
   */
  8: optional list<i32> buckets
}

union WatchTarget {
  1: list<string> serviceTags
  2: SemanticQuery semantic
  3: InstanceQuery query
}

struct WithdrawnQuery {
  /** At most 1000. */
  1: required list<string> instanceIds
  10: optional CallContext context
  /**
   * Whether to leave out the instances that only fail a health check. With either value, a limited token learns of every id that has left
   * or has given up its visible tags, and may ask about the fallbacks of its namespace. Nodes before 0.8.0 ignore this field.
   */
  11: optional bool ignoreChecks
  /**
   * An instance that has refused a connection. With this field, the result is its id if another service has registered at its
   * address since and its own lease has not been renewed, and is empty otherwise. Leave `instanceIds` empty, because nodes before
   * 0.9.0 ignore this field.
   */
  12: optional Instance refused
  /** The time since the first refusal. */
  13: optional i64 refusedMillisAgo
  /**
   * Adds the instances that this target would not match even if they were available. An instance whose lease has recently
   * expired is judged by its last registration. Nodes before 0.9.0 ignore this field.
   */
  14: optional WatchTarget target
  /** By id, a tag under which the caller saw the instance. An instance without a visible record is added if that tag is no longer visible. */
  15: optional map<string, string> listedUnder
}

/** A long poll that returns when the result differs from the one that the token identifies. */
struct WatchQuery {
  1: required WatchTarget target
  /** The token of the previous result. If absent or unknown, the current result is returned at once. */
  2: optional string token
  /** Default 30000, at most 60000. */
  3: optional i64 waitMillis
  /** True if the response may be a delta from the result of `token`. Set it on every poll, including the first. */
  4: optional bool delta
  10: optional CallContext context
}

/** Consecutive rows. The first row has the position 0. */
struct RowRange {
  1: required i32 start
  2: required i32 count
}

/**
 * Describes a result in terms of the previous one. A row is an instance together with the tag, match or rank under
 * which the result lists it. Rows are counted in the order of the result, and tags in the order of the request.
 *
 * If `base` or `baseRows` does not fit the result that you have, poll once with the same token and without `delta`.
 */
struct WatchDelta {
  /** The token of the previous result. */
  1: required string base
  /** The number of rows in the previous result. */
  2: required i32 baseRows
  /** Append the rows of this response to the previous rows. These ranges of that list, in order, are the new result. */
  3: required list<RowRange> ranges
  /** The ids of the instances that are no longer anywhere in the result. A client that uses `ranges` can ignore them. */
  4: required list<string> removed
}

/** The current result, or only the token if nothing changed. Rapid changes are coalesced. */
struct WatchResult {
  1: required string token
  2: required bool changed
  3: optional TagDiscoveryResult tags
  4: optional SemanticResult semantic
  5: optional QueryResult query
  /** If set, the result lists only the new and changed rows. Its other fields are those of the whole result. */
  6: optional WatchDelta delta
}

// ---------------------------------------------------------------- ontologies

struct OntologyInfo {
  1: required string iri
  /** SHA-256 of the document, in hex. */
  2: required string contentHash
  3: required i64 version
  4: required i64 triples
  5: required i32 concepts
  6: required i32 properties
  /** The uncompressed size of the stored document. Set by listOntologies and getOntology, except in older releases. */
  7: optional i64 storedBytes
  /** Who uploaded this version, as in OverrideInfo. The version is the time of the upload, in milliseconds since 1970. */
  8: optional string changedBy
}

struct PutOntologyQuery {
  1: required string iri
  2: required binary document
  /** An RDF type such as `text/turtle`, or `application/octet-stream`. The content decides if it shows another format. */
  3: required string mediaType
  /** Report the effect without changing anything. */
  4: optional bool dryRun
  /** `gzip`, or absent. The document may have up to 64 MiB after decompression. */
  5: optional string contentEncoding
  /**
   * Apply the change even if a recent caller would lose its last host, or a term in use would disappear. Otherwise such a
   * change fails with InvalidArgument for this field.
   */
  6: optional bool force
  10: optional CallContext context
}

struct OntologyEffect {
  /** Numbers of registered tags whose set of matching concepts grows, and shrinks. */
  1: required i32 tagsGaining
  2: required i32 tagsLosing
  /** Human-readable examples. */
  3: required list<string> examples
}

/** One consequence of uploading or removing an ontology. */
struct ImpactChange {
  /** `concept-removed`, `name-ambiguous`, `services-lost`, `watch-changed`, `lookup-changed`, `registration-denied`, `shape-violated` or `services-gained`. More may be added. */
  1: required string kind
  2: required bool breaking
  3: optional string ns
  4: optional string concept
  /** The query of the watch or lookup that changes. */
  5: optional string query
  6: required list<string> services
  /** The ids of the tokens that are limited to the concept or are denied, if the caller may list tokens. */
  7: required list<string> tokens
  /** The queries of the open watches that name the concept. */
  8: required list<string> watches
  9: required list<string> callers
  /** The number of entries that were left out of the lists. */
  10: required i32 omitted
  11: required string summary
  12: optional string remedy
  /** The new concept that probably replaces a removed one. */
  13: optional string renamedTo
}

struct OntologyImpact {
  /** Whether any change is breaking, even one that is omitted or hidden, or the report is incomplete. */
  1: required bool breaking
  /** Breaking changes first. */
  2: required list<ImpactChange> changes
  /** The number of changes that were left out to bound the report's size. */
  3: required i32 omitted
  /** The number of breaking changes in namespaces that the caller may not read. */
  4: required i32 hidden
  /** What could not be checked. Empty if the report covers everything. */
  5: required list<string> incomplete
}

struct OntologyReceipt {
  1: required OntologyInfo info
  2: required list<string> warnings
  3: optional OntologyEffect effect
  4: optional OntologyImpact impact
  /** True if `ifSafe` refused the change. */
  5: optional bool refused
  /** True if the change is not in effect, because a later one has replaced it. Nodes before 0.6.0 omit it. */
  6: optional bool superseded
}

/** Uploads a document, as `PutOntologyQuery` does, or removes one. */
struct ChangeOntologyQuery {
  1: required string iri
  /** Required, with `mediaType`, unless `remove` is true. */
  2: optional binary document
  3: optional string mediaType
  4: optional bool dryRun
  5: optional string contentEncoding
  6: optional bool remove
  /** Refuse the change if its impact is breaking or incomplete. */
  7: optional bool ifSafe
  /** How far back recorded lookups count in the impact. The default is one day. */
  8: optional i64 callersSinceMillis
  10: optional CallContext context
  /** The callers whose lookups and watches do not count. At most 1000. */
  11: optional list<string> ignoreCallers
  /** Accept gaps in the record of callers. */
  12: optional bool allowIncomplete
  /** As in `PutOntologyQuery`. It does not override `ifSafe`. */
  13: optional bool force
}

struct OntologyQuery {
  1: required string iri
  /** For getOntology: `gzip` if the caller accepts it. Required for a document that exceeds a frame uncompressed. */
  2: optional string acceptEncoding
  /** For removeOntology: as in `PutOntologyQuery`. */
  3: optional bool force
  10: optional CallContext context
}

/** Selects concepts. All conditions must hold. */
struct ConceptSearch {
  /** Text that the name, the label or a synonym contains, in any letter case. */
  1: optional string search
  /** Only this concept, by IRI or name. */
  2: optional string concept
  /** Only the direct children of this concept, by IRI or name. */
  3: optional string parent
  /** Only concepts without a parent. */
  4: optional bool roots
  /** Only concepts that have available instances. */
  5: optional bool offered
  /** Whether to count instances. Default true. */
  6: optional bool counts
  /** Default 100, at most 10000. */
  7: optional i32 limit
  10: optional CallContext context
}

/** A name that a concept had before it was renamed. */
struct FormerName {
  1: required string iri
  /** At most 100 services of the namespace that are registered under it, if the token may see them. */
  2: required list<string> services
}

struct ConceptSummary {
  1: required string iri
  /** The shortest text that identifies the concept in a query. */
  2: required string name
  3: required list<string> synonyms
  /** IRIs, at most 100 of each. */
  4: required list<string> parents
  5: required list<string> children
  6: required i32 childCount
  7: optional string label
  /** Available instances under the concept. Absent if not counted, or if the token may not see all of them. */
  8: optional i32 instances
  /** At most 100. Absent if the concept has none. */
  9: optional list<FormerName> was
}

struct ConceptList {
  1: required list<ConceptSummary> concepts
  /** The number of concepts before the limit was applied. */
  2: required i32 total
  3: optional bool degraded
  4: optional DegradedReason degradedReason
}

struct OntologyDocument {
  1: required OntologyInfo info
  2: required binary document
  3: required string mediaType
  /** `gzip`, or absent. */
  4: optional string contentEncoding
}

// ---------------------------------------------------------------- access

enum Scope {
  /** Look up, list and watch; read ontologies. */
  READ = 1
  /** Register, renew leases and deregister. */
  REGISTER = 2
  /** Override statuses and weights, and deregister others' instances. A token without limits can also create and revoke tokens. */
  OPERATE = 3
  /** Put and remove ontologies. */
  ONTOLOGY = 4
}

/** Restricts a token to some names and tags. If all lists are empty or absent, the token is unrestricted. */
struct TokenLimits {
  /** Service names. */
  1: optional list<string> names
  /** Prefixes of service names. */
  2: optional list<string> namePrefixes
  /** Prefixes of tags in canonical form. */
  3: optional list<string> tagPrefixes
  /** Concept IRIs or, in a query, short names. Each includes its narrower concepts. */
  4: optional list<string> concepts
}

/** One permission of a token. A request is allowed if one rule allows all of it. */
struct TokenRule {
  1: required list<Scope> scopes
  2: optional TokenLimits limits
  /** Names of namespaces, or `*` for all. Without any, the rule covers only `default`, unless it has every scope. */
  3: optional list<string> namespaces
  /** Plain tags, as a further limit. They do not allow a service of the same name. */
  4: optional list<string> tags
}

struct TokenQuery {
  /** Empty if there are rules, so that a node that does not know rules rejects the query. */
  1: required list<Scope> scopes
  2: optional TokenLimits limits
  /** If absent, the token is valid until revoked. */
  3: optional i64 ttlMillis
  /** A human-readable description, at most 256 bytes. */
  4: optional string note
  /** Up to 32 rules, instead of `scopes` and `limits`. */
  5: optional list<TokenRule> rules
  10: optional CallContext context
}

struct TokenInfo {
  /** Public identifier of the token; not a secret. */
  1: required string id
  2: required list<Scope> scopes
  3: required TokenLimits limits
  /** Milliseconds since the Unix epoch. */
  4: required i64 createdMillis
  /** Id of the token that created this one, or `bootstrap` if it was created locally on a node's machine. */
  5: required string createdBy
  6: optional i64 expiresMillis
  7: optional i64 revokedMillis
  8: optional string note
  /** If set, `scopes` has the scopes of all rules, and `limits` only the placeholder name `(see rules)`. */
  9: optional list<TokenRule> rules
  /** When a node last accepted the token. Set only by `listTokens`, and only if a node remembers a use. */
  10: optional i64 lastUsedMillis
  /**
   * Every use from this time on is known; nodes forget uses when they restart. Set only by `listTokens`, and only if
   * all nodes responded.
   */
  11: optional i64 usageKnownSinceMillis
}

struct NewToken {
  /** The secret. It is returned only once and is not stored. */
  1: required string token
  2: required TokenInfo info
  /** Human-readable warnings: permissions that may be unintended, and nodes that have not received the token yet. */
  3: required list<string> warnings
}

struct TokenIdQuery {
  1: required string id
  10: optional CallContext context
}

// ---------------------------------------------------------------- namespaces

struct NamespaceDefinition {
  /** A lower-case DNS label. */
  1: required string name
  /** Up to 8 existing namespaces that answer, in this order, when a lookup finds no available instance in this one. */
  2: optional list<string> fallback
  /** The number of instances at which the namespace rejects new ones. If absent, it has no limit of its own. */
  3: optional i32 instancesMax
}

struct NamespaceStatus {
  1: required NamespaceDefinition definition
  /** The namespace is being deleted, and accepts no registrations. */
  2: optional bool terminating
  /** Registered instances. Absent if not counted, or if the token may not see all of them. */
  3: optional i32 instances
}

struct ListNamespacesQuery {
  /** Whether to count instances. Default false. */
  1: optional bool counts
  10: optional CallContext context
}

struct DeleteNamespaceQuery {
  1: required string name
  /** Also delete its instances. Otherwise the namespace must be empty. */
  2: optional bool force
  10: optional CallContext context
}

// ---------------------------------------------------------------- backup

struct PageQuery {
  /** The `nextCursor` of the previous page. */
  1: optional string cursor
  /** For listPersistent: also return each registration's current `generation`. */
  2: optional bool withGenerations
  /** For exportAdminState: also return the status UP for each instance whose status or weight override was cleared. */
  3: optional bool withCleared
  10: optional CallContext context
}

struct PersistentListing {
  /** The queries that would create the registrations again. */
  1: required list<RegisterQuery> registrations
  /** Absent on the last page. An empty page need not be the last. */
  2: optional string nextCursor
}

/** Up to 100 tokens and overrides. */
struct AdminState {
  /** One opaque line for each token, with the hash of its secret. */
  1: required list<string> tokens
  2: required list<StatusQuery> overrides
  /** From exportAdminState; absent on the last page. */
  3: optional string nextCursor
  /** A node of an earlier release neither exports nor imports these. */
  4: optional list<WeightQuery> weights
  /** The service for which the overrides were set, by instance id, where it is known. */
  5: optional map<string, string> serviceNames
}

// ---------------------------------------------------------------- cluster

enum MemberState {
  JOINING = 1
  ALIVE = 2
  SUSPECT = 3
  DEAD = 4
  LEFT = 5
}

struct MemberInfo {
  1: required string id
  /** host:port of the public API. */
  2: required string address
  3: required MemberState state
  4: required i64 incarnation
  5: optional Locality locality
  /** Fraction of the ring that the member owns, from 0 to 1. */
  6: optional double ringShare
  /** The commit that the member was built from. Unset if it does not announce one. */
  7: optional string commit
  /** The number of replicas that the member uses, or "all". Unset if that is not known. */
  8: optional string replicas
  /** The member's value of `cluster.replicas`, which applies once every member has the same. */
  9: optional string requestedReplicas
}

struct NodeStatus {
  1: required string id
  2: required string version
  3: required bool ready
  /** The number of replicas in use. For "all", this is the number of nodes. */
  4: required i32 replicas
  /** Callers without READ get -1 for `tags` and `instances`, and an empty `ontologyVersion`. */
  5: required i64 tags
  6: required i64 instances
  7: required string ontologyVersion
  8: required i64 uptimeMillis
  /** Absent until the cluster holds data and its nodes have agreed on an id, and for callers without READ. */
  9: optional string clusterId
  /** Ids of the nodes of which a durable change needs a majority, even if they are down. Absent without a valid token. */
  10: optional list<string> voters
  /** The shortest pause between the `status` calls that ping this node during a long poll. It grows with its connections. */
  11: optional i64 pingMillis
  /** Whether the node reaches a majority of the voters. If false, prefer another node. Treat an absent value as true. */
  12: optional bool hasMajority
  /** The memory that the node's registrations take. Absent for callers without READ, like `bytesMax`. */
  13: optional i64 bytes
  /** The memory beyond which the node refuses registrations that add something. */
  14: optional i64 bytesMax
}

/**
 * The complete client API. In C and C++, where `register` is a keyword, generate from this file. In other languages
 * generate from registry.thrift, which adds `register` as an alias of `advertise`.
 */
service Discovery {

  /** Registers an instance under its name and all its tags, in one call. */
  LeaseGrant advertise(1: required RegisterQuery query)
    throws (1: InvalidServiceName invalidServiceName, 2: InvalidArgument invalidArgument,
            3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized,
            6: StaleGeneration staleGeneration, 7: NotFound notFound)

  /** (T) Lists service names and tags, one page at a time. */
  ServiceNamesResult serviceNames(1: required ServiceNamesQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** (T) Returns the live instances of each tag. Throws NoPeersAvailable only if no tag has any. */
  TagDiscoveryResult tagDiscover(1: required TagDiscoveryQuery query)
    throws (1: NoPeersAvailable noPeersAvailable, 2: InvalidArgument invalidArgument,
            3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /**
   * Converts a provider's RDF description to the tags to register, and stores nothing. Requires REGISTER. The same document
   * always has the same tags, so convert it once.
   */
  ToTagsResult toTags(1: required ToTagsQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Renews leases. */
  HeartbeatResult heartbeat(1: required HeartbeatQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /**
   * Removes an instance. Idempotent, and succeeds for an unknown instance. A registration with the same or an older
   * generation cannot revive the instance, even if it arrives later. Throws StaleGeneration, and changes nothing, if
   * the generation is older than the current one.
   */
  void deregister(1: required DeregisterQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded,
            5: Unauthorized unauthorized, 6: StaleGeneration staleGeneration)

  /** Overrides an instance's status. */
  void setStatus(1: required StatusQuery query)
    throws (1: NotFound notFound, 2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Sets or clears the override of an instance's weight. Throws NotReady while a member runs a release without this method. */
  void setWeight(1: required WeightQuery query)
    throws (1: NotFound notFound, 2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Overrides or deregisters instances only if that is safe for their callers. Such changes are checked and applied one at a time. */
  ChangeInstancesResult changeInstances(1: required ChangeInstancesQuery query)
    throws (1: NotFound notFound, 2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** (H) Returns the live instances of a service. */
  DiscoveryResult discover(1: required DiscoveryQuery query)
    throws (1: NoPeersAvailable noPeersAvailable, 2: InvalidServiceName invalidServiceName, 6: InvalidArgument invalidArgument,
            3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Lists services with their numbers of instances by health. Plain tags are not services. */
  ListServicesResult listServices(1: required ListServicesQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Lists registered instances, whether or not lookups return them. */
  ListInstancesResult listInstances(1: required ListInstancesQuery query)
    throws (1: InvalidServiceName invalidServiceName, 2: InvalidArgument invalidArgument,
            3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Lists status and weight overrides, also of instances that have gone. Needs a majority of the nodes. */
  ListOverridesResult listOverrides(1: required ListOverridesQuery query)
    throws (1: InvalidServiceName invalidServiceName, 2: InvalidArgument invalidArgument,
            3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /**
   * Returns those of the ids that were recently deregistered or whose status is not UP. An id that the registry does not know
   * is not returned, because a restart may have lost it.
   */
  list<string> findWithdrawn(1: required WithdrawnQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Lists who has looked up or watched what, at any node, in the last 35 days. */
  CallersResult listCallers(1: required CallersQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Replaces the caller's last report for a question in the record of callers. Returns the node's time in milliseconds. */
  i64 reportSelection(1: required ReportSelectionQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Returns the tags that match a pattern under the cluster's ontologies, with their live instances. */
  SemanticResult semanticDiscover(1: required SemanticQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Returns the instances that match several terms. Throws NotReady if the data for a `noneOf` term is incomplete. */
  QueryResult query(1: required InstanceQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Runs a selector under the default reasoner. The token must be able to read the whole namespace. */
  SelectResult select(1: required SelectQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /**
   * Runs a lookup, and says in sentences why its result is empty, has substitutes or comes from a fallback. Any other result
   * has no explanation, unless `why` is set. The wording may change.
   */
  list<string> explain(1: required ExplainQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  CatalogPage catalog(1: required CatalogQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  WatchResult watch(1: required WatchQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  OntologyReceipt putOntology(1: required PutOntologyQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  OntologyDocument getOntology(1: required OntologyQuery query)
    throws (1: NotFound notFound, 2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  list<OntologyInfo> listOntologies(1: CallContext context)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  ConceptList concepts(1: required ConceptSearch query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  void removeOntology(1: required OntologyQuery query)
    throws (1: NotFound notFound, 2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /**
   * Uploads or removes an ontology, and reports the impact. It is a method of its own, because a node that does not know
   * `ifSafe` would ignore that field and apply the change.
   */
  OntologyReceipt changeOntology(1: required ChangeOntologyQuery query)
    throws (1: NotFound notFound, 2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded,
            5: Unauthorized unauthorized)

  list<MemberInfo> members(1: CallContext context)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Returns the ids of the nodes that own a tag, first owner first. */
  list<string> owners(1: required string tag, 2: CallContext context)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Responds immediately in every state, so it also serves as a ping. */
  NodeStatus status(1: CallContext context)

  /** Lists the persistent registrations. Needs a majority of the nodes and an unrestricted token. Ask one node for all pages. */
  PersistentListing listPersistent(1: required PageQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Lists the tokens and overrides. Requires an unrestricted token with every scope. */
  AdminState exportAdminState(1: required PageQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Adds exported tokens and sets exported overrides. Requires an unrestricted token with every scope. */
  void importAdminState(1: required AdminState state, 2: CallContext context)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Returns what changed concepts last meant, as opaque bytes. Requires an unrestricted token with every scope. */
  binary exportConceptHistory(1: CallContext context)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /**
   * Adds an exported history to that of each reachable node, and returns the ids of the nodes that did not take it. Requires an
   * unrestricted token with every scope.
   */
  list<string> importConceptHistory(1: required binary history, 2: CallContext context)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Lists the namespaces that the caller may use. Ignores the context's `ns`. A node without this method ignores every `ns`. */
  list<NamespaceStatus> listNamespaces(1: required ListNamespacesQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Creates a namespace or replaces its definition. Requires OPERATE on all namespaces. */
  void putNamespace(1: required NamespaceDefinition definition, 2: CallContext context)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Like putNamespace, for up to 100 namespaces in one write. Their fallbacks must exist already. */
  void putNamespaces(1: required list<NamespaceDefinition> definitions, 2: CallContext context)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Deletes a namespace that is no other's fallback. Requires OPERATE on all namespaces. */
  void deleteNamespace(1: required DeleteNamespaceQuery query)
    throws (1: NotFound notFound, 2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded,
            5: Unauthorized unauthorized)

  /** Creates a token. Requires an unrestricted token with OPERATE and every scope of the new token. */
  NewToken createToken(1: required TokenQuery query)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /** Lists all tokens, without their secrets. */
  list<TokenInfo> listTokens(1: CallContext context)
    throws (2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded, 5: Unauthorized unauthorized)

  /**
   * Revokes a token: immediately on this node, and on the others within about a second. Returns the ids of the nodes
   * that could not be notified immediately.
   */
  list<string> revokeToken(1: required TokenIdQuery query)
    throws (1: NotFound notFound, 2: InvalidArgument invalidArgument, 3: NotReady notReady, 4: Overloaded overloaded,
            5: Unauthorized unauthorized)
}
