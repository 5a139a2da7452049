/**
 * The internal protocol between the nodes of a cluster: framed, compact protocol, on its own port.
 *
 * A node serves these calls from its local data and makes no further calls, except to fetch an announced ontology from
 * the caller, so a call is never forwarded twice. All changes are idempotent and may be retried. This is not a public
 * API: fields may change meaning with a new protocol version (`form`).
 */
include "tagbahn.thrift"

namespace java io.tagbahn.thrift.peer

/** Selects the records that meet any of its conditions. Each number is the hash code of a text, as Java computes it. */
struct RecordFilter {
  1: required list<i32> ids
  /** Service names in lower case. */
  2: required list<i32> services
  3: required list<i32> entries
  /** The C of a statement `S a C`. */
  4: required list<i32> classes
  /** The subject, predicate or object of any statement. */
  5: required list<i32> terms
  /** 31 times the hash code of a host, plus a port. */
  6: optional list<i32> addresses
}

/** Divides the instances of each service into groups that are counted separately. */
struct Grouping {
  /** HOST, TAGS or TERMS. */
  1: required string kind
  /** If present, the hash codes of the hosts or terms that matter. */
  2: optional list<i32> hashes
}

/** The first argument of every call. */
struct Caller {
  /** The caller's cluster name. Calls from another cluster are rejected. */
  1: required string cluster
  /** The calling node's id. */
  2: required string node
  /** A hash of the ring as the caller sees it. */
  3: required i64 ring
  /** The caller's protocol version. A call with a different version is rejected. */
  4: required i32 form
  /** How long the caller waits. */
  5: required i64 deadlineMillis
  /** W3C trace context, if the call's trace is sampled. */
  6: optional string traceParent
  /** The namespace that `selectRegistrations` and `countServices` read, and echo in their result. Default `default`. */
  7: optional string ns
  /** Lets `selectRegistrations` leave out further records. */
  8: optional RecordFilter filter
  /** The groups that `countServices` counts. */
  9: optional Grouping grouping
  /** Narrows `entries` and `changes` to the plain names of all namespaces. */
  10: optional bool namesOnly
  /** Narrows `leaseEvents` to the events that name this service or one of `eventIds`. */
  11: optional string eventService
  12: optional list<string> eventIds
  /** Adds the former records of `eventIds`, as expiries. One whose tags were removed has lease time left. */
  13: optional bool formerRecords
}

/** The report of a node whose registrations have reached their limit of bytes. */
struct FullStore {
  1: required i64 bytesMax
  2: required i64 heapBytes
  /** The namespace that may add nothing. If absent, none may. */
  3: optional string onlyFor
  /** Further namespaces that may add nothing. */
  4: optional list<string> alsoFor
  /** Whether restores and shrunk services may still use the node's room for copies. */
  5: optional bool hasCopyRoom
  /** The part of that room that is left, between 0 and 1. */
  6: optional double copyRoomLeft
}

/** The status of the responding node. */
struct NodeView {
  /** A hash of the ring as the node sees it. */
  1: required i64 ring
  /** Whether the node is bootstrapped: it has all the data that it owns on the ring. */
  2: required bool filled
  /** Whether the node is in self-preservation: expiry is paused because many leases lapsed together or a node was overloaded. */
  3: required bool holding
  /** Hashes of the rings, including earlier ones, for which the node has complete data. */
  4: required list<i64> whole
  /** A hash of the pending and the current ring together. */
  5: optional i64 layout
  /** For how long the node's results stay incomplete, because its cluster has restarted from checkpoints. */
  6: optional i32 recoveryMillis
  /** The namespaces in which the node has restored leases that no heartbeat has confirmed. Only `hello` sends them. */
  7: optional list<string> restoredIn
  /** Whether the node is recovering and knows that clients reach the cluster again. */
  8: optional bool reached
  /** The ids of the restored leases. If a namespace has none here, any of its instances may have such a lease. */
  10: optional list<string> restoredIds
  /** Whether the node has yet to send its records to members that have returned from a partition. Only `hello` sends it. */
  11: optional bool merging
  12: optional FullStore full
}

/** An operator's weight override. The higher version wins. */
struct OperatorWeight {
  /** Absent if the override was cleared. */
  1: optional i32 weight
  2: required string reason
  3: required i64 version
  4: optional string author
  /** As in Word. */
  5: optional string serviceName
}

/** An operator's status override. The higher version wins. */
struct Word {
  1: required tagbahn.InstanceStatus status
  2: required string reason
  3: required i64 version
  /** Who set it. Earlier releases drop this field, so it takes no part in comparisons and digests. */
  4: optional string author
  /** Merged by its own version, so an earlier release that drops this field cannot clear the weight. */
  5: optional OperatorWeight weight
  /** The service for which it was set. Like the author, it takes no part in comparisons and digests. */
  6: optional string serviceName
}

/** The result of one of an instance's named checks. */
struct NamedCheckResult {
  1: required string checkId
  /** passing, warning or critical. */
  2: required string status
  3: required string output
  /** The version of the verdict in which the status was set or the instance last registered. */
  4: required i64 since
}

/** The health verdict on an instance. The higher version wins. */
struct Verdict {
  1: required bool failing
  2: required string reason
  3: required i64 version
  4: optional list<NamedCheckResult> checks
}

/** The result of one probe. */
enum CheckOutcome {
  PASSED = 1
  FAILED = 2
  /** The receiver does not know the instance, or cannot check it. */
  UNKNOWN = 3
}

struct Checked {
  1: required NodeView node
  2: required CheckOutcome outcome
  3: required string reason
}

/** The full record of a registration, as stored by a home. */
struct RecordCopy {
  1: required tagbahn.Instance instance
  /** The service name and all tags, sorted. */
  2: required list<string> entries
  3: required i64 generation
  /** 2147483647 marks a persistent registration. */
  4: required i32 leaseMillis
  /** Remaining lease time. */
  5: required i64 leftMillis
  6: optional Word word
  /** Generation of the REPLACE that this record derives from. Entries are merged if generation and origin are equal. */
  7: optional i64 origin
  /** The health verdict on this version of the instance. */
  8: optional Verdict verdict
  /** Whether the record comes from a checkpoint, and its instance has sent no heartbeat since. */
  9: optional bool restored
}

/** An instance and those of its entries that the receiver owns. */
struct PostedCopy {
  1: required tagbahn.Instance instance
  2: required list<string> entries
  3: required i64 generation
  4: optional Word word
  /** See RecordCopy.origin. */
  5: optional i64 origin
  6: optional Verdict verdict
  /** A hash of the service name and all entries of the record. */
  7: optional i64 fingerprint
  /** The number of entries in the record. Sent with the fingerprint. */
  8: optional i32 recordEntries
}

/** A tombstone: the end of a registration. */
struct Removal {
  1: required string instanceId
  /** The instance is removed up to and including this generation. */
  2: required i64 generation
  /** True if the lease expired, absent if the instance was deregistered. */
  3: optional bool ended
  /** Remaining lifetime of the tombstone. If absent, the receiver uses its default. */
  4: optional i64 keptMillis
}

union Change {
  1: RecordCopy record
  2: PostedCopy posted
  3: Removal removal
}

enum OutcomeKind {
  /** The receiver applied the change, or already had it. */
  TAKEN = 1
  /** The receiver has a newer version; nothing was changed. */
  STALE = 2
  /** The receiver has a newer deregistration; nothing was changed. */
  GONE = 3
  /** The receiver rejected the change; nothing was changed. */
  REFUSED = 4
}

struct Outcome {
  1: required OutcomeKind kind
  /** The newest generation that the receiver knows. */
  2: required i64 generation
  /** Entries that the change removed from the receiver's record. */
  3: optional list<string> removed
  /** For a removal: the receiver knows the instance as persistent, now or in the past. */
  4: optional bool persistent
}

/** A write for the primary home to apply. */
union Decision {
  /** The tags are canonical, sorted and distinct. If `restored` is set, the write may use the room for copies. */
  1: tagbahn.RegisterQuery registration
  2: tagbahn.LeaseRef deregistration
  /** Refused, because no supported release sends it. */
  3: tagbahn.StatusQuery status
}

struct Decided {
  1: required NodeView node
  2: required i64 generation
  /** Whether the instance was registered. */
  3: required bool known
  /** The record after the write; absent after a deregistration. */
  4: optional RecordCopy record
  /** Entries that the write removed from the instance. */
  5: required list<string> removed
  /** The record has exactly the entries of the request, so they are omitted. */
  6: optional bool asNamed
  /** For a deregistration: the primary knows the instance as persistent, now or in the past. */
  7: optional bool persistent
}

struct Applied {
  1: required NodeView node
  2: required list<Outcome> outcomes
}

struct Renewed {
  1: required NodeView node
  2: required list<tagbahn.LeaseRef> unknown
  3: required list<tagbahn.LeaseRef> superseded
}

/** Remaining milliseconds of each lease, in request order; -1 for an unknown lease. */
struct LeasesLeft {
  1: required NodeView node
  2: required list<i64> leftMillis
}

/** Adds to Looked.retagged. */
struct DropDetails {
  /** For each instance, the last generation that had the tag. */
  1: required map<string, i64> generations
  /** The milliseconds since the latest change of tags that the node had no room to remember. */
  2: optional i32 unlistedMillis
}

struct Looked {
  1: required NodeView node
  2: required list<tagbahn.ServicePeer> peers
  /** For each requested entry, its instances as indexes into `peers`. */
  3: required list<list<i32>> places
  /** Indexes of the requested entries for which the node's data is incomplete. */
  4: required list<i32> unfilled
  /** Set if an entry is outside the default namespace. A release without namespaces finds nothing under such an entry. */
  5: optional bool knowsNamespaces
  /** For each of `peers`, the 8 bytes of its PostedCopy.fingerprint, or of 0. */
  6: optional binary fingerprints
  /** The instances that a change of tags has recently removed from the entries, each with the milliseconds since then. */
  7: optional map<string, i32> retagged
  8: optional DropDetails drops
}

struct EntryList {
  1: required NodeView node
  2: required list<string> entries
  3: required bool more
}

enum TransferPass {
  /** Tombstones, and copies from the records whose first home, not counting the caller, the receiver is. */
  COPIES = 1
  /** Digests of the copies from its other records. */
  DIGESTS = 2
  /** Also digests of the postings whose records it does not have. */
  DIGESTS_WITH_POSTINGS = 3
}

/** A scan cursor. Instances are ordered by bucket, then by id. */
struct Place {
  1: required i32 bucket
  2: optional string afterId
  /** Unused. Its number stays reserved. */
  3: optional i64 heldRing
  /** For `copies`: a ring whose share the caller has. The response may omit that share. */
  4: optional i64 heldShare
  /** For `copies`. If it is absent, the response has whole copies from all records and postings. */
  5: optional TransferPass transferPass
}

/** Stands in for a copy that the receiver probably has. */
struct CopyHash {
  1: required string instanceId
  2: required i64 version
  /** Java's `String.hashCode` of each posted entry, in the order of the entries; empty for a record. */
  3: required list<i32> entries
  /** The remaining lease time of a record; absent for postings. */
  4: optional i64 leftMillis
}

struct Copies {
  1: required NodeView node
  2: required list<Change> changes
  /** The cursor of the next page; absent on the last page. */
  3: optional Place next
  /** Repeats the `ns` of `selectRegistrations`. A release without namespaces ignores that argument. */
  4: optional string ns
  5: optional list<CopyHash> digests
  /** Whether instances may be left to the digest pass. */
  6: optional bool needsDigestPass
}

/** What the instances of a group share besides their service. */
struct InstanceGroup {
  1: optional string host
  2: required list<string> tags
  3: required list<string> classes
  4: optional string importName
  /** The time since the latest renewal of one of the import's copies. */
  5: optional i64 ageMillis
}

/** Instance counts over a range of buckets. */
struct ServiceCounts {
  1: required NodeView node
  2: required list<tagbahn.ServiceInfo> services
  /** The first bucket of the next page; absent on the last page. */
  3: optional i32 nextBucket
  /** Repeats the `ns` of the request. A release without namespaces ignores that argument. */
  4: optional string ns
  /** One for each element of `services`, if the request had a grouping that the node knows. */
  5: optional list<InstanceGroup> groups
}

struct LeaseExpired {
  1: required RecordCopy record
  2: required i64 atMillis
}

struct LeaseDeregistered {
  1: required string instanceId
  /** Empty if the service is unknown. */
  2: required string serviceName
  3: required i64 generation
  4: required i64 atMillis
}

struct LeaseDenied {
  1: required string instanceId
  2: required tagbahn.Denial denial
  3: required i64 atMillis
}

/** What a node has seen happen to the leases of one namespace in the last hour. */
struct LeaseEvents {
  1: required list<LeaseExpired> expired
  2: required list<LeaseDeregistered> deregistered
  3: required list<LeaseDenied> denied
  /** The `after` of the next page; absent on the last page. */
  4: optional i64 next
}

enum HoldingKind {
  /** Some of the instance's entries. */
  POSTINGS = 1
  /** The record and its entries. */
  RECORD = 2
  /** A deregistration. */
  TOMBSTONE = 3
}

/** A digest of what a node stores for one instance. */
struct Holding {
  1: required string instanceId
  2: required i64 generation
  3: required HoldingKind kind
  /** Hash of everything that the receiver should store for the instance. */
  4: required i64 hash
}

struct Compared {
  1: required NodeView node
  /** Buckets that differ. */
  2: required list<i32> buckets
  /** The responding node's digests in those buckets. */
  3: required list<Holding> holdings
}

/** A semantic query over the receiver's local tags. */
struct MatchQuestion {
  1: required tagbahn.SemanticQuery query
  /** The required set of ontologies; empty to accept any. */
  2: required string ontologyVersion
}

struct TagMatch {
  1: required string tag
  2: required tagbahn.Degree degree
  3: required i32 distance
  4: required list<string> explanation
  /** The tag's instances, as indexes into `Matched.peers`. */
  5: required list<i32> places
  /** Whether the list of instances is complete. */
  6: required bool whole
}

struct Matched {
  1: required NodeView node
  /** The node's set of ontologies. If the request required another one, there are no matches. */
  2: required string ontologyVersion
  3: required list<tagbahn.ServicePeer> peers
  4: required list<TagMatch> matches
  5: required list<string> diagnostics
  /** The diagnostics that apply only if no node found a match. */
  6: required list<string> nearMisses
  /** Unused. Its number stays reserved. */
  7: optional bool resolvesNames
  /** See Looked.fingerprints. */
  8: optional binary fingerprints
  /** See Looked.retagged. */
  9: optional map<string, i32> retagged
  10: optional DropDetails drops
  /** See SemanticResult.termWarnings. */
  11: optional list<tagbahn.TermWarning> termWarnings
}

/** The metadata of an ontology document. For one IRI the higher version wins, then the greater hash. */
struct OntologyHead {
  1: required string iri
  2: required i64 version
  /** SHA-256 of the document, in hex; empty if the document was removed. */
  3: required string contentHash
  4: required string mediaType
  5: required i32 bytes
  /** Who made the change, as in Word. */
  6: optional string author
}

struct OntologyHeads {
  1: required NodeView node
  /** Digest of all heads. */
  2: required string digest
  /** Empty if the caller sent the same digest. */
  3: required list<OntologyHead> heads
  /** What changed concepts last meant, as in the file concept-history.gz. Sent with the heads. */
  4: optional binary history
}

struct LogPosition {
  /** Identifies the log; changes when the node restarts. */
  1: required i64 epoch
  2: required i64 next
}

struct LoggedChanges {
  1: required NodeView node
  /** The position for the next read. */
  2: required LogPosition next
  /** Whether the position was no longer available, so changes may have been missed. */
  3: required bool reset
  4: required list<string> entries
  /** One byte per entry: 0 the entry was added, 1 it was removed, 2 its instances changed. */
  5: required binary kinds
  /** Whether the log had no further changes. */
  6: optional bool atEnd
  /** The set of ontologies that the node matches with. */
  7: optional string ontologyVersion
}

/** A page of the responding node's tokens, one line of text each, ordered by id. */
struct TokenPage {
  1: required NodeView node
  /** Digest of all its tokens. */
  2: required string digest
  /** Empty if the caller sent the same digest. */
  3: required list<string> tokens
  /** Whether more tokens follow. */
  4: required bool more
}

struct TokenUse {
  1: required string tokenId
  2: required i64 atMillis
}

/** When the responding node last accepted each token. */
struct TokenUseList {
  /** When the node started. It knows of no earlier use. */
  1: required i64 sinceMillis
  2: required list<TokenUse> uses
}

/** A status override, or its clearing if the status is UP. */
struct OverrideCopy {
  1: required string instanceId
  2: required Word word
  /** How long the sender has not heard of the instance being registered. */
  3: required i64 absentMillis
}

/** A page of the responding node's status overrides, ordered by instance id, and its clocks. */
struct OverridePage {
  /** Empty if the caller sent the same digest. */
  1: required list<OverrideCopy> copies
  2: required bool more
  /** The system clock, in milliseconds since the epoch. */
  3: required i64 wallMillis
  /** The hybrid logical clock, in the same unit. */
  4: required i64 hybridMillis
}

/** A persistent registration or its tombstone. Nodes also write this struct to their data directory. */
struct PersistentCopy {
  1: required string instanceId
  2: required i64 generation
  /** Absent for a tombstone. */
  3: optional RecordCopy record
  /** For a tombstone: the day of the deletion, counted from the epoch. */
  4: optional i32 deletedDay
}

/** The nodes of which a durable write needs a majority. The higher version wins; 0 means that none are known. */
struct VoterSet {
  1: required i64 version
  2: required list<string> members
  /** A former member that still votes, because the number of members is even. */
  3: optional string tieBreaker
}

struct PersistentPage {
  1: required list<PersistentCopy> copies
  2: required bool more
}

/** The highest generations of an instance that a node knows as registered and as deregistered; 0 for none. */
struct KnownGenerations {
  1: required i64 registered
  2: required i64 removed
}

struct OpenWatch {
  1: required tagbahn.WatchTarget target
  /** The conditions of a target that is not a query, and the further tags that a semantic one requires. */
  2: required map<string, string> conditions
  3: required list<string> tags
  /** Terms keep the meanings that they lost after this version. */
  4: required i64 since
  /** The watch's namespace, followed by its fallback list. */
  5: required list<string> namespaces
  /** The id of the token of one caller. All callers have the same limits. */
  6: required string tokenId
  7: required list<string> callers
}

struct OpenWatches {
  1: required list<OpenWatch> watches
  /** The number of watches that did not fit into the response. */
  2: required i32 omitted
}

service Peer {

  NodeView hello(1: required Caller caller)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady)

  /**
   * Applies a write as primary.
   *
   * @param brief whether the caller understands Decided.asNamed
   */
  Decided decide(1: required Caller caller, 2: required Decision decision, 3: bool brief)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument, 5: tagbahn.StaleGeneration staleGeneration,
            6: tagbahn.NotFound notFound, 7: tagbahn.InvalidServiceName invalidServiceName)

  Applied apply(1: required Caller caller, 2: required list<Change> changes)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  Renewed renew(1: required Caller caller, 2: required list<tagbahn.LeaseRef> leases)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Returns the remaining time of leases. A home asks the other homes before it expires a lease. */
  LeasesLeft leases(1: required Caller caller, 2: required list<tagbahn.LeaseRef> leases)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Draws on the quotas that the receiver manages. Takes the number of calls wanted for each caller name, and returns
   * the number granted.
   */
  list<i64> draw(1: required Caller caller, 2: required list<string> names, 3: required list<i64> wanted)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  Looked lookup(1: required Caller caller, 2: required list<string> entries)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded)

  EntryList entries(1: required Caller caller, 2: required string prefix, 3: string after, 4: required i32 limit)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded)

  /**
   * Returns a page of registration records, ordered by bucket and id. Each record is returned by only one node: the
   * first of its homes in `among`.
   *
   * @param among the nodes being queried, including the receiver
   * @param limit maximum number of records; a shorter page need not be the last
   */
  Copies registrations(1: required Caller caller, 2: required Place place, 3: required list<string> among,
                       4: required i32 limit)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Like `registrations`, but returns only the selected records of one namespace. `Caller.ns` names it. */
  Copies selectRegistrations(1: required Caller caller, 2: required Place place, 3: required list<string> among,
                             4: required i32 limit, 5: required tagbahn.InstanceSelection selection)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Counts, by service, the records of one namespace that `registrations` would return from a bucket onwards. */
  ServiceCounts countServices(1: required Caller caller, 2: required i32 bucket, 3: required list<string> among)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Like `countServices`, but counts all records by namespace. Each name in the result is that of a namespace. */
  ServiceCounts countNamespaces(1: required Caller caller, 2: required i32 bucket, 3: required list<string> among)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Names instances that the sender keeps although their leases have lapsed. A receiver that stores one marks the results of its
   * namespace for two seconds. Returns how many of the instances concern the receiver.
   */
  i32 announceHeld(1: required Caller caller, 2: required list<string> ids)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Reports that the sender has been keeping heartbeats or handshakes waiting for `lateMillis`, so that the receiver holds its lapsed
   * leases. Returns false if the receiver has just resumed from a pause, and ignores the report as too old.
   */
  bool announceLateness(1: required Caller caller, 2: required i32 lateMillis)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Returns a page of the recent lease events of the namespace that `Caller.ns` names. The first page is after 0. */
  LeaseEvents leaseEvents(1: required Caller caller, 2: required i64 after)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Stores expiries and deregistrations that the receiver lacks, and returns how many of them were new to it. */
  i32 storeLeaseEvents(1: required Caller caller, 2: required LeaseEvents events)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Returns the ids of the instances whose copies the receiver lacks, and extends the leases of the others. */
  list<string> offer(1: required Caller caller, 2: required list<CopyHash> digests)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** State transfer: returns a page of the data that the caller should store. */
  Copies copies(1: required Caller caller, 2: required Place place)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Returns what `node` (the caller or another node) should store for these instances. If the response would be too
   * large, `next` names the last instance included, and the caller requests the rest.
   */
  Copies copiesOf(1: required Caller caller, 2: required list<string> instanceIds, 3: required string node)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Anti-entropy: compares, by bucket, what the receiver should store for the instances whose home of this rank (0 is
   * the first) is the caller.
   */
  Compared compare(1: required Caller caller, 2: required i32 rank, 3: required list<i64> buckets)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Returns the receiver's status override of an instance; its version is 0 if there is none. */
  Word overrideOf(1: required Caller caller, 2: required string instanceId)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Like `overrideOf`. Only a node that applies weight overrides has this method. */
  Word overrideWithWeight(1: required Caller caller, 2: required string instanceId)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Merges a status override. Returns true once it or a newer one is on disk, and false if it is only in memory. */
  bool storeOverride(1: required Caller caller, 2: required string instanceId, 3: required Word word)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Returns the receiver's status overrides whose instance ids follow `after`.
   *
   * @param digest of the caller's overrides; 0 to get the page in any case
   */
  OverridePage overrides(1: required Caller caller, 2: required i64 digest, 3: string after)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** The read before a persistent write. */
  KnownGenerations generations(1: required Caller caller, 2: required string instanceId)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Reserves a generation for the write with this content. Returns false if another write has it or a higher one. */
  bool claimGeneration(1: required Caller caller, 2: required string instanceId, 3: required i64 generation,
                       4: required i64 contentHash, 5: required i64 holdMillis)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Returns true if a service whose name the node owns is smaller than it has been in the last hour, and has not taken its
   * share of the room for copies. `roomUsed` is the largest part of that room that any node has used, between 0 and 1.
   */
  bool mayRegain(1: required Caller caller, 2: required string namespaceName, 3: required string serviceName,
                 4: double roomUsed)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Merges persistent tombstones. Returns true once they are on disk. */
  bool saveTombstones(1: required Caller caller, 2: required list<PersistentCopy> tombstones)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Drops persistent tombstones that every member has saved. Returns true. */
  bool dropTombstones(1: required Caller caller, 2: required list<PersistentCopy> tombstones)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Merges a persistent registration. Returns true once it or a newer one is on disk, and false if it is only in memory. */
  bool storePersistent(1: required Caller caller, 2: required PersistentCopy copy)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Returns the digests of the receiver's persistent registrations and their health verdicts by bucket; none if their sum is `digest`. */
  list<i64> persistentDigestsWithVerdicts(1: required Caller caller, 2: required i64 digest)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Offers the caller's voters. Returns the newer of those and the receiver's.
   *
   * @param candidate whether the caller has caught up with a majority, so that it may become a voter
   */
  VoterSet exchangeVoters(1: required Caller caller, 2: required VoterSet voters, 3: required bool candidate)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Returns a page of the persistent registrations and tombstones in some buckets, ordered by bucket and id. */
  PersistentPage persistentPage(1: required Caller caller, 2: required list<i32> buckets, 3: string after)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Returns the next rows of a replicated table in key order; none if the receiver's rows have this digest. A row is a
   * version, a key and a value, separated by tabs. A tombstone has no value. Throws `notFound` for an unknown table.
   */
  list<string> tableRows(1: required Caller caller, 2: required string table, 3: required i64 digest,
                         4: required string after)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument, 6: tagbahn.NotFound notFound)

  /** Merges rows into a table. Returns true once they or newer ones are on disk, and false if they are only in memory. */
  bool storeTableRows(1: required Caller caller, 2: required string table, 3: required list<string> rows)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument, 6: tagbahn.NotFound notFound)

  /** Returns the receiver's tags that match a semantic query. */
  Matched match(1: required Caller caller, 2: required MatchQuestion question)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Like `match`, outside the default namespace. It is a method of its own, because a node that does not know namespaces
   * would ignore a new field and answer from the default one.
   */
  Matched matchInNamespace(1: required Caller caller, 2: required string ns, 3: required MatchQuestion question)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Long-polls the receiver's change log.
   *
   * @param touches true for every change that affects lookups, false for added and removed entries only
   * @param since the position to read from; if absent, only the current position is returned
   */
  LoggedChanges changes(1: required Caller caller, 2: required bool touches, 3: LogPosition since,
                        4: required i32 limit, 5: required i64 waitMillis)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded)

  /** Like `changes`, for the log of changed records. Its entries are instance ids. */
  LoggedChanges recordChanges(1: required Caller caller, 2: LogPosition since, 3: required i32 limit,
                              4: required i64 waitMillis)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded)

  /** Lists the receiver's open watches whose results depend on the ontologies. */
  OpenWatches openWatches(1: required Caller caller)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded)

  /** Lists the receiver's ontology documents. */
  OntologyHeads ontologies(1: required Caller caller, 2: required string digest)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded)

  /** Adds a history of concepts from a snapshot to the receiver's own. Returns true once it is in effect. */
  bool addConceptHistory(1: required Caller caller, 2: required binary history)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Returns a chunk of a document, starting at an offset. The last chunk may be shorter. */
  binary ontologyPart(1: required Caller caller, 2: required OntologyHead head, 3: required i32 offset)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument, 6: tagbahn.NotFound notFound)

  /** Returns the receiver's tokens whose ids follow `after`. */
  TokenPage tokens(1: required Caller caller, 2: required string digest, 3: required string after)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded)

  TokenUseList tokenUses(1: required Caller caller)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Probes an instance once, using the receiver's own record. A second opinion before a check counts as failing. */
  Checked check(1: required Caller caller, 2: required string instanceId)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Like `check`, for a named check. A TTL check passes if the receiver got a report within the TTL. */
  Checked checkNamed(1: required Caller caller, 2: required string instanceId, 3: required string checkId)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Delivers the report of a TTL check to a home. Returns false if the receiver has no such check. */
  bool reportCheck(1: required Caller caller, 2: required string instanceId, 3: required string checkId,
                   4: required string status, 5: required string output)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /** Announces new or revoked tokens. Returns once the receiver has persisted them. */
  void tokensChanged(1: required Caller caller, 2: required list<string> tokens)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Announces a changed document, which the receiver fetches from the caller and loads. Returns true once that
   * version, or a newer one, is in effect.
   */
  bool ontologyChanged(1: required Caller caller, 2: required OntologyHead head)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)
}

/** Cluster membership: joining, and state exchange over a stream. */
service Gossip {

  /**
   * Returns the node's member address. Called on the public port of a seed.
   *
   * @param encrypted whether the caller encrypts member traffic; rejected if the node's setting differs
   * @param version the caller's protocol version, 1 if absent; rejected if the node's version differs
   */
  string memberAddress(1: required string cluster, 2: bool encrypted = false, 3: i32 version = 1)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady)

  /** Returns whether the node has never been in a cluster. Called on the public port of a seed that refuses the caller. */
  bool isNewNode()
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady)

  /**
   * Delivers a membership message over a stream. Returns the reply, which is empty if there is none.
   *
   * @param sender the caller's member address
   * @param message starts with a protocol version byte; rejected if the node's version differs, or the sender is more than one release away
   */
  binary exchange(1: required string sender, 2: required binary message)
    throws (1: tagbahn.InvalidArgument invalidArgument, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.Unauthorized unauthorized)
}

// ---------------------------------------------------------------- the record of lookups, which is also stored in this form

struct LookupConsulFilter {
  /** HEALTH, CATALOG or CHECK. */
  1: required string document
  2: required string expression
  3: required list<string> nodeMeta
  4: required bool passing
}

struct LookupQuestion {
  /** everything, concepts, entries, service, folded-service, semantic, query, dns-label, consul-name or eureka-vip. */
  1: required string kind
  2: required list<string> names
  3: required map<string, string> conditions
  4: required list<string> tags
  5: optional tagbahn.SemanticQuery semantic
  6: optional tagbahn.InstanceQuery query
  7: optional LookupConsulFilter consulFilter
  /** PLAIN or SECURE. */
  8: optional string vipKind
  /** The named port of a DNS question. */
  9: optional string port
  /** The report of a caller that infers. The fields above then hold a similar lookup, for earlier releases. */
  10: optional tagbahn.ReportedSelection selection
  11: optional i64 selectedMillis
}

struct LookupRow {
  /** Empty if the caller is known only by its address. */
  1: required string name
  /** The name is that of the service at the caller's address. */
  2: required bool inferred
  /** Empty if the caller has a name. */
  3: required binary address
  4: required string tokenId
  5: required string api
  6: required string ns
  7: required bool fallback
  8: required bool interactive
  9: required LookupQuestion question
  /** A hash of the address from which the row first came. */
  10: required i32 network
  11: required i64 firstSeenMillis
  12: required i64 lastSeenMillis
  13: required bool watching
  14: required list<string> lastFound
  /** A watch keeps the meanings that its terms have lost after this version of the ontologies. */
  15: optional i64 meaningSince
  /** NOTHING, FOUND or LOST, if it is known what this caller has got. */
  16: optional string outcome
  /** When the query last found an instance, for any caller. */
  17: optional i64 foundMillis
  /** When a conditional change last ignored this caller and left it without an instance. */
  18: optional i64 waivedMillis
  /** IPV4 or IPV6, if the caller has asked only for A records, or only for AAAA records. */
  19: optional string family
}

/** What has become of the rows of one run of a node. */
struct LookupPart {
  1: required string node
  2: required i64 run
  /** RUNNING, MISSING, CRASHED or KEPT. */
  3: required string state
  4: required i64 atMillis
}

struct LookupLedger {
  1: required i64 startMillis
  2: required list<LookupPart> parts
  /** By namespace, when the last row was seen that was dropped for lack of room. */
  3: required map<string, i64> droppedUntilMillis
}

struct LookupRows {
  1: required list<LookupRow> rows
  2: required LookupLedger ledger
  /** Present if more rows follow. */
  3: optional i64 next
}

struct LookupFilter {
  /** Empty for all. */
  1: required list<string> namespaces
  2: optional i64 sinceMillis
  /** The `next` of the previous page. */
  3: optional i64 after
  /** If present, only the questions whose terms have one of these hashes. */
  4: optional list<i32> digests
  /** Asks for one row of each question. The digests then leave out only the queries by name. */
  5: optional bool samples
}

/** The record of lookups and watches, on the same port as `Peer`. */
service Lookups {

  /** Returns a page of the receiver's rows. */
  LookupRows recordedLookups(1: required Caller caller, 2: required LookupFilter filter)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)

  /**
   * Merges rows and a ledger into the receiver's, and returns its ledger.
   *
   * @param durably whether the call fails unless the receiver has saved all its rows
   */
  LookupLedger storeLookups(1: required Caller caller, 2: required LookupRows rows, 3: required bool durably)
    throws (1: tagbahn.Unauthorized unauthorized, 2: tagbahn.NotReady notReady, 3: tagbahn.Overloaded overloaded,
            4: tagbahn.InvalidArgument invalidArgument)
}
