import { sameTaint } from '../../../api/tolerations.ts';
import type { Taint } from '../../../generated/types/core-v1.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import { formatTaint } from '../../changes/taint-text.ts';
import { patchObject } from '../../changes/write-requests.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf, throwAll, usageFailure } from '../../failure.ts';
import { printFlags, validateFlags, writeFlags } from '../../flags/flag-sets.ts';
import { on, text } from '../../flags/flag.ts';
import { splitPairs } from '../../objects/pairs.ts';
import { forEachObject } from '../../objects/read-objects.ts';
import { findKind } from '../../server/kind.ts';
import { asJson, type KubeObject } from '../../server/object.ts';
import { twoWayStrategicPatch } from '../../changes/strategic-patch.ts';
import { typeNameOf } from '../../../api/codec/find-type.ts';

const effects = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];
const keyForm = /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[a-z0-9]([-\w.]{0,61}[a-z0-9])?$/i;

/** `key=value:effect`. For a removal, an empty effect matches all effects. */
interface TaintSpec {
  readonly key: string;
  readonly value?: string;
  readonly effect: string;
}

interface TaintChanges {
  readonly added: readonly Taint[];
  readonly removed: readonly TaintSpec[];
}

function parseTaint(spec: string, fail: (why: string) => Failure): TaintSpec {
  const [pair = '', effect, ...more] = spec.split(':');
  if (more.length > 0) throw fail(`invalid taint spec: ${spec}`);
  if (effect !== undefined && !effects.includes(effect))
    throw fail(`invalid taint effect: ${effect}, unsupported taint effect`);
  const [key = '', value, ...rest] = effect === undefined ? [pair] : pair.split('=');
  if (rest.length > 0) throw fail(`invalid taint spec: ${spec}`);
  if (!keyForm.test(key))
    throw fail(
      `invalid taint spec: ${spec}, name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')`,
    );
  return { key, effect: effect ?? '', ...(value !== undefined && value !== '' && { value }) };
}

function changesOf(call: Call, specs: readonly string[]): TaintChanges {
  const fail = (why: string): Failure => usageFailure(call.command, why);
  const [added, removed]: [Taint[], TaintSpec[]] = [[], []];
  for (const spec of specs) {
    if (spec.endsWith('-')) {
      removed.push(parseTaint(spec.slice(0, -1), fail));
      continue;
    }
    const taint = parseTaint(spec, fail) as Taint;
    if (!effects.includes(taint.effect)) throw fail(`invalid taint spec: ${spec}`);
    if (added.some((other) => sameTaint(other, taint)))
      throw fail(`duplicated taints with the same key and effect: ${formatTaint(taint)}`);
    added.push(taint);
  }
  return { added, removed };
}

function rejectContradictions({ added, removed }: TaintChanges): void {
  const both = removed.filter(({ key, effect }) =>
    added.some((taint) => taint.key === key && (effect === '' || taint.effect === effect)),
  );
  if (both.length > 0)
    throw new Failure(
      `error: can not both modify and remove the following taint(s) in the same command: ${both.map(({ key, effect }) => `${key}=${effect}`).join(', ')}`,
    );
}

interface Outcome {
  readonly taints: readonly Taint[];
  readonly done: string;
}

function changed(before: readonly Taint[], { added, removed }: TaintChanges, overwrites: boolean): Outcome {
  const together = [...added, ...before.filter((taint) => !added.some((other) => sameTaint(other, taint)))];
  const grew = together.length !== before.length;
  const missing: Failure[] = [];
  let taints = together;
  let shrank = false;
  for (const spec of removed) {
    const left = taints.filter(({ key, effect }) => key !== spec.key || (spec.effect !== '' && effect !== spec.effect));
    shrank = left.length !== taints.length;
    if (!shrank)
      missing.push(new Failure(`error: taint ${JSON.stringify(formatTaint({ ...spec, value: '' }))} not found`));
    taints = left;
  }
  throwAll(missing);
  return { taints, done: (grew && shrank) || overwrites ? 'modified' : grew ? 'tainted' : 'untainted' };
}

/** Tells taints (`k=v:NoSchedule k-`) from resources (`node a b`). */
const isTaint = (arg: string): boolean => /[=:]|-$/.test(arg);

async function run(call: Call): Promise<undefined> {
  const { flags, server } = call;
  dryRunOf(call);
  const { resources, pairs: specs } = splitPairs(flags.args, 'taint', isTaint);
  const [type = '', ...names] = resources;
  if (type === '') throw new Failure('error: one or more resources must be specified as <resource> <name>');
  if (specs.length === 0) throw new Failure('error: at least one taint update is required');
  const changes = changesOf(call, specs);
  const kind = findKind(await server.kinds(), type);
  if (kind === undefined) throw new Failure(`the server doesn't have a resource type "${type}"`);
  rejectIf([kind.kind !== 'Node', `invalid resource type ${type}, only node types are supported`]);
  rejectContradictions(changes);
  rejectIf([
    flags.on('all') && flags.has('selector'),
    "setting 'all' parameter with a non empty selector is prohibited",
  ]);
  const selects = flags.on('all') || flags.text('selector', '') !== '';
  if (!selects && names.length === 0)
    throw new Failure("error: at least one resource name must be specified since 'all' parameter is not set");
  const overwrites = flags.on('overwrite');
  await forEachObject(
    call,
    async (found) => {
      const before = (found.object['spec'] as { readonly taints?: readonly Taint[] }).taints ?? [];
      const taken = changes.added.filter((taint) => before.some((other) => sameTaint(other, taint)));
      if (taken.length > 0 && !overwrites)
        throw new Failure(
          `error: node ${found.name} already has ${taken.map(({ key }) => key).join(',')} taint(s) with same effect(s) and --overwrite is false`,
        );
      const { taints, done } = changed(before, changes, overwrites);
      const isLocal = dryRunOf(call) === 'client';
      const print = await resultPrinter(call, { typed: !isLocal, separates: false });
      const spec = { ...(found.object['spec'] as object), taints: taints.length === 0 ? undefined : taints };
      const wanted: KubeObject = { ...found.object, spec };
      const body = twoWayStrategicPatch(asJson(found.object), asJson(wanted), typeNameOf('', 'v1', 'Node') ?? '');
      const after = isLocal
        ? wanted
        : await patchObject(call, found, { type: 'strategic', body, manager: 'kubectl-taint', validated: true });
      print(after, done);
    },
    { args: ['nodes', ...(selects ? [] : names)], typed: true },
  );
  return undefined;
}

export const taint: Command = {
  summary: 'Update the taints on one or more nodes',
  usage: 'NODE NAME KEY_1=VAL_1:TAINT_EFFECT_1 ... KEY_N=VAL_N:TAINT_EFFECT_N',
  writes: true,
  flags: { ...printFlags, ...writeFlags, ...validateFlags, all: on(), overwrite: on(), selector: text('l') },
  run,
};
