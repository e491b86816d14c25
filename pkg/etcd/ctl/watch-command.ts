import { spawnSync } from 'node:child_process';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { IEvent, IWatchResponse } from 'etcd3';
import type { EtcdctlCommand, Invocation } from './command.ts';
import { isConnectionFailure } from './connections.ts';
import { badArguments, EtcdctlError } from './errors.ts';
import { goQuote, omitEmpty } from './go-format.ts';
import { keyRange } from './key-commands.ts';
import { headerFields, headerJson, pairFields, pairJson, type Printer } from './printer.ts';

const resumeDelayMs = 100;
const typeOf = (event: IEvent): string => event.type.toUpperCase();

function printEvents(printer: Printer, { header, events, compact_revision, canceled }: IWatchResponse): void {
  printer.print({
    simple: () => events.flatMap((event) => [typeOf(event), ...printer.pair(event.prev_kv), ...printer.pair(event.kv)]),
    json: () => ({
      Header: headerJson(header),
      Events: events.map(({ type, kv, prev_kv }) =>
        omitEmpty({ type: type === 'Delete' ? 1n : 0n, kv: pairJson(kv), prev_kv: pairJson(prev_kv) }),
      ),
      CompactRevision: BigInt(compact_revision),
      Canceled: canceled,
      Created: false,
    }),
    fields: () => [
      ...headerFields(header),
      ...events.flatMap((event) => [
        `"Type" : ${typeOf(event)}`,
        ...pairFields(event.prev_kv, 'Prev'),
        ...pairFields(event.kv),
      ]),
    ],
  });
}

function runForEvents({ afterDashes, host }: Invocation, { header, events }: IWatchResponse): void {
  const [command, ...args] = afterDashes ?? [];
  if (command === undefined) return;
  for (const event of events) {
    const env = {
      ...host.env,
      ETCD_WATCH_REVISION: header.revision,
      ETCD_WATCH_EVENT_TYPE: goQuote(typeOf(event)),
      ETCD_WATCH_KEY: goQuote(event.kv.key),
      ETCD_WATCH_VALUE: goQuote(event.kv.value),
    };
    const { status, error } = spawnSync(command, args, { env, stdio: ['ignore', 'inherit', 'inherit'] });
    if (status !== 0)
      throw new EtcdctlError('error', `${command} failed: ${error?.message ?? `exit status ${status}`}`);
  }
}

function watchedKeys({ args, afterDashes, host }: Invocation): readonly string[] {
  const given = args.slice(0, args.length - (afterDashes?.length ?? 0));
  const variables = [host.env['ETCDCTL_WATCH_KEY'], host.env['ETCDCTL_WATCH_RANGE_END']];
  if (!variables[0] && variables[1]) throw badArguments('ETCDCTL_WATCH_RANGE_END needs ETCDCTL_WATCH_KEY');
  if (variables[0] && given.length > 0) throw badArguments('the key is set by ETCDCTL_WATCH_KEY and by an argument');
  return variables[0] ? variables.flatMap((value) => (value ? [value] : [])) : given;
}

async function watch(invocation: Invocation): Promise<void> {
  const { flags, connections, printer, host } = invocation;
  const request = {
    ...keyRange('watch', watchedKeys(invocation), flags),
    prev_kv: flags.bool('prev-kv'),
    progress_notify: flags.bool('progress-notify'),
  };
  let nextRevision = flags.int('rev');
  const client = await connections.connect();
  /** Returns when the connection is lost. */
  const follow = async (stream: Duplex): Promise<void> => {
    const cancel = (): void => void stream.destroy();
    host.signal.addEventListener('abort', cancel);
    stream.write({ create_request: { ...request, start_revision: nextRevision.toString() } });
    try {
      for await (const response of stream as AsyncIterable<IWatchResponse>) {
        if (response.canceled) {
          const reason = response.cancel_reason || 'etcdserver: mvcc: required revision has been compacted';
          host.stderr(`watch was canceled (${reason})\n`);
          printEvents(printer, response);
          throw new EtcdctlError('interrupted', 'watch is canceled by the server');
        }
        const last = response.events.at(-1)?.kv.mod_revision;
        if (last !== undefined || nextRevision === 0n) nextRevision = BigInt(last ?? response.header.revision) + 1n;
        if (response.created) continue;
        if (last === undefined) host.stdout(`progress notify: ${response.header.revision}\n`);
        printEvents(printer, response);
        runForEvents(invocation, response);
      }
    } catch (err) {
      if (!host.signal.aborted && !isConnectionFailure(err)) throw err;
    } finally {
      host.signal.removeEventListener('abort', cancel);
    }
  };
  for (let current = client; !host.signal.aborted;) {
    await follow((await current.watchClient.watch()) as unknown as Duplex);
    if (host.signal.aborted) return;
    await sleep(resumeDelayMs);
    // With one endpoint, its client reconnects by itself.
    if (connections.endpoints.length > 1) current = await connections.connect().catch(() => client);
  }
}

export const watchCommand: EtcdctlCommand = {
  usage: 'KEY [RANGE_END] [-- COMMAND...]',
  help: 'Print the changes of keys, and run COMMAND for each',
  flags: {
    prefix: { type: 'bool', help: 'Watch the keys that start with KEY' },
    rev: { type: 'int', help: 'Start at this revision' },
    'prev-kv': { type: 'bool', help: 'Print the previous key and value' },
    'progress-notify': { type: 'bool', help: 'Print progress notifications' },
  },
  run: watch,
};
