import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { findDashboardBundle, StaticFiles } from '../../../pkg/tools/dashboard/server/static-files.ts';
import { dashboardUrl } from '../../../pkg/tools/dashboard/server/dashboard-url.ts';
import { DashboardServer, type DashboardBackend } from '../../../pkg/tools/dashboard/server/dashboard-server.ts';

const token = 'of-the-test';

export interface Served {
  readonly address: string;
  readonly stop: () => Promise<void>;
}

const present = path.resolve(import.meta.dirname, '../../../dist');

/** Serves a build of the dashboard, by default the current one, as `coxswain dashboard` does. */
export async function serveDashboard(backend: DashboardBackend, recording?: string, dist = present): Promise<Served> {
  const built = findDashboardBundle(dist);
  if (built === undefined) throw new Error(`${dist} has no dashboard: run "make build"`);
  const socket = createServer();
  await once(socket.listen(0, '127.0.0.1'), 'listening');
  const { port } = socket.address() as AddressInfo;
  const end = new AbortController();
  const running = new DashboardServer({ files: new StaticFiles(built), token, backend, socket }).run(end.signal);
  return {
    address: dashboardUrl(port, token, recording),
    stop: () => {
      end.abort();
      return running;
    },
  };
}
