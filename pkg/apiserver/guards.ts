import type { Storage } from './storage/storage.ts';
import type { Runnable } from '../base/lifecycle.ts';
import type { Registry } from '../base/metrics/registry.ts';
import type { Auditor } from './audit/audit.ts';
import type { ServerDeps } from './contracts/server-deps.ts';
import type { ApiServerConfig } from './config.ts';
import { dumpEndpoints } from './flow-control/dump.ts';
import { FlowController } from './flow-control/flow-controller.ts';
import { flowMetrics } from './flow-control/flow-metrics.ts';
import { originCheck } from './request/cors.ts';
import { storageLocation } from './contracts/stored-resources.ts';
import type { ServerContext } from './request/server-context.ts';
import type { RouteHandler } from './routes/routes.ts';

const minuteMs = 60_000;

/** The parts of the server that apply to every request: audit log, priority and fairness, time limit, CORS. */
export interface Guards {
  readonly context: Pick<
    ServerContext,
    'auditor' | 'flows' | 'countRejected' | 'origins' | 'transportSecurity' | 'requestTimeoutMs'
  >;
  readonly pages: readonly RouteHandler[];
  /** Start before the listener and stop after it. */
  readonly services: readonly Runnable[];
  /** Resolves when the FlowSchemas and priority levels have been read from storage. */
  waitForSync(): Promise<void>;
}

export async function buildGuards(
  config: ApiServerConfig,
  deps: ServerDeps,
  { registry, storage }: { readonly registry: Registry; readonly storage: Storage },
): Promise<Guards> {
  const { serving = {} } = config;
  const requestTimeoutMs = serving.requestTimeoutMs ?? minuteMs;
  const auditor = await buildAuditor(config, deps);
  const flows =
    config.priorityAndFairness === false
      ? undefined
      : new FlowController(
          {
            serverSeats: config.limits.readsMax + config.limits.writesMax,
            waitMsMax: (requestTimeoutMs === 0 ? minuteMs : requestTimeoutMs) / 4,
          },
          deps,
          sizeIn(storage),
        );
  return {
    context: {
      requestTimeoutMs,
      ...(auditor === undefined ? {} : { auditor }),
      ...(flows === undefined ? {} : { flows, countRejected: flowMetrics(registry, flows) }),
      ...((serving.corsOrigins ?? []).length === 0 ? {} : { origins: await originCheck(serving.corsOrigins ?? []) }),
      ...((serving.transportSecurity ?? []).length === 0
        ? {}
        : { transportSecurity: (serving.transportSecurity ?? []).join('; ') }),
    },
    pages: flows === undefined ? [] : dumpEndpoints(flows),
    services: [...(auditor === undefined ? [] : [auditor]), ...(flows === undefined ? [] : [...flows.mirrors, flows])],
    waitForSync: async () => {
      await Promise.all((flows?.mirrors ?? []).map((mirror) => mirror.waitForSync()));
    },
  };
}

async function buildAuditor({ audit }: ApiServerConfig, deps: ServerDeps): Promise<Auditor | undefined> {
  if (audit === undefined) return undefined;
  const [{ buildAudit }, { nodeDisk }] = await Promise.all([
    import('./audit/audit.ts'),
    import('./audit/node-disk.ts'),
  ]);
  return buildAudit(audit, { ...deps, disk: nodeDisk });
}

function sizeIn(storage: Storage): ConstructorParameters<typeof FlowController>[2] {
  return (group, resource) => {
    const stored = storageLocation(group, resource);
    return stored === undefined ? undefined : storage.sizeOf?.(stored);
  };
}
