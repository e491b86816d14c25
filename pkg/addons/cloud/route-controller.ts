import { formatTime } from '../../api/meta/time.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import { nodes } from '../../client/resources.ts';
import type { Persisted } from '../../client/resource.ts';
import { tryAll, tryEach } from '../../client/try-each.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import type { CloudContext } from './contracts.ts';
import type { Route, Routes } from './provider.ts';

const compareAgainMs = 10_000;

/**
 * Maintains one route in the provider's network for each pod CIDR of a node, and sets the node's NetworkUnavailable
 * condition.
 */
export class RouteController implements Runnable {
  readonly name = 'node-route-controller';
  readonly #context: CloudContext;
  readonly #routes: Routes;
  readonly #queue: WorkQueue;
  constructor(context: CloudContext, routes: Routes) {
    this.#context = context;
    this.#routes = routes;
    this.#queue = new WorkQueue({ name: this.name, clock: context.clock, logger: context.logger, workers: 1 });
    context.informers.informer(nodes).onChange(({ kind, object, previous }) => {
      if (kind !== 'updated' || ranges(previous).join() !== ranges(object).join()) this.#queue.add('routes');
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const informer = this.#context.informers.informer(nodes);
    await informer.waitForSync({ signal }).catch(() => undefined);
    this.#queue.add('routes');
    await this.#queue.run(async () => {
      await this.#sync(informer.list());
      return { requeueAfterMs: compareAgainMs };
    }, signal);
  }

  async #sync(all: readonly Persisted<Node>[]): Promise<void> {
    const wanted = all.flatMap((node) =>
      ranges(node).map((destination): Route => {
        const nodeName = node.metadata.name;
        return {
          name: `${node.metadata.uid ?? nodeName}-${destination.replace(/[./:]/g, '-')}`,
          nodeName,
          destination,
        };
      }),
    );
    const present = await this.#routes.list();
    const has = (rows: readonly Route[], route: Route): boolean =>
      rows.some(({ nodeName, destination }) => nodeName === route.nodeName && destination === route.destination);
    const stale = present.filter((route) => !has(wanted, route));
    const connect = async (node: Persisted<Node>): Promise<void> => {
      const missing = wanted.filter((route) => route.nodeName === node.metadata.name && !has(present, route));
      await tryEach(missing, (route) => this.#routes.create(route));
      if (ranges(node).length > 0) await this.#report(node);
    };
    await tryAll(
      () => tryEach(stale, (route) => this.#routes.delete(route)),
      () => tryEach(all, connect),
    );
  }

  async #report(node: Persisted<Node>): Promise<void> {
    const isKnown = node.status.conditions?.some(
      ({ type, status }) => type === 'NetworkUnavailable' && status === 'False',
    );
    if (isKnown === true) return;
    const now = formatTime(this.#context.clock.nowMs());
    const condition = {
      type: 'NetworkUnavailable',
      status: 'False',
      reason: 'RouteCreated',
      message: 'RouteController created a route',
      lastHeartbeatTime: now,
      lastTransitionTime: now,
    };
    const body = { status: { conditions: [condition] } };
    await this.#context.client.patch(
      nodes,
      { name: node.metadata.name },
      { type: 'strategic', body, subresource: 'status' },
    );
  }
}

function ranges({ spec }: Persisted<Node>): readonly string[] {
  return spec.podCIDRs ?? (spec.podCIDR === undefined || spec.podCIDR === '' ? [] : [spec.podCIDR]);
}
