import type { OptionTable } from '../../pkg/base/options.ts';
import { coxswainVersion } from '../../pkg/base/coxswain-version.ts';

/** Browser storage is per origin, port included. A fixed default port restores the cluster of the last visit. */
export const usualPort = 8136;

export const playgroundOptions: OptionTable = {
  name: 'coxswain playground',
  version: coxswainVersion,
  description:
    'Serve the playground: a Kubernetes cluster with simulated containers that runs and is stored in your browser.',
  rows: [
    {
      name: 'port',
      type: 'int',
      description: `Listen on this port of 127.0.0.1. Defaults to ${usualPort}, or a free port if that is in use. The browser stores one cluster per port.`,
    },
  ],
};
