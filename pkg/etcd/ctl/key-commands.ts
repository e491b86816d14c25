import { Range, type IRangeRequest } from 'etcd3';
import { onlyArgument, parseId, type CommandTable, type Invocation } from './command.ts';
import { badArguments, EtcdctlError } from './errors.ts';
import type { Flags, FlagTable } from './flags.ts';
import { omitEmpty } from './go-format.ts';
import { fieldLines, headerFields, headerJson, pairFields, pairJson } from './printer.ts';

const rangeFlags: FlagTable = {
  prefix: { type: 'bool', help: 'Select the keys that start with KEY' },
  'from-key': { type: 'bool', help: 'Select the keys that are greater than or equal to KEY' },
};

/** Returns the keys that the arguments KEY [RANGE_END] and the flags --prefix and --from-key select. */
export function keyRange(command: string, args: readonly string[], flags: Flags): { key: Buffer; range_end?: Buffer } {
  const [key, end] = args;
  const [isPrefix, isFromKey] = [flags.bool('prefix'), flags.bool('from-key')];
  // Upstream's get ignores further arguments.
  if (key === undefined || (args.length > 2 && command !== 'get'))
    throw badArguments(`${command} command needs one argument as key and an optional argument as range_end`);
  if (isPrefix && isFromKey)
    throw badArguments('`--prefix` and `--from-key` cannot be set at the same time, choose one');
  // etcd reads a range_end that is present but empty as "all keys from here on".
  if (!isPrefix && !isFromKey) return { key: Buffer.from(key), ...(end && { range_end: Buffer.from(end) }) };
  if (end !== undefined)
    throw badArguments('too many arguments, only accept one argument when `--prefix` or `--from-key` is set');
  const unbounded = Buffer.from([0]);
  if (key === '') return { key: unbounded, range_end: unbounded };
  return { key: Buffer.from(key), range_end: isPrefix ? Range.prefix(key).end : unbounded };
}

function sortOf(flags: Flags): Pick<IRangeRequest, 'sort_order' | 'sort_target'> {
  const position = (name: string, values: readonly string[], what: string): number => {
    const index = flags.string(name) === '' ? 0 : values.indexOf(flags.string(name).toUpperCase());
    if (index < 0) throw new EtcdctlError('badFeature', `bad sort ${what} ${flags.string(name)}`);
    return index;
  };
  return {
    sort_order: position('order', ['', 'ASCEND', 'DESCEND'], 'order'),
    sort_target: position('sort-by', ['KEY', 'VERSION', 'CREATE', 'MODIFY', 'VALUE'], 'target'),
  };
}

async function get({ args, flags, connections, printer }: Invocation): Promise<void> {
  const range = keyRange('get', args, flags);
  const consistency = flags.string('consistency');
  if (consistency !== 'l' && consistency !== 's')
    throw new EtcdctlError('badFeature', `unknown consistency flag "${consistency}"`);
  if (flags.bool('keys-only') && flags.bool('count-only'))
    throw badArguments('`--keys-only` and `--count-only` cannot be set at the same time, choose one');
  if (flags.bool('count-only') && printer.format !== 'fields')
    throw badArguments('--count-only is only for `--write-out=fields`');
  if (flags.bool('print-value-only') && printer.format !== 'simple')
    throw badArguments('print-value-only is only for `--write-out=simple`');
  const request = {
    ...range,
    ...sortOf(flags),
    limit: flags.int('limit').toString(),
    revision: flags.int('rev').toString(),
    serializable: consistency === 's',
    keys_only: flags.bool('keys-only'),
    count_only: flags.bool('count-only'),
  };
  const { header, kvs, more, count } = await (await connections.connect()).kv.range(request, connections.deadline());
  printer.print({
    simple: () => kvs.flatMap((kv) => printer.pair(kv).slice(flags.bool('print-value-only') ? 1 : 0)),
    json: () => omitEmpty({ header: headerJson(header), kvs: kvs.map(pairJson), more, count: BigInt(count) }),
    fields: () => [
      ...headerFields(header),
      ...kvs.flatMap((kv) => pairFields(kv)),
      ...fieldLines({ More: more, Count: count }),
    ],
  });
}

async function put({ args, flags, connections, printer, host }: Invocation): Promise<void> {
  const [key, given] = args;
  const usage = 'put command needs 1 argument and input from stdin or 2 arguments';
  const keepsValue = flags.bool('ignore-value');
  if (key === undefined) throw badArguments(usage);
  if (keepsValue && given !== undefined)
    throw badArguments("put command needs only 1 argument when 'ignore-value' is set");
  const readsStdin = !keepsValue && given === undefined;
  const value = readsStdin ? await host.readStdin() : Buffer.from(given ?? '');
  if (readsStdin && value.length === 0) throw badArguments(usage);
  const request = {
    key: Buffer.from(key),
    value,
    lease: parseId(flags.string('lease'), 'lease ID'),
    prev_kv: flags.bool('prev-kv'),
    ignore_value: keepsValue,
    ignore_lease: flags.bool('ignore-lease'),
  };
  const { header, prev_kv: previous } = await (await connections.connect()).kv.put(request, connections.deadline());
  printer.print({
    simple: () => ['OK', ...printer.pair(previous)],
    json: () => ({ header: headerJson(header), prev_kv: pairJson(previous) }),
    fields: () => [...headerFields(header), ...pairFields(previous, 'Prev')],
  });
}

async function del({ args, flags, connections, printer }: Invocation): Promise<void> {
  const request = { ...keyRange('del', args, flags), prev_kv: flags.bool('prev-kv') };
  const client = await connections.connect();
  const { header, deleted, prev_kvs: previous } = await client.kv.deleteRange(request, connections.deadline());
  printer.print({
    simple: () => [deleted, ...previous.flatMap((kv) => printer.pair(kv))],
    json: () => omitEmpty({ header: headerJson(header), deleted: BigInt(deleted), prev_kvs: previous.map(pairJson) }),
    fields: () => [
      ...headerFields(header),
      ...fieldLines({ Deleted: deleted }),
      ...previous.flatMap((kv) => pairFields(kv, 'Prev')),
    ],
  });
}

async function compact({ args, flags, connections, host }: Invocation): Promise<void> {
  const revision = onlyArgument(args, 'compaction command needs 1 argument');
  if (!/^\d+$/.test(revision) || BigInt(revision) >= 2n ** 63n)
    throw new EtcdctlError('error', `invalid revision "${revision}"`);
  const client = await connections.connect();
  await client.kv.compact({ revision, physical: flags.bool('physical') }, connections.deadline());
  host.stdout(`compacted revision ${revision}\n`);
}

export const keyCommands: CommandTable = {
  get: {
    usage: 'KEY [RANGE_END]',
    help: 'Get a key or a range of keys',
    flags: {
      ...rangeFlags,
      consistency: { type: 'string', default: 'l', help: 'Read linearizably (l) or serializably (s)' },
      order: { type: 'string', help: 'Sort in this order: ASCEND or DESCEND' },
      'sort-by': { type: 'string', help: 'Sort by CREATE, KEY, MODIFY, VALUE or VERSION' },
      limit: { type: 'int', help: 'Return at most this many keys' },
      rev: { type: 'int', help: 'Read at this revision' },
      'keys-only': { type: 'bool', help: 'Get only the keys' },
      'count-only': { type: 'bool', help: 'Get only the number of keys' },
      'print-value-only': { type: 'bool', help: 'Print only the values' },
    },
    run: get,
  },
  put: {
    usage: 'KEY [VALUE]',
    help: 'Write a key; without VALUE, read the value from standard input',
    flags: {
      lease: { type: 'string', default: '0', help: 'Attach the lease with this hexadecimal ID' },
      'prev-kv': { type: 'bool', help: 'Print the previous key and value' },
      'ignore-value': { type: 'bool', help: 'Keep the current value' },
      'ignore-lease': { type: 'bool', help: 'Keep the current lease' },
    },
    run: put,
  },
  del: {
    usage: 'KEY [RANGE_END]',
    help: 'Delete a key or a range of keys',
    flags: { ...rangeFlags, 'prev-kv': { type: 'bool', help: 'Print the deleted keys and values' } },
    run: del,
  },
  compaction: {
    usage: 'REVISION',
    help: 'Discard the history before a revision',
    flags: { physical: { type: 'bool', help: 'Wait until the old revisions are removed' } },
    run: compact,
  },
};
