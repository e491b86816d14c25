import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../pkg/base/clock.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { type Runnable, runServices } from '../../pkg/base/lifecycle.ts';
import type { Logger } from '../../pkg/base/log.ts';
import { runMain } from '../../pkg/base/main.ts';
import type { Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { handOverPorts, hostNetworkFd, openHostPorts } from '../../pkg/machine/lab/forward-listen.ts';
import { ServiceForwarder } from '../../pkg/machine/lab/forward-services.ts';
import { SocketForwarder } from '../../pkg/machine/lab/forward.ts';
import { pulledLayout } from '../../pkg/machine/lab/lab-network.ts';
import type { PageState } from '../../pkg/machine/lab/page-port.ts';
import { LayoutRegistry } from '../../pkg/machine/lab/registry.ts';
import { Uplink } from '../../pkg/machine/lab/uplink.ts';
import { findPageFiles, PageFiles } from '../../pkg/page/files/page-files.ts';
import { KubeconfigCluster } from '../../pkg/page/proxy/kubeconfig-cluster.ts';
import { PageServer } from '../../pkg/page/proxy/page-server.ts';

/** Also in the events of a pod whose image is not there. */
export const otherImages =
  '"make image LOAD=NAME" brings one of your Docker, and "make up UPLINK=1" boots the machines again, with all that they hold, and lets them pull from everywhere';

/** The hidden subcommands of `coxswain cluster`: the processes that a cluster starts itself. */
export const innerCommands: Readonly<Record<string, (options: Options) => Promise<void>>> = {
  forward: serve,
  page: serve,
  listen: (options) => handOverPorts(options.args.slice(1)),
  registry: serve,
  uplink: serve,
};

function serve(options: Options): Promise<void> {
  const name = options.args[0] ?? '';
  const logger = createLogger(name);
  return runMain(logger, (signal) => runServices(servicesOf(name, options, logger), signal));
}

function serviceForwarders(options: Options, logger: Logger): readonly ServiceForwarder[] {
  const kubeconfig = options.optional('kubeconfig');
  if (kubeconfig === undefined) return [];
  const [stateFile, machines] = [options.required('state-file'), options.list('machines')];
  return [
    new ServiceForwarder(
      { kubeconfig, stateFile, machines, open: openHostPorts },
      { clock: new SystemClock(), random: new SystemRandom(), logger },
    ),
  ];
}

/** A file descriptor is a socket that listens on this machine's network; the cluster is on the lab's. */
function pageServers(options: Options, fd: number): readonly Runnable[] {
  const [page, files] = [options.optional('page-file'), findPageFiles(__dirname)];
  if (page === undefined || files === undefined) return [];
  const subject = new KubeconfigCluster(options.required('kubeconfig'), undefined, new SystemClock());
  const { token } = JSON.parse(readFileSync(page, 'utf8')) as PageState;
  return [new PageServer({ files: new PageFiles(files), token, subject, socket: { fd } })];
}

function servicesOf(name: string, options: Options, logger: Logger): readonly Runnable[] {
  if (name === 'page') return pageServers(options, 3);
  if (name === 'forward') {
    const [host = '', port = ''] = options.required('target').split(':');
    return [
      new SocketForwarder(3, host, Number(port)),
      ...serviceForwarders(options, logger),
      ...pageServers(options, hostNetworkFd + 1),
      // A process less on machines that share this one's memory.
      ...(options.optional('layout') === undefined ? [] : servicesOf('registry', options, logger)),
    ];
  }
  const address = options.required('listen');
  const [host = '', port = ''] = address.split(':');
  const layout = options.required('layout');
  if (name === 'uplink') {
    const credentialsFile = path.join(process.env['DOCKER_CONFIG'] ?? path.join(homedir(), '.docker'), 'config.json');
    return [new Uplink({ socket: address, layout, credentialsFile, logger })];
  }
  const socket = options.optional('uplink-socket');
  const keyFile = options.optional('registry-key');
  const key = keyFile === undefined ? undefined : readFileSync(keyFile, 'utf8');
  const uplink = socket === undefined ? undefined : { socket, layout: pulledLayout(layout) };
  const forMachines = { key, saved: options.optional('saved-layout'), uplink };
  return [new LayoutRegistry(layout, host, Number(port), forMachines, uplink === undefined ? otherImages : undefined)];
}
