/** The sandbox knows only the node network. It reaches a pod through the pod's node, whichever CNI plugin runs there. */
import { mustRun } from '../../host/run-command.ts';
import type { Target } from './forward-plan.ts';

const routes = new Map<string, { readonly via: string; readonly added: Promise<unknown> }>();

/** Resolves when this network namespace has a route to the target. */
export async function routeTo({ host, via }: Target): Promise<void> {
  if (via === undefined) return;
  if (routes.get(host)?.via !== via) {
    routes.set(host, { via, added: mustRun('ip', ['route', 'replace', host, 'via', via]) });
  }
  try {
    await routes.get(host)?.added;
  } catch (err) {
    routes.delete(host);
    throw err;
  }
}
