import { createHash } from 'node:crypto';
import { watch, type FSWatcher } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { apiReference } from '../../api/api-references.ts';
import { readYamlDocuments } from '../../api/yaml/read-yaml.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage, isNotFound } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { configHashAnnotation, configSeenAnnotation, configSourceAnnotation } from '../contracts/labels.ts';

const manifestBytesMax = 10 * 1024 * 1024;
/** A manifest is parsed in one step, so these limits bound how long it blocks probes and pod workers. */
const manifestLimits = { bytesMax: manifestBytesMax, tokensMax: 200_000, quotedLengthMax: 1536 * 1024 };
/** The delay after a file event, so that the manifest is completely written. */
const settleMs = 50;

export interface StaticPodOptions {
  readonly directory: string;
  readonly nodeName: string;
  readonly checkMs: number;
  /** Sets the defaults that an API server would set. */
  readonly defaults: (pod: JsonObject) => JsonObject;
}

/**
 * Reads pods from manifest files in a directory. Changes are detected immediately if the directory can be watched, and
 * in any case every `checkMs`. An invalid file is reported and ignored, and its pod keeps running until the file is
 * valid again. Pods also keep running while the directory or their file cannot be read.
 */
export class StaticPods implements Runnable {
  readonly name = 'static pods';
  readonly #options: StaticPodOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #onPods: (pods: readonly Pod[], isComplete: boolean) => void;
  readonly #files = new Map<string, { readonly text: string; readonly pods: readonly Pod[] }>();
  constructor(
    options: StaticPodOptions,
    deps: ServiceDependencies & {
      /** `isComplete` means that every file has been read at least once. Otherwise some pods may be missing. */
      readonly onPods: (pods: readonly Pod[], isComplete: boolean) => void;
    },
  ) {
    this.#options = options;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
    this.#onPods = deps.onPods;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      // Changes made during the scan trigger another scan.
      const changed = this.#wait(signal);
      await this.#readDirectory();
      await changed;
    }
  }

  async #wait(signal: AbortSignal): Promise<void> {
    await new Promise<void>((resolve) => {
      let watcher: FSWatcher | undefined;
      const timers: Timer[] = [];
      const done = (): void => {
        watcher?.close();
        for (const timer of timers) timer.cancel();
        signal.removeEventListener('abort', done);
        resolve();
      };
      signal.addEventListener('abort', done, { once: true });
      timers.push(relaxed(this.#clock).after(this.#options.checkMs, done));
      try {
        watcher = watch(this.#options.directory, () => {
          timers.push(this.#clock.after(settleMs, done));
        });
        watcher.on('error', () => watcher?.close());
      } catch {
        // The directory does not exist yet, or inotify watches are exhausted. Rely on the timer.
        watcher = undefined;
      }
      if (signal.aborted) done();
    });
  }

  async #readDirectory(): Promise<void> {
    const names = await this.#list();
    if (names === undefined) return;
    for (const name of this.#files.keys()) if (!names.includes(name)) this.#files.delete(name);
    let isComplete = true;
    for (const name of names) isComplete = (await this.#read(name)) && isComplete;
    this.#onPods(
      [...this.#files.values()].flatMap(({ pods }) => pods),
      isComplete,
    );
  }

  /** Returns undefined if the directory cannot be read. */
  async #list(): Promise<readonly string[] | undefined> {
    try {
      const entries = await readdir(this.#options.directory, { withFileTypes: true });
      return entries
        .filter((entry) => !entry.isDirectory() && !entry.name.startsWith('.'))
        .map(({ name }) => name)
        .sort();
    } catch (err) {
      if (isNotFound(err)) return [];
      this.#logger.warn(
        { directory: this.#options.directory, cause: errorMessage(err) },
        'cannot read the static pod directory; keeping existing static pods',
      );
      return undefined;
    }
  }

  /** Returns false if nothing is known about the file because it cannot be read. */
  async #read(name: string): Promise<boolean> {
    const file = path.join(this.#options.directory, name);
    const known = this.#files.get(name);
    let content: Buffer;
    try {
      // Stat first, because reading a pipe would block forever.
      const found = await stat(file);
      if (!found.isFile()) return true;
      if (found.size > manifestBytesMax) {
        this.#logger.error({ file, limit: manifestBytesMax }, 'static pod manifest is too large');
        return true;
      }
      content = await readFile(file);
    } catch (err) {
      if (isNotFound(err)) this.#files.delete(name);
      else this.#logger.error({ file, cause: errorMessage(err) }, 'cannot read static pod manifest');
      return isNotFound(err) || known !== undefined;
    }
    try {
      // Decode as Latin-1, because the text is used only to detect changes.
      const text = content.toString('latin1');
      if (known?.text === text) return true;
      const pods = parseManifest(content).map((pod) => this.#complete(pod, file));
      this.#files.set(name, { text, pods });
    } catch (err) {
      this.#logger.error({ file, cause: errorMessage(err) }, 'invalid static pod manifest');
    }
    return true;
  }

  /** Throws if the pod references API objects, because the author of a manifest has no API permissions. */
  #complete(pod: JsonObject, file: string): Pod {
    const whole = this.#options.defaults(pod);
    const named = apiReference(whole);
    if (named !== undefined) throw new KubeletError('badManifest', `static pods may not reference ${named}`);
    return completeStaticPod(whole, {
      nodeName: this.#options.nodeName,
      file,
      seen: new Date(this.#clock.nowMs()).toISOString(),
    });
  }
}

/** Parses the pods of one manifest file: YAML or JSON, one or more documents, or a list of pods. */
export function parseManifest(content: Uint8Array | string): readonly JsonObject[] {
  let documents: readonly unknown[];
  try {
    documents = [...readYamlDocuments(content, { limits: manifestLimits })];
  } catch (err) {
    throw new KubeletError('badManifest', errorMessage(err));
  }
  const found: JsonObject[] = [];
  for (const value of documents) {
    if (!isJsonObject(value)) throw new KubeletError('badManifest', 'a manifest must be an object');
    const items = value['kind'] === 'PodList' || value['kind'] === 'List' ? value['items'] : [value];
    for (const item of Array.isArray(items) ? (items as readonly unknown[]) : []) found.push(assertPod(item));
  }
  return found;
}

function assertPod(value: unknown): JsonObject {
  if (!isJsonObject(value) || value['apiVersion'] !== 'v1' || value['kind'] !== 'Pod')
    throw new KubeletError('badManifest', 'a manifest must contain pods: apiVersion v1, kind Pod');
  const { metadata, spec } = value;
  if (!isJsonObject(metadata) || typeof metadata['name'] !== 'string' || metadata['name'] === '')
    throw new KubeletError('badManifest', 'metadata.name: Required value');
  if (!isJsonObject(spec) || !Array.isArray(spec['containers']) || spec['containers'].length === 0)
    throw new KubeletError('badManifest', 'spec.containers: Required value');
  return value;
}

/**
 * Adds the node's name to a static pod's name and computes its uid from the manifest, so that it stays the same after a
 * restart.
 */
export function completeStaticPod(
  pod: JsonObject,
  { nodeName, file, seen }: { readonly nodeName: string; readonly file: string; readonly seen: string },
): Pod {
  const metadata = pod['metadata'] as JsonObject;
  const spec = pod['spec'] as JsonObject;
  const digest = createHash('md5')
    .update(JSON.stringify(pod))
    .update(`host:${nodeName}`)
    .update(`file:${file}`)
    .digest('hex');
  const uid = (metadata['uid'] as string | undefined) ?? digest;
  return {
    ...pod,
    metadata: {
      ...metadata,
      name: `${String(metadata['name'])}-${nodeName.toLowerCase()}`,
      namespace: metadata['namespace'] ?? 'default',
      uid,
      annotations: {
        ...(metadata['annotations'] as JsonObject | undefined),
        [configHashAnnotation]: uid,
        [configSeenAnnotation]: seen,
        [configSourceAnnotation]: 'file',
      },
    },
    spec: {
      ...spec,
      nodeName,
      tolerations: [
        { operator: 'Exists', effect: 'NoExecute' },
        ...((spec['tolerations'] as readonly JsonObject[] | undefined) ?? []),
      ],
    },
    status: { phase: 'Pending' },
  } as unknown as Pod;
}
