import { readEnvLines } from '../objects/env-lines.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { toBase64, utf8Text } from '../base64.ts';
import { sorted } from '../../api/jsonpath/template.ts';
import { BuildError, during } from './build-error.ts';
import type { Folder } from './directory.ts';
import type { GeneratorRule, GeneratorOptions, Kustomization } from './kustomization.ts';
import { idText, BuiltObject, sameId } from './resource.ts';

type Pair = readonly [key: string, value: Uint8Array | string];

/** Adds the ConfigMaps and Secrets that a kustomization describes, or merges them into those that are there. */
export async function generate(resources: BuiltObject[], kustomization: Kustomization, folder: Folder): Promise<void> {
  const { configMapGenerator = [], secretGenerator = [], generatorOptions = {} } = kustomization;
  for (const [kind, generators] of [
    ['ConfigMap', configMapGenerator],
    ['Secret', secretGenerator],
  ] as const)
    for (const generator of generators) {
      const made = await resourceOf(kind, generator, merged(generator.options, generatorOptions), folder);
      put(resources, made, generator.behavior ?? '');
    }
}

function merged(own: GeneratorOptions = {}, common: GeneratorOptions): GeneratorOptions {
  return {
    labels: { ...common.labels, ...own.labels },
    annotations: { ...common.annotations, ...own.annotations },
    disableNameSuffixHash: own.disableNameSuffixHash === true || common.disableNameSuffixHash === true,
    immutable: own.immutable === true || common.immutable === true,
  };
}

async function resourceOf(
  kind: 'ConfigMap' | 'Secret',
  generator: GeneratorRule,
  options: GeneratorOptions,
  folder: Folder,
): Promise<BuiltObject> {
  const { name = '', namespace = '', type = 'Opaque' } = generator;
  if (name === '') throw new BuildError('a configmap must have a name');
  const [data, binary] = [new Map<string, string>(), new Map<string, string>()];
  for (const [key, value] of await during('loading KV pairs', () => pairsOf(generator, folder))) {
    if (!/^[-._a-zA-Z0-9]+$/.test(key)) throw new BuildError(`${JSON.stringify(key)} is not a valid key name`);
    if (data.has(key) || binary.has(key))
      throw new BuildError(`configmap ${name} illegally repeats the key \`${key}\``);
    const text = kind === 'Secret' ? wrappedBase64(value) : typeof value === 'string' ? value : utf8Text(value);
    if (text === undefined) binary.set(key, wrappedBase64(value));
    else data.set(key, text);
  }
  const { labels = {}, annotations = {}, immutable, disableNameSuffixHash } = options;
  const resource = new BuiltObject({
    apiVersion: 'v1',
    kind,
    metadata: {
      name,
      ...(namespace !== '' && { namespace }),
      ...(Object.keys(labels).length > 0 && { labels }),
      ...(Object.keys(annotations).length > 0 && { annotations }),
    },
    ...(kind === 'Secret' && { type }),
    ...(data.size > 0 && { data: Object.fromEntries(data) }),
    ...(binary.size > 0 && { binaryData: Object.fromEntries(binary) }),
    ...(immutable === true && { immutable }),
  });
  resource.needsHash = disableNameSuffixHash !== true;
  return resource;
}

/** Upstream breaks long values into lines, and the hash of the name counts the breaks. */
function wrappedBase64(value: Uint8Array | string): string {
  const text = toBase64(value);
  return text.length < 70 ? text : text.replace(/.{1,70}/g, '$&\n');
}

async function pairsOf(generator: GeneratorRule, folder: Folder): Promise<readonly Pair[]> {
  const { literals = [], files = [], envs = [], env = '' } = generator;
  const pairs: Pair[] = [];
  const listed = (sources: readonly string[]): string => `[${sources.join(' ')}]`;
  const all = env === '' ? envs : [...envs, env];
  await during(`env source files: ${listed(all)}`, async () => {
    for (const file of all)
      pairs.push(...readEnvLines(await folder.read(file), { file, reject: (message) => new BuildError(message) }));
  });
  await during(`literal sources ${listed(literals)}`, async () => {
    for (const literal of literals) {
      const at = literal.indexOf('=');
      if (at < 1) throw new BuildError(`invalid literal source ${literal}, expected key=value`);
      pairs.push([literal.slice(0, at), literal.slice(at + 1).replace(/^(["'])([^]*)\1$/, '$2')]);
    }
  });
  await during(`file sources: ${listed(files)}`, async () => {
    for (const source of files) pairs.push(await fileOf(source, folder));
  });
  return pairs;
}

async function fileOf(source: string, folder: Folder): Promise<Pair> {
  const [first = '', second, ...more] = source.split('=');
  if (more.length > 0) throw new BuildError(`source ${JSON.stringify(source)} key name or file path contains '='`);
  if (second === undefined) return [first.split('/').at(-1) ?? '', await folder.read(first)];
  const [missing, present] = first === '' ? ['key name for file path', second] : ['file path for key name', first];
  if (first === '' || second === '')
    throw new BuildError(`missing ${missing} ${JSON.stringify(present)} in source ${JSON.stringify(source)}`);
  return [first, await folder.read(second)];
}

function put(resources: BuiltObject[], made: BuiltObject, behavior: string): void {
  const matches = resources.filter((resource) => resource.ids.some((id) => sameId(id, made.id)));
  const [old] = matches;
  const combines = behavior === 'merge' || behavior === 'replace';
  if (old === undefined) {
    if (combines) throw new BuildError(`id ${idText(made.id)} does not exist; cannot merge or replace`);
    resources.push(made);
    return;
  }
  if (matches.length > 1) throw new BuildError(`found multiple objects that could accept merge of ${idText(made.id)}`);
  if (!combines)
    throw new BuildError(
      `id ${idText(made.id)} exists; can not use behavior: '${behavior === '' ? 'unspecified' : behavior}', behavior must be merge or replace`,
    );
  for (const field of ['data', 'binaryData'])
    if (behavior === 'merge' && old.object[field] !== undefined)
      made.object = {
        ...made.object,
        [field]: { ...(old.object[field] as JsonObject), ...(made.object[field] as JsonObject | undefined) },
      };
  const { name, namespace } = old.id;
  const labels = { ...old.texts('labels'), ...made.texts('labels') };
  const annotations = { ...old.texts('annotations'), ...made.texts('annotations') };
  made.metadata({
    name,
    ...(namespace !== '' && { namespace }),
    ...(Object.keys(labels).length > 0 && { labels }),
    ...(Object.keys(annotations).length > 0 && { annotations }),
  });
  made.earlier.push(...old.earlier);
  made.prefixes.push(...old.prefixes);
  made.suffixes.push(...old.suffixes);
  resources[resources.indexOf(old)] = made;
}

/** Letters that make no words stand for some digits. */
const replacedDigits: Readonly<Record<string, string>> = { 0: 'g', 1: 'h', 3: 'k', a: 'm', e: 't' };

/** Ten letters that change with the content, so that pods are replaced when their configuration is. */
export async function contentHash({ kind, type, ...rest }: JsonObject): Promise<string> {
  const [data, more] = kind === 'Secret' ? ['data', 'stringData'] : ['data', 'binaryData'];
  const counted: Readonly<Record<string, JsonValue | undefined>> = {
    kind,
    // Upstream looks for the name where it is not, and so it never counts.
    name: '',
    ...(kind === 'Secret' && { type: type ?? '' }),
    [data]: rest[data] ?? '',
    ...(rest[more] !== undefined && { [more]: rest[more] }),
  };
  return nameHash(jsonText(sorted(counted)));
}

export async function nameHash(text: string): Promise<string> {
  const bytes = new TextEncoder().encode(text);
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
  const hex = Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return Array.from(hex.slice(0, 10), (digit) => replacedDigits[digit] ?? digit).join('');
}
