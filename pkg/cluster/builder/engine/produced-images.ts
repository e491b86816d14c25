/** Reads from a request of Docker's API, and from its response, which images it has produced. */
import { attempt } from '../../../base/errors.ts';
import { jsonObjects, objectOrEmpty, parseJsonObject, textOrEmpty, type JsonValue } from '../../../base/json.ts';
import { withoutTag } from '../../../cri/client/image-name.ts';
import { fullImageName } from '../../images/oci/layout-index.ts';
import { isDigest } from '../../images/oci/oci.ts';
import type { RegistryLogin } from '../../images/outbound/host-credentials.ts';

/** Returns the login that a client has sent for the registry of an image, which is given by its full name. */
export type ClientLogins = (name: string) => RegistryLogin | undefined;

export interface ProducedImage {
  /** The full name. */
  readonly name: string;
  /** Undefined if the response does not state it. */
  readonly digest: string | undefined;
  /** `base` is an image that the classic builder has pulled for itself. */
  readonly origin: 'local' | 'pulled' | 'base';
  /** Set if the registry has answered a pull that the cluster could have answered with a loaded image. */
  readonly isFromRegistry?: boolean;
  readonly logins?: ClientLogins | undefined;
}

/** An output of a build. */
export interface Exporter {
  readonly type: string;
  readonly attributes: Readonly<Record<string, string>>;
}

/** A longer message is the output of a step. */
const messageCharactersMax = 2 ** 20;

const fullNames = (names: readonly string[]): readonly string[] => names.flatMap((name) => fullImageName(name) ?? []);

/** Returns the names that an exporter stores in the engine. The others write to the client. */
export function exportedNames({ type, attributes }: Exporter): readonly string[] {
  const isStored = (type === 'moby' || type === 'image') && attributes['store'] !== 'false';
  return isStored ? fullNames(attributes['name']?.split(',') ?? []) : [];
}

/** Returns the names that an exporter of an image, or of a build cache, pushes. */
export function pushedNames({ type, attributes }: Exporter): readonly string[] {
  const pushes = type === 'registry' || (attributes['push'] ?? 'false') !== 'false';
  return pushes ? fullNames((attributes['ref'] ?? attributes['name'] ?? '').split(',')) : [];
}

/** Returns the exporter of a request to /build. */
export function requestedExporter(query: URLSearchParams): Exporter {
  const outputs = query.get('version') === '2' ? query.get('outputs') : null;
  const [output] = jsonObjects(attempt(() => JSON.parse(outputs ?? '[]') as JsonValue));
  const attributes = objectOrEmpty(output?.['Attrs']) as Exporter['attributes'];
  const name = query.getAll('t').join(',') || textOrEmpty(attributes['name']);
  return { type: textOrEmpty(output?.['Type']) || 'moby', attributes: { ...attributes, name } };
}

/** Returns the name in a parameter. The parameter `tag` can replace its tag, also with a digest. */
export function requestedName(query: URLSearchParams, parameter: 'repo' | 'fromImage'): string | undefined {
  const name = fullImageName(query.get(parameter) ?? '');
  const tag = query.get('tag') ?? '';
  if (name === undefined || tag === '') {
    return name;
  }
  return fullImageName(`${withoutTag(name)}${tag.includes(':') ? '@' : ':'}${tag}`);
}

export type NamingAction = 'build' | 'load' | 'pull' | 'import' | 'tag';

/** Follows the messages of one response. */
export class ProducedImages {
  /** The names that the request itself states. */
  readonly requestedNames: readonly string[];
  /** Whether this is a build that is not quiet. */
  readonly hasStepOutput: boolean;
  readonly #action: NamingAction;
  readonly #reported: ProducedImage[] = [];
  #resultDigest: string | undefined;
  #pulledDigest: string | undefined;
  #hasFailed = false;
  #partialLine = '';
  constructor(action: NamingAction, query: URLSearchParams) {
    this.#action = action;
    this.hasStepOutput = action === 'build' && /^(|0|no|false|none)$/i.test(query.get('q') ?? '');
    const name = action === 'tag' || action === 'import' ? requestedName(query, 'repo') : undefined;
    this.requestedNames = action === 'build' ? exportedNames(requestedExporter(query)) : fullNames([name ?? '']);
  }

  /** The digest of a result that has no name. */
  get untaggedDigest(): string | undefined {
    return this.#hasFailed || this.requestedNames.length > 0 ? undefined : this.#resultDigest;
  }

  read(text: string): void {
    const lines = (this.#partialLine + text).split('\n');
    this.#partialLine = (lines.pop() ?? '').slice(0, messageCharactersMax);
    for (const line of lines) {
      this.#readMessage(line);
    }
  }

  #readMessage(line: string): void {
    const { status, stream, aux } = parseJsonObject(line) ?? {};
    // The message of an error can exceed the limit, and is then not valid JSON.
    this.#hasFailed ||= /^\{"(error|errorDetail|message)":/.test(line);
    // A quiet build prints only the ID, and an import has it as its status.
    const printedId = textOrEmpty(stream)
      .replace(/^Loaded image ID: /, '')
      .trim();
    const ids = [objectOrEmpty(aux)['ID'], status, this.hasStepOutput ? undefined : printedId];
    this.#resultDigest = ids.find(isDigest) ?? this.#resultDigest;
    const statusText = textOrEmpty(status);
    this.#pulledDigest = /^Digest: (\S+)$/.exec(statusText)?.[1] ?? this.#pulledDigest;
    const [, pulled = ''] = /^Status: (?:Downloaded newer image|Image is up to date) for (\S+)$/.exec(statusText) ?? [];
    for (const name of fullNames([pulled])) {
      this.#reported.push({ name, digest: this.#pulledDigest, origin: this.#action === 'pull' ? 'pulled' : 'base' });
    }
    // In a build, a step can print the same text.
    const [, loaded = ''] = /^Loaded image: (\S+)\n$/.exec(this.#action === 'load' ? textOrEmpty(stream) : '') ?? [];
    for (const name of fullNames([loaded])) {
      this.#reported.push({ name, digest: undefined, origin: 'local' });
    }
  }

  /** Call this at the end of a response with a status of success. A request that has failed later produces nothing. */
  finish(): readonly ProducedImage[] {
    this.read('\n');
    if (this.#hasFailed) {
      return [];
    }
    if (this.#action === 'pull' && this.#reported.length === 0) {
      throw new Error('the engine has not reported what it has pulled');
    }
    const digest = this.#resultDigest;
    return [...this.#reported, ...this.requestedNames.map((name) => ({ name, digest, origin: 'local' as const }))];
  }
}
