import { podReferences } from '../../../api/pod-references.ts';
import { attempt } from '../../../base/errors.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import { configMaps, secrets } from '../../../client/resources.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { partsOf, resourceName } from '../../history/change.ts';
import { SecretValues } from '../../history/secret-values.ts';
import { loggedErrors } from '../causes/symptoms.ts';
import { announcementsIn, type Announcement } from '../model/announcements.ts';
import {
  entryOf,
  relatedIn,
  type Data,
  type DataEntry,
  type DataReference,
  type FoundObject,
  type ObjectName,
  type Related,
} from '../model/related.ts';
import { inBatches, type ClusterReader, type ClusterSnapshot } from './read-cluster.ts';

/** These limits keep a broken cluster from being flooded with requests, and its answers from filling the memory. */
const requestsMax = 1000;
const dataBytesMax = 64 * 2 ** 20;

interface DataObject extends ApiObject {
  readonly type?: string;
  readonly data?: Readonly<Record<string, string>>;
  readonly binaryData?: Readonly<Record<string, string>>;
}

const logKey = (namespace: string, pod: string, container: string, previous: boolean): string =>
  `log ${namespace}/${pod}/${container}/${previous}`;

function registriesIn(encoded = ''): readonly string[] | undefined {
  return attempt(() => {
    const { auths } = JSON.parse(Buffer.from(encoded, 'base64').toString()) as { auths?: object };
    return Object.keys(auths ?? {}).map((key) => key.replace(/^https?:\/\/|\/.*/g, ''));
  });
}

/**
 * Answers the rules' requests for related objects and logs. A first request returns undefined and is queued, and `read`
 * fetches the queue. The values of Secrets stay in this class, which uses them only to hide them.
 */
export class RelatedReader implements Related {
  version = 0;
  readonly #reader: ClusterReader;
  readonly #snapshot: ClusterSnapshot;
  readonly #scope: string | undefined;
  readonly #answers = new Map<string, unknown>();
  readonly #queue = new Map<string, () => Promise<unknown>>();
  readonly #secretValues = new Map<string, SecretValues>();
  /** The logs with errors that `hasErrors` has fetched. They are not redacted yet. */
  readonly #logsWithErrors = new Map<string, readonly string[]>();
  #dataBytes = 0;
  #requests = 0;

  /** `scope` is the namespace of the snapshot, if it has only one. */
  constructor(reader: ClusterReader, snapshot: ClusterSnapshot, scope: string | undefined) {
    this.#reader = reader;
    this.#snapshot = snapshot;
    this.#scope = scope;
  }

  /** Fetches what was requested. Returns false if nothing was. Whatever cannot be read stays unknown. */
  async read(): Promise<boolean> {
    const queued = [...this.#queue];
    this.#queue.clear();
    await inBatches(queued, async ([key, fetch]) => this.#answers.set(key, await fetch().catch(() => undefined)));
    this.version++;
    return queued.length > 0;
  }

  get<T>(resource: Resource, namespace: string, name: string): (T & ApiObject) | 'missing' | undefined {
    if (this.#isListed(resource, namespace))
      return (
        (this.#snapshot.cluster.get(`${resourceName(resource)}/${namespace}/${name}`) as T & ApiObject) ?? 'missing'
      );
    return this.#send(`get ${resourceName(resource)}/${namespace}/${name}`, () =>
      this.#reader.object<T>(resource, namespace, name),
    );
  }

  list<T>(resource: Resource, namespace?: string): readonly (T & ApiObject)[] | undefined {
    const key = `list ${resourceName(resource)}/${namespace ?? ''}`;
    if (this.#isListed(resource, namespace)) return this.#listed<T>(resource, namespace);
    return this.#send(key, async () =>
      (await this.#reader.list(resource, namespace)).map(([, one]) => one as T & ApiObject),
    );
  }

  data(namespace: string, { kind, name }: DataReference): Data | 'missing' | undefined {
    return this.#send(`data ${kind}/${namespace}/${name}`, async () => {
      if (this.#dataBytes > dataBytesMax) return undefined;
      const object = await this.#reader.object<DataObject>(kind === 'Secret' ? secrets : configMaps, namespace, name);
      return object === 'missing' ? object : this.#dataOf(object, kind === 'Secret', namespace);
    });
  }

  find(kind: DataReference['kind'], { namespace, name }: Partial<ObjectName>): readonly FoundObject[] | undefined {
    return this.#send(`find ${kind}/${namespace}/${name}`, async () => {
      const resource = { ...(kind === 'Secret' ? secrets : configMaps), metadataOnly: true };
      const entries = await this.#reader.list(resource, namespace, name && `metadata.name=${name}`);
      return entries
        .map(([id, { metadata }]) => ({ ...partsOf(id), labels: metadata.labels ?? {} }))
        .filter((one) => one.name === (name ?? one.name));
    });
  }

  announcements({ metadata: { namespace = '', name = '' } }: Pod, container: string): readonly Announcement[] {
    const read = async () => announcementsIn((await this.#reader.logHead(namespace, name, container)) ?? []);
    return this.#send(`ports ${namespace}/${name}/${container}`, read) ?? [];
  }

  hasErrors({ metadata: { namespace = '', name = '' } }: Pod, container: string): boolean {
    const key = logKey(namespace, name, container, false);
    const read = async () => {
      const known = this.#answers.get(key) as readonly string[] | undefined;
      const log = known ?? (await this.#reader.logTail(namespace, name, container, false)) ?? [];
      const hasErrors = loggedErrors(log).length > 0 || log.some((line) => line.includes(' 404 '));
      if (hasErrors) this.#logsWithErrors.set(key, log);
      return hasErrors;
    };
    return this.#send(`errors ${namespace}/${name}/${container}`, read) ?? false;
  }

  log(pod: Pod, container: string, previous: boolean): readonly string[] | undefined {
    const { namespace = '', name = '' } = pod.metadata;
    // The Secrets are queued first, so that the limit on requests never leaves a log without them.
    for (const [kind, secret] of podReferences(pod as unknown as JsonObject))
      if (kind === 'secret' && !pod.spec?.imagePullSecrets?.some((one) => one.name === secret))
        this.data(namespace, { kind: 'Secret', name: secret });
    const key = logKey(namespace, name, container, previous);
    // A log that is already here also waits for the next round, which reads those Secrets.
    const lines = this.#send(
      key,
      async () => this.#logsWithErrors.get(key) ?? this.#reader.logTail(namespace, name, container, previous),
    );
    return this.#dataBytes > dataBytesMax ? undefined : lines?.map((line) => this.redact(namespace, line));
  }

  redact(namespace: string, text: string): string {
    return this.#secretValues.get(namespace)?.redact(text) ?? text;
  }

  #isListed(resource: Resource, namespace: string | undefined): boolean {
    const isInScope = this.#scope === undefined || !resource.namespaced || namespace === this.#scope;
    return isInScope && this.#snapshot.listed.has(resourceName(resource));
  }

  #listed<T>(resource: Resource, namespace: string | undefined): readonly (T & ApiObject)[] {
    const key = `listed ${resourceName(resource)}/${namespace ?? ''}`;
    if (!this.#answers.has(key))
      this.#answers.set(key, relatedIn(this.#snapshot.cluster, new Set(), false).list(resource, namespace) ?? []);
    return this.#answers.get(key) as readonly (T & ApiObject)[];
  }

  #send<T>(key: string, fetch: () => Promise<T>): T | undefined {
    if (!this.#answers.has(key) && this.#requests < requestsMax) {
      this.#requests++;
      this.#answers.set(key, undefined);
      this.#queue.set(key, fetch);
    }
    return this.#answers.get(key) as T | undefined;
  }

  #dataOf({ data, binaryData, type, metadata }: DataObject, isSecret: boolean, namespace: string): Data {
    if (isSecret) {
      const values = this.#secretValues.get(namespace) ?? new SecretValues();
      this.#secretValues.set(namespace, values);
      values.addSecret({ type, data });
    }
    const entries = Object.entries(data ?? {}).map(([key, stored]) => {
      this.#dataBytes += stored.length;
      if (!isSecret) return [key, entryOf(stored)] as const;
      const value = Buffer.from(stored, 'base64').toString();
      return [key, { ...entryOf(value), text: undefined }] as const;
    });
    const binary = Object.keys(binaryData ?? {}).map((key) => [key, { text: undefined, flaw: undefined }] as const);
    const times = (metadata.managedFields ?? [])
      .filter(({ fieldsV1 }) => Object.hasOwn(Object(fieldsV1) as object, 'f:data'))
      .map(({ time }) => Date.parse(time ?? '') || 0);
    return {
      entries: new Map<string, DataEntry>([...entries, ...binary]),
      type,
      registries: isSecret ? registriesIn(data?.['.dockerconfigjson']) : undefined,
      writtenAt: Math.max(0, ...times) || undefined,
    };
  }
}
