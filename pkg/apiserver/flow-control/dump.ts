import { paddedColumns } from '../../base/padded-columns.ts';
import type { RequestInfo } from '../contracts/request-info.ts';
import type { RouteHandler } from '../routes/routes.ts';
import type { FlowController, PriorityLevel } from './flow-controller.ts';
import type { QueuedRequest } from './queue-set.ts';

const base = '/debug/api_priority_and_fairness';

/**
 * Returns the three debug endpoints, which list levels, queues and waiting requests as padded comma-separated columns.
 */
export function dumpEndpoints(flows: FlowController): readonly RouteHandler[] {
  const page = (name: string, rows: (query: URLSearchParams) => readonly (readonly string[])[]): RouteHandler => ({
    path: `${base}/${name}`,
    listed: false,
    handle: ({ info }) =>
      Promise.resolve({
        kind: 'bytes',
        status: 200,
        contentType: 'text/plain; charset=utf-8',
        body: padded(rows(info.query)),
      }),
  });
  return [
    page('dump_priority_levels', () => [
      ['PriorityLevelName', 'ActiveQueues', 'IsIdle', 'IsQuiescing', 'WaitingRequests', 'ExecutingRequests'],
      ...flows.levels.map(levelRow),
    ]),
    page('dump_queues', () => [
      [
        'PriorityLevelName',
        'Index',
        'PendingRequests',
        'ExecutingRequests',
        'SeatsInUse',
        'NextDispatchR',
        'InitialSeatsSum',
        'MaxSeatsSum',
        'TotalWorkSum',
      ],
      ...flows.levels.flatMap(queueRows),
    ]),
    page('dump_requests', (query) => requestRows(flows.levels, (query.get('includeRequestDetails') ?? '') !== '')),
  ];
}

function levelRow({ spec, set }: PriorityLevel): readonly string[] {
  const active = set.queues.filter(({ waiting }) => waiting.length > 0).length;
  return [
    spec.name,
    String(active),
    String(set.waiting === 0 && set.executing === 0),
    'false',
    String(set.waiting),
    String(set.executing),
  ];
}

function seatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(8)}ss`;
}

function queueRows({ spec, set }: PriorityLevel): readonly (readonly string[])[] {
  return set.queues.map(({ index, waiting, executing, seatsInUse, nextR }) => {
    const seats = String(waiting.reduce((sum, request) => sum + request.seats, 0));
    return [
      spec.name,
      String(index),
      String(waiting.length),
      String(executing),
      String(seatsInUse),
      seatSeconds(nextR),
      seats,
      seats,
      seatSeconds(Number(seats) * 3),
    ];
  });
}

function requestRows(levels: readonly PriorityLevel[], details: boolean): readonly (readonly string[])[] {
  const head = [
    'PriorityLevelName',
    'FlowSchemaName',
    'QueueIndex',
    'RequestIndexInQueue',
    'FlowDistingsher',
    'ArriveTime',
    'InitialSeats',
    'FinalSeats',
    'AdditionalLatency',
  ];
  const more = ['UserName', 'Verb', 'APIPath', 'Namespace', 'Name', 'APIVersion', 'Resource', 'SubResource'];
  const rows = levels.flatMap(({ spec, set }) =>
    set.queues.flatMap((queue) =>
      queue.waiting.map((request, i) => [
        spec.name,
        request.schema,
        String(queue.index),
        String(i),
        request.distinguisher,
        new Date(request.arrivedAtMs).toISOString(),
        String(request.seats),
        '0',
        '0s',
        ...(details ? detailsOf(request) : []),
      ]),
    ),
  );
  return [details ? [...head, ...more] : head, ...rows];
}

function detailsOf({ about }: QueuedRequest): readonly string[] {
  const { user, info } = about as { readonly user: string; readonly info: RequestInfo };
  return [
    user,
    info.verb,
    info.path,
    info.namespace,
    info.name,
    info.group === '' ? info.version : `${info.group}/${info.version}`,
    info.resource,
    info.subresource,
  ];
}

function padded(rows: readonly (readonly string[])[]): string {
  const withCommas = rows.map((row) => row.map((cell, i) => (i === row.length - 1 ? cell : `${cell},`)));
  return paddedColumns(withCommas, { widthMin: 8, padding: 1 });
}
