import { mkdir, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import type { ClusterState } from '../../pkg/addons/ingress/cluster/cluster-state.ts';
import type { IngressController } from '../../pkg/addons/ingress/ingress-controller.ts';
import { serveInOrder } from '../../pkg/base/http/http-order.ts';
import { listen, stopListening } from '../../pkg/base/http/listen.ts';
import type { Runnable } from '../../pkg/base/lifecycle.ts';
import { aborted } from '../../pkg/base/signals.ts';
import { rulesVersion, rulesVersionSocket } from '../../pkg/proxy/rules-version.ts';

/** Tells a rollback when the proxy has the endpoints of the pods that have started again. */
export function rulesVersionServer(directory: string, controller: IngressController, state: ClusterState): Runnable {
  const socketPath = path.join(directory, rulesVersionSocket);
  const server = createServer((_, response) => {
    response.end(controller.isUpToDate ? rulesVersion(state.resourceVersions()) : '');
  });
  serveInOrder(server);
  return {
    name: 'rules version server',
    run: async (signal) => {
      await mkdir(directory, { recursive: true, mode: 0o700 });
      await rm(socketPath, { force: true });
      await listen(server, { path: socketPath });
      await aborted(signal);
      await stopListening(server);
    },
  };
}
