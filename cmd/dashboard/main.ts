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
import { findDashboardBundle, StaticFiles } from '../../pkg/dashboard/server/static-files.ts';
import { KubeconfigBackend } from '../../pkg/dashboard/server/kubeconfig-backend.ts';
import { dashboardUrl } from '../../pkg/dashboard/server/dashboard-url.ts';
import { DashboardServer } from '../../pkg/dashboard/server/dashboard-server.ts';
import { RecordingBackend } from '../../pkg/dashboard/server/recording-backend.ts';

const rows: readonly OptionRow[] = [
  {
    name: 'kubeconfig',
    type: 'string',
    prose: 'The cluster, and the user whose rights the page has; default: $KUBECONFIG, or ~/.kube/config.',
  },
  { name: 'context', type: 'string', prose: 'A context of the kubeconfig; default: its current one.' },
  { name: 'port', type: 'int', default: '0', prose: 'Port of 127.0.0.1; 0: any free one.' },
];

/** kubectl merges several files. The page takes the first that is there. */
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
    const other = err.code === 'unsupported' ? '; "kubectl proxy --www" shows the page with it, too' : '';
    throw new OptionError(`${err.message}${other}`);
  }
}

async function listenAt(port: number): Promise<Server> {
  const socket = createServer();
  try {
    await once(socket.listen(port, '127.0.0.1'), 'listening');
  } catch (err) {
    throw new OptionError(`--port: 127.0.0.1:${port} cannot be listened on: ${errorMessage(err)}`);
  }
  return socket;
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'coxswain page',
      version: '1.36.0',
      prose:
        'Shows any Kubernetes cluster in a browser, as the user of a kubeconfig, until it is ended; with FILE, a recording.',
      usage: '[FILE] [flags]',
      rows,
    },
    argv,
  );
  const [file] = options.args;
  if (file !== undefined && statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
    throw new OptionError(`there is no file ${file}`);
  const page = findDashboardBundle(__dirname);
  if (page === undefined) throw new Error(`this installation has no dashboard in ${__dirname}; install Coxswain again`);
  const recorded = file === undefined ? undefined : new RecordingBackend(path.resolve(file));
  const backend = recorded ?? clusterOf(options);
  const socket = await listenAt(options.int('port'));
  const token = randomBytes(24).toString('base64url');
  const server = new DashboardServer({ files: new StaticFiles(page), token, backend, socket });
  process.stdout.write(`${dashboardUrl((socket.address() as AddressInfo).port, token, recorded?.path)}\n`);
  await runMain(createLogger('page', 'warn'), (signal) => runServices([server], signal));
}
