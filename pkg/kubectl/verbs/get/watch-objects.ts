import { splitLines } from '../../../client/watch-stream.ts';
import type { Call } from '../../command.ts';
import { Failure, StatusError, throwAll, RequestTimeout } from '../../failure.ts';
import { chooseObjects, type NamedLocation, type ObjectChoice } from '../../objects/choose.ts';
import { withListContext, visitChoice } from '../../objects/read-objects.ts';
import { alignColumns, type ColumnLayout } from '../../output/align-columns.ts';
import type { Printer } from '../../output/printer.ts';
import { TableLines } from '../../output/table-lines.ts';
import type { Kind } from '../../server/kind.ts';
import { asTyped, readWatchEvent, type KubeList, type KubeObject } from '../../server/object.ts';
import { pathOf, type Query, type ServerRequest } from '../../server/server.ts';
import { sortedTable, styleOf } from './print-tables.ts';
import { tableOfResponse, tableOptions } from './table-requests.ts';

interface Watched {
  readonly kind: Kind;
  readonly namespace: string | undefined;
  readonly name?: string;
  readonly query: Query;
}

async function locationsOf(
  call: Call,
  choice: Exclude<ObjectChoice, { by: 'list' }>,
): Promise<readonly NamedLocation[]> {
  const locations: NamedLocation[] = [];
  throwAll(
    await visitChoice(call, choice, (found) => void locations.push(found), { asWritten: true, byNameOnly: true }),
  );
  return locations;
}

async function whatToWatch(call: Call): Promise<Watched> {
  const choice = await chooseObjects(call, { kindMeansAll: true, allNamespaces: call.flags.on('all-namespaces') });
  if (choice.by === 'list') {
    const [kind, ...more] = choice.kinds;
    if (kind === undefined || more.length > 0) throw new Failure('error: you may only specify a single resource type');
    return { kind, namespace: choice.namespace, query: choice.query };
  }
  const [location, ...more] = await locationsOf(call, choice);
  if (location === undefined || more.length > 0)
    throw new Failure(
      `error: watch is only supported on individual resources and resource collections - ${more.length + 1} resources were found`,
    );
  return { ...location, query: {} };
}

type Print = (reply: unknown, event: string) => string;

function printerFor(call: Call, kind: Kind, printer: Printer | undefined): Print {
  const withEvents = call.flags.on('output-watch-events');
  if (printer !== undefined)
    return (reply, type) => {
      const isEvent = withEvents && call.flags.text('output') !== 'name';
      return printer(isEvent ? asTyped<KubeObject>({ type, object: reply }) : (reply as KubeObject));
    };
  const lines = new TableLines(styleOf(call, kind, false));
  const layout: ColumnLayout = { widthMin: 6, padding: 3, remembered: [] };
  return (reply, type) =>
    alignColumns(lines.add(tableOfResponse(reply, call.terminal.clock.nowMs()), withEvents ? type : undefined), layout);
}

/** Prints the current objects and then each change, until the server or the user ends the watch. */
export async function watchObjects(call: Call, printer: Printer | undefined): Promise<void> {
  const { flags, server, terminal } = call;
  const watched = await whatToWatch(call);
  const { kind, name, namespace, query } = watched;
  const print = printerFor(call, kind, printer);
  const options = (more: Query): ServerRequest => (printer === undefined ? tableOptions(call, more) : { query: more });
  const isQuiet = flags.on('watch-only');
  let resourceVersion = '0';
  if (name === undefined) {
    const list = await server
      .json<KubeList>('GET', pathOf({ kind, namespace }), options(query))
      .catch(withListContext(kind, query));
    resourceVersion = list.metadata?.resourceVersion ?? '0';
    const type = { apiVersion: list.apiVersion, kind: list.kind.replace(/List$/, '') };
    const replies =
      printer === undefined
        ? [sortedTable(call, tableOfResponse(list, terminal.clock.nowMs()))]
        : (list.items ?? []).map((item) => ({ ...type, ...item }));
    if (!isQuiet) for (const reply of replies) terminal.out(print(reply, 'ADDED'));
  } else {
    const location = { kind, namespace, name };
    const object = await server.get(location, undefined, options({})).catch((err: unknown) => {
      if (flags.on('ignore-not-found') && err instanceof StatusError && err.is('NotFound')) return undefined;
      throw err;
    });
    if (object === undefined) return;
    if (!isQuiet) terminal.out(print(object, 'ADDED'));
  }
  const selected = name === undefined ? query : { fieldSelector: `metadata.name=${name}` };
  const path = pathOf({ kind, namespace });
  const response = await server.open('GET', path, options({ ...selected, watch: true, resourceVersion }));
  // A watch from version "0" starts with the current object, which has already been printed.
  let isRepetition = name !== undefined;
  try {
    for await (const line of splitLines(response.body)) {
      const { type, object } = readWatchEvent(line);
      if (type === 'ERROR') throw new StatusError(object as StatusError['status']);
      const text = type === 'BOOKMARK' ? '' : print(object, type);
      if (!isRepetition) terminal.out(text);
      isRepetition = false;
      await terminal.drained?.(call.signal);
    }
  } catch (err) {
    if (!(err instanceof RequestTimeout)) throw err;
  }
}
