import { request } from 'node:http';
import type { Runnable } from '../../base/lifecycle.ts';
import { configMaps, services } from '../../client/resources.ts';
import type { CloudContext } from './contracts.ts';
import { AddressAnnouncer, type ProbeHealth } from './local/address-announcer.ts';
import { LocalProvider, poolName } from './local/local-provider.ts';
import { NodeController } from './node-controller.ts';
import { ServiceController } from './service-controller.ts';

const probeTimeoutMs = 1_000;

const probeHealth: ProbeHealth = (host, port) =>
  new Promise((resolve) => {
    const query = request({ host, port, path: '/healthz', timeout: probeTimeoutMs, agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    query.on('timeout', () => query.destroy(new Error('timed out')));
    query.on('error', () => resolve(false));
    query.end();
  });

export interface CloudController {
  readonly name: string;
  /** The name that --controllers accepted before version 1.28. */
  readonly alias?: string;
  /** The service account in kube-system whose permissions it needs. */
  readonly account: string;
  readonly make: (context: CloudContext) => Runnable;
}

/** The controllers of the `local` provider, run by kube-controller-manager and cloud-controller-manager. */
export const localControllers: readonly CloudController[] = [
  {
    name: 'service-lb-controller',
    alias: 'service',
    account: 'service-controller',
    make: (context) => {
      const provider = new LocalProvider(context.informers.informer(services), context.logger);
      const options = { namespace: 'kube-system', fieldSelector: `metadata.name=${poolName}` };
      provider.follow(context.informers.informer(configMaps, options));
      return new ServiceController(context, provider);
    },
  },
  {
    name: 'load-balancer-address-controller',
    account: 'node-controller',
    make: (context) => new AddressAnnouncer(context, probeHealth),
  },
  {
    name: 'cloud-node-controller',
    alias: 'cloud-node',
    account: 'node-controller',
    make: (context) => new NodeController(context),
  },
];
