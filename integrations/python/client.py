# SPDX-License-Identifier: Apache-2.0
"""A client of the whole wire API over several nodes: what a service needs besides single calls.

It keeps a deadline, obeys what nodes say when they refuse, keeps leases, and watches. Safe for use by many threads.
"""

import copy
import random
import threading
import time

from registry import Connection, types

ATTEMPTS_MAX = 3
BACKOFF_MAX_SECONDS = 5.0
IDLE_CONNECTIONS_MAX = 4
LOOKUPS_KEPT_MAX = 1000
WATCH_WAIT_SECONDS = 30.0
REFUSED = (
    types.NoPeersAvailable,
    types.InvalidServiceName,
    types.InvalidArgument,
    types.NotFound,
    types.StaleGeneration,
    types.Unauthorized,
)
DECLARED = REFUSED + (types.NotReady, types.Overloaded)


class Remedy:
    """What is to be done about an error: at another node, after a while, or nothing."""

    def __init__(self, again, elsewhere=False, after_seconds=0.0):
        self.again = again
        self.elsewhere = elsewhere
        self.after_seconds = after_seconds

    @staticmethod
    def of(error):
        if isinstance(error, REFUSED):
            return Remedy(False)
        if isinstance(error, types.Overloaded):
            if error.signal == types.Signal.TRY_ELSEWHERE:
                return Remedy(True, elsewhere=True)
            if error.signal == types.Signal.RETRY_AFTER:
                return Remedy(True, after_seconds=(error.retryAfterMillis or 100) / 1000)
            return Remedy(False)
        # Not ready, or the network's. Every call of the API may be repeated.
        return Remedy(True, elsewhere=True)


def jittered(seconds):
    """Full jitter: not all clients come back at the same moment."""
    return seconds * random.random()


class RegistryClient:
    """`with RegistryClient(["127.0.0.1:21300"], caller="shop") as registry: registry.discover("books")`.

    caller and token go into the context of every call; tls encrypts, as for Connection. token_file is read for every call.
    """

    def __init__(
        self, nodes=("127.0.0.1:21300",), caller=None, token=None, timeout_seconds=5.0, tls=None, namespace=None, token_file=None
    ):
        if token is not None and token_file is not None:
            raise ValueError("token cannot be used together with token_file")
        self.nodes = list(nodes)
        self.caller = caller
        self.token = token if token_file is None else read_token(token_file)
        self.token_file = token_file
        self.namespace = namespace
        self.tls = tls
        self.timeout_seconds = timeout_seconds
        self._place = random.randrange(len(self.nodes))
        self._lock = threading.Lock()
        self._idle = {}
        self._last_good = {}
        self._leases = set()
        self._ended = threading.Event()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def context(self, deadline_seconds, attempt, criticality=types.Criticality.NORMAL):
        """How long the caller still waits, who it is, and which attempt this is."""
        if self.token_file is not None:
            try:
                self.token = read_token(self.token_file)
            except (OSError, ValueError):  # the file may be in the middle of being replaced
                pass
        context = types.CallContext(
            deadlineMillis=max(1, int(deadline_seconds * 1000)),
            criticality=criticality,
            caller=self.caller,
            token=self.token,
            attempt=attempt,
        )
        context.ns = self.namespace
        return context

    # ---------------------------------------------------------------- calls

    def call(self, method, argument, timeout_seconds=None, attempts_max=ATTEMPTS_MAX, ended=None):
        """Calls a method, again where that can help, within one deadline.

        argument makes what the method takes out of the context of an attempt: a tuple where it takes several.
        """
        end = time.monotonic() + (self.timeout_seconds if timeout_seconds is None else timeout_seconds)
        ended = ended or self._ended
        attempt = 0
        while True:
            left = end - time.monotonic()
            # While other attempts may follow, one gets half of what is left.
            share = left / 2 if attempt + 1 < attempts_max else left
            node = self.nodes[self._place % len(self.nodes)]
            try:
                return self._once(node, method, argument(self.context(share, attempt)), share)
            except Exception as error:  # what the stock library raises for a broken connection has no common type
                remedy = Remedy.of(error)
                wait = (
                    remedy.after_seconds + jittered(remedy.after_seconds / 2)
                    if remedy.after_seconds > 0
                    else jittered(0.05 * 2**attempt)
                )
                attempt += 1
                if not remedy.again or attempt >= attempts_max or time.monotonic() + wait >= end or ended.is_set():
                    raise
                if remedy.elsewhere:
                    self._place += 1
                ended.wait(wait)

    def _once(self, node, method, argument, seconds):
        """A connection carries one call at a time: it is taken for the call, and put back only where that ended well."""
        arguments = argument if isinstance(argument, tuple) else (argument,)
        connection = self._taken(node)
        connection.set_timeout(max(1, int(seconds * 1000)))
        try:
            self._check_namespaces(connection, seconds)
            answer = getattr(connection.client, method)(*arguments)
        except DECLARED:
            self._put_back(node, connection)  # an answer like any other
            raise
        except Exception:
            connection.close()
            raise
        self._put_back(node, connection)
        return answer

    def _check_namespaces(self, connection, seconds):
        """Fails for a node of a release without namespaces, which would ignore the namespace and use `default`."""
        if self.namespace not in (None, "default") and not getattr(connection, "knows_namespaces", False):
            connection.client.listNamespaces(types.ListNamespacesQuery(context=self.context(seconds, 0)))
            connection.knows_namespaces = True

    def _look_up(self, method, argument):
        """During an outage, returns the last result of the same lookup, with `stale` set."""
        key = repr(argument(None))
        try:
            result = self.call(method, argument)
        except REFUSED:
            with self._lock:
                self._last_good.pop(key, None)
            raise
        except Exception:
            last = copy.deepcopy(self._last_good.get(key))
            if last is None:
                raise
            last.stale = True
            return last
        with self._lock:
            self._last_good.pop(key, None)
            self._last_good[key] = copy.deepcopy(result)
            if len(self._last_good) > LOOKUPS_KEPT_MAX:
                del self._last_good[next(iter(self._last_good))]
        return result

    def _taken(self, node):
        with self._lock:
            idle = self._idle.get(node)
            if idle:
                return idle.pop()
        host, port = node.rsplit(":", 1)
        connection = Connection(host.strip("[]"), int(port), timeout_millis=int(self.timeout_seconds * 1000), tls=self.tls)
        connection.open()
        return connection

    def _put_back(self, node, connection):
        with self._lock:
            idle = self._idle.setdefault(node, [])
            if not self._ended.is_set() and len(idle) < IDLE_CONNECTIONS_MAX:
                idle.append(connection)
                return
        connection.close()

    def advertise(self, instance, tags, **more):
        """Registers an instance once; nobody renews its lease, as keep_registered does."""
        return self.call(
            "advertise",
            lambda context: types.RegisterQuery(instance=instance, serviceTags=tags, context=critical(context), **more),
        )

    def heartbeat(self, leases):
        """Renews leases, each a types.LeaseRef; answers which are unknown and which superseded."""
        return self.call("heartbeat", lambda context: types.HeartbeatQuery(leases=leases, context=critical(context)))

    def deregister(self, instance_id, generation=0):
        """Takes an instance out; without a generation, whichever is there."""
        lease = types.LeaseRef(instanceId=instance_id, generation=generation)
        return self.call("deregister", lambda context: types.DeregisterQuery(lease=lease, context=critical(context)))

    def discover(self, service_name):
        return self._look_up("discover", lambda context: types.DiscoveryQuery(serviceName=service_name, context=context))

    def tag_discover(self, tags):
        return self._look_up("tagDiscover", lambda context: types.TagDiscoveryQuery(serviceTags=tags, context=context))

    def semantic_discover(self, pattern, **more):
        return self._look_up("semanticDiscover", lambda context: types.SemanticQuery(pattern=pattern, context=context, **more))

    def service_names(self, prefix=None, cursor=None):
        return self.call(
            "serviceNames", lambda context: types.ServiceNamesQuery(prefix=prefix, cursor=cursor, context=context)
        )

    def catalog(self, token=None, limit=None, wait_seconds=0.0):
        """A page of all entries, or of what has changed since a page's token; waits for a change where told to."""
        wait_millis = int(wait_seconds * 1000)
        return self.call(
            "catalog",
            lambda context: types.CatalogQuery(token=token, limit=limit, waitMillis=wait_millis, context=context),
            timeout_seconds=self.timeout_seconds + 2 * wait_seconds,  # the first attempt gets half
        )

    def put_ontology(self, iri, document, media_type, dry_run=False):
        def query(context):
            return types.PutOntologyQuery(
                iri=iri, document=document, mediaType=media_type, dryRun=dry_run, context=context
            )

        return self.call("putOntology", query, timeout_seconds=60)

    def get_ontology(self, iri):
        return self.call("getOntology", lambda context: types.OntologyQuery(iri=iri, context=context))

    def list_ontologies(self):
        return self.call("listOntologies", lambda context: context)

    def remove_ontology(self, iri):
        return self.call("removeOntology", lambda context: types.OntologyQuery(iri=iri, context=context))

    def set_status(self, instance_id, status, reason=None):
        return self.call(
            "setStatus",
            lambda context: types.StatusQuery(instanceId=instance_id, status=status, reason=reason, context=context),
        )

    def members(self):
        return self.call("members", lambda context: context)

    def owners(self, tag):
        return self.call("owners", lambda context: (tag, context))

    def status(self):
        return self.call("status", lambda context: context)

    def create_token(self, scopes, **more):
        """An attempt whose answer is lost may leave a token behind whose secret nobody has."""
        return self.call("createToken", lambda context: types.TokenQuery(scopes=scopes, context=context, **more))

    def list_tokens(self):
        return self.call("listTokens", lambda context: context)

    def revoke_token(self, token_id):
        return self.call("revokeToken", lambda context: types.TokenIdQuery(id=token_id, context=context))

    # ---------------------------------------------------------------- what goes on

    def keep_registered(self, instance, tags, lease_seconds=30.0, on_event=lambda event: None):
        """Registers an instance and keeps it registered, until the lease that this returns is closed.

        The first registration has to succeed; after that, whatever happens is dealt with: a lease that the registry lost
        is registered again, a superseded one ends.
        """
        lease = KeptLease(self, instance, tags, lease_seconds, on_event)
        lease.register()
        self._leases.add(lease)
        lease.start()
        return lease

    def watch(self, target, listener, on_error=lambda error: None):
        """Tells a listener the present answer and each that differs, on a thread of its own, until it is stopped.

        target is a types.WatchTarget. Stopping does not wait for the call that waits at the node.
        """
        stop = threading.Event()

        def loop():
            token = None
            failures = 0
            while not stop.is_set() and not self._ended.is_set():
                try:
                    answer = self.call(
                        "watch",
                        lambda context: types.WatchQuery(
                            target=target, token=token, waitMillis=int(WATCH_WAIT_SECONDS * 1000), context=context
                        ),
                        timeout_seconds=WATCH_WAIT_SECONDS + 5,
                        attempts_max=1,
                        ended=stop,
                    )
                    token = answer.token
                    failures = 0
                    if answer.changed and not stop.is_set():
                        listener(answer.tags if answer.tags is not None else answer.semantic)
                except Exception as error:
                    if stop.is_set() or self._ended.is_set():
                        return
                    on_error(error)
                    remedy = Remedy.of(error)
                    if isinstance(error, types.InvalidArgument) and error.field.startswith(("target", "serviceTags")):
                        return  # other refusals may pass: a token is rotated, or a concept is loaded
                    # What a token means is known to the node that gave it; another one begins with its present answer.
                    self._place += 1
                    stop.wait(remedy.after_seconds + jittered(min(BACKOFF_MAX_SECONDS, 0.1 * 2**failures)))
                    failures += 1

        threading.Thread(target=loop, name="tagbahn-watch", daemon=True).start()
        return stop.set

    def close(self):
        """Deregisters what is kept, then closes the connections."""
        for lease in list(self._leases):
            try:
                lease.close()
            except Exception:  # the registry can't be told: the lease lapses by itself
                pass
        self._ended.set()
        with self._lock:
            for idle in self._idle.values():
                for connection in idle:
                    connection.close()
            self._idle.clear()


class KeptLease:
    """An instance that is kept registered."""

    def __init__(self, client, instance, tags, lease_seconds, on_event):
        self._client = client
        self._instance = instance
        self._tags = tags
        self._lease_millis = int(lease_seconds * 1000)
        self._on_event = on_event
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, name="tagbahn-lease", daemon=True)
        self.generation = 0
        self.grant = None

    def start(self):
        self._thread.start()

    def register(self):
        # Grows with every registration of the instance, also over restarts of this process.
        self.generation = max(int(time.time() * 1000), self.generation + 1)
        self.grant = self._client.call(
            "register",
            lambda context: types.RegisterQuery(
                instance=self._instance,
                serviceTags=self._tags,
                leaseMillis=self._lease_millis,
                generation=self.generation,
                context=critical(context),
            ),
            timeout_seconds=10,
        )
        self._on_event("registered")

    def _run(self):
        failures = 0
        while not self._stopped.is_set():
            every = self.grant.heartbeatMillis / 1000
            # Not all clients beat at the same moment; after a failure sooner.
            self._stopped.wait(jittered(every / 2) if failures else every * (0.8 + 0.2 * random.random()))
            if self._stopped.is_set():
                return
            try:
                self._beat(every)
                failures = 0
            except types.StaleGeneration:
                self._on_event("refused")
                self._stopped.set()
            except Exception:
                failures += 1
                self._on_event("failed")

    def _beat(self, every):
        answer = self._client.heartbeat([types.LeaseRef(instanceId=self.grant.instanceId, generation=self.generation)])
        if answer.superseded:
            self._on_event("superseded")
            self._stopped.set()  # another process has taken its place, and is not fought
        elif answer.unknown:
            self._on_event("lost")
            self._stopped.wait(jittered(every * 0.8))
            if not self._stopped.is_set():
                self.register()

    def close(self):
        """Ends the loop, then deregisters: no heartbeat or registration of it comes after."""
        ended = self._stopped.is_set()
        self._stopped.set()
        self._client._leases.discard(self)
        self._thread.join()
        if not ended:
            self._client.deregister(self.grant.instanceId, self.generation)


def read_token(file):
    with open(file, encoding="utf-8-sig") as lines:
        tokens = [line for line in map(str.strip, lines) if line and not line.startswith("#")]
    if len(tokens) != 1:
        raise ValueError(f"{file} must hold exactly one token")
    return tokens[0]


def critical(context):
    """Leases go before lookups where the registry has to choose."""
    context.criticality = types.Criticality.CRITICAL
    return context
