import { parseTime } from '../../api/meta/time.ts';
import type { Event } from '../../generated/types/core-v1.ts';
import { splitLines } from '../../client/watch-stream.ts';
import type { Call, Command } from '../command.ts';
import { eventAge } from '../describe/events.ts';
import { Failure } from '../failure.ts';
import { printFlags } from '../flags/flag-sets.ts';
import { int, list, on, text } from '../flags/flag.ts';
import { typedObject } from '../objects/manifests.ts';
import { alignColumns, tableLayout } from '../output/align-columns.ts';
import { escapeTerminal } from '../output/escape-terminal.ts';
import { printerOf } from '../output/printer.ts';
import { findKind, versionOf } from '../server/kind.ts';
import { asTyped, readWatchEvent, type KubeObject } from '../server/object.ts';
import { pathOf, type Query } from '../server/server.ts';

type Print = (events: readonly KubeObject[]) => void;

const lastSeen = ({ series, lastTimestamp, eventTime }: Event): number =>
  parseTime(series?.lastObservedTime ?? lastTimestamp ?? eventTime) ?? 0;

/** Prints table rows, with the headers before the first. */
function tablePrinter({ flags, terminal }: Call): Print {
  const layout = { ...tableLayout, remembered: [] };
  const all = flags.on('all-namespaces');
  let hasTitles = !flags.on('no-headers');
  return (events) => {
    const rows = events.map(asTyped<Event>).map((event) => {
      const { type, reason, involvedObject, message = '', metadata } = event;
      const object = `${involvedObject.kind ?? ''}/${involvedObject.name ?? ''}`;
      const cells = [eventAge(event, terminal.clock.nowMs()), type, reason, object, message.trim()];
      return all ? [metadata.namespace, ...cells] : cells;
    });
    const titles = ['LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'MESSAGE'];
    if (hasTitles) rows.unshift(all ? ['NAMESPACE', ...titles] : titles);
    hasTitles = false;
    terminal.out(alignColumns(rows.map((row) => `${escapeTerminal(row.join('\t'))}\n`).join(''), layout));
  };
}

async function printOf(call: Call): Promise<Print> {
  const print = await printerOf(call.flags, call.terminal, { keepsOrder: true });
  if (print === undefined) return tablePrinter(call);
  return (events) => {
    const items = events.map((event) => typedObject(event) ?? event);
    const list = { kind: 'EventList', apiVersion: 'v1', metadata: {}, items };
    const watches = call.flags.on('watch');
    // Upstream's name printer rejects typed lists, and this command ignores the errors of its printer.
    if (!watches && call.flags.text('output') === 'name') return;
    for (const each of watches ? items : [list]) call.terminal.out(print(each));
  };
}

/** Converts a value such as `--for pod/web` to a field selector. */
async function queryOf({ flags, server }: Call): Promise<Query> {
  const subject = flags.text('for', '');
  if (subject === '') return {};
  const [type = '', name, ...more] = subject.split('/');
  if (name === undefined) throw new Failure('error: --for must be in resource/name form');
  if (more.length > 0) throw new Failure('error: arguments in resource/name form may not have more than one slash');
  const kind = findKind(await server.kinds(), type);
  if (kind === undefined) throw new Failure(`the server doesn't have a resource type "${type}"`);
  const fields = { kind: kind.kind, apiVersion: versionOf(kind), name };
  return {
    fieldSelector: Object.entries(fields)
      .map(([field, value]) => `involvedObject.${field}=${value}`)
      .join(','),
  };
}

async function run(call: Call): Promise<undefined> {
  const { flags, server, terminal } = call;
  const query = await queryOf(call);
  const print = await printOf(call);
  const types = flags.all('types').map((type) => type.toLowerCase());
  if (types.some((type) => type !== 'normal' && type !== 'warning'))
    throw new Failure('error: valid --types are Normal or Warning');
  const isWanted = ({ type }: KubeObject): boolean => types.length === 0 || types.includes(String(type).toLowerCase());
  const location = {
    kind: await server.kind('events'),
    namespace: flags.on('all-namespaces') ? undefined : call.namespace,
  };
  if (flags.on('watch')) {
    const { body } = await server.open('GET', pathOf(location), { query: { ...query, watch: true } });
    for await (const line of splitLines(body)) {
      const { type, object } = readWatchEvent(line);
      if (type !== 'DELETED' && type !== 'BOOKMARK' && isWanted(object)) print([object]);
      await terminal.drained?.(call.signal);
    }
    return undefined;
  }
  const events = ((await server.list(location, query, flags.int('chunk-size'))).items ?? []).filter(isWanted);
  const seen = (event: KubeObject): number => lastSeen(asTyped<Event>(event));
  if (events.length > 0) print(events.sort((a, b) => seen(a) - seen(b)));
  else
    terminal.err(
      location.namespace === undefined ? 'No events found.\n' : `No events found in ${location.namespace} namespace.\n`,
    );
  return undefined;
}

export const events: Command = {
  summary: 'List events',
  usage: '[(-o|--output=)json|yaml] [--for TYPE/NAME] [--watch] [--types=Normal,Warning]',
  flags: {
    ...printFlags,
    'all-namespaces': on('A'),
    'chunk-size': int(),
    for: text(),
    'no-headers': on(),
    types: list(),
    watch: on('w'),
  },
  run,
};
