import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { version as coxswainVersion } from '../../package.json';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { errorCode, errorMessage } from '../../pkg/base/errors.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { runMain } from '../../pkg/base/main.ts';
import { OptionError, parseOptions, type OptionRow } from '../../pkg/base/options.ts';
import { findSite, SiteServer, siteRoot } from '../../pkg/playground/browser/site-server.ts';

/** Browser storage is per origin, port included. A fixed default port restores the cluster of the last visit. */
const usualPort = 8136;

const rows: readonly OptionRow[] = [
  {
    name: 'port',
    type: 'int',
    description: `Listen on this port of 127.0.0.1. Defaults to ${usualPort}, or a free port if that is in use. The browser stores one cluster per port.`,
  },
];

async function listenAt(port: number): Promise<Server> {
  const socket = createServer();
  await once(socket.listen(port, '127.0.0.1'), 'listening');
  return socket;
}

async function listen(wanted: number | undefined): Promise<Server> {
  try {
    return await listenAt(wanted ?? usualPort);
  } catch (err) {
    if (wanted === undefined && errorCode(err) === 'EADDRINUSE') return listenAt(0);
    throw new OptionError(`--port: cannot listen on 127.0.0.1:${wanted ?? usualPort}: ${errorMessage(err)}`);
  }
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'coxswain playground',
      version: coxswainVersion,
      description:
        'Serve the playground: a Kubernetes cluster with simulated containers that runs and is stored in your browser.',
      rows,
    },
    argv,
  );
  const site = findSite(__dirname);
  if (site === undefined)
    throw new Error(
      `playground files not found in ${__dirname}; in a source checkout, build them with "npx tsx deploy/build/build-site.ts"`,
    );
  const given = options.optional('port');
  const socket = await listen(given === undefined ? undefined : options.int('port'));
  process.stdout.write(`http://127.0.0.1:${(socket.address() as AddressInfo).port}${siteRoot}\n`);
  await runMain(createLogger('play', 'warn'), (signal) => runServices([new SiteServer(site, socket)], signal));
}
