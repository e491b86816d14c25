import { readEnvLines } from '../objects/env-lines.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { toBase64, utf8Text } from '../base64.ts';
import { BuildError, during } from './build-error.ts';
import type { KustomizationRoot } from './directory.ts';
import type { GeneratorRule, GeneratorOptions, Kustomization } from './kustomization.ts';
import { idText, BuiltObject, sameId } from './resource.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';

type Pair = readonly [key: string, value: Uint8Array | string];

/** Generates the ConfigMaps and Secrets of a kustomization, or merges them into existing ones. */
export async function generate(
  resources: BuiltObject[],
  kustomization: Kustomization,
  root: KustomizationRoot,
): Promise<void> {
  const { configMapGenerator = [], secretGenerator = [], generatorOptions = {} } = kustomization;
  for (const [kind, generators] of [
    ['ConfigMap', configMapGenerator],
    ['Secret', secretGenerator],
  ] as const)
    for (const generator of generators) {
      const generated = await resourceOf(kind, generator, merged(generator.options, generatorOptions), root);
      put(resources, generated, generator.behavior ?? '');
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
  root: KustomizationRoot,
): Promise<BuiltObject> {
  const { name = '', namespace = '', type = '' } = generator;
  if (name === '') throw new BuildError('a configmap must have a name');
  const [data, binary] = [new Map<string, string>(), new Map<string, string>()];
  for (const [key, value] of await during('loading KV pairs', () => pairsOf(generator, root))) {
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
    ...(kind === 'Secret' && { type: type || 'Opaque' }),
    ...((data.size > 0 || kind === 'Secret') && { data: Object.fromEntries(data) }),
    ...(binary.size > 0 && { binaryData: Object.fromEntries(binary) }),
    ...(immutable === true && { immutable }),
  });
  resource.needsHash = disableNameSuffixHash !== true;
  return resource;
}

/** Upstream wraps long values, and the line breaks are part of the name hash. */
function wrappedBase64(value: Uint8Array | string): string {
  const text = toBase64(value);
  return text.length < 70 ? text : text.replace(/.{1,70}/g, '$&\n');
}

async function pairsOf(generator: GeneratorRule, root: KustomizationRoot): Promise<readonly Pair[]> {
  const { literals = [], files = [], envs = [], env = '' } = generator;
  const pairs: Pair[] = [];
  const listed = (sources: readonly string[]): string => `[${sources.join(' ')}]`;
  const all = env === '' ? envs : [...envs, env];
  await during(`env source files: ${listed(all)}`, async () => {
    for (const file of all)
      pairs.push(
        ...readEnvLines(await root.read(file), {
          file,
          allowsAnyName: true,
          reject: (message) => new BuildError(message),
        }),
      );
  });
  await during(`literal sources ${listed(literals)}`, async () => {
    for (const literal of literals) {
      const at = literal.indexOf('=');
      if (at < 1) throw new BuildError(`invalid literal source ${literal}, expected key=value`);
      pairs.push([literal.slice(0, at), literal.slice(at + 1).replace(/^(["'])([^]*)\1$/, '$2')]);
    }
  });
  await during(`file sources: ${listed(files)}`, async () => {
    for (const source of files) pairs.push(await fileOf(source, root));
  });
  return pairs;
}

async function fileOf(source: string, root: KustomizationRoot): Promise<Pair> {
  const [first = '', second, ...more] = source.split('=');
  if (more.length > 0) throw new BuildError(`source ${JSON.stringify(source)} key name or file path contains '='`);
  if (second === undefined) return [first.split('/').at(-1) ?? '', await root.read(first)];
  const [missing, present] = first === '' ? ['key name for file path', second] : ['file path for key name', first];
  if (first === '' || second === '')
    throw new BuildError(`missing ${missing} ${JSON.stringify(present)} in source ${JSON.stringify(source)}`);
  return [first, await root.read(second)];
}

function put(resources: BuiltObject[], generated: BuiltObject, behavior: string): void {
  const matches = resources.filter((resource) => resource.ids.some((id) => sameId(id, generated.id)));
  const [old] = matches;
  const combines = behavior === 'merge' || behavior === 'replace';
  if (old === undefined) {
    if (combines) throw new BuildError(`id ${idText(generated.id)} does not exist; cannot merge or replace`);
    resources.push(generated);
    return;
  }
  if (matches.length > 1)
    throw new BuildError(`found multiple objects that could accept merge of ${idText(generated.id)}`);
  if (!combines)
    throw new BuildError(
      `id ${idText(generated.id)} exists; can not use behavior: '${behavior === '' ? 'unspecified' : behavior}', behavior must be merge or replace`,
    );
  for (const field of ['data', 'binaryData'])
    if (behavior === 'merge' && old.object[field] !== undefined)
      generated.object = {
        ...generated.object,
        [field]: { ...(old.object[field] as JsonObject), ...(generated.object[field] as JsonObject | undefined) },
      };
  const { name, namespace } = old.id;
  const labels = { ...old.texts('labels'), ...generated.texts('labels') };
  const annotations = { ...old.texts('annotations'), ...generated.texts('annotations') };
  generated.metadata({
    name,
    ...(namespace !== '' && { namespace }),
    ...(Object.keys(labels).length > 0 && { labels }),
    ...(Object.keys(annotations).length > 0 && { annotations }),
  });
  generated.needsHash &&= old.needsHash;
  generated.earlier.push(...old.earlier);
  generated.prefixes.push(...old.prefixes);
  generated.suffixes.push(...old.suffixes);
  resources[resources.indexOf(old)] = generated;
}

/** Replaces some hex digits with consonants, so that a hash cannot spell a word. */
const replacedDigits: Readonly<Record<string, string>> = { 0: 'g', 1: 'h', 3: 'k', a: 'm', e: 't' };

/** Returns a ten-character content hash, so that pods are replaced when their configuration changes. */
export async function contentHash({ kind, type, ...rest }: JsonObject): Promise<string> {
  const [data, more] = kind === 'Secret' ? ['data', 'stringData'] : ['data', 'binaryData'];
  const counted: Readonly<Record<string, JsonValue | undefined>> = {
    kind,
    // Upstream looks up the name at the wrong path, so it is always empty.
    name: '',
    ...(kind === 'Secret' && { type: type ?? '' }),
    [data]: rest[data] ?? '',
    ...(rest[more] !== undefined && { [more]: rest[more] }),
  };
  return nameHash(jsonText(withSortedKeys(counted)));
}

export async function nameHash(text: string): Promise<string> {
  const bytes = new TextEncoder().encode(text);
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
  const hex = Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return Array.from(hex.slice(0, 10), (digit) => replacedDigits[digit] ?? digit).join('');
}
