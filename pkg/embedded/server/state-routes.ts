import type { ApiRoute } from './route.ts';
import { unknownName } from './unknown-name.ts';

const name = { type: 'string', prose: 'For later calls.' } as const;

export const stateRoutes: readonly ApiRoute[] = [
  {
    method: 'GET',
    path: '/state',
    prose: 'The present state as a file for --state: a snapshot of etcd, without Events.',
    gives: 'file',
    run: ({ plane }) => plane.save(),
  },
  {
    method: 'PUT',
    path: '/state',
    prose: 'Replaces all objects by those of a file that --state takes.',
    takes: 'file',
    gives: { leftOut: { type: 'strings', prose: 'What was left out, with the reasons.' } },
    run: async ({ plane, file }) => ({ leftOut: await plane.load(file) }),
  },
  {
    method: 'POST',
    path: '/reset',
    prose: 'Brings back the state with which the control plane became ready: watchers see each difference as a change.',
    run: ({ plane }) => plane.reset(),
  },
  {
    method: 'POST',
    path: '/snapshots',
    prose: 'Keeps the present state in memory.',
    gives: { name },
    run: async ({ plane }) => ({ name: plane.keep() }),
  },
  {
    method: 'POST',
    path: '/snapshots/{name}/restore',
    prose: 'Brings a kept state back.',
    run: async ({ plane, name: state }) => {
      if (!(await plane.restoreKept(state))) throw unknownName('snapshot', state);
    },
  },
  {
    method: 'DELETE',
    path: '/snapshots/{name}',
    prose: 'Forgets a kept state.',
    run: async ({ plane, name: state }) => {
      if (!plane.forget(state)) throw unknownName('snapshot', state);
    },
  },
  {
    method: 'POST',
    path: '/forks',
    prose:
      'Starts another control plane in the same process, which begins with the state of this one. It ends with this one.',
    gives: {
      name,
      url: { type: 'string', prose: 'Its own port.' },
      kubeconfig: { type: 'string', prose: 'The text of its kubeconfig.' },
    },
    run: async ({ plane }) => {
      const { name: fork, controlPlane } = await plane.fork();
      return { name: fork, url: controlPlane.url, kubeconfig: controlPlane.kubeconfig };
    },
  },
  {
    method: 'DELETE',
    path: '/forks/{name}',
    prose: 'Ends a fork.',
    run: async ({ plane, name: fork }) => {
      if (!(await plane.endFork(fork))) throw unknownName('fork', fork);
    },
  },
];
