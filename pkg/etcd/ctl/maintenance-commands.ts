import {
  EtcdPermissionDeniedError,
  type Etcd3,
  type IAlarmResponse,
  type ICallable,
  type IHashKVResponse,
} from 'etcd3';
import { formatGoDurationMs } from '../../base/duration.ts';
import type { CommandTable, Invocation } from './command.ts';
import { badArguments, EtcdctlError, serverMessage } from './errors.ts';
import type { FlagTable } from './flags.ts';
import { goQuote, humanBytes, omitEmpty } from './go-format.ts';
import { fieldLines, headerFields, headerJson, hexId } from './printer.ts';

async function selectedEndpoints({ flags, connections }: Invocation): Promise<readonly string[]> {
  if (!flags.bool('cluster')) return connections.endpoints;
  const { members } = await (await connections.connect()).cluster.memberList({}, connections.deadline());
  return members.flatMap(({ clientURLs }) => clientURLs);
}

/** Sends a request to each endpoint in turn. Prints the failures, and returns the responses of the others. */
async function callEachEndpoint<T>(
  invocation: Invocation,
  request: (client: Etcd3, endpoint: string) => Promise<T>,
  failure: (endpoint: string) => string,
): Promise<{ readonly responses: readonly (readonly [string, T])[]; readonly exitCode: number }> {
  const endpoints = await selectedEndpoints(invocation);
  const responses: (readonly [string, T])[] = [];
  for (const endpoint of endpoints) {
    try {
      responses.push([endpoint, await request(await invocation.connections.connect([endpoint]), endpoint)]);
    } catch (err) {
      invocation.host.stderr(`${failure(endpoint)} (${serverMessage(err)})\n`);
    }
  }
  return { responses, exitCode: responses.length < endpoints.length ? 1 : 0 };
}

/** Returns '' for a healthy endpoint. */
async function healthProblem({ connections }: Invocation, endpoint: string): Promise<string> {
  try {
    const client = await connections.connect([endpoint]);
    // A read that is denied has still passed through consensus.
    await client.kv.range({ key: Buffer.from('health') }, connections.deadline()).catch((err: unknown) => {
      if (!(err instanceof EtcdPermissionDeniedError)) throw err;
    });
    const { alarms } = await client.maintenance.alarm({ action: 'Get' }, connections.deadline());
    return alarms.length === 0
      ? ''
      : `Active Alarm(s): ${alarms.map(({ alarm }) => `${alarm.toUpperCase()} `).join('')}`;
  } catch (err) {
    return serverMessage(err);
  }
}

async function health(invocation: Invocation): Promise<void> {
  const { printer, host } = invocation;
  const results = await Promise.all(
    (await selectedEndpoints(invocation)).map(async (endpoint) => {
      const start = performance.now();
      const error = await healthProblem(invocation, endpoint);
      return {
        endpoint,
        health: error === '',
        took: formatGoDurationMs(Number((performance.now() - start).toFixed(3))),
        error,
      };
    }),
  );
  const unhealthy = results.filter((result) => !result.health);
  printer.print({
    simple: () =>
      results
        .filter((result) => result.health)
        .map(({ endpoint, took }) => `${endpoint} is healthy: successfully committed proposal: took = ${took}`),
    json: () => results.map((result) => ({ ...result, error: result.error || undefined })),
    fields: () =>
      results.flatMap(({ endpoint, health: Health, took: Took, error }) => [
        ...fieldLines({ Endpoint: goQuote(endpoint), Health, Took, Error: error }),
        '',
      ]),
    table: () => ({
      titles: ['endpoint', 'health', 'took', 'error'],
      rows: results.map((result) => Object.values(result).map(String)),
    }),
  });
  if (printer.format === 'simple')
    for (const { endpoint, error } of unhealthy)
      host.stderr(`${endpoint} is unhealthy: failed to commit proposal: ${error}\n`);
  if (unhealthy.length > 0) throw new EtcdctlError('error', 'unhealthy cluster');
}

async function status(invocation: Invocation): Promise<number> {
  const { responses, exitCode } = await callEachEndpoint(
    invocation,
    (client) => client.maintenance.status(invocation.connections.deadline()),
    (endpoint) => `Failed to get the status of endpoint ${endpoint}`,
  );
  invocation.printer.print({
    json: () =>
      responses.map(([Endpoint, response]) => ({
        Endpoint,
        Status: omitEmpty({
          header: headerJson(response.header),
          version: response.version,
          dbSize: BigInt(response.dbSize),
          leader: BigInt(response.leader),
          raftIndex: BigInt(response.raftIndex),
          raftTerm: BigInt(response.raftTerm),
          raftAppliedIndex: BigInt(response.raftAppliedIndex),
          errors: response.errors,
          dbSizeInUse: BigInt(response.dbSizeInUse),
          isLearner: response.isLearner,
        }),
      })),
    fields: () =>
      responses.flatMap(([endpoint, response]) => [
        ...headerFields(response.header),
        ...fieldLines({
          Version: goQuote(response.version),
          DBSize: response.dbSize,
          Leader: response.leader,
          IsLearner: response.isLearner,
          RaftIndex: response.raftIndex,
          RaftTerm: response.raftTerm,
          RaftAppliedIndex: response.raftAppliedIndex,
          Errors: `[${response.errors.join(' ')}]`,
          Endpoint: goQuote(endpoint),
        }),
        '',
      ]),
    table: () => ({
      titles: [
        ...['endpoint', 'ID', 'version', 'db size', 'is leader', 'is learner'],
        ...['raft term', 'raft index', 'raft applied index', 'errors'],
      ],
      rows: responses.map(([endpoint, response]) => [
        endpoint,
        hexId(response.header.member_id),
        response.version,
        humanBytes(Number(response.dbSize)),
        String(response.leader === response.header.member_id),
        String(response.isLearner),
        response.raftTerm,
        response.raftIndex,
        response.raftAppliedIndex,
        response.errors.join(', '),
      ]),
    }),
  });
  return exitCode;
}

/** etcd3's own method is broken: it calls a gRPC client method that does not exist. */
function callHashKv(client: Etcd3, revision: bigint, options: object): Promise<IHashKVResponse> {
  const { client: pool } = client.maintenance as unknown as { readonly client: ICallable<unknown> };
  return pool.exec('Maintenance', 'HashKV', { revision: revision.toString() }, options);
}

async function hashKv(invocation: Invocation): Promise<number> {
  const { flags, connections, printer } = invocation;
  const { responses, exitCode } = await callEachEndpoint(
    invocation,
    (client) => callHashKv(client, flags.int('rev'), connections.deadline()),
    (endpoint) => `Failed to get the hash of endpoint ${endpoint}`,
  );
  printer.print({
    json: () =>
      responses.map(([Endpoint, { header, hash, compact_revision }]) => ({
        Endpoint,
        HashKV: omitEmpty({
          header: headerJson(header),
          hash: BigInt(hash),
          compact_revision: BigInt(compact_revision),
        }),
      })),
    fields: () =>
      responses.flatMap(([endpoint, { header, hash }]) => [
        ...headerFields(header),
        ...fieldLines({ Endpoint: goQuote(endpoint), Hash: hash }),
        '',
      ]),
    table: () => ({
      titles: ['endpoint', 'hash'],
      rows: responses.map(([endpoint, { hash }]) => [endpoint, String(hash)]),
    }),
  });
  return exitCode;
}

async function defragment(invocation: Invocation): Promise<number> {
  const { exitCode } = await callEachEndpoint(
    invocation,
    async (client, endpoint) => {
      await client.maintenance.defragment(invocation.connections.deadline());
      invocation.host.stdout(`Finished defragmenting etcd member[${endpoint}]\n`);
    },
    (endpoint) => `Failed to defragment etcd member[${endpoint}]`,
  );
  return exitCode;
}

function printAlarms(
  { printer }: Invocation,
  header: IAlarmResponse['header'] | null,
  alarms: IAlarmResponse['alarms'],
): void {
  const numbers = { None: 0n, Nospace: 1n, Corrupt: 2n };
  printer.print({
    simple: () => alarms.map(({ memberID, alarm }) => `memberID:${memberID} alarm:${alarm.toUpperCase()} `),
    json: () =>
      omitEmpty({
        header: headerJson(header),
        alarms: alarms.map(({ memberID, alarm }) => omitEmpty({ memberID: BigInt(memberID), alarm: numbers[alarm] })),
      }),
    fields: () => [
      ...headerFields(header),
      ...alarms.flatMap(({ memberID, alarm }) => [
        ...fieldLines({ MemberID: memberID, AlarmType: alarm.toUpperCase() }),
        '',
      ]),
    ],
  });
}

function alarmCommand(action: 'list' | 'disarm'): (invocation: Invocation) => Promise<void> {
  return async (invocation) => {
    const { args, connections } = invocation;
    if (args.length > 0) throw badArguments(`alarm ${action} command accepts no arguments`);
    const { maintenance } = await connections.connect();
    const { header, alarms } = await maintenance.alarm({ action: 'Get' }, connections.deadline());
    if (action === 'disarm')
      for (const alarm of alarms) await maintenance.alarm({ ...alarm, action: 'Deactivate' }, connections.deadline());
    printAlarms(invocation, action === 'list' ? header : null, alarms);
  };
}

const cluster: FlagTable = { cluster: { type: 'bool', help: 'Use the endpoints of all members' } };

export const maintenanceCommands: CommandTable = {
  'endpoint health': { usage: '', help: 'Check the health of each endpoint', flags: cluster, run: health },
  'endpoint status': { usage: '', help: 'Print the status of each endpoint', flags: cluster, run: status },
  'endpoint hashkv': {
    usage: '',
    help: 'Print the hash of the history of each endpoint',
    flags: { ...cluster, rev: { type: 'int', help: 'Hash the history up to this revision' } },
    run: hashKv,
  },
  defrag: { usage: '', help: 'Defragment the storage of each endpoint', flags: cluster, run: defragment },
  'alarm list': { usage: '', help: 'List the active alarms', run: alarmCommand('list') },
  'alarm disarm': { usage: '', help: 'Clear all alarms', run: alarmCommand('disarm') },
};
