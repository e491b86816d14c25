import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { errorCode, errorMessage } from '../../pkg/base/errors.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { runMain } from '../../pkg/base/main.ts';
import { OptionError, parseOptions, type OptionRow } from '../../pkg/base/options.ts';
import { findSite, SiteServer, siteRoot } from '../../pkg/embedded/browser/site-server.ts';

/** Browsers keep a cluster for one address, port included: the same one each time brings it back. */
const usualPort = 8136;

const rows: readonly OptionRow[] = [
  {
    name: 'port',
    type: 'int',
    prose: `Port of 127.0.0.1; default: ${usualPort}, or any free one if that is taken. A browser keeps a cluster for each port.`,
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
    throw new OptionError(`--port: 127.0.0.1:${wanted ?? usualPort} cannot be listened on: ${errorMessage(err)}`);
  }
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'coxswain play',
      version: '1.36.0',
      prose:
        'Serves a page with a cluster in it, until it is ended. The cluster runs in the browser, which keeps it: no container, and nothing on this machine.',
      rows,
    },
    argv,
  );
  const site = findSite(__dirname);
  if (site === undefined)
    throw new Error(
      `this installation has no playground in ${__dirname}; in a clone, build it with "npx tsx deploy/build/build-site.ts"`,
    );
  const given = options.optional('port');
  const socket = await listen(given === undefined ? undefined : options.int('port'));
  process.stdout.write(`http://127.0.0.1:${(socket.address() as AddressInfo).port}${siteRoot}\n`);
  await runMain(createLogger('play', 'warn'), (signal) => runServices([new SiteServer(site, socket)], signal));
}
