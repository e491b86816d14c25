import { checkConfigKey } from '../../../api/names.ts';
import type { JsonObject } from '../../../base/json.ts';
import { jsonText } from '../../../base/json-text.ts';
import { utf8Text } from '../../base64.ts';
import type { Call } from '../../command.ts';
import { Failure, rejectIf } from '../../failure.ts';
import { list, many, on } from '../../flags/flag.ts';
import { readEnvLines } from '../../objects/env-lines.ts';
import { fileErrorReason, readBytes } from '../../objects/file-bytes.ts';
import { withSlashes } from '../../objects/local-path.ts';
import type { Draft } from './generator.ts';
import { withSortedKeys } from '../../../base/sort-keys.ts';

export const sourceFlags = {
  'from-file': list(),
  'from-literal': many(),
  'from-env-file': list(),
  'append-hash': on(),
};

type DataEntry = readonly [key: string, value: Uint8Array];

/** Returns the data of a ConfigMap or Secret from flags and files. Throws Failure with upstream's message. */
export async function dataFromSources(
  call: Call,
  kind: 'ConfigMap' | 'Secret',
  name: string,
  files = call.flags.all('from-file'),
): Promise<readonly DataEntry[]> {
  const { flags, terminal } = call;
  const isMixed = flags.has('from-env-file') && (flags.has('from-file') || flags.has('from-literal'));
  rejectIf([isMixed, 'from-env-file cannot be combined with from-file or from-literal']);
  const data = new Map<string, Uint8Array>();
  const put = (key: string, value: Uint8Array | string): void => {
    const [problems, other] = [checkConfigKey(key), data.get(key)];
    const where = `${other !== undefined && utf8Text(other) === undefined ? 'Binary' : ''}Data for ConfigMap "${name}"`;
    if (kind === 'Secret')
      rejectIf(
        [problems.length > 0, `${JSON.stringify(key)} is not valid key name for a Secret ${problems.join(';')}`],
        [other !== undefined, `cannot add key ${key}, another key by that name already exists`],
      );
    rejectIf(
      [problems.length > 0, `${JSON.stringify(key)} is not a valid key name for a ConfigMap: ${problems.join(',')}`],
      [
        other !== undefined,
        `cannot add key ${JSON.stringify(key)}, another key by that name already exists in ${where}`,
      ],
    );
    data.set(key, typeof value === 'string' ? new TextEncoder().encode(value) : value);
  };
  const putLiterals = (): void => {
    for (const literal of flags.all('from-literal')) {
      const at = literal.indexOf('=');
      rejectIf([at < 1, `invalid literal source ${literal}, expected key=value`]);
      put(literal.slice(0, at), literal.slice(at + 1));
    }
  };
  // The order decides which error is reported.
  if (kind === 'Secret') putLiterals();
  for (const source of files) for (const [key, bytes] of await filesOf(call, source)) put(key, bytes);
  if (kind === 'ConfigMap') putLiterals();
  for (const file of flags.all('from-env-file')) {
    const isDirectory = (await terminal.listDirectory?.(file)) !== undefined;
    rejectIf([isDirectory, `env ${kind === 'Secret' ? 'secret' : 'config'} file cannot be a directory`]);
    const lookUp = (key: string): string | undefined => terminal.environment?.[key];
    const reject = (message: string): Failure => new Failure(`error: ${message}`);
    for (const [key, value] of readEnvLines(await readSource(call, file), { file, lookUp, reject })) put(key, value);
  }
  return [...data];
}

async function readSource({ terminal }: Call, path: string): Promise<Uint8Array> {
  // Unlike --filename, these flags take neither a URL nor standard input.
  const local = path === '-' || /^https?:\/\//.test(path) ? `./${path}` : path;
  return readBytes(terminal, local).catch((err: unknown) => {
    throw new Failure(`error: error reading ${path}: ${fileErrorReason(err)}`);
  });
}

/** `PATH`, `KEY=PATH`, or a directory with a file for each key. Links in a directory are skipped. */
async function filesOf(call: Call, source: string): Promise<readonly DataEntry[]> {
  const { terminal } = call;
  const [key, path = '', ...more] = source.includes('=') ? source.split('=') : [undefined, source];
  rejectIf(
    [more.length > 0, "key names or file paths cannot contain '='"],
    [key === '', `key name for file path ${path} missing`],
    [key !== undefined && path === '', `file path for key name ${key} missing`],
  );
  const names = await terminal.listDirectory?.(path);
  if (names === undefined)
    return [[key ?? withSlashes(terminal, path).split('/').at(-1) ?? '', await readSource(call, path)]];
  rejectIf([key !== undefined, 'cannot give a key name for a directory path']);
  const found: DataEntry[] = [];
  for (const name of names) {
    const below = `${path.replace(/\/$/, '')}/${name}`;
    const isSkipped =
      (await terminal.isLink?.(below)) === true || (await terminal.listDirectory?.(below)) !== undefined;
    if (!isSkipped) found.push([name, await readSource(call, below)]);
  }
  return found;
}

/** --append-hash: adds a hash of the content to the name. */
export async function withHashedName({ flags }: Call, draft: Draft): Promise<Draft> {
  if (!flags.on('append-hash')) return draft;
  const { kind, metadata, data = {}, binaryData, type = '' } = draft;
  const content = { kind, name: metadata['name'], data, binaryData, ...(kind === 'Secret' && { type }) };
  const { nameHash } = await import('../../kustomize/generate.ts');
  const hash = await nameHash(jsonText(withSortedKeys(content as JsonObject)));
  return { ...draft, metadata: { ...metadata, name: `${String(metadata['name'])}-${hash}` } };
}
