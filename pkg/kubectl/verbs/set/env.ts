import type { Container, EnvVar } from '../../../generated/types/core-v1.ts';
import { localServerDryRun } from '../../changes/dry-run.ts';
import { matchingContainers, podSpecOf, withContainers, withPodSpec } from '../../changes/pod-spec.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf } from '../../failure.ts';
import { list, many, on, text } from '../../flags/flag.ts';
import { allWithSelector } from '../../objects/choose.ts';
import { invalidEnvName, isEnvName } from '../../objects/env-lines.ts';
import { allObjects } from '../../objects/read-objects.ts';
import { type KubeObject, objectName } from '../../server/object.ts';
import { changeObjects, objectsToSet, withoutRecord } from './change-objects.ts';
import { listEnv } from './list-env.ts';

interface EnvChange {
  readonly added: readonly EnvVar[];
  readonly removed: readonly string[];
}

async function parse(call: Call, words: readonly string[]): Promise<EnvChange> {
  const { flags, terminal } = call;
  const specs: string[] = [];
  for (const word of [...flags.all('env'), ...words]) {
    if (word !== '-') specs.push(word);
    else {
      const lines = (await terminal.readFile('-')).split('\n').map((line) => line.replace(/#.*/, ''));
      specs.push(...lines.filter((line) => line.includes('=')));
    }
  }
  const added: EnvVar[] = [];
  const removed: string[] = [];
  for (const spec of specs) {
    const at = spec.indexOf('=');
    if (at < 0 && !spec.endsWith('-')) throw new Failure(`error: unknown environment variable: ${spec}`);
    if (at < 0) removed.push(spec.slice(0, -1));
    else if (!isEnvName(spec.slice(0, at))) throw new Failure(`error: ${invalidEnvName(spec.slice(0, at))}`);
    else added.push({ name: spec.slice(0, at), value: spec.slice(at + 1) });
  }
  if (added.some(({ name }) => removed.includes(name)))
    throw new Failure('error: can not both modify and remove the same environment variable in the same command');
  const prefix = flags.text('prefix', '');
  return {
    added: [...added, ...(await fromObject(call))].map((each) => ({ ...each, name: prefix + each.name })),
    removed,
  };
}

/** Implements --from: returns a variable for each key of a ConfigMap or Secret. */
async function fromObject(call: Call): Promise<readonly EnvVar[]> {
  const { flags, terminal } = call;
  const [from, keys] = [flags.text('from', ''), flags.all('keys')];
  if (from === '') return [];
  const found: EnvVar[] = [];
  if (flags.isSet('selector') && !flags.on('local'))
    throw new Failure('error: selectors and the all flag cannot be used when passing resource/name arguments');
  // --local must not contact the server, so upstream takes the objects of the files as the source.
  const sources = flags.on('local')
    ? await objectsToSet(call, [])
    : await allObjects({ ...call, flags: flags.only([from]) }, { args: [from] });
  for (const { object } of sources) {
    const field = { Secret: 'secretKeyRef', ConfigMap: 'configMapKeyRef' }[object.kind];
    if (field === undefined) throw new Failure('error: unsupported resource specified in --from');
    for (const key of Object.keys((object['data'] ?? {}) as object).sort()) {
      if (keys.length > 0 && !keys.includes(key)) continue;
      const name = key.replaceAll(/[^a-zA-Z0-9_]/g, '_').toUpperCase();
      if (name !== key) terminal.err(`Warning: key ${key} transferred to ${name}\n`);
      found.push({ name, valueFrom: { [field]: { name: objectName(object), key } } });
    }
  }
  return found;
}

function changed(container: Container, { added, removed }: EnvChange, overwrite: boolean): Container {
  const old = container.env ?? [];
  const taken = old.find(({ name, value }) => added.some((next) => next.name === name && next.value !== value));
  if (!overwrite && taken !== undefined)
    throw new Failure(`error: '${taken.name}' already has a value (${taken.value ?? ''}), and --overwrite is false`);
  const next = new Map(added.map((variable) => [variable.name, variable]));
  const kept = old.filter(({ name }) => !removed.includes(name)).map((variable) => next.get(variable.name) ?? variable);
  const names = new Set(kept.map(({ name }) => name));
  return { ...container, env: [...kept, ...added.filter(({ name }) => !names.has(name))] };
}

async function run(call: Call): Promise<undefined> {
  const { flags } = call;
  const isEnv = (word: string): boolean => /^[^]+=/.test(word) || word.endsWith('-');
  const first = flags.args.findIndex(isEnv);
  const at = first < 0 ? flags.args.length : first;
  const resources = flags.args.slice(0, at);
  const words = flags.args.slice(at);
  if (!words.every(isEnv))
    throw new Failure(`error: all resources must be specified before environment changes: ${flags.args.join(' ')}`);
  const print = await resultPrinter(call, { typed: true });
  rejectIf(
    ...allWithSelector(call),
    localServerDryRun(call),
    [
      resources.length === 0 && !flags.has('filename'),
      'one or more resources must be specified as <resource> <name> or <resource>/<name>',
    ],
    [flags.on('list') && flags.has('output'), '--list and --output may not be specified together'],
    [
      flags.has('keys') && !flags.isSet('from'),
      'when specifying --keys, a configmap or secret must be provided with --from',
    ],
  );
  const change = await parse(call, words);
  const objects = await objectsToSet(call, resources);
  const [pattern, overwrites] = [flags.text('containers', '*'), flags.on('overwrite', true)];
  const selected = (object: KubeObject): readonly Container[] => {
    const spec = podSpecOf(object);
    const containers = spec === undefined ? [] : matchingContainers(spec, pattern);
    if (spec !== undefined && containers.length === 0)
      call.terminal.err(
        `Warning: ${object.kind}/${objectName(object)} does not have any containers matching "${pattern}"\n`,
      );
    return containers;
  };
  if (flags.on('list')) {
    for (const { object } of objects)
      for (const container of selected(object)) await listEnv(call, object, changed(container, change, overwrites));
    return undefined;
  }
  await changeObjects(call, objects, print, {
    done: 'env updated',
    failure: 'failed to patch env update to pod template:',
    change: (object) => {
      selected(object);
      return withPodSpec(object, (spec) =>
        withContainers(spec, pattern, (container) => changed(container, change, overwrites)),
      );
    },
  });
  return undefined;
}

export const setEnv: Command = {
  summary: 'Update environment variables on a pod template',
  usage: 'RESOURCE/NAME KEY_1=VAL_1 ... KEY_N=VAL_N',
  writes: true,
  flags: {
    ...withoutRecord,
    containers: text('c'),
    env: many('e'),
    from: text(),
    keys: list(),
    list: on(),
    overwrite: on(),
    prefix: text(),
    resolve: on(),
  },
  run,
};
