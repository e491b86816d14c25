import { typeNameOf } from '../../api/codec/find-type.ts';
import { readJson } from '../../api/decode/json-text.ts';
import { applyJsonPatch } from '../../api/patch/json-patch.ts';
import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { applyStrategicMergePatch } from '../../api/patch/strategic-merge.ts';
import { splitApiVersion } from '../../api/meta/accessors.ts';
import { YamlError } from '../../api/yaml/errors.ts';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { jsonText } from '../../base/json-text.ts';
import type { JsonValue } from '../../base/json.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import { causeOf, changeCause } from '../changes/change-cause.ts';
import { dryRunOf, localServerDryRun } from '../changes/dry-run.ts';
import { lateResultPrinter } from '../changes/result-printer.ts';
import { patchObject, patchTypes } from '../changes/write-requests.ts';
import type { Call, Command } from '../command.ts';
import { Failure, rejectIf, StatusError } from '../failure.ts';
import { fileFlags, printFlags, recordFlags, writeFlags } from '../flags/flag-sets.ts';
import { on, text } from '../flags/flag.ts';
import { failedRead } from '../objects/file-bytes.ts';
import { forEachObject } from '../objects/read-objects.ts';
import { asJson, fromJson, type KubeObject } from '../server/object.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';

type Type = 'strategic' | 'merge' | 'json';
const manager = 'kubectl-patch';

function typeOf({ flags }: Call): Type {
  const type = flags.text('type', 'strategic').toLowerCase();
  if (type !== 'strategic' && type !== 'merge' && type !== 'json')
    throw new Failure(`error: --type must be one of [json merge strategic], not ${JSON.stringify(flags.text('type'))}`);
  return type;
}

/** Returns the patch as JSON. Text that starts like JSON is sent unchanged for the server to validate. */
async function patchText({ flags, terminal }: Call): Promise<string> {
  const [patch, file] = [flags.text('patch', ''), flags.text('patch-file', '')];
  const text =
    file === '' ? patch : await terminal.readFile(file).catch(failedRead('unable to read patch file: ', file));
  try {
    return /^\s*\{/.test(text) ? text : jsonText(readYaml(text, { sortKeys: true }));
  } catch (err) {
    if (!(err instanceof YamlError)) throw err;
    throw new Failure(`error: unable to parse ${JSON.stringify(patch)}: ${err.message}`);
  }
}

function parsePatch(type: Type, text: string): JsonValue {
  const patch = attempt(() => readJson(text));
  if (patch !== undefined && Array.isArray(patch) === (type === 'json')) return patch;
  const messages = {
    strategic: 'invalid JSON document',
    merge: 'Invalid JSON Patch',
    json: 'json: cannot unmarshal object into Go value of type jsonpatch.Patch',
  };
  throw new Failure(`error: ${messages[type]}`);
}

function patchedHere(object: KubeObject, type: Type, body: string): KubeObject {
  const patch = parsePatch(type, body);
  try {
    if (type === 'json') return fromJson(applyJsonPatch(asJson(object), patch));
    if (type === 'merge') return fromJson(applyMergePatch(asJson(object), patch));
    const { group, version } = splitApiVersion(object.apiVersion);
    const typeName = typeNameOf(group, version, object.kind);
    if (typeName === undefined)
      throw new Failure(
        `error: strategic merge patch is not supported for ${group}/${version}, Kind=${object.kind} locally, try --type merge`,
      );
    return fromJson(applyStrategicMergePatch(asJson(object), patch, typeName));
  } catch (err) {
    if (err instanceof Failure) throw err;
    throw new Failure(`error: ${errorMessage(err)}`);
  }
}

async function run(call: Call): Promise<undefined> {
  const { flags } = call;
  const print = await lateResultPrinter(call);
  rejectIf(
    [flags.isSet('patch') && flags.isSet('patch-file'), 'cannot specify --patch and --patch-file together'],
    [
      !flags.isSet('patch') && !flags.isSet('patch-file'),
      'must specify --patch or --patch-file containing the contents of the patch',
    ],
    [flags.on('local') && flags.args.length > 0, 'cannot specify --local and server resources'],
    localServerDryRun(call),
  );
  const type = typeOf(call);
  const body = await patchText(call);
  const done = (before: KubeObject, after: KubeObject): string =>
    jsonText(withSortedKeys(asJson(before))) === jsonText(withSortedKeys(asJson(after)))
      ? 'patched (no change)'
      : 'patched';
  const subresource = flags.text('subresource');
  const count = await forEachObject(
    call,
    async ({ kind, object, ...location }) => {
      if (dryRunOf(call) === 'client' || flags.on('local')) {
        const next = patchedHere(object, type, body);
        print(next, done(object, next));
        return;
      }
      const patch = { type, body, manager, subresource } as const;
      const reply = await patchObject(call, { kind, ...location }, patch).catch((err: unknown) => {
        if (!(err instanceof StatusError) || err.status.code !== 415) throw err;
        const group = `${kind.group}/`;
        throw new Failure(
          `error: ${patchTypes[type]} is not supported by ${group}${kind.version}, Kind=${kind.kind}: ${err.message}`,
        );
      });
      const cause = causeOf(call);
      const reason = { metadata: { annotations: { [changeCause]: cause } } };
      print(
        cause === undefined
          ? reply
          : await patchObject(call, { kind, ...location }, { type: 'merge', body: reason, manager, subresource }),
        done(object, reply),
      );
    },
    { subresource, asWritten: true },
  );
  rejectIf([count === 0, 'no objects passed to patch']);
  return undefined;
}

export const patch: Command = {
  summary: 'Update fields of a resource',
  names: 'objects',
  usage: '(-f FILENAME | TYPE NAME) [-p PATCH|--patch-file FILE]',
  writes: true,
  flags: {
    ...fileFlags,
    ...printFlags,
    ...writeFlags,
    ...recordFlags,
    local: on(),
    patch: text('p'),
    'patch-file': text(),
    subresource: text(),
    type: text(),
  },
  run,
};
