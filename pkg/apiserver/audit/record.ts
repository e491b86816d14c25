import { readJson } from '../../api/decode/json-text.ts';
import { formatGoDurationMs } from '../../base/duration.ts';
import { ipFamily } from '../../base/ip-address.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { Clock } from '../../base/clock.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { type User, userInfo } from '../contracts/user.ts';
import { eventsMade } from './counts.ts';
import type { AuditEvent, AuditSink } from './event.ts';
import { atLeast, type Coverage, type Stage } from './policy.ts';

export interface RecordedRequest {
  readonly auditId: string;
  readonly attributes: RequestAttributes;
  readonly uri: string;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly remoteAddress: string | undefined;
  readonly receivedAtMs: number;
}

const userAgentCharsMax = 1024;
/** Requests that take longer carry their duration. */
const slowMs = 500;

/** The audit record of one request, at the level that the policy specifies. Emits an event at each stage. */
export class AuditRecord {
  readonly #request: RecordedRequest;
  readonly #coverage: Coverage;
  readonly #sinks: readonly AuditSink[];
  readonly #clock: Clock;
  readonly #annotations: Record<string, string> = {};
  #impersonated: User | undefined;
  #impersonationConstraint: string | undefined;
  #requestObject: JsonObject | undefined;
  #responseObject: JsonObject | undefined;
  #responseStatus: JsonObject | undefined;
  #objectRef: Record<string, string> | undefined;
  #ended = false;
  constructor(request: RecordedRequest, coverage: Coverage, sinks: readonly AuditSink[], clock: Clock) {
    this.#request = request;
    this.#coverage = coverage;
    this.#sinks = sinks;
    this.#clock = clock;
    this.#objectRef = refOf(request.attributes);
  }

  /** Keeps the first value of each key, as upstream does. */
  annotate(key: string, value: string): void {
    this.#annotations[key] ??= value;
  }

  /** `constraint` is the verb that allowed the impersonation, where it was a narrower one than `impersonate`. */
  impersonate(user: User, constraint?: string): void {
    this.#impersonated = user;
    this.#impersonationConstraint = constraint;
  }

  get wantsRequest(): boolean {
    return atLeast(this.#coverage.level, 'Request');
  }

  get wantsResponse(): boolean {
    return atLeast(this.#coverage.level, 'RequestResponse');
  }

  /**
   * Records the decoded body of a write. Its metadata also completes the object reference, for example with a generated
   * name.
   */
  request(object: JsonObject): void {
    const metadata = isJsonObject(object['metadata']) ? object['metadata'] : {};
    for (const field of ['namespace', 'name', 'uid', 'resourceVersion'] as const) {
      const value = metadata[field];
      if (this.#objectRef !== undefined && typeof value === 'string' && value !== '') this.#objectRef[field] ??= value;
    }
    if (atLeast(this.#coverage.level, 'Request')) this.#requestObject = this.#bare(object);
  }

  /** Records a patch as it was sent. */
  patch(text: string): void {
    if (!atLeast(this.#coverage.level, 'Request')) return;
    try {
      const parsed: unknown = readJson(text);
      this.#requestObject = parsed as JsonObject;
    } catch {
      // A patch in YAML is recorded as text.
      this.#requestObject = { raw: text };
    }
  }

  response(object: JsonObject): void {
    if (this.wantsResponse) this.#responseObject = this.#bare(object);
  }

  /** Records a Status, of an error or of a deletion. */
  status(status: JsonObject): void {
    const { kind: _, apiVersion: __, ...rest } = status;
    this.#responseStatus = rest;
    this.response(status);
  }

  #bare(object: JsonObject): JsonObject {
    if (!this.#coverage.omitManagedFields) return object;
    const strip = (one: JsonObject): JsonObject => {
      const metadata = one['metadata'];
      if (!isJsonObject(metadata) || metadata['managedFields'] === undefined) return one;
      const { managedFields: _, ...rest } = metadata;
      return { ...one, metadata: rest };
    };
    const items = object['items'];
    return Array.isArray(items)
      ? { ...object, items: items.map((item) => (isJsonObject(item) ? strip(item) : item) as JsonObject) }
      : strip(object);
  }

  received(): Promise<void> {
    return this.#emit('RequestReceived');
  }
  /** Records that a long-running response has started. */
  started(code: number): Promise<void> {
    this.#responseStatus ??= { metadata: {}, code };
    return this.#emit('ResponseStarted');
  }
  completed(code: number): Promise<void> {
    if (this.#ended) return Promise.resolve();
    this.#ended = true;
    this.#responseStatus = { metadata: {}, ...this.#responseStatus, code };
    return this.#emit('ResponseComplete');
  }
  /** Records that the client disconnected before the response started. */
  async closedEarly(isLongRunning: boolean): Promise<void> {
    if (this.#ended) return;
    this.#ended = true;
    this.#responseStatus ??= { metadata: {}, status: 'Success', message: 'Connection closed early', code: 200 };
    if (isLongRunning) await this.#emit('ResponseStarted');
    await this.#emit('ResponseComplete');
  }
  panicked(message: string): Promise<void> {
    if (this.#ended) return Promise.resolve();
    this.#ended = true;
    this.#responseStatus = {
      metadata: {},
      status: 'Failure',
      message: `APIServer panic'd: ${message}`,
      reason: 'InternalError',
      code: 500,
    };
    return this.#emit('Panic');
  }

  async #emit(stage: Stage): Promise<void> {
    if (this.#coverage.omitStages.has(stage)) return;
    const tookMs = this.#clock.nowMs() - this.#request.receivedAtMs;
    if (stage === 'ResponseComplete' && tookMs > slowMs)
      this.annotate('apiserver.latency.k8s.io/total', formatGoDurationMs(tookMs));
    eventsMade.add();
    const event = this.#event(stage);
    await Promise.all(this.#sinks.map((sink) => sink.record(event)));
  }

  #event(stage: Stage): AuditEvent {
    const { auditId, attributes, uri, headers, remoteAddress, receivedAtMs } = this.#request;
    const agent = headers['user-agent'];
    const ips = sourceIps(headers, remoteAddress);
    return {
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level: this.#coverage.level,
      auditID: auditId,
      stage,
      requestURI: uri,
      verb: attributes.verb,
      user: userInfo(attributes.user),
      ...(this.#impersonated === undefined ? {} : { impersonatedUser: userInfo(this.#impersonated) }),
      ...(this.#impersonationConstraint === undefined
        ? {}
        : { authenticationMetadata: { impersonationConstraint: this.#impersonationConstraint } }),
      ...(ips.length === 0 ? {} : { sourceIPs: ips }),
      ...(typeof agent !== 'string'
        ? {}
        : { userAgent: agent.length > userAgentCharsMax ? `${agent.slice(0, userAgentCharsMax)}...TRUNCATED` : agent }),
      ...(this.#objectRef === undefined ? {} : { objectRef: { ...this.#objectRef } }),
      ...(this.#responseStatus === undefined ? {} : { responseStatus: this.#responseStatus }),
      ...(this.#requestObject === undefined ? {} : { requestObject: this.#requestObject }),
      ...(this.#responseObject === undefined || stage === 'RequestReceived'
        ? {}
        : { responseObject: this.#responseObject }),
      requestReceivedTimestamp: micro(receivedAtMs),
      stageTimestamp: micro(stage === 'RequestReceived' ? receivedAtMs : this.#clock.nowMs()),
      ...(Object.keys(this.#annotations).length === 0 ? {} : { annotations: { ...this.#annotations } }),
    } as AuditEvent;
  }
}

function refOf({
  resourceRequest,
  resource,
  namespace,
  name,
  group,
  version,
  subresource,
}: RequestAttributes): Record<string, string> | undefined {
  if (!resourceRequest) return undefined;
  const parts = { resource, namespace, name, apiGroup: group, apiVersion: version, subresource };
  return Object.fromEntries(Object.entries(parts).filter(([, value]) => value !== ''));
}

/** Formats a time as RFC 3339 with microseconds; the clock has milliseconds. */
function micro(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, -1)}000Z`;
}

/** Returns the addresses from the proxy headers, then that of the connection. */
function sourceIps(headers: RecordedRequest['headers'], remote: string | undefined): readonly string[] {
  const texts = (name: string): readonly string[] => {
    const value = headers[name];
    return (typeof value === 'string' ? value : (value?.join(',') ?? ''))
      .split(',')
      .map((text) => text.trim())
      .filter((text) => ipFamily(text) !== undefined);
  };
  const ips = [...texts('x-forwarded-for')];
  for (const ip of [...texts('x-real-ip'), remote === undefined ? '' : remote.replace(/^::ffff:/, '')]) {
    if (ip !== '' && ips.at(-1) !== ip && !ips.includes(ip)) ips.push(ip);
  }
  return ips;
}
