import type { JsonObject } from '../../../base/json.ts';
import type { ApiRequest, RequestResult, StoredWrite } from '../../../libraries/embedded/faults/fault-types.ts';
import { adminUser } from '../setup/kubectl.ts';
import type { Manifest } from '../setup/manifests.ts';
import { isHeartbeat } from '../state/capture.ts';
import { changedPaths, flatten, formatChange, type IgnoreRules, isBookkeeping, objectId } from '../state/fields.ts';

/** A change that the operator made. */
export interface Write {
  readonly step: number;
  readonly verb: string;
  readonly effect: 'create' | 'update' | 'delete';
  readonly resource: string;
  readonly subresource: string;
  /** `Kind namespace/name`. */
  readonly id: string;
  readonly uid: string;
  readonly path: string;
  /** For an update, the changed fields, each with its old and new value. */
  readonly changes: ReadonlyMap<string, string>;
  /** The changed fields that are not a framework's bookkeeping. */
  readonly fields: readonly string[];
  readonly addedFinalizers: readonly string[];
}

/** Requests of the operator that had the same unwanted result. */
export interface Repeated {
  readonly step: number;
  readonly request: ApiRequest;
  readonly message: string;
  /** The number of the operator's writes before the latest of these requests. */
  writesBefore: number;
  count: number;
}

/** Limits the memory for distinct failed or no-op requests. */
const distinctMax = 200;

export const describeRequest = ({ verb, path, resource, subresource, name }: ApiRequest): string =>
  `${verb} ${resource === '' ? path : [resource, name, subresource].filter(Boolean).join('/')}`;

/** Returns the RBAC rule that would allow a request. */
export function missingRule({ verb, path, group, resource, subresource }: ApiRequest): JsonObject {
  if (resource === '') return { nonResourceURLs: [path], verbs: [verb] };
  return {
    apiGroups: [group],
    resources: [subresource === '' ? resource : `${resource}/${subresource}`],
    verbs: [verb],
  };
}

/** Returns a write as one line, such as "update ConfigMap default/a: data.color". */
export function describeWrite({ verb, id }: Write, fields: readonly string[]): string {
  return `${verb} ${id}${fields.length === 0 ? '' : `: ${fields.slice(0, 3).join(', ')}${fields.length > 3 ? ', ...' : ''}`}`;
}

/** Returns true unless a write changes only a framework's bookkeeping. */
export const hasEffect = ({ effect, fields, changes }: Write): boolean =>
  effect !== 'update' || fields.length > 0 || changes.size === 0;

/** Observes one run: all changes in the cluster, and the operator's requests. */
export class Activity {
  step = 0;
  /** Increases with every change to an object, and while the operator starts up. */
  version = 0;
  inFlight = 0;
  readonly writes: Write[] = [];
  /** Requests that RBAC denied. */
  readonly denied = new Map<string, Repeated>();
  /** Writes that failed for another reason than a conflict or a missing object. */
  readonly failed = new Map<string, Repeated & { readonly status: number }>();
  readonly noOps = new Map<string, Repeated>();
  /** The resources that changed, by step. */
  readonly changed = new Map<number, Set<string>>();
  /** The resources that the steps have written. */
  readonly applied = new Set<string>();
  /** The Leases that the operator holds. */
  readonly leases = new Map<string, Manifest>();
  acceptsStale = false;
  /** Whether the current process has sent a request. */
  isConnected = false;
  /** The number of watches that the current process has opened, by resource. */
  #watches = new Map<string, number>();
  readonly #user: string;
  readonly #ignored: IgnoreRules;
  constructor(user: string, ignored: IgnoreRules) {
    this.#user = user;
    this.#ignored = ignored;
  }

  get watched(): readonly string[] {
    return [...this.#watches].flatMap(([resource, count]) => (count > 0 ? [resource] : []));
  }

  /** Forgets the connections of the previous process. */
  restarted(): void {
    this.isConnected = false;
    this.#watches = new Map();
    this.version++;
  }

  /** Converts a write. Returns undefined for heartbeats, and if it changes only ignored fields. */
  describe({ request, operation, object, previous }: StoredWrite): Write | undefined {
    const manifest = object as Manifest;
    if (isHeartbeat(request.resource) || this.#ignored(manifest, '')) return undefined;
    const { verb, resource, subresource } = request;
    const [before, after] = previous === undefined ? [flatten({}), flatten({})] : [flatten(previous), flatten(object)];
    const all = changedPaths(before, after);
    const paths = all.filter((path) => !this.#ignored(manifest, path));
    if (all.length > 0 && paths.length === 0) return undefined;
    const finalizers = before.get('metadata.finalizers[]') ?? [];
    return {
      ...{ step: this.step, verb, resource, subresource, id: objectId(manifest), uid: manifest.metadata.uid ?? '' },
      path: request.path,
      effect: verb.startsWith('delete') ? 'delete' : operation === 'CREATE' ? 'create' : 'update',
      changes: new Map(paths.map((path) => [path, formatChange(before, after, path)])),
      fields: paths.filter((path) => !isBookkeeping(manifest, path) && !isBookkeeping(previous as Manifest, path)),
      addedFinalizers: (after.get('metadata.finalizers[]') ?? []).filter((one) => !finalizers.includes(one)),
    };
  }

  observe(request: ApiRequest, result: Promise<RequestResult>): void {
    const isOperator = request.user === this.#user;
    const isWatch = request.verb === 'watch';
    const watches = this.#watches;
    const countWatch = (change: number): unknown =>
      watches.set(request.resource, (watches.get(request.resource) ?? 0) + change);
    if (isOperator) {
      if (!this.isConnected || (isWatch && !watches.has(request.resource))) this.version++;
      this.isConnected = true;
      this.acceptsStale ||= request.acceptsStale;
      if (isWatch) countWatch(1);
    }
    const isShort = !isWatch && request.subresource !== 'log' && request.resource !== '';
    if (isShort) this.inFlight++;
    void result.then((outcome) => {
      if (isShort) this.inFlight--;
      if (isOperator && isWatch && outcome.error !== undefined) countWatch(-1);
      if (isOperator) this.#operatorResult(request, outcome);
      else if (outcome.writes.length > 0 && !isHeartbeat(request.resource)) this.#noteChange(request);
    });
  }

  #noteChange({ user, resource }: ApiRequest): void {
    this.version++;
    if (user === adminUser) this.applied.add(resource);
    this.changed.set(this.step, (this.changed.get(this.step) ?? new Set<string>()).add(resource));
  }

  #operatorResult(request: ApiRequest, { error, authorized, unchanged, writes }: RequestResult): void {
    const count = <T extends object>(map: Map<string, Repeated & T>, key: string, more: T): void => {
      const entry = map.get(key) ?? {
        step: this.step,
        request,
        message: error?.message ?? '',
        count: 0,
        writesBefore: 0,
        ...more,
      };
      entry.count++;
      entry.writesBefore = this.writes.length;
      if (map.size < distinctMax) map.set(key, entry);
    };
    const { verb, group, resource, subresource, path } = request;
    // cert-manager and Flux detect API Priority and Fairness from the headers of this response, even if it is a 403.
    if (verb === 'head' && path === '/livez/ping') return;
    if (!authorized && error?.status === 403)
      count(this.denied, [verb, group, resource || path, subresource].join(' '), {});
    else if (error && ![404, 409].includes(error.status) && !['get', 'list', 'watch'].includes(verb))
      count(this.failed, `${verb} ${path}`, { status: error.status });
    else if (unchanged && !isHeartbeat(resource)) count(this.noOps, `${verb} ${path}`, {});
    for (const stored of writes) {
      if (resource === 'leases') this.leases.set(`${stored.namespace}/${stored.name}`, stored.object as Manifest);
      const write = this.describe(stored);
      if (write === undefined) continue;
      this.#noteChange(request);
      // A request may store twice, such as when it removes the last finalizer.
      if (stored === writes[0] || verb === 'deletecollection') this.writes.push(write);
    }
  }
}
