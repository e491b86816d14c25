import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { homedir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../pkg/base/clock.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { runMain } from '../../pkg/base/main.ts';
import { OptionError, parseOptions, type OptionRow, type Options } from '../../pkg/base/options.ts';
import { KubeconfigError } from '../../pkg/client/kubeconfig.ts';
import { loadDashboardFiles } from '../../pkg/tools/dashboard/server/static-files.ts';
import { KubeconfigBackend } from '../../pkg/tools/dashboard/server/kubeconfig-backend.ts';
import { dashboardUrl } from '../../pkg/tools/dashboard/server/dashboard-url.ts';
import { DashboardServer } from '../../pkg/tools/dashboard/server/dashboard-server.ts';
import { RecordingBackend } from '../../pkg/tools/dashboard/server/recording-backend.ts';
import { coxswainVersion } from '../../pkg/base/coxswain-version.ts';

export const optionRows: readonly OptionRow[] = [
  {
    name: 'kubeconfig',
    type: 'string',
    description: 'Path to the kubeconfig file. Defaults to $KUBECONFIG or ~/.kube/config.',
  },
  { name: 'context', type: 'string', description: 'Kubeconfig context to use. Defaults to the current context.' },
  { name: 'port', type: 'int', default: '0', description: 'Port to listen on at 127.0.0.1. Use 0 for any free port.' },
];

/** Unlike kubectl, which merges the files in $KUBECONFIG, the dashboard uses the first one that exists. */
function kubeconfigFile(options: Options): string {
  const listed = (process.env['KUBECONFIG'] ?? '').split(path.delimiter).filter((file) => file !== '');
  return (
    options.optional('kubeconfig') ??
    listed.find((file) => existsSync(file)) ??
    listed[0] ??
    path.join(homedir(), '.kube', 'config')
  );
}

function clusterOf(options: Options): KubeconfigBackend {
  const cluster = new KubeconfigBackend(kubeconfigFile(options), options.optional('context'), new SystemClock());
  try {
    cluster.open();
    return cluster;
  } catch (err) {
    if (!(err instanceof KubeconfigError)) throw err;
    const other = err.code === 'unsupported' ? '; serve the dashboard with "kubectl proxy --www" instead' : '';
    throw new OptionError(`${err.message}${other}`);
  }
}

async function listenAt(port: number): Promise<Server> {
  const socket = createServer();
  try {
    await once(socket.listen(port, '127.0.0.1'), 'listening');
  } catch (err) {
    throw new OptionError(`--port: cannot listen on 127.0.0.1:${port}: ${errorMessage(err)}`);
  }
  return socket;
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'coxswain dashboard',
      version: coxswainVersion,
      description: 'Serve the web dashboard for any Kubernetes cluster, or for the recording in FILE.',
      usage: '[FILE] [flags]',
      argumentsMax: 1,
      rows: optionRows,
    },
    argv,
  );
  const [file] = options.args;
  if (file !== undefined && statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
    throw new OptionError(`recording ${file} not found`);
  const files = loadDashboardFiles(import.meta.dirname);
  if (files === undefined)
    throw new Error(`this installation has no dashboard in ${import.meta.dirname}; install Coxswain again`);
  const recorded = file === undefined ? undefined : new RecordingBackend(path.resolve(file));
  const backend = recorded ?? clusterOf(options);
  const socket = await listenAt(options.int('port'));
  const token = randomBytes(24).toString('base64url');
  const server = new DashboardServer({ files, token, backend, socket });
  process.stdout.write(`${dashboardUrl((socket.address() as AddressInfo).port, token, recorded?.path)}\n`);
  await runMain(createLogger('dashboard', 'warn'), (signal) => runServices([server], signal));
}
