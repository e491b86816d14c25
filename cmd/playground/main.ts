import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { errorCode, errorMessage } from '../../pkg/base/errors.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { runMain } from '../../pkg/base/main.ts';
import { OptionError, parseOptions } from '../../pkg/base/options.ts';
import { findSite, SiteServer, siteRoot } from '../../pkg/tools/playground/browser/site-server.ts';
import { playgroundOptions, usualPort } from './options.ts';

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
  const options = parseOptions(playgroundOptions, argv);
  const site = findSite(import.meta.dirname);
  if (site === undefined)
    throw new Error(
      `playground files not found in ${import.meta.dirname}; in a source checkout, run "make playground", which builds them`,
    );
  const given = options.optional('port');
  const socket = await listen(given === undefined ? undefined : options.int('port'));
  process.stdout.write(`http://127.0.0.1:${(socket.address() as AddressInfo).port}${siteRoot}\n`);
  await runMain(createLogger('playground', 'warn'), (signal) => runServices([new SiteServer(site, socket)], signal));
}
